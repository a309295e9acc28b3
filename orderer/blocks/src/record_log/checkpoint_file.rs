//! The bytes of a checkpoint: the magic `CARECKP1`, a [`Saved`] in protobuf, and a big-endian crc32 of both.
//!
//! Two files are written in turn, so a torn write leaves the previous checkpoint.

use std::io;
use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use prost::Message;
use sha2::{Digest, Sha256};

use super::positions::{INDEX_NAME, read_entry};
use super::{Record, format};
use crate::Error;
use crate::storage::{Storage, StoredFile};

pub(super) const NAMES: [&str; 2] = ["checkpoint-0", "checkpoint-1"];
const MAGIC: &[u8] = b"CARECKP1";
/// A checkpoint recognises its log by this many bytes before its end.
const ANCHOR_BYTES: u64 = 4096;

#[derive(Clone, PartialEq, Message)]
pub(super) struct Saved {
    /// The position after the last record that it covers.
    #[prost(uint64, tag = "1")]
    pub(super) end: u64,
    /// The base of that record's segment.
    #[prost(uint64, tag = "2")]
    pub(super) base: u64,
    #[prost(bytes = "vec", tag = "3")]
    pub(super) anchor: Vec<u8>,
    /// A start checks the records from this position on. Of earlier ones it needs only the `copies`.
    #[prost(uint64, tag = "4")]
    pub(super) checked_from: u64,
    #[prost(message, repeated, tag = "5")]
    pub(super) copies: Vec<RecordCopy>,
    /// The number of positions in the index file.
    #[prost(uint64, tag = "6")]
    pub(super) indexed: u64,
    /// The positions after those.
    #[prost(uint64, repeated, tag = "7")]
    pub(super) recent: Vec<u64>,
    /// What the log's owner has made of the records.
    #[prost(bytes = "bytes", tag = "8")]
    pub(super) state: Bytes,
    /// Masks the checksums in the index file.
    #[prost(fixed32, tag = "9")]
    pub(super) salt: u32,
}

#[derive(Clone, PartialEq, Message)]
pub(super) struct RecordCopy {
    #[prost(uint64, tag = "1")]
    position: u64,
    #[prost(uint64, tag = "2")]
    next: u64,
    #[prost(uint32, tag = "3")]
    kind: u32,
    #[prost(uint64, tag = "4")]
    index: u64,
    #[prost(uint64, tag = "5")]
    term: u64,
    #[prost(bytes = "bytes", tag = "6")]
    bytes: Bytes,
}

impl From<Record> for RecordCopy {
    fn from(Record { position, next, kind, index, term, bytes }: Record) -> Self {
        Self { position, next, kind: kind.into(), index, term, bytes }
    }
}

impl From<RecordCopy> for Record {
    fn from(RecordCopy { position, next, kind, index, term, bytes }: RecordCopy) -> Self {
        Self { position, next, kind: kind as u8, index, term, bytes }
    }
}

type Open<'a> = &'a dyn Fn(&str) -> io::Result<Arc<dyn StoredFile>>;

impl Saved {
    /// The newest checkpoint that is intact and belongs to this log, with its index in [`NAMES`].
    pub(super) fn newest(open: Open<'_>) -> Option<(usize, Self)> {
        let read = |slot: usize| Some((slot, Self::read(&*open(NAMES[slot]).ok()?)?));
        let mut all = Vec::from_iter((0..NAMES.len()).filter_map(read));
        all.sort_by_key(|(_, it)| it.end);
        // The older one may end in an archived segment, so it is compared only if the newer one does not fit.
        all.into_iter().rfind(|(_, it)| it.fits(open).unwrap_or(false))
    }

    pub(super) fn write(&self, file: &dyn StoredFile) -> io::Result<()> {
        let mut bytes = [MAGIC, &self.encode_to_vec()].concat();
        bytes.extend(crc32fast::hash(&bytes).to_be_bytes());
        file.write_at(&bytes, 0)?;
        file.truncate(bytes.len() as u64)?;
        file.sync()
    }

    fn read(file: &dyn StoredFile) -> Option<Self> {
        let mut bytes = vec![0; usize::try_from(file.size().ok()?).ok()?];
        file.read_at(&mut bytes, 0).ok()?;
        let (content, checksum) = bytes.split_last_chunk()?;
        let is_intact = crc32fast::hash(content).to_be_bytes() == *checksum;
        Self::decode(content.strip_prefix(MAGIC).filter(|_| is_intact)?).ok()
    }

    fn fits(&self, open: Open<'_>) -> io::Result<bool> {
        let (segment, index) = (open(&format::segment_name(self.base))?, open(INDEX_NAME)?);
        let has_ends =
            |last| [0, last].iter().all(|it| read_entry(&*index, self.salt, *it).is_some());
        Ok(anchor(&*segment, self.end.saturating_sub(self.base))? == self.anchor
            && self.indexed.checked_sub(1).is_none_or(has_ends))
    }
}

/// The hash of a segment's bytes before `offset`. A crc32 would be the same for all record heads, which end in their own.
pub(super) fn anchor(segment: &dyn StoredFile, offset: u64) -> io::Result<Vec<u8>> {
    let length = offset.min(ANCHOR_BYTES);
    let mut bytes = vec![0; length as usize];
    segment.read_at(&mut bytes, offset - length)?;
    Ok(Sha256::digest(&bytes).to_vec())
}

pub(super) fn open_or_create(storage: &dyn Storage, name: &str) -> io::Result<Arc<dyn StoredFile>> {
    match storage.open(name) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => storage.create(name),
        opened => opened,
    }
}

pub(super) fn remove_all(storage: &dyn Storage) -> Result<(), Error> {
    NAMES.iter().try_for_each(|name| removed(storage.remove(name), storage.describe(name)))
}

/// Makes the next start read the whole log in `folder`. A log that is in use can write a new checkpoint at any time.
pub fn remove_checkpoints(folder: &Path) -> Result<(), Error> {
    for path in NAMES.map(|name| folder.join(name)) {
        let result = std::fs::remove_file(&path).and_then(|()| std::fs::File::open(folder));
        removed(result.and_then(|it| it.sync_all()), path.display().to_string())?;
    }
    Ok(())
}

fn removed(result: io::Result<()>, file: String) -> Result<(), Error> {
    match result {
        Err(source) if source.kind() != io::ErrorKind::NotFound => Err(Error::Io { file, source }),
        _ => Ok(()),
    }
}
