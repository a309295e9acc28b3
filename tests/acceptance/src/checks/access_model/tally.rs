//! What a run did, counted by name.

use std::collections::BTreeMap;

use serde::Serialize;

pub(super) const STEPS: &str = "steps";
pub(super) const PROBES: &str = "probes";
pub(super) const FORBIDDEN: &str = "forbidden operations refused";
pub(super) const CLIENTS_KILLED: &str = "clients killed";
pub(super) const PEERS_KILLED: &str = "peers killed";
pub(super) const ERRORS: &str = "errors whose effect was checked";
pub(super) const REMOVALS: &str = "organisations removed";

/// The kinds of operation that a full run must have carried out.
pub(super) const REQUIRED: &[&str] = &[
    "add",
    "grant",
    "revoke",
    "deny",
    "end access",
    "refer",
    "accept referral",
    "hide",
    "unhide",
    "erase",
    "withdraw",
    "suspend",
    "resume",
    "grant as guardian",
    "revoke as guardian",
    "end guardianship",
    "finish key recovery",
];

/// What else a full run must have seen.
const REQUIRED_EVENTS: &[&str] = &[
    FORBIDDEN,
    CLIENTS_KILLED,
    PEERS_KILLED,
    REMOVALS,
    "Rust: effect None",
    "Rust: effect Partial",
    "Rust: effect Unknown",
    "JavaScript: effect None",
    "JavaScript: effect Partial",
    "JavaScript: effect Unknown",
];

#[derive(Debug, Default, Serialize)]
pub(super) struct Tally(BTreeMap<String, usize>);

impl Tally {
    pub(super) fn add(&mut self, name: impl Into<String>, count: usize) {
        *self.0.entry(name.into()).or_default() += count;
    }

    pub(super) fn merge(&mut self, other: Self) {
        other.0.into_iter().for_each(|(name, count)| self.add(name, count));
    }

    pub(super) fn of(&self, name: &str) -> usize {
        self.0.get(name).copied().unwrap_or_default()
    }

    /// What a full run must have had, and this one did not.
    pub(super) fn missing(&self) -> Vec<&'static str> {
        REQUIRED.iter().chain(REQUIRED_EVENTS).copied().filter(|name| self.of(name) == 0).collect()
    }

    pub(super) fn figure(&self) -> String {
        let names = [STEPS, PROBES, CLIENTS_KILLED, PEERS_KILLED, ERRORS];
        names.map(|name| format!("{} {name}", self.of(name))).join(", ")
    }
}
