//! The result of a run, as JSON and as the closing summary.

use std::collections::BTreeMap;
use std::time::Duration;

use carecord::error::Outcome;
use carecord::state::replace_file;
use serde::{Deserialize, Serialize};

use super::Tier;
use super::job::Finished;
use super::plan::{Entry, Plan, TESTS};
use super::schedule::Results;
use super::settings::Settings;
use super::tally::Tally;
use crate::provenance::Provenance;
use crate::{Context, Finding};

const REMARK_LINES_SHOWN: usize = 12;
const MEASURED_MIN: Duration = Duration::from_secs(10);
const PASSED_ALONE: &str = "    It passed when it was repeated alone. That is a defect too: look for a race in the product first.";
const FAILED_ALONE: &str = "    It failed again when it was repeated alone.";
const UNFINISHED: &str = "jobs that had not finished when the run ended";

/// The result of one check.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Line {
    pub(crate) name: String,
    pub(crate) group: String,
    pub(crate) figure: String,
    pub(crate) goal: String,
    /// `ok`, `short` or `left out`.
    pub(crate) verdict: String,
    /// For a check that consists of tests, the sum of their durations.
    pub(crate) seconds: f64,
    pub(crate) remark: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) shortened_to: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) details: Option<serde_json::Value>,
}

/// What a test or check takes of the machine.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Cost {
    pub(crate) seconds: f64,
    /// Its CPU time divided by its duration.
    pub(crate) cores: f64,
}

/// Schema `carecord.acceptance/v1`.
#[derive(Debug, Serialize)]
pub(crate) struct Report {
    schema: &'static str,
    pub(crate) tier: Tier,
    scale: f64,
    #[serde(flatten)]
    pub(crate) provenance: Provenance,
    pub(crate) seconds: f64,
    /// Counts tests in the quick tier, and checks in the others.
    pub(crate) total: Tally,
    short: usize,
    left_out: usize,
    pub(crate) checks: Vec<Line>,
    /// The duration of every test and check.
    job_seconds: BTreeMap<String, f64>,
    /// Of those that are long enough to be measured.
    pub(crate) job_costs: BTreeMap<String, Cost>,
    /// The file with the output of each one that failed.
    logs: BTreeMap<String, String>,
    /// For each failed one that was repeated alone, whether it passed then. It counts as failed either way.
    passed_alone: BTreeMap<String, bool>,
}

impl Report {
    pub(super) fn new(
        settings: &Settings,
        plan: &Plan,
        results: &Results,
        provenance: Provenance,
        took: Duration,
    ) -> Self {
        let context = &settings.context;
        let checks = Vec::from_iter(plan.entries.iter().map(|it| line(context, plan, it, results)));
        let counts = ["ok", "short", "left out"]
            .map(|it| checks.iter().filter(|line| line.verdict == it).count());
        let mut total = Tally::default();
        results.values().for_each(|it| total.add(&it.tally));
        let unfinished = plan.jobs.len() - results.len();
        total.left_out += unfinished;
        if context.tier != Tier::Quick {
            [total.passed, total.failed, total.left_out] = counts;
        }
        if unfinished > 0 {
            total.missing.insert(format!("{unfinished} {UNFINISHED}"));
        }
        let finished = || results.iter().map(|(index, it)| (plan.jobs[*index].id.clone(), it));
        Self {
            schema: "carecord.acceptance/v1",
            tier: context.tier,
            scale: context.scale,
            provenance,
            seconds: rounded(took),
            total,
            short: counts[1],
            left_out: counts[2],
            checks,
            job_seconds: finished().map(|(id, it)| (id, rounded(it.took))).collect(),
            job_costs: finished().filter_map(|(id, job)| Some((id, cost_of(job)?))).collect(),
            logs: finished()
                .filter_map(|(id, it)| Some((id, it.log.as_ref()?.display().to_string())))
                .collect(),
            passed_alone: finished()
                .filter_map(|(id, finished)| Some((id, finished.passed_alone?)))
                .collect(),
        }
    }

    pub(super) fn has_failed(&self) -> bool {
        self.short > 0
    }

    /// Writes the JSON file, and prints the summary.
    pub(super) fn publish(&self, settings: &Settings) -> Outcome<()> {
        let json = serde_json::to_vec_pretty(self).expect("a report is plain data");
        replace_file(&settings.report_file, &json)?;
        settings.context.output.result(self, || self.summary(settings));
        Ok(())
    }

    fn summary(&self, settings: &Settings) -> String {
        let mut lines = vec![String::new()];
        // A check that is one job was announced when it finished.
        let of_tests = self.checks.iter().filter(|it| {
            self.tier != Tier::Quick && it.seconds > 0.0 && !self.job_seconds.contains_key(&it.name)
        });
        lines.extend(of_tests.map(|it| format!("{:8} {}: {}", it.result(), it.name, it.figure)));
        lines.extend(self.total.missing.iter().map(|it| format!("left out {it}")));
        for (id, log) in &self.logs {
            lines.push(format!("FAILED   {id}: see {log}"));
            match self.passed_alone.get(id) {
                Some(true) => lines.push(PASSED_ALONE.to_owned()),
                Some(false) => lines.push(FAILED_ALONE.to_owned()),
                None => {}
            }
            // A CI service often keeps only the end of the output, and no files.
            let remark =
                self.checks.iter().find(|it| it.name == *id).and_then(|it| it.remark.as_deref());
            lines.extend(
                remark
                    .unwrap_or_default()
                    .lines()
                    .take(REMARK_LINES_SHOWN)
                    .map(|it| format!("    {it}")),
            );
        }
        if self.total.missing.iter().any(|it| !it.ends_with(UNFINISHED)) {
            lines.push("docs/internals/test-data.md says how to get missing test data.".to_owned());
        }
        lines.push(format!("Every duration and figure: {}", settings.report_file.display()));
        let part = if settings.selection.is_everything() { "" } else { "part of the " };
        lines.push(format!(
            "{part}{} tier: {}, in {}",
            self.tier,
            self.total,
            duration_text(self.seconds)
        ));
        lines.join("\n")
    }
}

impl Line {
    /// The word that people see for the verdict, whose own values programs rely on.
    pub(crate) fn result(&self) -> &'static str {
        match self.verdict.as_str() {
            "ok" => "passed",
            "left out" => "left out",
            _ => "FAILED",
        }
    }
}

fn line(context: &Context, plan: &Plan, entry: &Entry, results: &Results) -> Line {
    let mut finding = finding(entry, results);
    let sizes = entry.jobs.iter().take(1).flat_map(|it| &plan.jobs[*it].sizes);
    let sizes = Vec::from_iter(sizes.map(|(name, size)| format!("{name}={size}")));
    if !sizes.is_empty() {
        finding = context.scale_remark(finding, &sizes.join(" "));
    }
    Line {
        name: entry.name.clone(),
        group: entry.group.clone(),
        goal: entry.goal.clone(),
        verdict: finding.verdict().to_owned(),
        seconds: rounded(
            entry.jobs.iter().filter_map(|it| results.get(it)).map(|it| it.took).sum(),
        ),
        figure: finding.figure,
        remark: finding.remark,
        shortened_to: finding.shortened_to,
        details: finding.details,
    }
}

/// An entry passes only if all of its jobs have finished. One failed job fails it, even if others did not run.
fn finding(entry: &Entry, results: &Results) -> Finding {
    let finished = Vec::from_iter(entry.jobs.iter().filter_map(|it| results.get(it)));
    if let Some(finding) = finished.first().and_then(|it| it.finding.clone()) {
        return finding;
    }
    let mut tally = Tally::default();
    finished.iter().for_each(|it| tally.add(&it.tally));
    if finished.len() < entry.jobs.len() && tally.failed == 0 {
        return Finding { left_out: true, ..Finding::new("not finished in the time given", false) };
    }
    if entry.group == TESTS {
        Finding::new(tally.to_string(), tally.failed == 0)
    } else {
        tally.strict_finding()
    }
}

fn cost_of(job: &Finished) -> Option<Cost> {
    let seconds = job.took.as_secs_f64();
    let cores = (job.cpu_seconds / seconds * 100.0).round() / 100.0;
    (job.took >= MEASURED_MIN).then_some(Cost { seconds: seconds.round(), cores })
}

fn rounded(duration: Duration) -> f64 {
    (duration.as_secs_f64() * 100.0).ceil() / 100.0
}

pub(crate) fn duration_text(seconds: f64) -> String {
    match seconds.round() as u64 {
        seconds @ ..60 => format!("{seconds} s"),
        seconds => format!("{} min {:02} s", seconds / 60, seconds % 60),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The verdict of an entry with two jobs, of which these have finished.
    fn verdict(group: &str, finished: &[[usize; 3]]) -> &'static str {
        let entry =
            Entry { name: "a".into(), group: group.into(), goal: String::new(), jobs: vec![0, 1] };
        let result = |counts: &_| Finished {
            tally: Tally::counted(*counts),
            finding: None,
            took: Duration::ZERO,
            cpu_seconds: 0.0,
            log: None,
            passed_alone: None,
        };
        finding(&entry, &finished.iter().map(result).enumerate().collect()).verdict()
    }

    #[test]
    fn a_check_passes_only_if_all_its_tests_ran_and_passed() {
        let [passed, failed, without_data] = [[1, 0, 0], [0, 1, 0], [0, 0, 1]];
        assert_eq!(verdict("network", &[passed, passed]), "ok");
        assert_eq!(verdict("network", &[passed]), "left out");
        assert_eq!(verdict("network", &[failed]), "short");
        assert_eq!(verdict("network", &[passed, without_data]), "short");
        assert_eq!(verdict(TESTS, &[passed, without_data]), "ok");
        assert_eq!(verdict(TESTS, &[passed, failed]), "short");
    }
}
