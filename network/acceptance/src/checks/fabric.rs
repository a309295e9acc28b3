//! Group `fabric`: projects and networks that were built for Hyperledger Fabric.

use crate::{Check, fault_cases};

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "faults-fabric",
        group: "fabric",
        goal: "4 of 4 cases are right",
        work: |context| Box::pin(fault_cases::run(context, "fabric", 4)),
    },
];
