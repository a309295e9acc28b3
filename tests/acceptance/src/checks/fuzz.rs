//! Group `outside`: parsers under random input. The runs are those that `make fuzz` recorded; the corpora are replayed now.

use std::path::Path;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use serde::Serialize;

use crate::suite::{self, Suite};
use crate::{Check, Context, Finding};

const TARGETS_MIN: usize = 10;
const SECONDS_MIN: u64 = 600;

pub(super) const CHECKS: &[Check] = &[Check {
    name: "fuzz",
    group: "outside",
    goal: "Each of 10 fuzz targets has run for 10 minutes since its last finding. Corpora and findings are replayed",
    work: |context| Box::pin(fuzz(context)),
}];

/// A line of `runs.tsv`.
#[derive(Debug, Serialize)]
struct Run<'a> {
    target: &'a str,
    seconds: u64,
    processor_seconds: u64,
    executions: u64,
    edges: u64,
    findings: u64,
}

async fn fuzz(context: &Context) -> Outcome<Finding> {
    let tests = suite::sources().join("tests");
    let targets = names(&tests.join("compat/fuzz/src/bin"))?;
    let mended = names(&tests.join("fuzz/findings"))?.len();
    let file = tests.join("fuzz/runs.tsv");
    let record = std::fs::read_to_string(&file).map_err(|why| unreadable(&file, why))?;
    let runs = runs(&record).ok_or_else(|| unreadable(&file, "a line is no run"))?;
    let replay = suite::run(context, &Suite::all_of("carecord-fuzz/corpora", 4), &[]).await?;

    let short = targets.iter().filter(|target| clean_seconds(&runs, target) < SECONDS_MIN);
    let mut remarks: Vec<_> =
        short.map(|target| format!("run `make fuzz ONLY={target}`")).collect();
    let ok = replay.ok && remarks.is_empty() && targets.len() >= TARGETS_MIN;
    remarks.extend(replay.remark.into_iter().chain([replay.figure]));
    let figure = format!("{} targets, {}, {mended} findings kept", targets.len(), effort(&runs));
    Ok(Finding::new(figure, ok).remark(remarks.join("; ")).details(&runs))
}

fn runs(record: &str) -> Option<Vec<Run<'_>>> {
    record.lines().skip(1).map(run).collect()
}

fn run(line: &str) -> Option<Run<'_>> {
    let mut columns = line.split('\t');
    let (target, _day) = (columns.next()?, columns.next()?);
    let numbers: Vec<u64> = columns.map(|number| number.parse().ok()).collect::<Option<_>>()?;
    let [seconds, processor_seconds, executions, edges, findings] = numbers.try_into().ok()?;
    Some(Run { target, seconds, processor_seconds, executions, edges, findings })
}

/// How long the target has run since its last finding.
fn clean_seconds(runs: &[Run<'_>], target: &str) -> u64 {
    let newest_first = runs.iter().rev().filter(|run| run.target == target);
    newest_first.take_while(|run| run.findings == 0).map(|run| run.seconds).sum()
}

fn effort(runs: &[Run<'_>]) -> String {
    let sum = |of: fn(&Run<'_>) -> u64| runs.iter().map(of).sum::<u64>();
    let (minutes, processor) = (sum(|run| run.seconds) / 60, sum(|run| run.processor_seconds) / 60);
    let executions = sum(|run| run.executions);
    format!("{minutes} minutes recorded ({processor} CPU minutes), {executions} executions")
}

/// The files of a folder, without their endings.
fn names(folder: &Path) -> Outcome<Vec<String>> {
    let files = std::fs::read_dir(folder).map_err(|why| unreadable(folder, why))?;
    Ok(files.filter_map(|file| Some(file.ok()?.path().file_stem()?.to_str()?.to_owned())).collect())
}

fn unreadable(path: &Path, why: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Short, why).at(path.display())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_time_since_a_targets_last_finding_counts() {
        let record =
            "head\na day 600 1 1 1 0\na day 9 1 1 1 1\nb day 600 1 1 1 0\na day 60 1 1 1 0";
        let record = record.replace(' ', "\t");
        let read = runs(&record).unwrap();
        assert_eq!(["a", "b", "c"].map(|target| clean_seconds(&read, target)), [60, 600, 0]);
        assert!(runs("head\na\tday\t600").is_none());
    }
}
