//! One node's block files of one channel.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use bytes::Bytes;
use carecord_blocks::verify::check_structure;
use carecord_channel::Bundle;
use carecord_proto::common::Block;
use carecord_proto::{block, fabric_file};

use super::failure::{self, damaged};
use super::files;
use crate::admin::configuring::Current;
use crate::error::{Failure, Outcome};

const FILE_PREFIX: &str = "blockfile_";

/// What a pass over the block files found.
#[derive(Clone)]
pub(super) struct Chain {
    pub(super) channel: String,
    pub(super) dir: PathBuf,
    /// The block files and their sizes.
    files: Vec<(PathBuf, u64)>,
    pub(super) height: u64,
    /// The header hash of the last block.
    pub(super) tip: [u8; 32],
    /// Whether the last file ends inside a block.
    pub(super) is_torn: bool,
    /// The configuration blocks, by number.
    pub(super) configs: BTreeMap<u64, Block>,
    /// The snapshot from which a peer joined.
    pub(super) snapshot: Option<Snapshot>,
    /// Another node's chain, for the blocks that the snapshot replaces.
    earlier: Option<Box<Self>>,
}

/// The last block that a snapshot covers.
#[derive(Clone)]
pub(super) struct Snapshot {
    pub(super) number: u64,
    pub(super) header_hash: [u8; 32],
    pub(super) commit_hash: Vec<u8>,
}

impl Chain {
    /// Reads all blocks, and checks their numbers and hashes.
    pub(super) fn scan(dir: &Path, snapshot: Option<Snapshot>) -> Outcome<Self> {
        let (channel, files) = (files::name(dir).to_owned(), block_files(dir)?);
        let start = snapshot.as_ref().map(|it| (it.number.saturating_add(1), it.header_hash));
        let ((mut height, mut tip), mut configs) = (start.unwrap_or_default(), BTreeMap::new());
        let is_torn = read(&files, &mut |found| {
            let previous = (height > 0).then_some(&tip[..]);
            check_structure(&found, &channel, height, previous).map_err(|it| damaged(dir, it))?;
            tip = hash(&found);
            if height == 0 || block::is_config(&found) {
                configs.insert(height, found);
            }
            height += 1;
            Ok(())
        })?;
        if height == 0 {
            return Err(damaged(dir, "the channel has no blocks"));
        }
        let dir = dir.to_owned();
        Ok(Self { channel, dir, files, height, tip, is_torn, configs, snapshot, earlier: None })
    }

    /// The number of the first block in this node's own files.
    pub(super) fn first(&self) -> u64 {
        self.snapshot.as_ref().map_or(0, |it| it.number + 1)
    }

    /// Takes the blocks before the snapshot from `earlier`.
    pub(super) fn prepend(&mut self, earlier: Self) {
        let configs = earlier.configs.range(..self.first());
        self.configs.extend(configs.map(|(number, block)| (*number, block.clone())));
        self.earlier = Some(Box::new(earlier));
    }

    /// Passes every block from block 0 on to `each`.
    pub(super) fn for_each(&self, mut each: impl FnMut(Block) -> Outcome<()>) -> Outcome<()> {
        if let Some(earlier) = &self.earlier {
            let first = self.first();
            read(&earlier.files, &mut |it| {
                if block::number(&it) < first { each(it) } else { Ok(()) }
            })?;
        }
        read(&self.files, &mut each).map(drop)
    }

    /// The configuration in one of this chain's blocks.
    pub(super) fn config(&self, block: &Block) -> Outcome<Current> {
        let bundle = Arc::new(Bundle::from_block(block).map_err(|it| damaged(&self.dir, it))?);
        let (channel, number) = (self.channel.clone(), block::number(block));
        Ok(Current { channel, number, block: block.clone(), bundle })
    }

    pub(super) fn genesis(&self) -> Outcome<&Block> {
        self.configs.get(&0).ok_or_else(|| damaged(&self.dir, "block 0 is missing"))
    }

    /// The newest configuration.
    pub(super) fn bundle(&self) -> Outcome<Arc<Bundle>> {
        Ok(self.config(self.configs.values().next_back().unwrap_or(self.genesis()?))?.bundle)
    }

    /// Detects a running node whose lock is not visible here, as on some network file systems.
    pub(super) fn check_unchanged(&self) -> Outcome<()> {
        if block_files(&self.dir)? == self.files {
            return Ok(());
        }
        Err(failure::changed("the block files changed during the import").at(self.dir.display()))
    }
}

pub(super) fn hash(block: &Block) -> [u8; 32] {
    block.header.as_ref().map(block::header_hash).unwrap_or_default()
}

/// A copy that does not keep the whole block file in memory.
fn detached(block: &Block) -> Block {
    let mut copy = block.clone();
    let header = copy.header.iter_mut().flat_map(|it| [&mut it.previous_hash, &mut it.data_hash]);
    let data = copy.data.iter_mut().flat_map(|it| &mut it.data);
    for bytes in header.chain(data).chain(copy.metadata.iter_mut().flat_map(|it| &mut it.metadata))
    {
        *bytes = Bytes::copy_from_slice(bytes);
    }
    copy
}

fn block_files(dir: &Path) -> Outcome<Vec<(PathBuf, u64)>> {
    let is_block_file = |path: &PathBuf| {
        files::name(path).strip_prefix(FILE_PREFIX).is_some_and(|it| it.parse::<u64>().is_ok())
    };
    let with_size = |path: PathBuf| match path.metadata() {
        Ok(metadata) => Ok((path, metadata.len())),
        Err(error) => Err(Failure::file(&path, &error)),
    };
    files::list(dir)?.into_iter().filter(is_block_file).map(with_size).collect()
}

/// Reads one file at a time; Fabric starts a new one at 64 MiB. Returns whether the last one ends inside a block.
fn read(files: &[(PathBuf, u64)], each: &mut dyn FnMut(Block) -> Outcome<()>) -> Outcome<bool> {
    for (position, (path, _)) in files.iter().enumerate() {
        let content = Bytes::from(files::read(path)?);
        for found in fabric_file::read(content.clone()) {
            match found {
                Ok(found) => each(detached(&found))?,
                Err(error)
                    if position + 1 == files.len() && is_cut_off(&content[error.offset..]) =>
                {
                    return Ok(true);
                }
                Err(error) => return Err(damaged(path, error)),
            }
        }
    }
    Ok(false)
}

fn is_cut_off(mut rest: &[u8]) -> bool {
    prost::decode_length_delimiter(&mut rest).ok().is_none_or(|length| length > rest.len())
}
