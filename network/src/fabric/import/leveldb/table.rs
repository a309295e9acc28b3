//! LevelDB's sorted table files.

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use bytes::Bytes;

use super::Newest;
use super::encoding::{VALUE, checksum, internal_key, is_beyond, take, varint};
use crate::error::{Failure, Outcome};
use crate::fabric::import::failure::damaged;

const FOOTER_BYTES: u64 = 48;
const MAGIC: u64 = 0xdb47_7524_8b80_fb57;
/// After each block: its compression and its checksum.
const TRAILER_BYTES: u64 = 5;
const UNCOMPRESSED: u8 = 0;
const SNAPPY: u8 = 1;

pub(super) struct Table {
    path: PathBuf,
    file: File,
    size: u64,
    /// For each block, a key that is not below the block's last key, with the block's position as the value.
    index: Vec<Row>,
}

struct Row {
    key: Vec<u8>,
    sequence: u64,
    kind: u8,
    value: Bytes,
}

impl Table {
    pub(super) fn open(dir: &Path, number: u64) -> Outcome<Self> {
        let path = dir.join(format!("{number:06}.ldb"));
        let file = File::open(&path).map_err(|error| damaged(&path, error))?;
        let size = file.metadata().map_err(|error| damaged(&path, error))?.len();
        let mut table = Self { path, file, size, index: Vec::new() };
        table.index = table.read_index().ok_or_else(|| table.damage())?;
        Ok(table)
    }

    /// Adds the rows whose keys start with `prefix`.
    pub(super) fn scan(&self, prefix: &[u8], found: &mut Newest) -> Outcome<()> {
        let first = self.index.partition_point(|block| block.key.as_slice() < prefix);
        for block in &self.index[first..] {
            let rows = self.block(&block.value).ok_or_else(|| self.damage())?;
            for row in rows.into_iter().filter(|row| row.key.starts_with(prefix)) {
                found.add(&row.key, row.sequence, (row.kind == VALUE).then_some(row.value));
            }
            if is_beyond(&block.key, prefix) {
                break;
            }
        }
        Ok(())
    }

    fn read_index(&self) -> Option<Vec<Row>> {
        let footer = self.read(self.size.checked_sub(FOOTER_BYTES)?, FOOTER_BYTES)?;
        let mut positions = footer.strip_suffix(&MAGIC.to_le_bytes())?;
        let _meta_index = (varint(&mut positions)?, varint(&mut positions)?);
        self.block(positions)
    }

    fn block(&self, mut position: &[u8]) -> Option<Vec<Row>> {
        let (offset, length) = (varint(&mut position)?, varint(&mut position)?);
        let stored = self.read(offset, length.checked_add(TRAILER_BYTES)?)?;
        let (covered, _) =
            stored.split_last_chunk::<4>().filter(|(it, sum)| checksum(it) == **sum)?;
        match covered.split_last()? {
            (&UNCOMPRESSED, block) => rows(block),
            (&SNAPPY, block) => rows(&snap::raw::Decoder::new().decompress_vec(block).ok()?),
            _ => None,
        }
    }

    fn read(&self, offset: u64, length: u64) -> Option<Vec<u8>> {
        offset.checked_add(length).filter(|end| *end <= self.size)?;
        let mut bytes = vec![0; usize::try_from(length).ok()?];
        self.file.read_exact_at(&mut bytes, offset).ok().map(|()| bytes)
    }

    fn damage(&self) -> Failure {
        damaged(&self.path, "a LevelDB table is damaged or unreadable")
    }
}

/// Each key shares a prefix with the key before it. The restart points at the end serve only a binary search.
fn rows(block: &[u8]) -> Option<Vec<Row>> {
    let (block, restarts) = block.split_last_chunk::<4>()?;
    let restart_bytes = usize::try_from(4 * u64::from(u32::from_le_bytes(*restarts))).ok()?;
    let mut rest = block.get(..block.len().checked_sub(restart_bytes)?)?;
    let (mut rows, mut current) = (Vec::new(), Vec::new());
    while !rest.is_empty() {
        let (shared, own, length) = (varint(&mut rest)?, varint(&mut rest)?, varint(&mut rest)?);
        current.truncate(usize::try_from(shared).ok()?);
        current.extend_from_slice(take(&mut rest, own)?);
        let (key, sequence, kind) = internal_key(&current)?;
        let value = Bytes::copy_from_slice(take(&mut rest, length)?);
        rows.push(Row { key: key.to_vec(), sequence, kind, value });
    }
    Some(rows)
}
