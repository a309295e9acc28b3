//! A client's view of a network: its file, its people's keys, connections to its nodes.
//!
//! Place in the flow: every command that talks to a running network begins with [`Session::open`].

mod failover;
mod failure;
mod fault;
mod named_peer;
mod pair;
mod presence;
mod renewed;
mod retry;

use std::collections::BTreeMap;
use std::net::{TcpStream, ToSocketAddrs};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use carecord_comm::dial::dial_reloading;
use carecord_comm::tls::TlsIdentity;
use carecord_comm::{ClientTls, Endpoint, Presence};
use carecord_msp::{Signer, SigningIdentity};
use carecord_sdk::Gateway;
use carecord_sdk::wrap::EncryptionKey;
use tonic::transport::Channel;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkDir, NetworkFile, NodeEntry, UserEntry, read_credential};
use renewed::RenewedSigner;

pub use failure::{code_of, from_sdk};
pub use fault::issuer;
pub use retry::{is_passing, retry};

/// How long a node may take to accept a connection.
const PROBE: Duration = Duration::from_millis(500);
/// People of one organisation who reach gateways and vaults over connections of their own. Further ones share these: who acts is
/// told by each request's signature.
const CARRIERS_MAX: usize = 8;

/// An open network folder.
pub struct Session {
    dir: NetworkDir,
    file: NetworkFile,
    connections: Mutex<BTreeMap<(String, PathBuf), Channel>>,
    /// Of organisations with several peers.
    gateways: Mutex<BTreeMap<(String, PathBuf), Gateway>>,
    /// By organisation.
    carriers: Mutex<BTreeMap<String, Vec<UserEntry>>>,
    /// The nodes that were found unresponsive, by name.
    silent: Mutex<BTreeMap<String, Presence>>,
    pub(crate) held: Option<Held>,
    /// The name of the peer that persons use as their gateway, if the user chose one.
    pub(crate) node: Option<String>,
}

/// A user whose keys are in no file.
#[derive(Clone)]
pub(crate) struct Held {
    pub(crate) user: UserEntry,
    pub(crate) signer: Arc<dyn Signer>,
    pub(crate) encryption: EncryptionKey,
}

// === impl Session ===

impl Session {
    /// Reads the network of the folder `dir`.
    pub fn open(dir: &Path) -> Outcome<Self> {
        let dir = NetworkDir::new(dir)?;
        let file = dir.read()?;
        Ok(Self::of(dir, file))
    }

    /// The folder `dir` as if it held `file`.
    pub fn of(dir: NetworkDir, file: NetworkFile) -> Self {
        Self {
            dir,
            file,
            connections: Mutex::default(),
            gateways: Mutex::default(),
            carriers: Mutex::default(),
            silent: Mutex::default(),
            held: None,
            node: None,
        }
    }

    /// Its folder.
    pub fn dir(&self) -> &NetworkDir {
        &self.dir
    }

    /// Its file.
    pub fn file(&self) -> &NetworkFile {
        &self.file
    }

    /// The connection of `user` to `node`'s client address, which shows the user's own TLS certificate; one for each
    /// user and node, made when first used.
    pub fn connect(&self, node: &NodeEntry, user: &UserEntry) -> Outcome<Channel> {
        let mut connections = self.connections.lock().unwrap_or_else(PoisonError::into_inner);
        let ends = (node.name.clone(), user.tls_certificate_file.clone());
        if let Some(channel) = connections.get(&ends) {
            return Ok(channel.clone());
        }
        let channel = dial_as(node, user)?;
        connections.insert(ends, channel.clone());
        Ok(channel)
    }

    /// A connection to `node` for signed requests of `user`; it may show a colleague's TLS certificate.
    pub(crate) fn shared(&self, node: &NodeEntry, user: &UserEntry) -> Outcome<Channel> {
        let mut all = self.carriers.lock().unwrap_or_else(PoisonError::into_inner);
        let carriers = all.entry(user.organisation.clone()).or_default();
        if carriers.contains(user) {
            return self.connect(node, user);
        }
        if carriers.len() < CARRIERS_MAX {
            return self.connect(node, user).inspect(|_| carriers.push(user.clone()));
        }
        let spread: usize = user.name.bytes().map(usize::from).sum();
        self.connect(node, &carriers[spread % CARRIERS_MAX])
    }

    pub(crate) fn held(&self, user: &UserEntry) -> Option<&Held> {
        self.held.as_ref().filter(|held| held.user == *user)
    }

    /// The keys of `user`. The signer picks up a renewed certificate by itself.
    pub fn signer(&self, user: &UserEntry) -> Outcome<Arc<dyn Signer>> {
        if let Some(held) = self.held(user) {
            return Ok(Arc::new(RenewedSigner::new(
                Arc::clone(&held.signer),
                &user.certificate_file,
            )));
        }
        let identity = pair::load(&user.certificate_file, &user.key_file, |certificate, key| {
            SigningIdentity::from_pem(&user.msp_id, certificate, key)
        })?;
        Ok(Arc::new(RenewedSigner::new(Arc::new(identity), &user.certificate_file)))
    }

    /// `user` at the gateway of `node`, or of whichever peer of the user's own organisation answers.
    pub fn gateway(&self, user: &UserEntry, node: Option<&str>) -> Outcome<Gateway> {
        let Some(name) = node else { return self.gateway_of(&user.organisation, user) };
        Ok(Gateway::new(self.shared(self.file.node(name)?, user)?, self.signer(user)?))
    }
}

/// Whether something listens where a node should.
pub fn takes_connections(node: &NodeEntry) -> bool {
    let mut addresses = node.dialled().to_socket_addrs().into_iter().flatten();
    addresses.any(|address| TcpStream::connect_timeout(&address, PROBE).is_ok())
}

/// Each reconnection reads the files again, so it uses renewed certificates and rotated roots.
fn dial_as(node: &NodeEntry, user: &UserEntry) -> Outcome<Channel> {
    let endpoint = Endpoint {
        address: node.dialled().to_owned(),
        tls: Some(client_tls(node, user)?),
        server_name: Some(node.tls_server_name.clone()),
    };
    let (server, client) = (node.clone(), user.clone());
    dial_reloading(&endpoint, move || client_tls(&server, &client).ok())
        .map_err(|error| Failure::new(Code::Argument, error).at(&node.address))
}

fn client_tls(node: &NodeEntry, user: &UserEntry) -> Outcome<ClientTls> {
    let roots = [read_credential(&node.tls_ca_file)?];
    let identity =
        pair::load(&user.tls_certificate_file, &user.tls_key_file, TlsIdentity::from_pem)?;
    ClientTls::new(&roots, Some(identity)).map_err(|error| unusable(&node.tls_ca_file, error))
}

/// A certificate or key that is there and cannot be used.
pub fn unusable(path: &Path, error: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Certificate, error).at(path.display())
}

/// A node that did not answer a call, or refused it as a whole.
pub fn unreachable(node: &NodeEntry, status: &tonic::Status) -> Failure {
    let cause = format!("{} ({:?})", status.message(), status.code());
    let code = code_of(status).unwrap_or(Code::Deliver);
    Failure::new(code, cause).at(format!("{} at {}", node.name, node.address))
}
