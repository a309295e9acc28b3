//! Group `membership`: channel participation by a client that others wrote.

use carecord::error::Outcome;

use super::gateway_sdk::fabric_sdk;
use crate::{Check, Context, Finding};

/// Fewer means that tests were lost.
const TESTS_MIN: u64 = 3;

pub(super) const CHECKS: &[Check] = &[Check {
    name: "osnadmin",
    group: "membership",
    goal: "The osnadmin client of the independent crate fabric-sdk lists, shows, joins and removes channels. Update and fetch \
           work as osnadmin sends them",
    work: |context| Box::pin(osnadmin(context)),
}];

async fn osnadmin(context: &Context) -> Outcome<Finding> {
    fabric_sdk(context, "osnadmin", &["--test", "osnadmin"], TESTS_MIN).await
}
