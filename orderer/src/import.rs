//! Gives a stopped orderer that has lost a channel the blocks that another node still has (decision 41).
//!
//! Place in the flow: on files, before the orderer starts. The blocks are stored as fetched, so they are final, and the
//! orderer continues after the last one. Without them it would know only the genesis block, which may not name that node.

use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use carecord_blocks::verify::check_structure;
use carecord_consensus::Restored;
use carecord_proto::common::Block;
use prost::Message;

use crate::Error;
use crate::storage::{self, Appender, Folders, Log};

/// A channel's log, open for blocks to be added.
pub struct Import {
    channel: String,
    appender: Appender,
    height: u64,
    /// The header hash of the last block.
    previous: Bytes,
}

/// The final blocks in the log of an orderer that is stopped, or in a copy of that log.
pub struct StoredChain {
    log: Arc<Log>,
    height: u64,
}

/// Stops the restored channels in an orderer's data directory from waiting for consenters that do not answer.
///
/// The orderer may be running. Returns whether it has such a channel.
pub fn resume_restored(data: &Path) -> Result<bool, Error> {
    if !data.exists() {
        return Ok(false);
    }
    let (folders, mut has_any) = (Folders::at(data), false);
    for channel in folders.channels()? {
        let folder = folders.folder(&channel)?;
        if folder.is_restored() {
            folder.mark_resumed()?;
            has_any = true;
        }
    }
    Ok(has_any)
}

impl Import {
    /// Whether the orderer with this data directory lacks the channel, or has committed no block
    /// since the channel's data was created or restored.
    pub fn is_needed(data: &Path, channel: &str) -> Result<bool, Error> {
        Ok(Folders::at(data).folder(channel)?.has_new_data())
    }

    /// Opens the channel's log, and creates it with the genesis block if there is none.
    pub fn open(data: &Path, channel: &str, genesis: &Block) -> Result<Self, Error> {
        let folder = Folders::open(data)?.create(channel, genesis)?;
        let mut opened = storage::open(folder.path())?;
        if opened.restored.is_none() {
            opened.appender.begin(genesis)?;
            opened.appender.sync()?;
        }
        let height = opened.restored.as_ref().map_or(1, Restored::stored);
        let previous = opened.log.header_hash(height - 1)?.ok_or(Error::NoBlock(height - 1))?;
        Ok(Self { channel: channel.to_owned(), appender: opened.appender, height, previous })
    }

    /// The number of the next block.
    pub fn height(&self) -> u64 {
        self.height
    }

    /// Adds the next block. One that does not follow the last is refused with [`Error::Verify`].
    pub fn push(&mut self, block: Block) -> Result<(), Error> {
        check_structure(&block, &self.channel, self.height, Some(&self.previous))?;
        let header = block.header.as_ref().ok_or(Error::NoHeader)?;
        let hash = Bytes::copy_from_slice(&carecord_proto::block::header_hash(header));
        self.appender.append_copied(block)?;
        (self.height, self.previous) = (self.height + 1, hash);
        Ok(())
    }

    /// Makes the added blocks durable.
    pub fn finish(mut self) -> Result<(), Error> {
        self.appender.sync()
    }
}

impl StoredChain {
    /// Reads the log in a channel's directory.
    pub fn open(path: &Path) -> Result<Self, Error> {
        let opened = storage::open(path)?;
        Ok(Self { height: opened.restored.as_ref().map_or(0, Restored::stored), log: opened.log })
    }

    /// The number of committed and fetched blocks.
    pub fn height(&self) -> u64 {
        self.height
    }

    /// A block below the height.
    pub fn block(&self, number: u64) -> Result<Option<Block>, Error> {
        let bytes = self.log.block(number)?.filter(|_| number < self.height);
        Ok(bytes.map(Block::decode).transpose()?)
    }
}
