//! Group `outside`: small inputs that outsiders brought, and the claims among HL7's examples.

use crate::Check;
use crate::suite::{self, Suite};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "cases",
    group: "outside",
    goal: "All 21 regression cases pass. Each of HL7's 17 example claims is accepted, or refused for a correct reason",
    work: |context| Box::pin(suite::run(context, SUITES, &[])),
}];

const SUITES: &[Suite<'static>] = &[Suite {
    package: "carecord",
    target: "it",
    names: &["cases::", "claims::", "consents::", "ports::"],
    tests_min: 6,
}];
