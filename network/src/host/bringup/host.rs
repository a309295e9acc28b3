//! One organisation on its own machine: CAs, a peer, perhaps an orderer, and no channel yet.
//!
//! The parts are those of a whole network. A host has one node of each kind, on ports that follow each other.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use super::genesis::Parts;
use super::ports::Addresses;
use super::{cas, credentials, files, now_unix_s, save, unfinished};
use crate::base::node_config::Kind;
use crate::base::node_config::NodeConfig;
use crate::base::topology::{Node, Organisation, OrganisationRole, Topology, User};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::host::{SCHEMA, host_of};
use crate::state::{NetworkDir, NetworkFile, NodeEntry};

/// Ports, counted from a host's first: those that others call, then those for this machine alone.
const ORDERER: u16 = 0;
const PEER: u16 = 1;
const CLUSTER: u16 = 2;
const ADMINISTRATION: u16 = 3;
const CA: u16 = 4;
const PEER_OPERATIONS: u16 = 5;
const ORDERER_OPERATIONS: u16 = 6;
const CA_OPERATIONS: u16 = 7;
/// How many ports a host takes.
pub const PORTS: u16 = 8;
/// The first of them, by default.
pub(crate) const FIRST_PORT: u16 = 7050;

/// Where a host is.
#[derive(Debug, Clone)]
pub struct Place {
    /// The name by which others call it.
    pub host: String,
    /// The address on which its nodes listen.
    pub listen: IpAddr,
    /// The first of its ports.
    pub first_port: u16,
}

/// What a host is to have.
#[derive(Debug, Clone)]
pub struct Plan {
    /// Its organisation.
    pub organisation: Organisation,
    /// Its people, beside the administrator.
    pub users: Vec<User>,
    /// The name of its peer.
    pub peer: String,
    /// Whether it orders.
    pub orders: bool,
    /// Where it is.
    pub place: Place,
}

/// Makes the host in `dir`, which must be new or empty; `finish` adds what belongs to it before it counts as made.
pub fn make(
    dir: &NetworkDir,
    plan: &Plan,
    finish: impl FnOnce(&NetworkFile) -> Outcome<()>,
) -> Outcome<NetworkFile> {
    let _alone = unfinished::begin(dir)?;
    let mut nodes = vec![plan.place.node(&plan.peer, &plan.organisation, OrganisationRole::Peer)];
    nodes.extend(
        plan.orders
            .then(|| plan.place.node("orderer", &plan.organisation, OrganisationRole::Orderer)),
    );
    let topology = topology(&plan.organisation, nodes, plan.users.clone());
    let made = credentials::make(&topology, &dir.organizations(), now_unix_s())?;
    let mut file =
        NetworkFile { schema: SCHEMA.to_owned(), ..plan.place.write(dir, &topology, &made)? };
    let addresses = (plan.place.public(CA), plan.place.private(CA_OPERATIONS));
    let roles = plan.organisation.roles.clone();
    let mut ca = cas::make(
        dir,
        &file,
        file.organisation(&plan.organisation.name)?,
        ("ca", &addresses),
        roles,
    )?;
    plan.place.settle(&mut ca)?;
    file.nodes.push(ca);
    finish(&file)?;
    save(dir, &file)?;
    unfinished::end(dir);
    Ok(file)
}

/// Like [`make`], for a further host of an organisation: it has only a peer, and `install_cas` provides the existing CAs.
pub(crate) fn make_further(
    dir: &NetworkDir,
    plan: &Plan,
    install_cas: impl FnOnce() -> Outcome<()>,
    finish: impl FnOnce(&NetworkFile) -> Outcome<()>,
) -> Outcome<()> {
    let _alone = unfinished::begin(dir)?;
    install_cas()?;
    let nodes = vec![plan.place.node(&plan.peer, &plan.organisation, OrganisationRole::Peer)];
    let topology = topology(&plan.organisation, nodes, plan.users.clone());
    let made = credentials::more_members(
        &topology,
        &plan.organisation,
        &dir.organizations(),
        now_unix_s(),
    );
    let file =
        plan.place.write(dir, &topology, &[made.map_err(crate::admin::ca_client::failure)?])?;
    let file = NetworkFile { schema: SCHEMA.to_owned(), ..file };
    finish(&file)?;
    save(dir, &file)?;
    unfinished::end(dir);
    Ok(())
}

/// Gives a host the orderer `name`, unless it has that.
pub fn add_orderer(dir: &NetworkDir, name: &str) -> Outcome<()> {
    let mut file = dir.read()?;
    if let Some(node) = file.nodes.iter().find(|node| node.role == "orderer" || node.name == name) {
        if (node.role.as_str(), node.name.as_str()) == ("orderer", name) {
            return Ok(());
        }
        let cause =
            format!("this host has the {} {:?}, and one node of each kind", node.role, node.name);
        return Err(Failure::new(Code::ConfigMember, cause)
            .hint("`carecord network status` names its nodes"));
    }
    let peer = file
        .nodes_of("peer")
        .next()
        .ok_or_else(|| Failure::new(Code::OtherForm, "this directory has no nodes"))?;
    let (place, own) = (Place::of(peer)?, file.organisation(&peer.organisation)?);
    let organisation = Organisation {
        name: own.name.clone(),
        msp_id: own.msp_id.clone(),
        domain: own.domain.clone(),
        country: None,
        role: OrganisationRole::Peer,
        roles: Vec::new(),
    };
    let topology = topology(
        &organisation,
        vec![place.node(name, &organisation, OrganisationRole::Orderer)],
        Vec::new(),
    );
    let made =
        credentials::more_nodes(&topology, &organisation, &dir.organizations(), now_unix_s());
    file.nodes.extend(
        place.write(dir, &topology, &[made.map_err(crate::admin::ca_client::failure)?])?.nodes,
    );
    save(dir, &file)
}

fn topology(organisation: &Organisation, nodes: Vec<Node>, users: Vec<User>) -> Topology {
    Topology {
        name: organisation.name.clone(),
        operations_tls: true,
        ca: true,
        organisations: vec![organisation.clone()],
        nodes,
        channels: Vec::new(),
        users,
    }
}

// === impl Place ===

impl Place {
    /// The address by which others reach its peer.
    pub(crate) fn peer_address(&self) -> String {
        self.public(PEER)
    }

    fn of(peer: &NodeEntry) -> Outcome<Self> {
        let config = NodeConfig::load(&peer.config_file)?;
        let listen = config
            .client_listen()
            .parse()
            .map_or_else(|_| Ipv4Addr::UNSPECIFIED.into(), |it: SocketAddr| it.ip());
        let port = crate::admin::configuring::port_of(&peer.address)?;
        let first_port = port.saturating_sub(PEER).min(u16::MAX - PORTS);
        Ok(Self { host: host_of(&peer.address).to_owned(), listen, first_port })
    }

    fn node(&self, name: &str, organisation: &Organisation, role: OrganisationRole) -> Node {
        Node {
            name: name.to_owned(),
            organisation: organisation.name.clone(),
            role,
            host: self.host.clone(),
            port: None,
            cluster_port: None,
            operations_port: None,
            admin_port: None,
        }
    }

    /// Writes the configurations of a topology's nodes.
    fn write(
        &self,
        dir: &NetworkDir,
        topology: &Topology,
        made: &[credentials::Made],
    ) -> Outcome<NetworkFile> {
        let addresses = Vec::from_iter(topology.nodes.iter().map(|node| self.addresses(node.role)));
        let parts = Parts { topology, addresses: &addresses, made };
        files::write_nodes(dir, &parts)?;
        let mut file = files::network_file(dir, &parts, now_unix_s())?;
        file.nodes.iter_mut().try_for_each(|node| self.settle(node))?;
        Ok(file)
    }

    fn addresses(&self, role: OrganisationRole) -> Addresses {
        let orders = role == OrganisationRole::Orderer;
        Addresses {
            client: self.public(if orders { ORDERER } else { PEER }),
            cluster: orders.then(|| self.public(CLUSTER)),
            operations: self.private(if orders { ORDERER_OPERATIONS } else { PEER_OPERATIONS }),
            admin: orders.then(|| self.private(ADMINISTRATION)),
        }
    }

    /// Lets a node listen apart from its address, and its files move with the folder.
    fn settle(&self, node: &mut NodeEntry) -> Outcome<()> {
        let (role, port) = match node.role.as_str() {
            "orderer" => (Kind::Orderer, ORDERER),
            "peer" => (Kind::Peer, PEER),
            _ => (Kind::Ca, CA),
        };
        let mut config = NodeConfig::load(&node.config_file)?;
        (config.role, config.root) = (Some(role), Some("../..".into()));
        config.listen = Some(self.at(self.listen, port));
        config.cluster_listen = (role == Kind::Orderer).then(|| self.at(self.listen, CLUSTER));
        let local = match self.listen {
            IpAddr::V4(Ipv4Addr::UNSPECIFIED) => Ipv4Addr::LOCALHOST.into(),
            IpAddr::V6(Ipv6Addr::UNSPECIFIED) => Ipv6Addr::LOCALHOST.into(),
            one => one,
        };
        node.local_address = Some(self.at(local, port));
        config.save(&node.config_file)
    }

    fn public(&self, port: u16) -> String {
        format!("{}:{}", self.host, self.first_port + port)
    }

    fn private(&self, port: u16) -> String {
        self.at(Ipv4Addr::LOCALHOST.into(), port)
    }

    fn at(&self, address: IpAddr, port: u16) -> String {
        SocketAddr::new(address, self.first_port + port).to_string()
    }
}
