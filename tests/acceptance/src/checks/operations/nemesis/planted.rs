//! Shows that `nemesis` can fail: on a program with one of the faults of `planted.patch`, and on the commit before the repair loop.

use std::path::PathBuf;

use carecord::error::Outcome;

use super::cluster::Cluster;
use super::{KINDS, Plan, Tally};
use crate::checks::released::{any_build_of, patched_build};
use crate::{Context, Finding, lab};

const PATCH: &str = "tests/acceptance/src/checks/operations/nemesis/planted.patch";
const BEFORE: &str = "6a5fa75";
/// This seed restores a member of the circle, and pauses the other. The planted faults need no stalled disk, wrong clock or silence.
const PLAN: Plan = Plan { seed: 0, faults: 7, kinds: KINDS.split_at(7).0 };
/// The value of `PLANTED` that switches each fault on, and words of the violation that it must cause.
const FAULTS: [(&str, &str); 3] = [
    ("erasure-keeps-ciphertext", "has the ciphertext of an erased record"),
    ("no-spare-shares", "opens_claim"),
    ("verdict-ignores-outages", "is true, but opening says false"),
];

pub(in crate::checks) async fn check(context: &Context) -> Outcome<Finding> {
    let (patched, before) = (patched_build(PATCH).await?, any_build_of(BEFORE).await?);
    lab::apart(context, "nemesis-planted", Box::pin(catch(context, patched, before))).await
}

async fn catch(context: &Context, patched: PathBuf, before: PathBuf) -> Outcome<Finding> {
    let runs = FAULTS.map(|(name, words)| (name, words, patched.clone()));
    let (mut cluster, mut caught, mut remarks) = (Cluster::up(context).await?, 0, Vec::new());
    // The old commit has no verdict either, but only an acknowledged claim that does not open counts here.
    for (name, words, binary) in runs.into_iter().chain([(BEFORE, "opens_claim", before)]) {
        cluster.install(binary, name);
        let mut tally = Tally::default();
        tally.add_run(&cluster, PLAN).await;
        let found = tally.violations.iter().find(|it| it.contains(words));
        caught += usize::from(found.is_some());
        remarks.push(found.map_or_else(
            || format!("{name}: NOT CAUGHT, {:?}", tally.violations),
            |it| format!("{name}: {it}"),
        ));
    }
    let figure = format!("{caught} of {} faulty programs caught", remarks.len());
    Ok(remarks.iter().fold(Finding::new(figure, caught == remarks.len()), Finding::remark))
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_patch_still_applies() {
        let mut git = std::process::Command::new("git");
        let applied =
            git.args(["apply", "--check", super::PATCH]).current_dir(crate::suite::sources());
        assert!(applied.status().unwrap().success());
    }
}
