//! Every declared function that changes state writes to a patient's audit log, unless its declaration gives a reason.

use std::collections::BTreeMap;

use carecord_chaincode::test_util::MemoryLedger;
use carecord_health::audit::Entry;
use carecord_health::declarations::{Audit, audit_rule};

/// For each function that was committed, whether a call of it wrote an entry about a patient.
#[derive(Default)]
pub(super) struct Logged(BTreeMap<String, bool>);

impl Logged {
    pub(super) fn note(&mut self, function: &str, tx_id: &str, ledger: &MemoryLedger) {
        let key = |end: char| ("health".to_owned(), format!("\0audit\0{tx_id}{end}"));
        let mut entries = ledger
            .state()
            .range(key('\0')..key('\u{1}'))
            .map(|it| serde_json::from_slice::<Entry>(&it.1.value).unwrap());
        *self.0.entry(function.trim_start_matches("main:").to_owned()).or_default() |=
            entries.any(|it| it.patient.is_some());
    }

    /// The journey itself fails if it leaves out a declared function.
    pub(super) fn assert_complete(&self) {
        let mut silent = Vec::new();
        for (function, has_logged) in &self.0 {
            let is_excused = matches!(audit_rule(function), None | Some(Audit::Unlogged(_)));
            if !has_logged && !is_excused {
                silent.push(function);
            }
        }
        assert!(silent.is_empty(), "these write no audit log entry: {silent:?}");
        assert_eq!(self.0.get("records:Add"), Some(&true));
    }
}
