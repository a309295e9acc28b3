//! The plan file: where each Fabric node's files are, and which host directory gets them.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use carecord_ca::layout::{OrganisationFolder, Tree};
use carecord_health::vocabulary::OrgKind;
use serde::{Deserialize, Serialize};

use super::{failure, files};
use crate::admin::configuring::port_of;
use crate::base::topology::OrganisationRole as Role;
use crate::error::{Failure, Outcome};
use crate::state::read_text;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Plan {
    #[serde(default)]
    pub(super) skip_channels: Vec<String>,
    pub(super) hosts: Vec<HostPlan>,
}

/// The nodes of one organisation on one machine.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct HostPlan {
    pub(super) dir: PathBuf,
    pub(super) msp_id: String,
    /// The organisation's directory in the layout of `cryptogen`.
    pub(super) crypto: Option<PathBuf>,
    pub(super) domain: Option<String>,
    pub(super) kind: Option<OrgKind>,
    /// Further directories with private keys of the CAs.
    #[serde(default)]
    pub(super) ca_keys: Vec<PathBuf>,
    /// Further users' MSP directories, by name.
    #[serde(default)]
    pub(super) users: BTreeMap<String, PathBuf>,
    #[serde(default)]
    pub(super) peers: Vec<NodePlan>,
    #[serde(default)]
    orderers: Vec<NodePlan>,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct NodePlan {
    pub(super) name: String,
    pub(super) data: PathBuf,
    pub(super) address: String,
    pub(super) listen: Option<SocketAddr>,
    pub(super) operations_address: Option<SocketAddr>,
    pub(super) admin_address: Option<SocketAddr>,
    pub(super) msp: Option<PathBuf>,
    pub(super) tls_certificate: Option<PathBuf>,
    pub(super) tls_key: Option<PathBuf>,
    #[serde(default)]
    pub(super) require_client_certificate: bool,
    /// A directory with another node's block files, one subdirectory for each channel.
    pub(super) earlier_blocks: Option<PathBuf>,
    #[serde(default)]
    pub(super) chaincode_values: BTreeMap<String, serde_json::Value>,
}

impl Plan {
    /// Reads the file, and makes its paths absolute.
    pub(super) fn load(path: &Path) -> Outcome<Self> {
        let parsed = toml::from_str::<Self>(&read_text(path)?);
        let mut plan =
            parsed.map_err(|it| failure::plan(it.to_string().trim()).at(path.display()))?;
        let file = std::path::absolute(path).map_err(|error| Failure::file(path, &error))?;
        let base = file.parent().unwrap_or(&file);
        let mut sources = Vec::new();
        for host in &mut plan.hosts {
            host.dir = files::resolved(&base.join(&host.dir));
            for source in host.sources() {
                *source = base.join(&*source);
                std::fs::metadata(&*source).map_err(|it| failure::plan(it).at(source.display()))?;
                sources.push(files::resolved(source));
            }
        }
        plan.check(sources).map_err(|cause| failure::plan(cause).at(path.display()))?;
        Ok(plan)
    }

    /// `taken` are the paths that no host directory may overlap.
    fn check(&self, mut taken: Vec<PathBuf>) -> Result<(), String> {
        if self.hosts.is_empty() || self.hosts.iter().any(|host| host.nodes().next().is_none()) {
            return Err(
                "the plan needs a host, and each host needs a peer or an orderer".to_owned()
            );
        }
        let mut seen = BTreeSet::new();
        for host in &self.hosts {
            let dir = &host.dir;
            if let Some(other) = taken.iter().find(|it| it.starts_with(dir) || dir.starts_with(it))
            {
                return Err(format!(
                    "the host directory {} overlaps {}",
                    dir.display(),
                    other.display()
                ));
            }
            taken.push(dir.clone());
            for (_, node) in host.nodes() {
                // The name becomes part of paths, under the rule for all names in that layout.
                OrganisationFolder::new(dir, Tree::Peers, &node.name)
                    .map_err(|it| it.to_string())?;
                port_of(&node.address).map_err(|it| it.placed_cause())?;
                let unique = [
                    format!("the name {} in {}", node.name, dir.display()),
                    format!("the address {}", node.address),
                    format!("the data directory {}", files::resolved(&node.data).display()),
                ];
                if let Some(twice) = unique.into_iter().find_map(|it| seen.replace(it)) {
                    return Err(format!("two nodes have {twice}"));
                }
            }
        }
        Ok(())
    }
}

impl NodePlan {
    /// The ports that the plan fixes.
    pub(super) fn ports(&self) -> impl Iterator<Item = u16> {
        let local = [self.listen, self.operations_address, self.admin_address];
        local.into_iter().flatten().map(|it| it.port()).chain(port_of(&self.address).ok())
    }
}

impl HostPlan {
    pub(super) fn nodes(&self) -> impl Iterator<Item = (Role, &NodePlan)> {
        let orderers = self.orderers.iter().map(|node| (Role::Orderer, node));
        orderers.chain(self.peers.iter().map(|node| (Role::Peer, node)))
    }

    /// The role of the organisation.
    pub(super) fn role(&self) -> Role {
        if self.peers.is_empty() { Role::Orderer } else { Role::Peer }
    }

    fn sources(&mut self) -> impl Iterator<Item = &mut PathBuf> {
        let of_nodes = self.peers.iter_mut().chain(&mut self.orderers).flat_map(|it| {
            let optional =
                [&mut it.msp, &mut it.tls_certificate, &mut it.tls_key, &mut it.earlier_blocks];
            optional.into_iter().flatten().chain([&mut it.data])
        });
        of_nodes.chain(&mut self.crypto).chain(&mut self.ca_keys).chain(self.users.values_mut())
    }
}
