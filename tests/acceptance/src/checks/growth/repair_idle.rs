//! What the repair loop costs while nothing is wrong. Three networks are idle side by side, and the empty one is the baseline.

use std::time::Duration;

use carecord::error::{Failure, Outcome};
use carecord::session::{from_sdk, retry};
use carecord::state::read_text;
use futures::{StreamExt, TryStreamExt, stream};

use super::spent::idle;
use crate::checks::privacy::town::topology;
use crate::registered::registered;
use crate::trial::{Trial, process};
use crate::{Context, Finding};

const RECORDS: usize = 100_000;
const RATIO_MAX: f64 = 2.0;
/// Every periodic task of a vault runs once in this time.
const WINDOW: Duration = Duration::from_secs(620);
const ADDED_AT_ONCE: usize = 48;
const PATIENT: &str = "[[users]]\nname = 'alice'\norganisation = 'A'\nrole = 'patient'\n";

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let (most, mut trials) = (context.scaled(RECORDS, RECORDS / 10), Vec::new());
    for size in [most, most / 10, 0] {
        trials.push(filled(context, size).await?);
    }
    let measure = || trials.iter().map(cpu).collect::<Outcome<Vec<_>>>();
    let before = measure()?;
    tokio::time::sleep(WINDOW).await;
    let after = measure()?;
    let [large, small, empty] =
        [0, 1, 2].map(|at| after[at].saturating_sub(before[at]).as_secs_f64());
    let ratio = (large - empty) / (small - empty);
    let figure = format!(
        "{ratio:.2} times the CPU time: {:.1} s for {most} records and {:.1} s for {}, above the {empty:.1} s of empty peers",
        large - empty,
        small - empty,
        most / 10
    );
    Ok(Finding::new(figure, small > empty && ratio <= RATIO_MAX))
}

async fn filled(context: &Context, size: usize) -> Outcome<Trial> {
    // With three members, every vault holds every record.
    let topology = topology(&["A", "B", "C"], &[], &["orderer1"]) + PATIENT;
    let trial = Trial::without_homes(context, &format!("repair-idle-{size}"), &topology).await?;
    let [patient, author] = registered(trial.session(), ["alice", "doctor-A"]).await?;
    let add = |_| retry(|| author.add_record(patient.id(), b"a finding"));
    let added = stream::iter(0..size).map(add).buffer_unordered(ADDED_AT_ONCE);
    added.try_for_each(async |_| Ok(())).await.map_err(|it| from_sdk(&it))?;
    idle(&trial).await?;
    Ok(trial)
}

/// The peers' CPU time so far, without that of their read-back threads.
fn cpu(trial: &Trial) -> Outcome<Duration> {
    let mut spent = Duration::ZERO;
    for peer in trial.nodes().iter().filter(|it| it.role == "peer") {
        let peer = process(peer)?;
        spent += peer.cpu().unwrap_or_default();
        let tasks = std::path::PathBuf::from(format!("/proc/{}/task", peer.pid()));
        for task in std::fs::read_dir(&tasks).map_err(|it| Failure::file(&tasks, &it))?.flatten() {
            if read_text(&task.path().join("comm")).is_ok_and(|it| it.trim() == "read-back") {
                let stat = read_text(&task.path().join("schedstat"))?;
                let nanos = stat.split(' ').next().and_then(|it| it.parse().ok());
                spent = spent.saturating_sub(Duration::from_nanos(nanos.unwrap_or(0)));
            }
        }
    }
    Ok(spent)
}
