//! A whole host: its nodes' data as in a node's backup, and all else, keys among it, in one archive under a passphrase.

use std::path::{Path, PathBuf};

use super::archive::Archive;
use super::collect::Collector;
use super::{CUSTODIAN_KEY, DATA, Job, Listed, pieces, sources};
use crate::base::hsm;
use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkDir, NetworkFile, NodeEntry};

/// The role in the manifest of a host's backup.
pub const HOST: &str = "host";
pub(crate) const ARCHIVE: &str = "host.sealed";
/// Each directory in these belongs to one portal, or to one synchronisation.
pub(super) const SERVICES: [&str; 2] = ["portals", "sync"];
/// Whoever has the backup can try passphrases for as long as they like.
const PASSPHRASE_MIN: usize = 12;

/// Copies the host in `dir`, running or stopped, into a new folder below `parent`.
pub fn create_host(dir: &NetworkDir, parent: &Path, passphrase: &str) -> Outcome<Listed> {
    back_up_host(&Job::new(parent), dir, passphrase)
}

pub(crate) fn check_passphrase(passphrase: &str) -> Outcome<()> {
    if passphrase.chars().count() < PASSPHRASE_MIN {
        let cause = format!("the passphrase has fewer than {PASSPHRASE_MIN} characters");
        return Err(Failure::new(Code::CaPassphrase, cause).hint(
            "nothing was copied. Use a longer passphrase: it protects all keys of this host",
        ));
    }
    Ok(())
}

pub(crate) fn back_up_host(job: &Job, dir: &NetworkDir, passphrase: &str) -> Outcome<Listed> {
    check_passphrase(passphrase)?;
    super::origin::refuse_exposed(dir, passphrase)?;
    let file = dir.read()?;
    let msp_id = file.organisations.first().map(|own| own.msp_id.clone()).unwrap_or_default();
    let host = NodeEntry {
        name: file.name.clone(),
        role: HOST.to_owned(),
        msp_id,
        ..NodeEntry::default()
    };
    let data = data_directories(&file)?;
    SERVICES.iter().try_for_each(|name| sources::refuse_empty(&dir.root().join(name)))?;
    if !file.nodes.is_empty() {
        sources::refuse_empty(&dir.organizations())?;
    }
    job.whole(&file.name, |draft, now| {
        let pin_files = hsm::pin_files(&hsm::uris_of_host(&file));
        let mut collector = Collector::new(draft, pin_files.clone(), job.interrupted.clone())?;
        data.iter().try_for_each(|(from, to)| collector.data(from, to, &[CUSTODIAN_KEY]))?;
        let copied = data.iter().map(|(from, _)| from.as_path()).chain(draft.parent());
        let skipped = copied.chain(pin_files.iter().map(PathBuf::as_path));
        let mut archive = Archive::new(pieces::Writer::new(&mut collector, passphrase), skipped);
        archive.add_entries(dir.root(), Path::new(""))?;
        for (from, to) in &data {
            archive.add(&from.join(CUSTODIAN_KEY), &to.join(CUSTODIAN_KEY))?;
        }
        archive.finish()?;
        collector.manifest(&host, true, now)
    })
}

/// Where a node's data is in a host's backup, and in the restored directory.
pub(super) fn data_of(node: &NodeEntry) -> PathBuf {
    Path::new("nodes").join(&node.name).join(DATA)
}

/// Each node's data directory, and its name in the backup.
///
/// Peers come first. Whatever the other components miss is then in blocks that the backup lacks, where a restore looks for it.
fn data_directories(file: &NetworkFile) -> Outcome<Vec<(PathBuf, PathBuf)>> {
    let mut nodes = Vec::from_iter(&file.nodes);
    nodes.sort_by_key(|node| node.role != "peer");
    let checked = |node: &NodeEntry| {
        let config = NodeConfig::load(&node.config_file)?;
        let is_in_use = file
            .channels
            .iter()
            .any(|it| node.role != "orderer" || it.orderers.contains(&node.name));
        sources::require_data(node, &config, is_in_use)?;
        Ok((config.data_dir, data_of(node)))
    };
    nodes.into_iter().map(checked).collect()
}
