//! Imports a stopped Hyperledger Fabric network into host directories (decision 67).
//!
//! ```text
//! plan ─▶ source (locks, block files) ─▶ channels, credentials, notices     nothing is written up to here
//!      ─▶ for each host: ledgers ─▶ private ─▶ directory (network.json last)
//! ```
//!
//! Every file of the source is opened read-only. A host that was interrupted is imported again from its start.

mod authorities;
mod chain;
mod channels;
mod credentials;
mod directory;
mod failure;
mod files;
mod identity;
mod ledgers;
mod leveldb;
mod notices;
mod plan;
mod private;
mod source;

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use self::credentials::Credentials;
use self::ledgers::LedgerReport;
use self::plan::{HostPlan, Plan};
use self::source::Source;
use crate::base::topology::OrganisationRole as Role;
use crate::error::Outcome;
use crate::host::bringup;
use crate::output::Output;
use crate::state::{NetworkDir, read_text, replace_file};

/// In an imported host directory: what was imported.
const RECORD: &str = "import.json";
const RECORD_SCHEMA: &str = "carecord.imported-host/v1";

/// A Fabric network that has passed the checks. Its nodes cannot start while this value exists.
pub(crate) struct Import {
    hosts: Vec<Host>,
}

struct Host {
    plan: HostPlan,
    dir: NetworkDir,
    nodes: Vec<Source>,
    /// `None` if only the ledgers are imported.
    credentials: Option<Credentials>,
}

/// The result for one host directory.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct HostReport {
    schema: String,
    /// SHA-256 of this host's part of the plan.
    #[serde(default)]
    plan_hash: String,
    pub(crate) dir: PathBuf,
    pub(crate) ledgers: Vec<LedgerReport>,
}

impl Import {
    /// Reads and checks everything that the plan file names. Writes nothing.
    pub(crate) fn check(plan_file: &Path, ledgers_only: bool, output: Output) -> Outcome<Self> {
        let Plan { skip_channels, hosts: plans } = Plan::load(plan_file)?;
        let (step, mut hosts) = (output.step("check"), Vec::new());
        for plan in plans {
            let nodes = plan.nodes().map(|(role, node)| {
                step.progress(&node.data.display().to_string());
                Source::read(&plan.msp_id, role, node, &skip_channels)
            });
            let nodes = nodes.collect::<Outcome<_>>()?;
            hosts.push(Host { dir: NetworkDir::new(&plan.dir)?, plan, nodes, credentials: None });
        }
        channels::complete_snapshots(&mut hosts)?;
        channels::check(&hosts)?;
        for host in &mut hosts {
            host.finished()?;
            host.credentials = (!ledgers_only).then(|| Credentials::read(host)).transpose()?;
        }
        step.done("the nodes are stopped, and their hash chains are intact");
        Ok(Self { hosts })
    }

    /// What is not carried over, or needs the operator's attention.
    pub(crate) fn notices(&self) -> Outcome<Vec<String>> {
        notices::of(&self.hosts)
    }

    /// Writes each host directory that is not finished yet.
    pub(crate) fn run(&self, output: Output) -> Outcome<Vec<HostReport>> {
        let nodes = self.hosts.iter().flat_map(|host| &host.nodes);
        let mut ports = Vec::from_iter(nodes.flat_map(|node| node.plan.ports()));
        let import =
            |host: &Host| host.finished()?.map_or_else(|| host.write(&mut ports, output), Ok);
        self.hosts.iter().map(import).collect()
    }
}

impl Host {
    fn chains(&self) -> impl Iterator<Item = (&Source, &chain::Chain)> {
        self.nodes.iter().flat_map(|node| node.chains.iter().map(move |chain| (node, chain)))
    }

    /// The report of an earlier import of the same blocks. Fails if the directory holds any other network.
    fn finished(&self) -> Outcome<Option<HostReport>> {
        if !self.dir.has_network() {
            return Ok(None);
        }
        let record = read_text(&self.dir.root().join(RECORD)).ok();
        let Some(report) = record.and_then(|it| serde_json::from_str::<HostReport>(&it).ok())
        else {
            let cause = "the directory holds a network that was not imported";
            return Err(failure::plan(cause).at(self.dir.root().display()));
        };
        let now = self.chains().map(|(node, chain)| (&node.plan.name, hex::encode(chain.tip)));
        if now.eq(report.ledgers.iter().map(|it| (&it.node, it.header_hash.clone()))) {
            return self.refuse_other_plan(&report).map(|()| Some(report));
        }
        Err(failure::changed("the Fabric nodes or their blocks differ from those that were imported here")
            .at(self.dir.root().display())
            .hint("do not start this directory if Fabric has committed more blocks. Import all hosts again into new directories"))
    }

    fn plan_hash(&self) -> Outcome<String> {
        let json = serde_json::to_vec(&self.plan).map_err(failure::plan)?;
        Ok(hex::encode(carecord_proto::hash::sha256(&[&json[..]])))
    }

    fn refuse_other_plan(&self, report: &HostReport) -> Outcome<()> {
        if report.plan_hash == self.plan_hash()? {
            return Ok(());
        }
        Err(failure::plan("this host was already imported with another plan")
            .at(self.dir.root().display())
            .hint("if the host has never been started, delete its directory and import again. Otherwise edit its node.toml"))
    }

    fn write(&self, ports: &mut Vec<u16>, output: Output) -> Outcome<HostReport> {
        let _alone = bringup::unfinished::begin(&self.dir)?;
        let mut ledgers = Vec::new();
        for node in &self.nodes {
            let data = directory::data_dir(&self.dir, node);
            for chain in &node.chains {
                ledgers.push(ledgers::import(&self.plan.msp_id, node, chain, &data, output)?);
            }
            node.copy_packages(&data)?;
            if node.role == Role::Peer && self.credentials.is_some() {
                crate::consortium::further_host::create_first_key(&data)?;
            }
        }
        self.chains().try_for_each(|(_, chain)| chain.check_unchanged())?;
        let dir = self.dir.root().to_owned();
        let report = HostReport {
            schema: RECORD_SCHEMA.to_owned(),
            plan_hash: self.plan_hash()?,
            dir,
            ledgers,
        };
        if let Some(credentials) = &self.credentials {
            let json = serde_json::to_vec_pretty(&report).map_err(failure::plan)?;
            replace_file(&self.dir.root().join(RECORD), &json)?;
            directory::write(self, credentials, ports)?;
            bringup::unfinished::end(&self.dir);
        }
        Ok(report)
    }
}
