//! Addresses of nodes: those the topology fixes, and free ones for the rest.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{ErrorKind, Seek, Write};
use std::net::{TcpListener, ToSocketAddrs};
use std::path::Path;

use carecord_wait::{holds, until_blocking};

use crate::base::detached::DELETION_CHECK_INTERVAL;
use crate::base::topology::{Node, OrganisationRole, Topology};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkFile, NodeEntry};

/// Free ports are taken from here: below the range from which the system gives ports to outgoing connections, so
/// that a node finds its port free again after a restart.
const FIRST_PORT: u16 = 17_000;
const LAST_PORT: u16 = 31_999;
/// Names a file through which the networks of one machine take ports in turn.
const COUNTER_VARIABLE: &str = "CARECORD_PORT_COUNTER";

/// Where a node listens.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Addresses {
    /// For clients.
    pub(super) client: String,
    /// For other orderers.
    pub(super) cluster: Option<String>,
    /// For metrics and health.
    pub(super) operations: String,
    /// For administrators of orderers.
    pub(super) admin: Option<String>,
}

/// Chooses ports; listeners are held until all are chosen, so that no port is given twice.
pub(super) struct Chooser {
    next: u16,
    held: Vec<TcpListener>,
    fixed: BTreeSet<u16>,
}

/// Addresses of all nodes, in the order of the topology. No `reserved` port is chosen.
pub(super) fn choose(topology: &Topology, reserved: &[u16]) -> Outcome<Vec<Addresses>> {
    let fixed = topology
        .nodes
        .iter()
        .flat_map(|node| [node.port, node.cluster_port, node.operations_port, node.admin_port])
        .flatten()
        .chain(reserved.iter().copied())
        .collect();
    let mut chooser = Chooser { next: first_try(), held: Vec::new(), fixed };
    topology.nodes.iter().map(|node| chooser.addresses(node)).collect()
}

/// Two addresses on `host` for one more node of a network: the given ports, or free ones that are not `reserved`.
pub(crate) fn two(
    file: &NetworkFile,
    (host, node): (&str, &str),
    [first, second]: [Option<u16>; 2],
    reserved: &[u16],
) -> Outcome<(String, String)> {
    let mut chooser = Chooser::beside(file);
    chooser.fixed.extend(reserved);
    Ok((chooser.address_on(host, node, first)?, chooser.address_on(host, node, second)?))
}

/// One, on this machine, for what is no node.
pub(crate) fn free_address(file: &NetworkFile, name: &str) -> Outcome<std::net::SocketAddr> {
    let host = std::net::Ipv4Addr::LOCALHOST;
    Ok((host, Chooser::beside(file).free_on(&host.to_string(), name)?).into())
}

/// Whether somebody listens on `address`.
pub(super) fn is_taken(address: &str) -> bool {
    bind(address).is_err_and(|error| error.kind() == ErrorKind::AddrInUse)
}

/// Fails if `node` cannot listen on `address`; `remedy` is what helps beside stopping who does.
pub(crate) fn check_free<R: std::fmt::Display>(
    node: &str,
    address: &str,
    remedy: impl FnOnce() -> R,
) -> Outcome<()> {
    // The nodes of a directory that has just been deleted are about to end.
    let _ = until_blocking(3 * DELETION_CHECK_INTERVAL, || holds(!is_taken(address), || ()));
    let Err(error) = bind(address) else { return Ok(()) };
    let (cause, hint) = match error.kind() {
        ErrorKind::AddrInUse => (
            format!("the address of {node} is in use by another program"),
            format!("stop the program that uses it (ss -ltnp shows which), {}", remedy()),
        ),
        _ => (
            format!("{node} cannot listen here: {}", error.to_string().to_lowercase()),
            "check that the host is an address of this machine, and that you may use the port"
                .to_owned(),
        ),
    };
    Err(Failure::new(Code::PortTaken, cause).at(address).hint(hint))
}

fn bind(address: &str) -> std::io::Result<TcpListener> {
    TcpListener::bind(address.to_socket_addrs()?.next().ok_or(ErrorKind::AddrNotAvailable)?)
}

// === impl Addresses ===

impl Addresses {
    /// All of them.
    pub(super) fn all(&self) -> impl Iterator<Item = &String> {
        [&self.client, &self.operations].into_iter().chain(&self.cluster).chain(&self.admin)
    }
}

// === impl Chooser ===

impl Chooser {
    /// For a network that was made before, whose own ports are left out.
    pub(super) fn beside(file: &NetworkFile) -> Self {
        let port = |address: &String| address.rsplit_once(':')?.1.parse().ok();
        let fixed = file.nodes.iter().flat_map(NodeEntry::addresses).filter_map(port).collect();
        Self { next: first_try(), held: Vec::new(), fixed }
    }

    fn addresses(&mut self, node: &Node) -> Outcome<Addresses> {
        let (cluster, admin) = match node.role {
            OrganisationRole::Orderer => (
                Some(self.address(node, node.cluster_port)?),
                Some(self.address(node, node.admin_port)?),
            ),
            OrganisationRole::Peer => (None, None),
        };
        Ok(Addresses {
            client: self.address(node, node.port)?,
            cluster,
            operations: self.address(node, node.operations_port)?,
            admin,
        })
    }

    fn address(&mut self, node: &Node, fixed: Option<u16>) -> Outcome<String> {
        self.address_on(&node.host, &node.name, fixed)
    }

    fn address_on(&mut self, host: &str, name: &str, fixed: Option<u16>) -> Outcome<String> {
        let port = match fixed {
            Some(port) => {
                let remedy = || format!("or give {name} another port in the topology");
                check_free(name, &format!("{host}:{port}"), remedy)?;
                port
            }
            None => self.free_on(host, name)?,
        };
        Ok(format!("{host}:{port}"))
    }

    pub(super) fn free_on(&mut self, host: &str, name: &str) -> Outcome<u16> {
        for _ in FIRST_PORT..=LAST_PORT {
            let port = shared_turn().unwrap_or(self.next);
            self.next = if port == LAST_PORT { FIRST_PORT } else { port + 1 };
            if self.fixed.contains(&port) {
                continue;
            }
            if let Ok(listener) = TcpListener::bind((host, port)) {
                self.held.push(listener);
                return Ok(port);
            }
        }
        Err(Failure::new(
            Code::PortTaken,
            format!("no free port between {FIRST_PORT} and {LAST_PORT} for {name}"),
        )
        .at(host)
        .hint("check that the host is an address of this machine"))
    }
}

/// Two bring-ups at the same time should not look at the same ports first.
fn first_try() -> u16 {
    FIRST_PORT + rand::random_range(0..=(LAST_PORT - FIRST_PORT))
}

/// The next port of the shared counter, if there is one. A port looks free while its node is stopped or has not started yet.
/// Only a common counter keeps another network from taking it then.
fn shared_turn() -> Option<u16> {
    next_in(std::env::var_os(COUNTER_VARIABLE)?.as_ref())
}

/// The counter is the file's length. An append is atomic, so each caller gets a different offset without a lock.
fn next_in(counter: &Path) -> Option<u16> {
    let mut file = File::options().append(true).create(true).open(counter).ok()?;
    file.write_all(b".").ok()?;
    let turn = file.stream_position().ok()? % u64::from(LAST_PORT - FIRST_PORT + 1);
    Some(FIRST_PORT + u16::try_from(turn).ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::topology::DEMO;

    #[test]
    fn every_node_gets_addresses_of_its_own() {
        let addresses = choose(&Topology::parse(DEMO).unwrap(), &[]).unwrap();
        let all: Vec<_> = addresses.iter().flat_map(Addresses::all).collect();
        let different: BTreeSet<_> = all.iter().collect();
        assert_eq!(all.len(), 7 * 2 + 3 * 2);
        assert_eq!(different.len(), all.len());
    }

    #[test]
    fn concurrent_users_of_a_counter_get_different_ports() {
        let counter = tempfile::NamedTempFile::new().unwrap();
        let take = || Vec::from_iter((0..500).map(|_| next_in(counter.path()).unwrap()));
        let taken = std::thread::scope(|scope| {
            [scope.spawn(take), scope.spawn(take)].map(|thread| thread.join().unwrap())
        });
        assert_eq!(BTreeSet::from_iter(taken.concat()).len(), 1_000);
    }

    #[test]
    fn a_taken_port_is_named_with_its_node_and_remedy() {
        let taken = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = taken.local_addr().unwrap().to_string();
        let failure = check_free("orderer1", &address, || "or wait").unwrap_err().to_string();
        assert!(failure.starts_with(&format!(
            "error CR-NET-010: {address}: the address of orderer1 is in use"
        )));
        assert!(failure.contains("hint: stop the program that uses it"));
    }
}
