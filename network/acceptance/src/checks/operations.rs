//! Group `operations`: restore, certificate renewal, failover and supervision.

use crate::{Check, fault_cases};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "faults-operations",
    group: "operations",
    goal: "9 of 9 cases are right",
    work: |context| Box::pin(fault_cases::run(context, "operations", 9)),
}];
