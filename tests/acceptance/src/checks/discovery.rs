//! Group `outside`: clients that find their peers by the discovery service.

use carecord::error::Outcome;

use super::gateway_sdk::node_file;
use crate::{Check, Context, Finding};

/// Fewer means that tests were lost.
const TESTS_MIN: u64 = 4;
const TEST: &str = "test/discovery.test.js";

pub(super) const CHECKS: &[Check] = &[Check {
    name: "discovery",
    group: "outside",
    goal: "The unmodified npm package fabric-network discovers peers and orderers, plans its endorsements and submits",
    work: |context| Box::pin(sdk(context)),
}];

async fn sdk(context: &Context) -> Outcome<Finding> {
    node_file(context, "discovery", TEST, TESTS_MIN).await
}
