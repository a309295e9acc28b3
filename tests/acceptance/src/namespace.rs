//! A check that runs itself again with a network and mounts of its own: it may break both, and reaches nothing but its loopback.

use std::time::Duration;

use carecord::error::Outcome;

use crate::program::Program;
use crate::run::child;
use crate::{Context, Finding};

/// Set for the run in the namespaces.
const INSIDE: &str = "CARECORD_OWN_NAMESPACE";
const OWN: [&str; 3] = ["--net", "--mount", "--map-root-user"];
const PATIENCE: Duration = Duration::from_secs(4 * 3_600);

/// What `work` finds in the namespaces, where it is the check `name`.
pub(super) async fn apart(
    context: &Context,
    name: &str,
    work: impl Future<Output = Outcome<Finding>>,
) -> Outcome<Finding> {
    if std::env::var_os(INSIDE).is_some() {
        Program::new("ip").args(["link", "set", "lo", "up"]).succeed(PATIENCE).await?;
        return work.await;
    }
    if let Some(left_out) = refused("namespaces", "true").await {
        return Ok(left_out);
    }
    let again = Program::new("unshare").args(OWN).args([context.runner()]).env(INSIDE, "1");
    child::run(again, context, name, PATIENCE).await
}

/// The finding of a check that is left out, if `script` fails in such namespaces for want of `what`.
pub(super) async fn refused(what: &str, script: &str) -> Option<Finding> {
    let tried = Program::new("unshare").args(OWN).args(["sh", "-ec", script]).succeed(PATIENCE);
    tried.await.err().map(|failure| Finding::left_out(what, failure.cause()))
}
