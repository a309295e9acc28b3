//! The topology file as it is written, every value with its place.

use serde::Deserialize;
use toml::Spanned;

use super::place::Place;
use super::problem::Problem;
use crate::codes::Code;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Topology {
    /// Name of the network.
    pub(super) name: Spanned<String>,
    /// Serve metrics, health checks and log levels over TLS. With `false` they are open to everybody over plain HTTP.
    /// Default: `true`.
    pub(super) operations_tls: Option<bool>,
    /// Run a CA process for each organisation. Default: `false`.
    #[serde(default)]
    pub(super) ca: bool,
    /// Match Fabric's test network: run CAs that behave like Fabric CA with the registrar `admin:adminpw`, use
    /// CouchDB's range bookmarks, and listen only on loopback. Default: `false`.
    #[serde(default)]
    pub(super) test_network: bool,
    /// The organisations. Each also gets a user `Admin`.
    #[serde(default)]
    pub(super) organisations: Vec<Spanned<Organisation>>,
    /// The peers and orderers. A node's role is that of its organisation.
    #[serde(default)]
    pub(super) nodes: Vec<Spanned<Node>>,
    /// The channels.
    #[serde(default)]
    pub(super) channels: Vec<Spanned<Channel>>,
    /// The users for whom certificates are issued.
    #[serde(default)]
    pub(super) users: Vec<User>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Organisation {
    /// Name of the organisation.
    pub(super) name: Spanned<String>,
    /// Its MSP id.
    pub(super) msp_id: Spanned<String>,
    /// Domain in the names of its nodes and users.
    pub(super) domain: Spanned<String>,
    /// Kind of nodes that it runs: `peer` or `orderer`.
    pub(super) role: Spanned<String>,
    /// Two-letter country code for its certificates.
    pub(super) country: Option<Spanned<String>>,
    /// Values of the attribute `carecord.role` that its CA may assign.
    pub(super) roles: Option<Vec<Spanned<String>>>,
    /// Its CA process, if the network runs CAs.
    pub(super) ca: Option<Ca>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Ca {
    /// Name of the node, and the `caname` that clients send. Default: `ca-` and the first part of the domain.
    pub(super) name: Option<Spanned<String>>,
    /// Port for clients, on 127.0.0.1. Default: a free port.
    pub(super) port: Option<Spanned<i64>>,
    /// Port of the operations service. Default: a free port.
    pub(super) operations_port: Option<Spanned<i64>>,
    /// Affiliations that exist from the start, such as `org1.department1`.
    #[serde(default)]
    pub(super) affiliations: Vec<Spanned<String>>,
    /// Enrolment id of the bootstrap registrar. Default: `admin`.
    pub(super) registrar: Option<Spanned<String>>,
    /// Test networks only: that registrar's secret. Default: `adminpw`.
    pub(super) registrar_secret: Option<Spanned<String>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Node {
    /// Name of the node, unique in its organisation. Nodes that share a name are addressed as `NAME.DOMAIN`.
    pub(super) name: Spanned<String>,
    /// Organisation that runs it.
    pub(super) organisation: Spanned<String>,
    /// Host name or IP address of the node. Default: `127.0.0.1`.
    pub(super) host: Option<Spanned<String>>,
    /// Port for clients. Default: a free port.
    pub(super) port: Option<Spanned<i64>>,
    /// Orderers only: port for the other orderers. Default: a free port.
    pub(super) cluster_port: Option<Spanned<i64>>,
    /// Port of the operations service. Default: a free port.
    pub(super) operations_port: Option<Spanned<i64>>,
    /// Orderers only: port of the channel participation API. Default: a free port.
    pub(super) admin_port: Option<Spanned<i64>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Channel {
    /// Name of the channel.
    pub(super) name: Spanned<String>,
    /// Its member organisations. Each needs a peer.
    pub(super) organisations: Vec<Spanned<String>>,
    /// The nodes that order it.
    pub(super) orderers: Vec<Spanned<String>>,
    /// When a block is cut. A block is also cut when the pipeline is idle, so light load does not wait for the timeout.
    pub(super) batch: Option<Batch>,
    /// Raft timing.
    pub(super) raft: Option<Raft>,
    /// Policy expression that must approve a chaincode definition. Default: a majority of the members.
    pub(super) lifecycle: Option<Spanned<String>>,
    /// Built-in chaincodes that are deployed when the network starts.
    #[serde(default)]
    pub(super) chaincodes: Vec<Chaincode>,
    /// Home channels that are created when the network starts. They need the chaincode `health`.
    #[serde(default)]
    pub(super) homes: Vec<Home>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Home {
    /// The member whose patients are on the home channel.
    pub(super) hospital: Spanned<String>,
    /// The two other members that hold it. Each of the three needs a user with the role `hospital-admin`.
    pub(super) witnesses: Vec<Spanned<String>>,
}

#[derive(Deserialize, Default)]
#[serde(deny_unknown_fields)]
pub(super) struct Batch {
    /// Maximum transactions in a block. Default: `500`.
    pub(super) max_messages: Option<Spanned<i64>>,
    /// Maximum size of a block, in bytes. Default: 10 MiB.
    pub(super) max_bytes: Option<Spanned<i64>>,
    /// Size at which a block is cut, in bytes. Default: 2 MiB.
    pub(super) preferred_bytes: Option<Spanned<i64>>,
    /// Longest time that a transaction waits for its block to be cut, in milliseconds. Default: `200`.
    pub(super) timeout_ms: Option<Spanned<i64>>,
}

#[derive(Deserialize, Default)]
#[serde(deny_unknown_fields)]
pub(super) struct Raft {
    /// Length of a Raft tick, in milliseconds. Default: `100`.
    pub(super) tick_ms: Option<Spanned<i64>>,
    /// Ticks without a heartbeat after which a follower starts an election. Default: `10`.
    pub(super) election_ticks: Option<Spanned<i64>>,
    /// Ticks between two heartbeats of the leader. An idle channel sends fewer, but at least three in `election_ticks`. Default: `1`.
    pub(super) heartbeat_ticks: Option<Spanned<i64>>,
    /// Maximum blocks that are proposed and not yet committed. Default: `5`.
    pub(super) max_inflight_blocks: Option<Spanned<i64>>,
    /// Bytes of blocks between two Raft snapshots. Default: 16 MiB.
    pub(super) snapshot_interval_bytes: Option<Spanned<i64>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Chaincode {
    /// Name of the chaincode, such as `health`.
    pub(super) name: Spanned<String>,
    /// Its version. Default: `1.0`.
    pub(super) version: Option<Spanned<String>>,
    /// Endorsement policy: a channel policy's path or a policy expression. Default: a majority of the members.
    pub(super) endorsement: Option<Spanned<String>>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct User {
    /// User name for `--as`, unique in the organisation. Users who share a name are addressed as `NAME@ORGANISATION`.
    pub(super) name: Spanned<String>,
    /// The user's organisation.
    pub(super) organisation: Spanned<String>,
    /// Value of the certificate's attribute `carecord.role`, such as `patient` or `practitioner`.
    pub(super) role: Option<Spanned<String>>,
    /// Key type: `p256`, `p384` or `ed25519`. Default: `p256`.
    pub(super) key: Option<Spanned<String>>,
}

/// Reads TOML into these types; the error names the line.
pub(super) fn parse(text: &str) -> Result<Topology, Problem> {
    toml::from_str(text).map_err(|error| Problem {
        code: Code::TopologySyntax,
        place: Place::of(text, &error.span().unwrap_or(0..0)),
        message: error.message().to_lowercase().replace('\n', "; "),
        hint: None,
    })
}
