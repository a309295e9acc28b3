//! Group `access`: the cases of the test data in which access outlived its end, or something acknowledged was lost.

use crate::{Check, fault_cases};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "faults-access",
    group: "access",
    goal: "19 of 19 cases are right",
    work: |context| Box::pin(fault_cases::run(context, "access", 19)),
}];
