//! Gives the chain back to orderers that have lost it, before they start (decision 41).
//!
//! Place in the flow: the first step of an orderer, however it is started. An orderer without data begins with the genesis block. If most consenters
//! did that, they would order a second chain beside the one that followers and peers hold. So they first get the blocks
//! that the other nodes in this network directory have.

use std::path::{Path, PathBuf};

use carecord_blocks::record_log::{copy, is_log};
use carecord_blocks::{BlockLog, BlockReader};
use carecord_orderer::{Import, StoredChain};
use carecord_proto::common::Block;

use crate::admin::configuring;
use crate::base::node_data::LEDGERS;
use crate::error::{Failure, Outcome};
use crate::state::{ChannelEntry, NetworkFile, NodeEntry};

/// A peer's block log, below the directory of the channel's ledger.
const BLOCKS: &str = "blocks";
/// Beside an orderer's data directory: the copy of another node's log.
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

/// Copies the blocks of the directory's other nodes, for each channel that most of the directory's consenters have lost.
///
/// Those start side by side. Each counts as lost until it commits a block, so all of them come to the same conclusion.
pub(crate) fn restore_own(file: &NetworkFile, name: &str) -> Outcome<()> {
    let Ok(orderer) = file.own_node(name) else { return Ok(()) };
    for channel in &file.channels {
        let lost = lost_majority(file, channel)?;
        if !lost.contains(&name) {
            continue;
        }
        let others = file.nodes_of("orderer").chain(file.nodes_of("peer"));
        for holder in others.filter(|node| !lost.contains(&node.name.as_str())) {
            restore_from(holder, channel, orderer)?;
        }
    }
    Ok(())
}

/// The consenters that have lost a channel. Empty unless they are most of this directory's, because Raft restores a minority.
fn lost_majority<'a>(file: &'a NetworkFile, channel: &ChannelEntry) -> Outcome<Vec<&'a str>> {
    let orders = |node: &&NodeEntry| channel.orderers.contains(&node.name);
    let consenters = Vec::from_iter(file.nodes.iter().filter(orders));
    let mut lost = Vec::new();
    for node in &consenters {
        let is_lost = Import::is_needed(&node.data_dir, &channel.name);
        if is_lost.map_err(|error| Failure::node(&node.name, &error))? {
            lost.push(node.name.as_str());
        }
    }
    Ok(if 2 * lost.len() > consenters.len() { lost } else { Vec::new() })
}

fn restore_from(holder: &NodeEntry, channel: &ChannelEntry, orderer: &NodeEntry) -> Outcome<()> {
    let log = log_of(holder, &channel.name);
    if !is_log(&log) {
        return Ok(());
    }
    let scratch = orderer.data_dir.with_file_name(SCRATCH);
    let genesis = configuring::genesis(channel)?;
    let source = Source::open(holder, &log, &scratch).map_err(NotCopied::Source);
    let copied =
        source.and_then(|source| source.copy_to(&orderer.data_dir, &channel.name, &genesis));
    let _ = std::fs::remove_dir_all(&scratch);
    let Some(height) = copied.or_else(|not_copied| match not_copied {
        NotCopied::Target(error) => Err(Failure::node(&orderer.name, &error)),
        NotCopied::Source(cause) => {
            tracing::warn!(
                "channel {} cannot be copied from {}: {cause}",
                channel.name,
                holder.name
            );
            Ok(None)
        }
    })?
    else {
        return Ok(());
    };
    tracing::warn!("got channel {} from {}, up to block {}", channel.name, holder.name, height - 1);
    Ok(())
}

fn log_of(node: &NodeEntry, channel: &str) -> PathBuf {
    match node.role.as_str() {
        "peer" => node.data_dir.join(LEDGERS).join(channel).join(BLOCKS),
        _ => node.data_dir.join(channel),
    }
}

impl Source {
    /// Opens a copy of the log, because its node may run, or be started at any moment.
    fn open(node: &NodeEntry, log: &Path, path: &Path) -> Result<Self, String> {
        let _ = std::fs::remove_dir_all(path);
        copy(log, path, None).map_err(|error| error.to_string())?;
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
