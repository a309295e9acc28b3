//! The folder of one host among several: it names its own organisation, by relative paths, and nobody else.
//!
//! Place in the flow: the other members come from the newest configuration block that this host has verified. Their nodes are called
//! `peer@HospitalB` and `orderer@HospitalB`, and have no files here but their organisation's TLS CAs.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use carecord_channel::Bundle;
use carecord_proto::common::Block;
use carecord_proto::etcdraft::Consenter;
use prost::Message;

use super::{NetworkDir, NetworkFile, NodeEntry, OrganisationEntry};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// The form of a host's `network.json`.
pub const SCHEMA: &str = "carecord.network/v2";

/// What lies on other hosts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Others {
    /// Their organisations.
    pub organisations: Vec<OrganisationEntry>,
    /// Their nodes.
    pub nodes: Vec<NodeEntry>,
}

/// The folder beside a channel's first block that keeps its later configuration blocks, `NUMBER.block`, and its members' TLS CAs.
pub fn kept_beside(genesis_file: &Path) -> PathBuf {
    genesis_file.with_extension("config")
}

/// The files of those blocks, oldest first.
pub fn all_kept(genesis_file: &Path) -> Vec<PathBuf> {
    let folder = kept_beside(genesis_file);
    let names = std::fs::read_dir(&folder).into_iter().flatten().flatten().map(|it| it.file_name());
    let numbers: BTreeSet<u64> =
        names.filter_map(|name| name.to_str()?.strip_suffix(".block")?.parse().ok()).collect();
    numbers.iter().map(|number| folder.join(format!("{number}.block"))).collect()
}

/// The newest configuration block that is kept, if need be the first block, and what it says.
pub fn newest_kept(genesis_file: &Path) -> Outcome<(Block, Bundle)> {
    let path = all_kept(genesis_file).pop();
    let (path, hint) = match &path {
        Some(path) => (path.as_path(), "remove this file: it will be fetched and verified again"),
        None => (genesis_file, "restore it from a backup"),
    };
    let damaged =
        |cause: String| Failure::new(Code::NetworkFile, cause).at(path.display()).hint(hint);
    let bytes = std::fs::read(path).map_err(|error| Failure::file(path, &error))?;
    let block = Block::decode(bytes.as_slice()).map_err(|error| damaged(error.to_string()))?;
    let bundle = Bundle::from_block(&block).map_err(|error| damaged(error.to_string()))?;
    Ok((block, bundle))
}

/// The TLS CAs of a member, PEM.
pub fn tls_ca_file(genesis_file: &Path, organisation: &str) -> PathBuf {
    kept_beside(genesis_file).join(format!("{organisation}.tlsca.pem"))
}

/// Where a consenter is reached by the others, `host:port`.
pub fn address_of(consenter: &Consenter) -> String {
    format!("{}:{}", consenter.host, consenter.port)
}

/// Each orderer of a channel: its organisation's name, where clients reach it, and its consenter, which has that address or is its next on that host.
pub fn orderers(bundle: &Bundle) -> Vec<(&str, &str, Consenter)> {
    let Some(orderer) = bundle.orderer() else { return Vec::new() };
    let (mut consenters, mut found) = (orderer.raft().unwrap_or_default().consenters, Vec::new());
    for (name, organisation) in &orderer.organizations {
        for address in &organisation.endpoints {
            let cas = bundle.msps().msp(&organisation.msp_id).into_iter();
            let cas = Vec::from_iter(
                cas.flat_map(|it| it.tls_root_certs().iter().chain(it.tls_intermediate_certs())),
            );
            let is_own = |it: &Consenter| {
                cas.iter().any(|ca| has_issued(ca, &it.server_tls_cert) == Some(true))
            };
            // Fabric's orderers usually have one port for both, and the two lists can be in any order.
            let is_free = |it: &Consenter| {
                it.host == host_of(address) && !organisation.endpoints.contains(&address_of(it))
            };
            let at = consenters.iter().position(|it| address_of(it) == *address && is_own(it));
            let at = at.or_else(|| consenters.iter().position(|it| is_free(it) && is_own(it)));
            found.extend(at.map(|at| (name.as_str(), address.as_str(), consenters.remove(at))));
        }
    }
    found
}

/// By the names in two certificates, PEM; the channel has verified the signature.
fn has_issued(ca: &[u8], certificate: &[u8]) -> Option<bool> {
    let [ca, certificate] =
        [ca, certificate].map(|text| x509_parser::pem::parse_x509_pem(text).ok());
    let (ca, certificate) = (ca?.1, certificate?.1);
    Some(ca.parse_x509().ok()?.subject() == certificate.parse_x509().ok()?.issuer())
}

/// `address` without its port.
pub fn host_of(address: &str) -> &str {
    address.rsplit_once(':').map_or(address, |(host, _)| host)
}

// === impl NetworkDir ===

impl NetworkDir {
    /// What a host's file says, with absolute paths, and with the members of its channels.
    pub fn completed(&self, mut file: NetworkFile) -> Outcome<NetworkFile> {
        file.each_path(|path| *path = self.root.join(&*path));
        let (here, away) = file.nodes.into_iter().partition(NodeEntry::is_here);
        (file.nodes, file.others) = (here, Others { organisations: Vec::new(), nodes: away });
        for at in 0..file.channels.len() {
            let genesis_file = file.channels[at].genesis_file.clone();
            let (_, bundle) = newest_kept(&genesis_file)?;
            file.channels[at].organisations = file.meet_members(&bundle, &genesis_file);
            file.channels[at].orderers = file.meet_orderers(&bundle, &genesis_file);
        }
        Ok(file)
    }

    /// The reverse: what is written. Of nodes on other hosts it keeps a person's own CA, which no channel names.
    pub fn own_part(&self, file: &NetworkFile) -> NetworkFile {
        let mut own = file.clone();
        if !file.is_host() {
            return own;
        }
        own.nodes.extend(file.others.nodes.iter().filter(|node| node.role == "ca").cloned());
        own.each_path(|path| *path = path.strip_prefix(&self.root).unwrap_or(path).to_owned());
        for channel in &mut own.channels {
            (channel.organisations, channel.orderers) = (Vec::new(), Vec::new());
        }
        own
    }
}

// === impl NetworkFile ===

impl NetworkFile {
    /// Whether it is of one host among several.
    pub fn is_host(&self) -> bool {
        self.schema == SCHEMA
    }

    fn each_path(&mut self, change: impl FnMut(&mut PathBuf)) {
        let of_organisations =
            self.organisations.iter_mut().flat_map(|it| [&mut it.msp_dir, &mut it.tls_ca_file]);
        let of_nodes = self.nodes.iter_mut().flat_map(|it| {
            let operations = it.operations_tls.iter_mut().flat_map(|tls| {
                [&mut tls.ca_file, &mut tls.client_certificate_file, &mut tls.client_key_file]
            });
            let own = [&mut it.config_file, &mut it.data_dir, &mut it.log_file, &mut it.pid_file];
            own.into_iter().chain([&mut it.tls_ca_file]).chain(operations)
        });
        let of_users = self.users.iter_mut().flat_map(|it| {
            let tls = [&mut it.tls_certificate_file, &mut it.tls_key_file, &mut it.tls_ca_file];
            [&mut it.certificate_file, &mut it.key_file].into_iter().chain(tls)
        });
        let of_channels = self.channels.iter_mut().map(|it| &mut it.genesis_file);
        let all = of_organisations.chain(of_nodes).chain(of_users).chain(of_channels);
        all.filter(|path| !path.as_os_str().is_empty()).for_each(change);
    }

    /// The names of the members, the own one first.
    fn meet_members(&mut self, bundle: &Bundle, genesis_file: &Path) -> Vec<String> {
        let mut names = Vec::new();
        for (name, member) in bundle.application().into_iter().flat_map(|it| &it.organizations) {
            // Only the holders of a home channel have peers on it.
            if carecord_health::home::parent(bundle.channel_id()).is_some()
                && member.anchor_peers.is_empty()
            {
                continue;
            }
            for anchor in &member.anchor_peers {
                let address = format!("{}:{}", anchor.host, anchor.port);
                self.meet(away("peer", (name, &member.msp_id), &address, genesis_file));
            }
            names.push(name.clone());
        }
        names.sort_by_key(|name| self.organisations.iter().all(|own| own.name != *name));
        names
    }

    /// The names of the orderers, those of this folder first.
    fn meet_orderers(&mut self, bundle: &Bundle, genesis_file: &Path) -> Vec<String> {
        let mut names = Vec::new();
        for (name, address, consenter) in orderers(bundle) {
            let organisation = bundle.orderer().and_then(|it| it.organizations.get(name));
            let msp_id = organisation.map_or("", |it| &it.msp_id);
            let node = away("orderer", (name, msp_id), address, genesis_file);
            let cluster_address = Some(address_of(&consenter));
            names.push(self.meet(NodeEntry { cluster_address, ..node }));
        }
        names.sort_by_key(|name| self.nodes.iter().all(|own| own.name != *name));
        names
    }

    /// The name of `node`, which becomes known with its organisation if it is not yet.
    fn meet(&mut self, mut node: NodeEntry) -> String {
        let is_sibling =
            |it: &&NodeEntry| (&it.role, &it.organisation) == (&node.role, &node.organisation);
        if let Some(known) =
            self.all_nodes().filter(is_sibling).find(|it| it.address == node.address)
        {
            return known.name.clone();
        }
        if self.organisation(&node.organisation).is_err() {
            self.others.organisations.push(OrganisationEntry {
                name: node.organisation.clone(),
                msp_id: node.msp_id.clone(),
                domain: String::new(),
                role: node.role.clone(),
                msp_dir: PathBuf::new(),
                tls_ca_file: node.tls_ca_file.clone(),
            });
        }
        let name = match self.others.nodes.iter().filter(is_sibling).count() {
            0 => format!("{}@{}", node.role, node.organisation),
            before => format!("{}{}@{}", node.role, before + 1, node.organisation),
        };
        node.name.clone_from(&name);
        self.others.nodes.push(node);
        name
    }
}

/// A node on another host, without a name yet.
fn away(
    role: &str,
    (organisation, msp_id): (&str, &str),
    address: &str,
    genesis_file: &Path,
) -> NodeEntry {
    NodeEntry {
        role: role.to_owned(),
        organisation: organisation.to_owned(),
        msp_id: msp_id.to_owned(),
        address: address.to_owned(),
        tls_server_name: host_of(address).trim_matches(['[', ']']).to_owned(),
        tls_ca_file: tls_ca_file(genesis_file, organisation),
        ..NodeEntry::default()
    }
}
