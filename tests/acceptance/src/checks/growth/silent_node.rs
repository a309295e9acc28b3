//! A broken line: the check runs itself again in a network namespace of its own, and drops one node's packets there.

use std::collections::BTreeSet;
use std::time::Duration;

use carecord::chain;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::NodeEntry;

use super::consortium::{USER, topology};
use crate::chains::judge;
use crate::load::Load;
use crate::namespace::apart;
use crate::program::Program;
use crate::trial::{CHANNEL, Trial, process};
use crate::{Context, Finding};

pub(super) const NAME: &str = "silent-node";
const CLIENTS: usize = 8;
const SILENT_SECONDS: usize = 30;
/// Between two silences. TCP sends again at twice the distance each time, so a line may stay unused for as long as it was broken.
const REST_SECONDS: usize = 30;
const CALL_MAX: Duration = Duration::from_secs(2);
const ELECTION_MAX: Duration = Duration::from_secs(3);
const PATIENCE: Duration = Duration::from_secs(1_800);

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let silent = context.scaled(SILENT_SECONDS, 5);
    let finding = apart(context, NAME, Box::pin(inside(context, silent))).await?;
    Ok(context.scale_remark(finding, &format!("{silent} s")))
}

async fn inside(context: &Context, silent: usize) -> Outcome<Finding> {
    let trial = Trial::up(context, NAME, &topology(3, 1)).await?;
    let load = Load::at_home(&trial, CLIENTS, USER)?;
    let pause = |seconds: usize| tokio::time::sleep(Duration::from_secs(seconds as u64));
    let (mut times, mut in_time) = (Vec::new(), true);
    // The leader after those who follow it: else each orderer might lead just when its turn comes.
    let (first, mut nodes) = (trial.leader().await?, Vec::from_iter(trial.nodes()));
    nodes.sort_by_key(|node| node.name == first);
    for node in nodes {
        load.wait_for(CLIENTS as u64, PATIENCE).await?;
        let leads = trial.leader().await? == node.name;
        drop_packets_of(node).await?;
        pause(silent).await;
        nft("delete table inet silence").await?;
        pause(context.scaled(REST_SECONDS, 5)).await;
        chain::settle(trial.session(), CHANNEL).await?;
        let slowest = load.slowest();
        in_time &= context.in_time(slowest, if leads { ELECTION_MAX } else { CALL_MAX });
        let role = if leads { " (leader)" } else { "" };
        times.push(format!("{}{role} {:.1} s", node.name, slowest.as_secs_f64()));
    }
    let (failed, errors) = (load.failed(), load.errors());
    let verdict = judge(&trial, &load.stop()?).await?;
    let figure = format!("longest transaction: {}; {verdict}", times.join(", "));
    Ok(Finding::new(figure, in_time && failed == 0 && verdict.ok()).remark(errors))
}

/// To and from every port that the node has: those at which it listens, and those of its own connections.
async fn drop_packets_of(node: &NodeEntry) -> Outcome<()> {
    let sockets = Program::new("ss").args(["-Htanp"]).succeed(PATIENCE).await?.out;
    let owner = format!("pid={},", process(node)?.pid());
    let mut rules = BTreeSet::new();
    for socket in sockets.lines().filter(|line| line.contains(&owner)) {
        let mut ports = socket.split_whitespace().skip(3).filter_map(|it| it.rsplit(':').next());
        let (Some(own), Some(other)) = (ports.next(), ports.next()) else { continue };
        // One port may serve connections of several processes to different ends.
        let other = if other == "*" { "1-65535" } else { other };
        rules.extend(
            [(own, other), (other, own)]
                .map(|(from, to)| format!("tcp sport {from} tcp dport {to} drop;")),
        );
    }
    if rules.is_empty() {
        return Err(Failure::new(Code::Short, "no socket of it was found").at(&node.name));
    }
    let rules = String::from_iter(rules);
    nft(&format!(
        "table inet silence {{ chain arriving {{ type filter hook input priority 0; {rules} }}; }}"
    ))
    .await
}

async fn nft(command: &str) -> Outcome<()> {
    Program::new("nft").args([command]).succeed(PATIENCE).await.map(drop)
}
