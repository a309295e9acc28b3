//! Checks of deployments, and of what `network/pack` ships. Each is a script in `checks/deployment`, whose last line is its figure.

use std::path::Path;
use std::time::Duration;

use carecord::error::Outcome;

use crate::checks::released::any_build_of;
use crate::checks::role_matrix::with_clock;
use crate::program::Program;
use crate::suite::sources;
use crate::{Context, Finding, namespace};

const TIMEOUT: Duration = Duration::from_secs(1_800);
/// A script reaches only its own loopback interface, and all its processes exit with it.
const NAMESPACES: [&str; 6] =
    ["--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];

pub(super) async fn with_release(context: &Context, name: &str, commit: &str) -> Outcome<Finding> {
    run(context, name, &[any_build_of(commit).await?.as_path()]).await
}

pub(super) async fn helm(context: &Context) -> Outcome<Finding> {
    let tools = Program::new(sources().join("scripts/kubernetes.sh")).succeed(TIMEOUT).await?;
    run(context, "helm", &[Path::new(tools.out.trim())]).await
}

pub(in crate::checks) async fn with_node(context: &Context, name: &str) -> Outcome<Finding> {
    // Node may have to be fetched, which the script cannot do in its namespace.
    let node = Program::new("bash").args(["-c", ". scripts/env.sh; with_node"]).within(&sources());
    node.succeed(TIMEOUT).await?;
    run(context, name, &[]).await
}

pub(super) async fn twelve_years(context: &Context) -> Outcome<Finding> {
    const NAME: &str = "twelve-years";
    with_clock(context, NAME, 2 * TIMEOUT, |context| Box::pin(run(context, NAME, &[]))).await
}

pub(super) async fn root_rotation(context: &Context) -> Outcome<Finding> {
    const NAME: &str = "root-rotation";
    with_clock(context, NAME, 2 * TIMEOUT, |context| Box::pin(with_node(context, NAME))).await
}

pub(super) async fn old_backups(context: &Context) -> Outcome<Finding> {
    const NAME: &str = "old-backups";
    with_clock(context, NAME, 2 * TIMEOUT, |context| Box::pin(run(context, NAME, &[]))).await
}

pub(super) async fn pkcs11(context: &Context) -> Outcome<Finding> {
    const NAME: &str = "pkcs11";
    with_clock(context, NAME, 2 * TIMEOUT, |context| Box::pin(run(context, NAME, &[]))).await
}

async fn run(context: &Context, name: &str, arguments: &[&Path]) -> Outcome<Finding> {
    let script = match in_namespaces(context, name, &format!("deployment/{name}.sh")).await {
        Ok(script) => script,
        Err(left_out) => return Ok(left_out),
    };
    let said = script.args(arguments).succeed(TIMEOUT).await?;
    Ok(Finding::new(said.out.lines().last().unwrap_or_default(), said.ok))
}

/// The command for a script under `checks` that sources `common.sh`, or the finding of a machine that cannot run it.
pub(super) async fn in_namespaces(
    context: &Context,
    name: &str,
    script: &str,
) -> Result<Program, Finding> {
    let probe = "unshare --pid --fork --mount-proc unshare --map-root-user true";
    if let Some(left_out) = namespace::refused("nested namespaces", probe).await {
        return Err(left_out);
    }
    Ok(Program::new("unshare")
        .args(NAMESPACES)
        .args([sources().join("tests/acceptance/checks").join(script)])
        .env("CARECORD_BIN", &context.binary)
        .env("WORK", context.work.join(name))
        .without(&["CARECORD_OUTPUT"]))
}
