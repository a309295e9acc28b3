//! Where a node stores its logs and databases, and whether it could start on them.

use std::path::{Path, PathBuf};

use carecord_blocks::record_log::{self, Check};
use carecord_msp::keystore::pkcs11;
use rustix::fs::Mode;

use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NodeEntry, private_dir};

/// Ledgers below a peer's data.
pub(crate) const LEDGERS: &str = "ledgers";
/// The vault's key for break-glass access, below a peer's data directory. All replicas have the same one.
pub(crate) const CUSTODIAN_KEY: &str = "vault/custodian.key";

/// Closes the node's data to other users, and says where rejected PINs are noted.
pub(crate) fn prepare(config: &NodeConfig, config_file: &Path) -> Outcome<()> {
    let file = std::path::absolute(config_file).map_err(|it| Failure::file(config_file, &it))?;
    let network = file.ancestors().nth(3).filter(|it| it.join("network.json").exists());
    pkcs11::remember_rejections_in(network.or_else(|| file.parent()).unwrap_or(&config.data_dir));
    // What the node creates from now on is private too.
    rustix::process::umask(Mode::RWXG | Mode::RWXO);
    let data = config.cas.iter().map(|it| &it.data_dir).chain([&config.data_dir]);
    data.filter(|it| it.is_dir()).try_for_each(|it| private_dir(it))
}

/// The directory that has one subdirectory for each of a peer's or an orderer's channels.
pub(crate) fn channels_dir(node: &NodeEntry, data: &Path) -> PathBuf {
    if node.role == "peer" { data.join(LEDGERS) } else { data.to_owned() }
}

/// The channels of which `parent` has a block log, each with that log's directory, sorted by name.
pub(crate) fn block_logs(node: &NodeEntry, parent: &Path) -> Outcome<Vec<(String, PathBuf)>> {
    let log = if node.role == "peer" { "blocks" } else { "" };
    let (unreadable, mut logs) = (|error| Failure::file(parent, &error), Vec::new());
    for entry in std::fs::read_dir(parent).map_err(unreadable)? {
        let entry = entry.map_err(unreadable)?;
        logs.push((entry.file_name().to_string_lossy().into_owned(), entry.path().join(log)));
    }
    logs.retain(|(_, log)| record_log::is_log(log));
    logs.sort();
    Ok(logs)
}

/// The databases that a node can have. A peer's state is not among them, because the peer rebuilds it from the blocks.
pub(crate) fn databases(config: &NodeConfig) -> Vec<PathBuf> {
    let ledgers = std::fs::read_dir(config.data_dir.join(LEDGERS)).into_iter().flatten().flatten();
    let private = ledgers.map(|it| it.path()).filter(|it| it.is_dir()).map(|it| it.join("private"));
    let of_cas = config.cas.iter().map(|ca| ca.data_dir.clone());
    of_cas.chain([config.data_dir.join("vault/wraps")]).chain(private).collect()
}

pub(crate) fn is_database(directory: &Path) -> bool {
    directory.join("CURRENT").is_file()
}

/// Reads what the node reads of this block log at its start.
pub(crate) fn check_log(node: &NodeEntry, log: &Path) -> Result<(), carecord_blocks::Error> {
    record_log::check(log, if node.role == "peer" { Check::Heads } else { Check::Everything })
}

/// Reads the logs that the node reads at its start, and fails if one is damaged or out of reach. The node may be running.
pub(crate) fn check(node: &NodeEntry) -> Outcome<()> {
    let refuse = |error: &dyn std::fmt::Display| {
        Failure::new(Code::Unhealthy, format!("the node could not start again: {error}"))
            .at(&node.name)
            .hint("it was not stopped. Mount the missing volume, or see docs/operate/recovery.md for damaged data. `carecord node restart --force` stops it anyway")
    };
    let config = NodeConfig::load(&node.config_file)?;
    let parent = channels_dir(node, &config.data_dir);
    let logs = if parent.exists() { block_logs(node, &parent)? } else { Vec::new() };
    for (_, log) in logs {
        check_log(node, &log).map_err(|error| refuse(&error))?;
    }
    // A peer refills a lost database from the other members. A CA has no such source.
    if let Some(ca) = config.cas.iter().find(|it| !is_database(&it.data_dir)) {
        return Err(refuse(&format!("the database in {} is missing", ca.data_dir.display())));
    }
    databases(&config)
        .iter()
        .try_for_each(|it| carecord_database::check(it).map_err(|error| refuse(&error)))
}
