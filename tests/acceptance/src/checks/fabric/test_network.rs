//! Applications for Fabric's test network. Its ports are fixed, so the check runs in its own network namespace.

use std::time::Duration;

use carecord::error::Outcome;

use crate::checks::operations::deployment;
use crate::program::Program;
use crate::suite::sources;
use crate::{Context, Finding};

const TIMEOUT: Duration = Duration::from_secs(600);
const INSTALL: &str =
    ". scripts/env.sh; with_node; npm ci --prefix tests/compat/node --silent --no-audit --no-fund";

pub(super) async fn run(context: &Context) -> Outcome<Finding> {
    Program::new("bash").args(["-c", INSTALL]).within(&sources()).succeed(TIMEOUT).await?;
    deployment::with_node(context, "test-network").await
}
