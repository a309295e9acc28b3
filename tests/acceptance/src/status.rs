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
use crate::run::report::{Cost, Line, Report};
use crate::run::tally::Tally;
use crate::run::{Tier, cores};
use crate::suite::sources;

const BEGIN: &str = "<!-- `make acceptance` writes from here -->\n";
const END: &str = "<!-- to here -->\n";

/// The last whole run of each tier.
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
    /// Later runs order their jobs by these, and reserve cores for them.
    #[serde(default)]
    costs: BTreeMap<String, Cost>,
}

/// Adds a run to the results, and rewrites the tables of `page`.
pub(super) fn record(page: &Path, report: &Report) -> Outcome<()> {
    let checks = report.checks.iter().map(|line| Line { details: None, ..line.clone() }).collect();
    let run = Run {
        tier: report.tier,
        provenance: report.provenance.clone(),
        day: time::OffsetDateTime::now_utc().date().to_string(),
        machine: machine(),
        seconds: report.seconds,
        total: report.total.clone(),
        checks,
        costs: report.job_costs.clone(),
    };
    add(page, run)
}

/// What each test and check took in the recorded runs of the quick and the full tier.
pub(super) fn costs() -> BTreeMap<String, Cost> {
    let runs = read(&sources().join("docs/status.json")).unwrap_or_default();
    runs.into_iter().filter(|run| run.tier != Tier::Measure).flat_map(|run| run.costs).collect()
}

fn add(page: &Path, run: Run) -> Outcome<()> {
    let json = page.with_extension("json");
    let mut runs = read(&json)?;
    runs.retain(|older| older.tier != run.tier);
    runs.push(run);
    runs.sort_by_key(|run| run.tier);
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
            costs: BTreeMap::new(),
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
    fn a_run_replaces_that_of_its_own_tier_and_nothing_else() {
        let text = page_after([
            run(Tier::Measure, "1", ["superseded", "ok", ""]),
            run(Tier::Quick, "2", ["c", "ok", ""]),
            run(Tier::Full, "2", ["removed", "ok", ""]),
            run(Tier::Full, "3", ["kept", "ok", ""]),
            run(Tier::Measure, "4", ["a", "short", &format!("a|b\n{END}")]),
        ]);
        assert!(text.starts_with("method\n") && text.ends_with(&format!("{END}limits\n")));
        for part in ["| quick | passed |", "`2`, debug", "`kept`", "`3`, debug"] {
            assert!(text.contains(part), "{part}: {text}");
        }
        assert!(text.contains("| **missed** | a\\|b &lt;!-- to here --> "));
        assert!(!text.contains("superseded") && !text.contains("removed"));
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
