//! Group `network`: clients that others wrote for Fabric, unmodified, against a network of ours.

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use crate::program::{Program, Said};
use crate::run::tally::Tally;
use crate::suite::{cargo, sources};
use crate::trial::Trial;
use crate::{Check, Context, Finding};

const PATIENCE: Duration = Duration::from_secs(1_800);
/// Fewer means that tests were lost.
const NODE_TESTS_MIN: u64 = 20;
const RUST_TESTS_MIN: u64 = 2;
pub(super) const TOPOLOGY: &str = include_str!("../../../compat/topology.toml");

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "gateway-sdk-node",
        group: "network",
        goal: "Every test with the unmodified npm package @hyperledger/fabric-gateway passes",
        work: |context| Box::pin(node(context)),
    },
    Check {
        name: "gateway-sdk-rust",
        group: "network",
        goal: "The independent crate fabric-sdk submits and evaluates transactions",
        work: |context| Box::pin(rust(context)),
    },
];

async fn node(context: &Context) -> Outcome<Finding> {
    node_file(context, "gateway-sdk-node", "test/", NODE_TESTS_MIN).await
}

/// Runs a file or directory of tests with npm packages on a network of its own, with CAs; fewer than `tests_min` means that tests were
/// lost.
pub(super) async fn node_file(
    context: &Context,
    name: &str,
    test: &str,
    tests_min: u64,
) -> Outcome<Finding> {
    // As in with-network.js, which has the reason.
    let topology = TOPOLOGY.replace("[[nodes]]\n", "[[nodes]]\nhost = \"localhost\"\n");
    let trial = Trial::up(context, name, &format!("ca = true\n{topology}")).await?;
    let folder = sources().join("tests/compat/node");
    let said = Program::new("node")
        .args([
            "--test",
            "--test-concurrency=1",
            "--test-timeout=120000",
            "--test-reporter=spec",
            test,
        ])
        .within(&folder)
        .env("CARECORD_NETWORK", trial.dir())
        .env("CARECORD_BIN", &context.binary)
        .run(PATIENCE)
        .await?;
    let Tally { passed, failed, left_out, .. } = Tally::of(&said);
    let ok = failed == 0 && left_out == 0 && passed as u64 >= tests_min;
    let finding = Finding::new(format!("{passed} tests passed, {failed} failed"), ok);
    Ok(if ok { finding } else { finding.remark(failures(&said)) })
}

async fn rust(context: &Context) -> Outcome<Finding> {
    fabric_sdk(context, "gateway-sdk-rust", &[], RUST_TESTS_MIN).await
}

/// Runs tests with the independent crate `fabric-sdk`, all or those that `choice` names, on a network of their own; fewer
/// than `tests_min` means that tests were lost.
pub(super) async fn fabric_sdk(
    context: &Context,
    name: &str,
    choice: &[&str],
    tests_min: u64,
) -> Outcome<Finding> {
    let trial = Trial::up(context, name, TOPOLOGY).await?;
    fabric_sdk_on(context, &trial, choice, tests_min).await
}

/// The same on a network that is there.
pub(super) async fn fabric_sdk_on(
    context: &Context,
    trial: &Trial,
    choice: &[&str],
    tests_min: u64,
) -> Outcome<Finding> {
    let said = Program::new(cargo())
        .args(["test", "--locked"])
        .args(choice)
        .within(&sources().join("tests/compat/rust"))
        .env("CARECORD_NETWORK", trial.dir())
        .env("CARECORD_BIN", &context.binary)
        .run(PATIENCE)
        .await?;
    if !said.out.lines().any(|line| line.starts_with("test result:")) {
        return Err(Failure::new(Code::Short, said.last_words())
            .hint("it needs the packages protobuf-compiler and libprotobuf-dev"));
    }
    let passed = said.out.lines().filter(|line| line.ends_with("... ok")).count() as u64;
    let failed = said.out.lines().filter(|line| line.ends_with("... FAILED")).count();
    let ok = said.ok && failed == 0 && passed >= tests_min;
    let finding = Finding::new(format!("{passed} tests passed, {failed} failed"), ok);
    Ok(if ok { finding } else { finding.remark(said.last_words()) })
}

/// Names of the tests that failed, or the runner's last words.
pub(super) fn failures(said: &Said) -> String {
    let names: Vec<&str> = said
        .out
        .lines()
        .map(str::trim)
        .filter(|line| line.starts_with("not ok") || line.starts_with('✖'))
        .collect();
    if names.is_empty() { said.last_words() } else { names.join("; ") }
}
