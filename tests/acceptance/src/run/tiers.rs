//! The three tiers, and `tests/tiers.toml`, which says what belongs to them.

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use serde::{Deserialize, Serialize};

use super::catalog::Test;
use crate::Check;
use crate::suite::read_toml;

const FILE: &str = "tests/tiers.toml";

/// How much a run proves, and how long it may take.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Tier {
    /// All tests but the slow ones.
    Quick,
    /// The slow tests, and every functional check at a reduced size.
    Full,
    /// Every check at its full size, one at a time, with its time limits.
    Measure,
}

/// The file describes the fields.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Tiers {
    pub(super) full_scale: f64,
    pub(super) slow_tests: Patterns,
    measurements: Patterns,
    pub(super) first: Patterns,
    pub(super) long_builds: Patterns,
    pub(super) alone: Patterns,
    pub(super) browsers: Patterns,
    pub(super) locks: BTreeMap<String, Patterns>,
}

/// Each is the name of a check, or the start of the ids of some tests.
#[derive(Deserialize)]
pub(super) struct Patterns(Vec<String>);

impl Patterns {
    pub(super) fn contains(&self, id: &str) -> bool {
        self.0.iter().any(|pattern| matches(pattern, id))
    }
}

/// Only the id of a test contains a space.
fn matches(pattern: &str, id: &str) -> bool {
    if pattern.contains(' ') { id.starts_with(pattern) } else { id == pattern }
}

impl Tiers {
    pub(super) fn read() -> Outcome<Self> {
        read_toml(FILE)
    }

    pub(super) fn is_measurement(&self, check: &str) -> bool {
        self.measurements.contains(check)
    }

    /// Refuses a pattern that matches nothing, so that renaming a test cannot silently remove its lock or change its tier.
    pub(super) fn validate(&self, tests: &[Test], checks: &[Check]) -> Outcome<()> {
        let ids = Vec::from_iter(
            tests.iter().map(Test::id).chain(checks.iter().map(|it| it.name.to_owned())),
        );
        let lists = [
            &self.slow_tests,
            &self.measurements,
            &self.first,
            &self.long_builds,
            &self.alone,
            &self.browsers,
        ];
        let mut patterns = lists.into_iter().chain(self.locks.values()).flat_map(|it| &it.0);
        match patterns.find(|pattern| !ids.iter().any(|id| matches(pattern, id))) {
            Some(unused) => {
                Err(Failure::new(Code::File, format!("{unused:?} matches no test or check"))
                    .at(FILE))
            }
            None => Ok(()),
        }
    }
}

impl fmt::Display for Tier {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Quick => "quick",
            Self::Full => "full",
            Self::Measure => "measure",
        })
    }
}

impl FromStr for Tier {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        [Self::Quick, Self::Full, Self::Measure]
            .into_iter()
            .find(|it| it.to_string() == text)
            .ok_or(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_check_is_matched_by_its_whole_name_and_a_test_by_its_start() {
        assert!(matches("sync", "sync") && !matches("sync", "sync-vendors"));
        assert!(matches("carecord/it hosts::", "carecord/it hosts::cards::a"));
        assert!(!matches("carecord/it hosts::", "carecord/lib hosts::a"));
    }

    #[test]
    fn a_pattern_that_matches_nothing_is_refused() {
        let refusal = Tiers::read().unwrap().validate(&[], &[]).unwrap_err();
        assert!(refusal.cause().ends_with("matches no test or check"));
    }
}
