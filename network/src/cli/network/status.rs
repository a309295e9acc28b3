//! `carecord network status`.

use std::collections::{BTreeMap, BTreeSet};

use clap::Args;
use futures::future::join_all;
use serde::Serialize;

use crate::admin::chaincodes::Supervised;
use crate::admin::member_status::{self, Seen};
use crate::base::certificates::Certificate;
use crate::base::supervisor;
use crate::cli::host;
use crate::cli::target::Folder;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::consortium::homes::status as homes;
use crate::consortium::homes::status::HomeStatus;
use crate::consortium::services::{self, ServiceStatus};
use crate::error::{Failure, Outcome};
use crate::host::bringup::{self, NodeStatus};
use crate::host::verdict::{Verdict, is_abandoned};
use crate::output::{Output, table};
use crate::session::Session;

const HASH_SHOWN: usize = 12;
/// In the place of a channel, for a peer whose organisation is not yet, or no longer, on any.
const NO_MEMBER: &str = "no member of any";

#[derive(Debug, Args)]
pub(in crate::cli) struct Status {
    #[command(flatten)]
    folder: Folder,
}

/// This folder's nodes by their processes, and on a host all nodes of each channel by their addresses.
#[derive(Serialize)]
struct Shown<'a> {
    #[serde(flatten)]
    own: bringup::Status,
    verdict: Verdict,
    services: Vec<ServiceStatus>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    chaincodes: Vec<Supervised>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    homes: Vec<HomeStatus>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    members: BTreeMap<&'a str, Vec<Seen>>,
}

// === impl Status ===

impl Status {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        let (status, verdict) =
            (bringup::status(&session).await, Box::pin(Verdict::of(&session)).await);
        let file = session.file();
        let channels = file.channels.iter().filter(|it| file.is_host() && !is_abandoned(file, it));
        let seen =
            channels.map(async |it| (it.name.as_str(), member_status::seen(&session, it).await));
        let members = BTreeMap::from_iter(join_all(seen).await);
        let own = status
            .nodes
            .iter()
            .filter_map(|node| Some(format!("{}: {}", node.name, node.problem.as_ref()?)));
        let is_away = |it: &&Seen| session.file().own_node(&it.node).is_err();
        let away = members
            .values()
            .flatten()
            .filter(is_away)
            .filter_map(|it| Some(format!("{}: {}", it.node, it.problem.as_ref()?)));
        let mut problems = Vec::from_iter(own.chain(BTreeSet::from_iter(away)));
        let may_lack = session.file().is_host() && !problems.is_empty();
        let lack = if may_lack { host::lack_of_orderers(&session).await } else { None };
        problems.extend(lack.clone());
        let are_nodes_healthy = problems.is_empty();
        let services = services::status(session.dir(), session.file());
        problems.extend(
            services.iter().filter_map(|it| Some(format!("{}: {}", it.name, it.problem.as_ref()?))),
        );
        let (is_rest_healthy, chaincodes) = (problems.is_empty(), supervised(&session, &status));
        problems.extend(chaincodes.iter().filter_map(Supervised::problem));
        let is_only_homes = problems.is_empty();
        // Without a peer, every question about them would wait for its timeout.
        let has_peer = status.nodes.iter().any(|it| it.role == "peer" && !it.channels.is_empty());
        let (homes, of_homes) =
            if has_peer { homes::held(&session).await } else { Default::default() };
        problems.extend(of_homes);
        let is_only_verdict = problems.is_empty();
        problems.splice(0..0, verdict.problems());
        let shown = Shown {
            own: bringup::Status { healthy: problems.is_empty(), ..status.clone() },
            verdict,
            services,
            chaincodes,
            homes,
            members,
        };
        output.result(&shown, || shown.tables());
        if problems.is_empty() {
            return Ok(());
        }
        let is_clock_off = shown.members.values().flatten().any(Seen::has_wrong_clock);
        let hint = if crate::consortium::rekey::is_unfinished(session.dir()) {
            "this host's keys are being replaced, and the copied ones may still be accepted. Finish `carecord network rekey`"
        } else if is_clock_before_certificates(&session) {
            "this host's certificates are not valid yet, so its clock is probably behind. See `carecord explain CarecordClockWrong`"
        } else if is_clock_off {
            "the members' clocks differ, which can cause the other problems. See `carecord explain CarecordClockWrong`"
        } else if is_only_verdict {
            "the nodes are running. Their logs give the cause, and docs/operate/monitoring.md explains the verdict"
        } else if is_only_homes {
            "the nodes are healthy. See `carecord explain CarecordHomeChannelLagging`"
        } else if is_rest_healthy {
            "the nodes are healthy, and keep trying to start the chaincode. Fix its builder, or deploy a corrected version"
        } else if are_nodes_healthy {
            "the nodes are healthy. Look at the service's log, and see `carecord explain CarecordServiceDown` or `CarecordServiceUnhealthy`"
        } else if lack.is_some() {
            "each member starts its own nodes with `carecord network up`. If the members' certificates have an unknown issuer, see `carecord network refresh --help`; if most orderers are lost for good, docs/operate/recovery.md has the way back"
        } else if status.nodes.iter().all(|node| node.problem.is_none()) {
            "this host's nodes are running. `carecord network check` tests the connections to the others"
        } else if problems.iter().any(|problem| crate::host::bringup::is_catching_up(problem)) {
            "a restored node serves when it has caught up. Its log says what it waits for"
        } else if status.nodes.iter().all(|node| node.pid.is_some()) {
            "if the problems listed above last, fix them and run `carecord node restart NODE`"
        } else if session.file().nodes.iter().any(|node| supervisor::manages(&node.pid_file)) {
            "start the nodes through their supervisor, such as `systemctl start carecord@NODE`"
        } else {
            "`carecord network up --detach` starts nodes that are down"
        };
        Err(Failure::new(Code::Unhealthy, problems.join("\n  ")).hint(hint))
    }
}

/// Every connection then fails, so the clock cannot be compared with those of the other members.
fn is_clock_before_certificates(session: &Session) -> bool {
    let mut certificates = session.file().users.iter().flat_map(Certificate::of_user).peekable();
    certificates.peek().is_some() && certificates.all(|own| own.not_before_unix_s > now_unix_s())
}

fn supervised(session: &Session, status: &bringup::Status) -> Vec<Supervised> {
    let is_up = |name: &str| {
        status.nodes.iter().any(|it| it.name == name && (it.healthy || it.pid.is_some()))
    };
    session.file().nodes_of("peer").filter(|it| is_up(&it.name)).flat_map(Supervised::on).collect()
}

// === impl Shown ===

impl Shown<'_> {
    fn tables(&self) -> String {
        let heading =
            ["NODE", "ROLE", "PID", "HEALTH", "MEMORY", "CHANNEL", "HEIGHT", "COMMIT HASH"];
        let nodes = self.own.nodes.iter().flat_map(rows);
        let own = Vec::from_iter(nodes.chain(self.services.iter().map(service_row)));
        let own = (!own.is_empty()).then(|| table(heading, own));
        let members = self.members.iter().map(|(channel, seen)| {
            let first = format!("ON {channel}");
            table(
                [&first, "ADDRESS", "HEIGHT", "LATENCY", "CLOCK", "VERSION", "STATE"],
                seen.iter().map(member_row),
            )
        });
        let row = |it: &Supervised| {
            [&it.peer, &it.status.state, &it.status.package_id].map(String::clone)
        };
        let chaincodes = (!self.chaincodes.is_empty()).then(|| {
            table(["PEER", "STATE", "CHAINCODE PACKAGE"], self.chaincodes.iter().map(row))
        });
        let homes = (!self.homes.is_empty()).then(|| homes::text(&self.homes));
        let tables = own.into_iter().chain(chaincodes).chain(members).chain(homes);
        Vec::from_iter(tables.chain([self.verdict.text()])).join("\n\n")
    }
}

fn service_row(service: &ServiceStatus) -> [String; 8] {
    let dash = || "-".to_owned();
    let pid = service.pid.map_or_else(dash, |pid| pid.to_string());
    let memory = service.memory_bytes.map_or_else(dash, |bytes| format!("{} MB", bytes >> 20));
    let (role, health) = (service.role.to_owned(), service.health.to_owned());
    [service.name.clone(), role, pid, health, memory, dash(), dash(), dash()]
}

fn member_row(seen: &Seen) -> [String; 7] {
    let told = |text: Option<String>| text.unwrap_or_else(|| "-".to_owned());
    [
        seen.node.clone(),
        seen.address.clone(),
        told(seen.tip.as_ref().map(|tip| tip.height.to_string())),
        told(seen.round_trip_ms.map(|ms| format!("{ms} ms"))),
        told(seen.clock_ahead_ms.map(|ms| format!("{ms:+} ms"))),
        told(seen.version.clone()),
        seen.problem.clone().unwrap_or_else(|| "ok".to_owned()),
    ]
}

/// One row for each channel of a node, at least one.
fn rows(node: &NodeStatus) -> Vec<[String; 8]> {
    let dash = || "-".to_owned();
    let start = || {
        let memory = node.memory_bytes.map_or_else(dash, |bytes| format!("{} MB", bytes >> 20));
        let health = match node.problem.as_deref().and_then(bringup::degraded) {
            Some(_) => "degraded",
            None if node.healthy => "ok",
            None => "down",
        };
        (node.pid.map_or_else(dash, |pid| pid.to_string()), health.to_owned(), memory)
    };
    let row = |channel: String, height: String, hash: String| {
        let (pid, health, memory) = start();
        [node.name.clone(), node.role.clone(), pid, health, memory, channel, height, hash]
    };
    if node.channels.is_empty() {
        let is_stranger = node.role == "peer" && node.problem.is_none();
        let channel = if is_stranger { NO_MEMBER.to_owned() } else { dash() };
        return vec![row(channel, dash(), dash())];
    }
    let of_channel = |(channel, tip): (&String, &crate::chain::Tip)| {
        let hash = tip
            .commit_hash
            .as_ref()
            .map_or_else(dash, |hash| hash.chars().take(HASH_SHOWN).collect());
        row(channel.clone(), tip.height.to_string(), hash)
    };
    node.channels.iter().map(of_channel).collect()
}
