//! Group `outside`: a peer that goes on from a real peer's snapshot, and the same snapshot made here.

use crate::Check;
use crate::suite::{self, Suite};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "fabric-snapshot",
    group: "outside",
    goal: "A peer that joins from a real Fabric snapshot gets Fabric's validation codes and commit hashes. A snapshot made at \
           the same block equals it in all ten files",
    work: |context| Box::pin(suite::run(context, SUITES, &[])),
}];

const SUITES: &[Suite<'static>] = &[Suite {
    package: "carecord-ledger",
    target: "it",
    names: &["fabric_snapshot::", "first_snapshots::"],
    tests_min: 9,
}];
