//! Counts of passed, failed and left-out tests, read from the output of libtest, Node and unittest.

use std::collections::BTreeSet;
use std::fmt;
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::Finding;
use crate::program::Said;

/// A check's remark repeats at most this many of the lines that its tests printed.
const FIGURES_MAX: usize = 8;

#[derive(Debug, Default, Clone, Serialize, Deserialize)]
pub(crate) struct Tally {
    pub(crate) passed: usize,
    pub(crate) failed: usize,
    pub(crate) left_out: usize,
    /// What the left-out tests lacked.
    #[serde(skip)]
    pub(crate) missing: BTreeSet<String>,
    /// The lines that Rust tests printed, which are their figures.
    #[serde(skip)]
    printed: Vec<String>,
}

impl Tally {
    /// Of one test process. A process that fails, or that ran no test at all, counts as a failure whatever it printed.
    pub(crate) fn of(said: &Said) -> Self {
        let tally = libtest(&said.out).or_else(|| node(&said.out)).or_else(|| unittest(said));
        let mut tally = tally.unwrap_or_default();
        if !said.ok || tally.passed + tally.left_out == 0 {
            tally.failed = tally.failed.max(1);
        }
        tally
    }

    /// A check counts as one test.
    pub(super) fn of_check(name: &str, finding: &Finding) -> Self {
        let is_left_out = finding.left_out && !finding.ok;
        let counts = [finding.ok, !finding.ok && !is_left_out, is_left_out];
        let missing = is_left_out.then(|| format!("{name}: {}", finding.figure));
        Self { missing: BTreeSet::from_iter(missing), ..Self::counted(counts.map(usize::from)) }
    }

    pub(super) fn counted([passed, failed, left_out]: [usize; 3]) -> Self {
        Self { passed, failed, left_out, ..Self::default() }
    }

    /// Adds what the process wrote to `file`. libtest reports a test that returns early for lack of data as passed.
    pub(crate) fn with_left_out(mut self, file: &Path) -> Self {
        let text = std::fs::read_to_string(file).unwrap_or_default();
        self.missing.extend(text.lines().map(|it| it.trim_start_matches("left out: ").to_owned()));
        if !self.missing.is_empty() && self.left_out == 0 && self.passed > 0 {
            (self.passed, self.left_out) = (self.passed - 1, 1);
        }
        self
    }

    pub(crate) fn add(&mut self, other: &Self) {
        self.passed += other.passed;
        self.failed += other.failed;
        self.left_out += other.left_out;
        self.missing.extend(other.missing.iter().cloned());
        self.printed.extend(other.printed.iter().cloned());
    }

    /// The finding of a check whose goal needs every one of its tests.
    pub(crate) fn strict_finding(&self) -> Finding {
        let finding = Finding::new(self.to_string(), self.failed + self.left_out == 0);
        self.missing
            .iter()
            .chain(self.printed.iter().take(FIGURES_MAX))
            .fold(finding, Finding::remark)
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "{} passed, {} failed, {} left out",
            self.passed, self.failed, self.left_out
        )
    }
}

fn libtest(output: &str) -> Option<Tally> {
    let result = output.lines().rev().find_map(|line| line.strip_prefix("test result: "))?;
    let mut numbers = result.split(' ').filter_map(|word| word.parse().ok());
    let tally = Tally::counted([numbers.next()?, numbers.next()?, numbers.next()?]);
    Some(Tally {
        printed: output.lines().filter_map(printed).map(str::to_owned).collect(),
        ..tally
    })
}

fn node(output: &str) -> Option<Tally> {
    let count = |label| number_after(output, label);
    Some(Tally::counted([count("ℹ pass ")?, count("ℹ fail ")?, count("ℹ skipped ")?]))
}

fn unittest(said: &Said) -> Option<Tally> {
    let ran = number_after(&said.err, "\nRan ")?;
    let last = said.err.lines().last()?;
    let count = |label| number_after(last, label).unwrap_or_default();
    let (failed, skipped) = (count("failures=") + count("errors="), count("skipped="));
    Some(Tally::counted([ran.saturating_sub(failed + skipped), failed, skipped]))
}

fn number_after(text: &str, label: &str) -> Option<usize> {
    text.rsplit_once(label)?.1.split(|it: char| !it.is_ascii_digit()).next()?.parse().ok()
}

/// What a test printed itself. libtest may begin the line with the test's name.
fn printed(line: &str) -> Option<&str> {
    let rest = match line.strip_prefix("test ") {
        Some(named) => named.split_once(" ... ").map_or("", |(_, rest)| rest),
        None => line,
    };
    let harness = ["ok", "FAILED", "running ", "result: ", "failures", "----", "error", "thread "];
    let own = !rest.trim().is_empty() && !harness.iter().any(|start| rest.starts_with(start));
    own.then_some(rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE_PASSED: &str = "test result: ok. 1 passed; 0 failed; 0 ignored";

    fn tally(text: &str, ok: bool) -> Tally {
        Tally::of(&Said { out: text.into(), err: text.into(), ok, took: Default::default() })
    }

    #[test]
    fn the_summaries_of_all_three_languages_are_read() {
        for text in [
            "test result: FAILED. 7 passed; 2 failed; 1 ignored; 0 measured; 21 filtered out",
            "ℹ tests 10\nℹ pass 7\nℹ fail 2\nℹ cancelled 0\nℹ skipped 1\n",
            "---\nRan 10 tests in 2s\n\nFAILED (failures=1, errors=1, skipped=1)\n",
        ] {
            assert_eq!(tally(text, false).to_string(), "7 passed, 2 failed, 1 left out");
        }
        let text = format!("3 configurations\ntest a ... 3 vectors\ntest b ... ok\n{ONE_PASSED}");
        assert_eq!(tally(&text, true).printed, ["3 configurations", "3 vectors"]);
    }

    #[test]
    fn a_crash_and_a_run_without_tests_are_failures() {
        assert_eq!(tally(ONE_PASSED, true).failed, 0);
        assert_eq!(tally(ONE_PASSED, false).failed, 1);
        assert_eq!(tally("", true).failed, 1);
        assert_eq!(tally("test result: ok. 0 passed; 0 failed; 0 ignored", true).failed, 1);
    }

    #[test]
    fn a_test_without_its_data_has_not_passed() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), "left out: ledgers\n").unwrap();
        let finding = tally(ONE_PASSED, true).with_left_out(file.path()).strict_finding();
        assert_eq!(
            (finding.figure.as_str(), finding.ok),
            ("0 passed, 0 failed, 1 left out", false)
        );
    }
}
