//! The configuration file of a node.

mod place;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use carecord_ca::service::CaConfig;
use carecord_peer::Builder;
use serde::{Deserialize, Serialize};

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NetworkDir;

const COMMENT: &str = "# Configuration of one node; `carecord node run` reads this file.\n\n";

/// What a process runs as.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum, serde::Serialize, serde::Deserialize,
)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// An ordering node.
    Orderer,
    /// A peer.
    Peer,
    /// A membership service.
    Ca,
}

/// What a node needs to know before it reads its channels.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeConfig {
    /// Name of the node, used in logs.
    pub name: String,
    /// `peer`, `orderer` or `ca`. Used if `carecord node run` is given no role.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<Kind>,
    /// Base of the relative paths in this file, itself relative to this file's directory. It lets a host's directory be
    /// moved.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub root: Option<PathBuf>,
    /// MSP id of the node's organisation.
    pub msp_id: String,
    /// The node's local MSP directory, with its certificate, key and CA certificates.
    pub msp_dir: PathBuf,
    /// Directory for the node's data.
    pub data_dir: PathBuf,
    /// Address at which clients reach the node, as `host:port`.
    pub address: String,
    /// Address on which the node listens for clients. Default: `address`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub listen: Option<String>,
    /// Orderers only: address at which the other orderers reach the node. Default: `address`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster_address: Option<String>,
    /// Orderers only: address on which the node listens for the other orderers. Default: `cluster_address`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster_listen: Option<String>,
    /// Peers only: maximum concurrent connections from one IP address. All clients behind one NAT share them. Default:
    /// a quarter of the node's connections.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub connections_per_address: Option<usize>,
    /// Address of the operations service, which serves metrics and health checks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub operations_address: Option<String>,
    /// Orderers only: address of the channel participation API, which uses mutual TLS. Without it the API is off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub admin_address: Option<String>,
    /// TLS CA certificates whose clients may use the channel participation API. Use those of the node's own
    /// organisation.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub admin_client_roots: Vec<PathBuf>,
    /// Treat every trusted client certificate as an administrator's at the participation and operations services, as
    /// Fabric does. Otherwise the certificate needs the OU `admin`. Default: `false`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub any_certificate_administers: bool,
    /// Peers only: refresh the key shares of this hospital's patients after a witness is replaced or a patient has moved in.
    /// Clients of 0.3.0 cannot open such records in an emergency. Default: `false`. New peers are created with `true`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub refresh_key_shares: bool,
    /// Genesis blocks of the channels that the node joins at startup, if it has not joined them yet.
    #[serde(default)]
    pub channels: Vec<PathBuf>,
    /// Number of threads that run TLS, proposal checks, quick contracts, small blocks and an orderer's admission. Default: `0`,
    /// which means one for each core, up to 8. A machine with two cores gets one, because its nodes share them.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub threads: usize,
    /// Orderers only: seconds by which the clock is set back when TLS certificates are verified, like Fabric's
    /// `TLSHandshakeTimeShift`. Use it to recover a cluster whose certificates have all expired. Default: `0`.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub handshake_time_shift_s: u64,
    /// TLS settings of the node's listeners.
    pub tls: TlsConfig,
    /// Serve the operations service over TLS, with the node's own certificate. Without it, the service uses plain HTTP.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub operations_tls: Option<OperationsTlsConfig>,
    /// CA nodes only: the CAs that the node serves. The first one answers requests that name no CA.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cas: Vec<CaConfig>,
    /// Logging.
    #[serde(default)]
    pub log: LogConfig,
    /// Peers only: values for the `{{.name}}` placeholders in packages of external chaincode, as in the configuration
    /// of Fabric's builder.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub chaincode_values: BTreeMap<String, serde_json::Value>,
    /// Peers only: builders of source chaincode, in the order in which they are tried. Changes apply without a restart.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub chaincode_builders: Vec<Builder>,
    /// Peers only: the last page of a range has the range's end key as its bookmark, as with CouchDB. Otherwise that
    /// bookmark is empty, as with LevelDB. Give all peers of a channel the same value. Default: `false`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub couchdb_bookmarks: bool,
    /// Peers only: storage and quotas of the vault.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vault: Option<VaultConfig>,
}

/// What a peer's vault takes, and from whom how much; what is left out has its default.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct VaultConfig {
    /// Address by which clients name this vault. Default: the node's `address`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// Object store for the encrypted records, such as `s3://bucket/folder`. Default: the peer's data directory.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub contents: Option<String>,
    /// Quota per person, in MiB, for uploads that no committed record refers to yet. Default: `4096`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unnamed_mib_per_person: Option<u32>,
    /// Quota per person for the number of uncommitted uploads. Default: `4096`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unnamed_contents_per_person: Option<u32>,
    /// Quota per organisation, in MiB, for uncommitted uploads. Default: `8192`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unnamed_mib_per_organisation: Option<u32>,
    /// Hours after which an uncommitted upload is removed. With 0 it is never removed. Default: `24`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unnamed_hours: Option<u32>,
    /// Seconds between two checks of the next records against the disk and the other organisations. Default: `600`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repair_seconds: Option<u32>,
    /// Disk space, in MiB, that the vault leaves free so that the peer can keep committing blocks. Default: `1024`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub free_mib: Option<u32>,
    /// Maximum wrapped keys for one version of a record. Default: `10000`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wraps_per_version: Option<u32>,
    /// Maximum wrapped keys for all versions of a record. Default: `50000`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wraps_per_record: Option<u32>,
    /// Maximum key shares released for break-glass access to one reader per day (UTC). Default: `15000`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub emergency_shares_per_reader: Option<u32>,
    /// Maximum key shares released for break-glass access to the users of one organisation per day (UTC). Default:
    /// `150000`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub emergency_shares_per_organisation: Option<u32>,
}

/// TLS files of a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TlsConfig {
    /// The node's TLS certificate.
    pub certificate: PathBuf,
    /// The node's TLS private key.
    pub key: PathBuf,
    /// TLS CA certificates that are trusted, both for clients and for the nodes that this node connects to.
    pub roots: Vec<PathBuf>,
    /// Require mutual TLS with a certificate from one of these CAs. Otherwise any client certificate is accepted, as in
    /// Fabric, and only distinguishes connections. Default: `false`.
    #[serde(default)]
    pub require_client_certificate: bool,
}

/// Who may read metrics and set log levels.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OperationsTlsConfig {
    /// TLS CA certificates whose clients may use `/metrics` and `/logspec`.
    pub client_roots: Vec<PathBuf>,
}

/// What a node logs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LogConfig {
    /// Log levels in Fabric's syntax, such as `info` or `gateway=debug:info`.
    #[serde(default = "info")]
    pub spec: String,
    /// Log format: `text` or `json`.
    #[serde(default = "text")]
    pub format: String,
}

// === impl LogConfig ===

impl Default for LogConfig {
    fn default() -> Self {
        Self { spec: info(), format: text() }
    }
}

// === impl NodeConfig ===

impl NodeConfig {
    /// The network directory that contains the node's files, if there is one.
    pub(crate) fn network_dir(&self) -> Option<NetworkDir> {
        let mut dirs = self.msp_dir.ancestors().filter_map(|it| NetworkDir::new(it).ok());
        dirs.find(NetworkDir::has_network)
    }

    /// Reads the file; a mistake is shown with its line.
    pub fn load(path: &Path) -> Outcome<Self> {
        let text = crate::state::read_utf8(path).map_err(|error| match error.kind() {
            std::io::ErrorKind::NotFound => {
                Failure::new(Code::NodeConfig, "the configuration file does not exist")
                    .at(path.display())
                    .hint("`carecord network init` writes one for each node. They contain absolute paths, so a network directory that was moved must be moved back")
            }
            _ => Failure::file(path, &error),
        })?;
        let config = Self::parse(&text).map_err(|(line, message)| {
            Failure::new(Code::NodeConfig, message).at(format!("{}:{line}", path.display()))
        })?;
        config.rooted(path)
    }

    /// Reads the text; on failure the line and what is wrong there.
    pub fn parse(text: &str) -> Result<Self, (usize, String)> {
        toml::from_str(text).map_err(|error| {
            let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
            let line = before.matches('\n').count() + 1;
            (line, error.message().to_lowercase().replace('\n', "; "))
        })
    }

    /// The configuration of a node that answers for `ca` alone; its files are still to be named.
    pub fn of_ca(name: &str, msp_id: &str, address: &str, ca: CaConfig) -> Self {
        Self {
            name: name.to_owned(),
            role: None,
            root: None,
            listen: None,
            cluster_listen: None,
            connections_per_address: None,
            msp_id: msp_id.to_owned(),
            msp_dir: PathBuf::new(),
            data_dir: PathBuf::new(),
            address: address.to_owned(),
            cluster_address: None,
            operations_address: None,
            admin_address: None,
            admin_client_roots: Default::default(),
            any_certificate_administers: false,
            refresh_key_shares: false,
            couchdb_bookmarks: false,
            handshake_time_shift_s: Default::default(),
            channels: Vec::new(),
            threads: 0,
            tls: TlsConfig {
                certificate: PathBuf::new(),
                key: PathBuf::new(),
                roots: Vec::new(),
                require_client_certificate: false,
            },
            operations_tls: None,
            cas: vec![ca],
            chaincode_values: BTreeMap::new(),
            chaincode_builders: Vec::new(),
            vault: Default::default(),
            log: LogConfig::default(),
        }
    }

    /// The file's text.
    pub fn to_toml(&self) -> String {
        let body = toml::to_string(self).expect("names, numbers and paths have a TOML form");
        format!("{COMMENT}{body}")
    }
}

fn is_zero<T: Default + PartialEq>(number: &T) -> bool {
    *number == T::default()
}

fn info() -> String {
    "info".to_owned()
}

fn text() -> String {
    "text".to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn example() -> NodeConfig {
        NodeConfig {
            name: "orderer1".to_owned(),
            role: Some(Kind::Orderer),
            root: None,
            listen: Some("0.0.0.0:7050".to_owned()),
            cluster_listen: None,
            connections_per_address: None,
            msp_id: "OrdererMSP".to_owned(),
            msp_dir: "/n/msp".into(),
            data_dir: "/n/data".into(),
            address: "127.0.0.1:7050".to_owned(),
            cluster_address: Some("127.0.0.1:7051".to_owned()),
            operations_address: None,
            admin_address: Some("127.0.0.1:7053".to_owned()),
            admin_client_roots: vec!["/n/own.crt".into()],
            any_certificate_administers: true,
            refresh_key_shares: true,
            couchdb_bookmarks: true,
            channels: vec!["/n/care.block".into()],
            threads: 1,
            handshake_time_shift_s: 0,
            tls: TlsConfig {
                certificate: "/n/tls/server.crt".into(),
                key: "/n/tls/server.key".into(),
                roots: vec!["/n/ca.crt".into()],
                require_client_certificate: false,
            },
            operations_tls: Some(OperationsTlsConfig { client_roots: vec!["/n/own.crt".into()] }),
            cas: Vec::new(),
            chaincode_values: [("peername".to_owned(), "peer0".into())].into(),
            chaincode_builders: vec![Builder { name: "node".to_owned(), ..Builder::default() }],
            log: LogConfig::default(),
            vault: Some(VaultConfig { unnamed_hours: Some(48), ..VaultConfig::default() }),
        }
    }

    #[test]
    fn what_is_written_is_read_again() {
        assert_eq!(NodeConfig::parse(&example().to_toml()), Ok(example()));
    }

    #[test]
    fn an_unknown_key_is_named_with_its_line() {
        let text = example().to_toml().replace("threads = 1", "thread = 1");
        let (line, message) = NodeConfig::parse(&text).unwrap_err();
        assert!(message.starts_with("unknown field `thread`"), "{message}");
        assert!(text.lines().nth(line - 1).unwrap().starts_with("thread = 1"));
    }
}
