//! The status page. The results are kept as JSON beside it, and its tables are generated from them.

mod tables;

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::Path;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::{read_text, replace_file};
use serde::{Deserialize, Serialize};

use crate::provenance::Provenance;
use crate::run::report::{Line, Report};
use crate::run::tally::Tally;
use crate::run::{Tier, cores};
use crate::suite::sources;

const BEGIN: &str = "<!-- `make acceptance` writes from here -->\n";
const END: &str = "<!-- to here -->\n";

/// The last whole run of the quick and of the full tier, and the runs that have the last result of some measurement.
/// The newest run is the last.
type Runs = Vec<Run>;

#[derive(Debug, Serialize, Deserialize)]
struct Run {
    tier: Tier,
    #[serde(flatten)]
    provenance: Provenance,
    day: String,
    machine: String,
    seconds: f64,
    total: Tally,
    checks: Vec<Line>,
}

/// Adds a run to the results, and rewrites the tables of `page`.
pub(super) fn record(page: &Path, report: &Report) -> Outcome<()> {
    let mut checks =
        Vec::from_iter(report.checks.iter().map(|it| Line { details: None, ..it.clone() }));
    // A measurement that this machine cannot make must not replace a real one.
    checks.retain(|it| report.tier != Tier::Measure || it.verdict != "left out");
    let run = Run {
        tier: report.tier,
        provenance: report.provenance.clone(),
        day: time::OffsetDateTime::now_utc().date().to_string(),
        machine: machine(),
        seconds: report.seconds,
        total: report.total.clone(),
        checks,
    };
    add(page, run)
}

/// The seconds that each check took in the recorded run of the full tier.
pub(super) fn durations() -> BTreeMap<String, f64> {
    let runs = read(&sources().join("docs/status.json")).unwrap_or_default();
    let full = runs.into_iter().filter(|run| run.tier == Tier::Full);
    full.flat_map(|run| run.checks).map(|line| (line.name, line.seconds)).collect()
}

fn add(page: &Path, run: Run) -> Outcome<()> {
    let json = page.with_extension("json");
    let mut runs = read(&json)?;
    for older in runs.iter_mut().filter(|it| it.tier == run.tier) {
        older.checks.retain(|line| {
            run.tier == Tier::Measure && run.checks.iter().all(|it| it.name != line.name)
        });
    }
    runs.push(run);
    runs.retain(|it| !it.checks.is_empty());
    let text = filled(&read_text(page)?, &runs).ok_or_else(|| {
        let cause = format!("the lines {} and {} are missing", BEGIN.trim(), END.trim());
        Failure::new(Code::File, cause).at(page.display())
    })?;
    replace_file(&json, &serde_json::to_vec_pretty(&runs).expect("runs are plain data"))?;
    replace_file(page, text.as_bytes())
}

fn read(json: &Path) -> Outcome<Runs> {
    match std::fs::read(json) {
        Ok(bytes) => serde_json::from_slice(&bytes)
            .map_err(|error| Failure::new(Code::File, error).at(json.display())),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Runs::new()),
        Err(error) => Err(Failure::file(json, &error)),
    }
}

fn filled(page: &str, runs: &[Run]) -> Option<String> {
    let (before, rest) = page.split_once(BEGIN)?;
    let (_, after) = rest.split_once(END)?;
    Some(format!("{before}{BEGIN}\n{}\n{END}{after}", tables::all(runs)))
}

fn machine() -> String {
    let processors = std::fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let model = processors.lines().find_map(|line| line.strip_prefix("model name\t: "));
    format!("{} cores ({})", cores::count(), model.unwrap_or(std::env::consts::ARCH))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::provenance::Build;

    /// A run of one check.
    fn run(tier: Tier, commit: &str, line: [&str; 3]) -> Run {
        let [name, verdict, figure] = line.map(str::to_owned);
        Run {
            tier,
            provenance: Provenance { commit: commit.into(), build: Build::Debug },
            day: "day".into(),
            machine: "machine".into(),
            seconds: 61.0,
            total: Tally::default(),
            checks: vec![Line { name, verdict, figure, ..Line::default() }],
        }
    }

    fn page_after(runs: impl IntoIterator<Item = Run>) -> String {
        let folder = tempfile::tempdir().unwrap();
        let page = folder.path().join("status.md");
        std::fs::write(&page, format!("method\n{BEGIN}{END}limits\n")).unwrap();
        runs.into_iter().for_each(|run| add(&page, run).unwrap());
        std::fs::read_to_string(&page).unwrap()
    }

    #[test]
    fn a_measurement_replaces_its_own_row_and_nothing_else() {
        let text = page_after([
            run(Tier::Measure, "1", ["a", "ok", "superseded"]),
            run(Tier::Measure, "1", ["b", "ok", "kept"]),
            run(Tier::Measure, "1", ["a", "short", &format!("a|b\n{END}")]),
        ]);
        assert!(text.starts_with("method\n") && text.ends_with(&format!("{END}limits\n")));
        assert!(text.contains("| met | kept | `1`, debug |"));
        assert!(text.contains("| **missed** | a\\|b &lt;!-- to here --> "));
        assert!(!text.contains("superseded"));
    }

    #[test]
    fn a_result_of_another_commit_is_stale_and_a_missed_goal_stays_missed() {
        let text = page_after([
            run(Tier::Measure, "1", ["a", "ok", "fast"]),
            run(Tier::Measure, "1", ["b", "short", "slow"]),
            run(Tier::Quick, "1", ["c", "ok", ""]),
            run(Tier::Full, "1", ["removed", "ok", ""]),
            run(Tier::Full, "2", ["d", "ok", ""]),
        ]);
        for row in [
            "| stale | fast |",
            "| **missed**, stale | slow",
            "| quick | stale |",
            "| full | passed |",
        ] {
            assert!(text.contains(row), "{row}: {text}");
        }
        assert!(!text.contains("removed"));
    }

    #[test]
    fn a_shortened_measurement_does_not_meet_its_goal() {
        let mut shortened = run(Tier::Measure, "1", ["a", "ok", "3"]);
        shortened.checks[0].shortened_to = Some("3 rounds".into());
        assert!(page_after([shortened]).contains("| shortened | 3 (shortened to 3 rounds) |"));
    }

    #[test]
    fn the_committed_results_can_be_read() {
        assert!(!read(&sources().join("docs/status.json")).unwrap().is_empty());
    }

    #[test]
    fn a_page_without_its_marks_is_left_as_it_is() {
        let folder = tempfile::tempdir().unwrap();
        let page = folder.path().join("status.md");
        std::fs::write(&page, "prose").unwrap();
        assert!(add(&page, run(Tier::Full, "1", ["a", "ok", ""])).is_err());
        assert_eq!(std::fs::read_to_string(&page).unwrap(), "prose");
    }
}
