//! Group `membership`: the official client of Fabric-CA, unmodified, against the CA of an organisation.

use carecord::error::Outcome;

use super::gateway_sdk::node_file;
use crate::{Check, Context, Finding};

/// Fewer means that tests were lost.
const TESTS_MIN: u64 = 8;
const TEST: &str = "test/membership.test.js";

pub(super) const CHECKS: &[Check] = &[Check {
    name: "fabric-ca-client",
    group: "membership",
    goal: "The unmodified npm package fabric-ca-client enrols, registers, revokes and fetches the CRL, and an identity that it \
           enrols can submit",
    work: |context| Box::pin(work(context)),
}];

async fn work(context: &Context) -> Outcome<Finding> {
    node_file(context, "fabric-ca-client", TEST, TESTS_MIN).await
}
