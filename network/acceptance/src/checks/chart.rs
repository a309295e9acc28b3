//! Group `chart`: a clinical fact that reached Carecord is shown, or the reader is told that it is missing.

use crate::{Check, fault_cases};

pub(super) const CHECKS: &[Check] = &[Check {
    name: "faults-chart",
    group: "chart",
    goal: "41 of 41 cases are right",
    work: |context| Box::pin(fault_cases::run(context, "chart", 41)),
}];
