//! Gives the chain back to orderers that have lost it, before they start (decision 41).
//!
//! Place in the flow: the first step of `start`, and of an orderer. An orderer without data begins with the genesis block. If most consenters
//! did that, they would order a second chain beside the one that followers and peers hold. So they first get the blocks
//! that the other nodes in this network directory have.

use std::path::{Path, PathBuf};

use carecord_blocks::record_log::{copy, is_log};
use carecord_blocks::{BlockLog, BlockReader};
use carecord_orderer::{Import, StoredChain};
use carecord_proto::common::Block;

use crate::admin::configuring;
use crate::base::node_config::NodeConfig;
use crate::base::node_data::LEDGERS;
use crate::base::process::Process;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::state::{ChannelEntry, NetworkFile, NodeEntry};

/// A peer's block log, below the directory of the channel's ledger.
const BLOCKS: &str = "blocks";
/// Beside an orderer's data directory: the copy of a log whose node is running.
const SCRATCH: &str = "chain.tmp";

/// The blocks of one node.
enum Source {
    Orderer(StoredChain),
    Peer(BlockReader),
}

/// Why blocks were not copied.
enum NotCopied {
    /// The source is damaged or holds another chain. The orderers then wait for as long as that node is ahead of them.
    Source(String),
    /// The orderer's own log cannot be written.
    Target(carecord_orderer::Error),
}

/// Copies blocks to the consenters among `starting`, on each channel that most of this directory's consenters have lost.
pub(super) fn restore(file: &NetworkFile, starting: &[&NodeEntry], output: Output) -> Outcome<()> {
    for channel in &file.channels {
        let lost = lost_majority(file, channel, starting)?;
        if lost.is_empty() {
            continue;
        }
        let others = file.nodes_of("orderer").chain(file.nodes_of("peer"));
        for holder in others.filter(|node| lost.iter().all(|it| it.name != node.name)) {
            let is_running = Process::of_file(&holder.pid_file).is_some();
            restore_from((holder, is_running), channel, &lost, &|it| output.note(it))?;
        }
    }
    Ok(())
}

/// The consenters among `nodes` that have lost a channel. Empty unless they are most of this directory's, because Raft restores a minority.
fn lost_majority<'a>(
    file: &NetworkFile,
    channel: &ChannelEntry,
    nodes: &[&'a NodeEntry],
) -> Outcome<Vec<&'a NodeEntry>> {
    let orders = |node: &&NodeEntry| channel.orderers.contains(&node.name);
    let mut lost = Vec::new();
    for node in nodes.iter().copied().filter(orders) {
        let is_lost = Import::is_needed(&node.data_dir, &channel.name);
        lost.extend(is_lost.map_err(|it| Failure::node(&node.name, &it))?.then_some(node));
    }
    Ok(if 2 * lost.len() > file.nodes.iter().filter(orders).count() { lost } else { Vec::new() })
}

/// Copies the blocks of the directory's other nodes for each channel that an orderer would otherwise begin again from the genesis block.
pub(crate) fn restore_own(file: &NetworkFile, config: &NodeConfig) -> Outcome<()> {
    let Ok(orderer) = file.own_node(&config.name) else { return Ok(()) };
    let orderers = Vec::from_iter(file.nodes_of("orderer"));
    let was_interrupted = orderer.data_dir.with_file_name(SCRATCH).exists();
    for channel in file.channels.iter().filter(|it| config.channels.contains(&it.genesis_file)) {
        let is_lost = (was_interrupted || !log_of(orderer, &channel.name).exists())
            && lost_majority(file, channel, &orderers)?.iter().any(|it| it.name == orderer.name);
        let holders = file.nodes_of("peer").chain(file.nodes_of("orderer"));
        for holder in holders.filter(|it| is_lost && it.name != orderer.name) {
            // A supervisor can start that node at any moment.
            restore_from((holder, true), channel, &[orderer], &|it| tracing::warn!("{it}"))?;
        }
    }
    Ok(())
}

fn restore_from(
    (holder, may_run): (&NodeEntry, bool),
    channel: &ChannelEntry,
    lost: &[&NodeEntry],
    note: &dyn Fn(&str),
) -> Outcome<()> {
    let log = log_of(holder, &channel.name);
    let (Some(first), true) = (lost.first(), is_log(&log)) else { return Ok(()) };
    let scratch = first.data_dir.with_file_name(SCRATCH);
    let genesis = configuring::genesis(channel)?;
    let (name, from) = (&channel.name, &holder.name);
    let outcome = Source::open(holder, may_run, &log, &scratch)
        .map_err(NotCopied::Source)
        .and_then(|source| {
            lost.iter().try_for_each(|orderer| {
                if let Some(height) = source.copy_to(&orderer.data_dir, name, &genesis)? {
                    let to = &orderer.name;
                    note(&format!(
                        "{to} got channel {name} from {from}, up to block {}",
                        height - 1
                    ));
                }
                Ok(())
            })
        });
    let _ = std::fs::remove_dir_all(&scratch);
    match outcome {
        Ok(()) => Ok(()),
        Err(NotCopied::Target(error)) => Err(Failure::node(&format!("orderers of {name}"), &error)),
        Err(NotCopied::Source(cause)) => {
            note(&format!("channel {name} cannot be copied from {from}: {cause}"));
            Ok(())
        }
    }
}

fn log_of(node: &NodeEntry, channel: &str) -> PathBuf {
    match node.role.as_str() {
        "peer" => node.data_dir.join(LEDGERS).join(channel).join(BLOCKS),
        _ => node.data_dir.join(channel),
    }
}

impl Source {
    /// Opens the log of a stopped node in place, and a copy of the log of a running one.
    fn open(node: &NodeEntry, may_run: bool, log: &Path, scratch: &Path) -> Result<Self, String> {
        let mut path = log;
        if may_run {
            let _ = std::fs::remove_dir_all(scratch);
            copy(log, scratch, None).map_err(|it| it.to_string())?;
            path = scratch;
        }
        if node.role == "peer" {
            let log = BlockLog::open_dir(path).map_err(|it| it.to_string())?;
            return Ok(Self::Peer(log.reader()));
        }
        StoredChain::open(path).map(Self::Orderer).map_err(|it| it.to_string())
    }

    fn height(&self) -> u64 {
        match self {
            Self::Orderer(chain) => chain.height(),
            Self::Peer(blocks) => blocks.height(),
        }
    }

    fn block(&self, number: u64) -> Result<Block, NotCopied> {
        let block = match self {
            Self::Orderer(chain) => chain.block(number).map_err(|it| it.to_string()),
            Self::Peer(blocks) => blocks.block(number).map_err(|it| it.to_string()),
        };
        let missing = || NotCopied::Source(format!("its ledger begins after block {number}"));
        block.map_err(NotCopied::Source)?.ok_or_else(missing)
    }

    /// Adds the blocks that the orderer lacks. Returns its new height, if it got any.
    fn copy_to(
        &self,
        data: &Path,
        channel: &str,
        genesis: &Block,
    ) -> Result<Option<u64>, NotCopied> {
        if self.height() <= 1 {
            return Ok(None);
        }
        let mut import = Import::open(data, channel, genesis).map_err(NotCopied::Target)?;
        let wanted = import.height()..self.height();
        for number in wanted.clone() {
            import.push(self.block(number)?).map_err(|error| match error {
                carecord_orderer::Error::Verify(error) => NotCopied::Source(error.to_string()),
                error => NotCopied::Target(error),
            })?;
        }
        import.finish().map_err(NotCopied::Target)?;
        Ok((!wanted.is_empty()).then_some(wanted.end))
    }
}
