//! Group `membership`: chaincode's lifecycle, by an independent client.

use carecord::error::Outcome;

use super::gateway_sdk::fabric_sdk;
use crate::{Check, Context, Finding};

/// Fewer means that tests were lost.
const SDK_TESTS_MIN: u64 = 3;

pub(super) const CHECKS: &[Check] = &[Check {
    name: "lifecycle-sdk",
    group: "membership",
    goal: "The lifecycle client of the independent crate fabric-sdk installs, approves, commits and queries",
    work: |context| Box::pin(sdk(context)),
}];

async fn sdk(context: &Context) -> Outcome<Finding> {
    let choice = ["--test", "lifecycle", "--", "--test-threads=1"];
    fabric_sdk(context, "lifecycle-sdk", &choice, SDK_TESTS_MIN).await
}
