//! The folder of a network: `network.json`, and where everything else lies.
//!
//! Place in the flow: bring-up writes it, every other command reads it. `network.json` is an interface that scripts
//! rely on, in two forms: that of a whole network, with absolute paths, and that of one host among several, see [`host`].

mod backups;
mod files;
pub mod host;
mod lookup;

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::shell_word;

pub use files::{
    INPUT_BYTES_MAX, alone, private_dir, read_at_most, read_credential, read_file, read_stream,
    read_text, read_utf8, remove_if_present, replace_file, replace_secret,
};

/// The form of a folder that holds a whole network.
pub const SCHEMA: &str = "carecord.network/v1";
const FILE: &str = "network.json";

/// The folder of one network.
#[derive(Debug, Clone)]
pub struct NetworkDir {
    root: PathBuf,
}

/// Content of `network.json`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NetworkFile {
    /// [`SCHEMA`], or [`host::SCHEMA`].
    pub schema: String,
    /// Name of the network.
    pub name: String,
    /// Version of carecord that made it.
    pub version: String,
    /// When it was made, in seconds since 1970.
    pub created_unix_s: i64,
    /// The organisations of this folder.
    pub organisations: Vec<OrganisationEntry>,
    /// The nodes of this folder.
    pub nodes: Vec<NodeEntry>,
    /// All people, an `Admin` of each organisation among them.
    pub users: Vec<UserEntry>,
    /// All channels.
    pub channels: Vec<ChannelEntry>,
    /// All chaincodes of all channels.
    pub chaincodes: Vec<ChaincodeEntry>,
    /// Who is on other hosts, as the channels' configurations tell.
    #[serde(skip)]
    pub others: host::Others,
}

/// An organisation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrganisationEntry {
    /// Name of its group in the channel configuration.
    pub name: String,
    /// Its MSP id.
    pub msp_id: String,
    /// Its domain.
    pub domain: String,
    /// `orderer` or `peer`.
    pub role: String,
    /// Its verifying MSP folder.
    pub msp_dir: PathBuf,
    /// Certificate of its TLS CA.
    pub tls_ca_file: PathBuf,
}

/// A node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeEntry {
    /// Short name.
    pub name: String,
    /// `orderer` or `peer`.
    pub role: String,
    /// Name of its organisation.
    pub organisation: String,
    /// Its organisation's MSP id.
    pub msp_id: String,
    /// Where clients reach it, `host:port`.
    pub address: String,
    /// Where commands on its own host reach it, if not at `address`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub local_address: Option<String>,
    /// Where the other orderers reach it, if not at `address`; orderers only.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub cluster_address: Option<String>,
    /// Where metrics and health are served.
    pub operations_address: String,
    /// `https` or `http`.
    #[serde(default = "http")]
    pub operations_scheme: String,
    /// Where an orderer's channel participation is administered, over mutual TLS.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub admin_address: Option<String>,
    /// What a client of an `https` operations service needs.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub operations_tls: Option<OperationsTls>,
    /// Name in its TLS certificate.
    pub tls_server_name: String,
    /// Certificate of the TLS CA to check it with.
    pub tls_ca_file: PathBuf,
    /// Its configuration.
    pub config_file: PathBuf,
    /// Its data.
    pub data_dir: PathBuf,
    /// Its log.
    pub log_file: PathBuf,
    /// Its process, while it runs.
    pub pid_file: PathBuf,
}

/// What a client of a node's operations service needs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperationsTls {
    /// Certificate of the TLS CA to check the node with.
    pub ca_file: PathBuf,
    /// Name in the node's certificate; its addresses stand there too.
    pub server_name: String,
    /// Certificate to show: `/metrics` and `/logspec` need one of the node's organisation.
    pub client_certificate_file: PathBuf,
    /// Its key.
    pub client_key_file: PathBuf,
}

/// A person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UserEntry {
    /// Name for `--as`.
    pub name: String,
    /// Name of the organisation.
    pub organisation: String,
    /// MSP id of the organisation.
    pub msp_id: String,
    /// Value of `carecord.role`.
    pub role: Option<String>,
    /// Whether it may administer the organisation.
    pub admin: bool,
    /// `p256`, `p384` or `ed25519`.
    pub key_kind: String,
    /// Signing certificate.
    pub certificate_file: PathBuf,
    /// Signing key.
    pub key_file: PathBuf,
    /// TLS client certificate.
    pub tls_certificate_file: PathBuf,
    /// TLS client key.
    pub tls_key_file: PathBuf,
    /// Certificate of the organisation's TLS CA.
    pub tls_ca_file: PathBuf,
}

/// A channel.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChannelEntry {
    /// Channel id.
    pub name: String,
    /// Member organisations.
    pub organisations: Vec<String>,
    /// Names of its orderers.
    pub orderers: Vec<String>,
    /// Its first block.
    pub genesis_file: PathBuf,
}

/// A chaincode on a channel.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChaincodeEntry {
    /// Name.
    pub name: String,
    /// Version of its definition.
    pub version: String,
    /// Channel it is on.
    pub channel: String,
    /// Path of a channel policy, or an expression.
    pub endorsement: String,
    /// Whether its definition has been committed.
    pub deployed: bool,
}

// === impl NetworkDir ===

impl NetworkDir {
    /// The folder at `root`, made absolute.
    pub fn new(root: &Path) -> Outcome<Self> {
        let root = std::path::absolute(root).map_err(|error| Failure::file(root, &error))?;
        Ok(Self { root })
    }

    /// The folder itself.
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// The tree of certificates and keys.
    pub fn organizations(&self) -> PathBuf {
        self.root.join("organizations")
    }

    /// The topology that the network was made from.
    pub fn topology(&self) -> PathBuf {
        self.root.join("topology.toml")
    }

    /// First block of `channel`.
    pub fn genesis(&self, channel: &str) -> PathBuf {
        self.root.join("channels").join(format!("{channel}.block"))
    }

    /// Everything of the node `name` except its log.
    pub fn node(&self, name: &str) -> PathBuf {
        self.root.join("nodes").join(name)
    }

    /// Log of the node `name`.
    pub fn log(&self, name: &str) -> PathBuf {
        self.root.join("logs").join(format!("{name}.log"))
    }

    /// Keys and records that the client side of this machine keeps (wallets of the people in the network).
    pub fn wallets(&self) -> PathBuf {
        self.root.join("wallets")
    }

    /// `network.json`.
    pub fn network_file(&self) -> PathBuf {
        self.root.join(FILE)
    }

    /// Whether a network was made here.
    pub fn has_network(&self) -> bool {
        self.network_file().exists()
    }

    fn absent(&self) -> Failure {
        let failure = Failure::new(Code::NoNetwork, "there is no network in this directory")
            .at(self.root.display());
        // The default directory is relative, so it is not found from inside the network.
        match self.root.ancestors().find(|above| above.join(FILE).exists()) {
            Some(above) => failure.hint(format!("there is one above it, so add --dir {}", shell_word(above))),
            None => failure.hint("check the path, which --dir or CARECORD_DIR sets, or create a network here with `carecord network demo` or `carecord network up --topology FILE`"),
        }
    }

    /// Reads `network.json`.
    pub fn read(&self) -> Outcome<NetworkFile> {
        let path = self.network_file();
        let text = std::fs::read(&path).map_err(|error| match error.kind() {
            std::io::ErrorKind::NotFound => self.absent(),
            _ => Failure::file(&path, &error),
        })?;
        carecord_msp::keystore::pkcs11::remember_rejections_in(&self.root);
        let damaged = |reason: String| Failure::new(Code::NetworkFile, reason).at(path.display());
        let schema: SchemaOnly =
            serde_json::from_slice(&text).map_err(|error| damaged(error.to_string()))?;
        if ![SCHEMA, host::SCHEMA].contains(&schema.schema.as_str()) {
            return Err(damaged(format!(
                "the format is {}, but this version reads {SCHEMA} and {}",
                schema.schema,
                host::SCHEMA
            ))
            .hint("use the version of carecord that created the network"));
        }
        let file: NetworkFile =
            serde_json::from_slice(&text).map_err(|error| damaged(error.to_string()))?;
        if file.is_host() { self.completed(file) } else { self.refuse_copy(&file).map(|()| file) }
    }

    /// A single directory's paths are absolute, so a command in a copy would change the original.
    fn refuse_copy(&self, file: &NetworkFile) -> Outcome<()> {
        let Some(node) = file.nodes.first() else { return Ok(()) };
        let Some(original) = node.config_file.ancestors().nth(3) else { return Ok(()) };
        let has_nodes = |dir: &Path| dir.join("nodes").join(&node.name).exists();
        let id = |dir: &Path| dir.metadata().ok().map(|it| (it.dev(), it.ino()));
        if id(original) == id(&self.root) || !has_nodes(original) || !has_nodes(&self.root) {
            return Ok(());
        }
        let cause =
            format!("this is a copy of {}, and its files still point there", original.display());
        Err(Failure::new(Code::NodeConfig, cause).at(self.root.display()).hint(
            "nothing was done. Use the original, or create a new network in an empty directory",
        ))
    }

    /// Writes `network.json`, so that a crash leaves the old or the new one.
    pub fn write(&self, file: &NetworkFile) -> Outcome<()> {
        let json = serde_json::to_vec_pretty(&self.own_part(file))
            .expect("names and paths have a JSON form");
        replace_file(&self.network_file(), &json)
    }

    /// Notes in `network.json` who is on `channel`; nothing if the network has no such channel.
    pub fn edit_channel(&self, channel: &str, edit: impl FnOnce(&mut ChannelEntry)) -> Outcome<()> {
        let mut file = self.read()?;
        let Some(entry) = file.channels.iter_mut().find(|entry| entry.name == channel) else {
            return Ok(());
        };
        edit(entry);
        self.write(&file)
    }

    /// Records that the peers of an organisation have joined a channel.
    pub fn record_member(&self, channel: &str, organisation: &str) -> Outcome<()> {
        self.edit_channel(channel, |entry| {
            if !entry.organisations.iter().any(|it| it == organisation) {
                entry.organisations.push(organisation.to_owned());
            }
        })
    }
}

#[derive(Deserialize)]
struct SchemaOnly {
    schema: String,
}

// === impl NodeEntry ===

impl NodeEntry {
    /// Whether this folder has its files, and not another host.
    pub fn is_here(&self) -> bool {
        !self.config_file.as_os_str().is_empty()
    }

    /// Where this machine calls it.
    pub fn dialled(&self) -> &str {
        self.local_address.as_ref().unwrap_or(&self.address)
    }

    /// URL of `path` at its operations service.
    pub fn operations_url(&self, path: &str) -> String {
        format!("{}://{}{path}", self.operations_scheme, self.operations_address)
    }

    /// Where the other orderers reach this one, as the consenters of a channel name it.
    pub fn consenter_address(&self) -> &str {
        self.cluster_address.as_ref().unwrap_or(&self.address)
    }

    /// Everywhere it listens.
    pub fn addresses(&self) -> impl Iterator<Item = &String> {
        let always = [&self.address, &self.operations_address];
        always.into_iter().chain(&self.cluster_address).chain(&self.admin_address)
    }
}

fn http() -> String {
    "http".to_owned()
}
