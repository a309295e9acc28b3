//! Reads a range of rows in chunks, in either direction.

use crate::state::{Column, EngineError, Entry, Read, successor};

/// Rows that are read at a time.
const CHUNK: usize = 64;
/// Bytes after which a chunk ends early.
pub(super) const CHUNK_BYTES: usize = 1 << 20;

/// The keys with `from <= key < to`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Bounds {
    pub(super) from: Vec<u8>,
    pub(super) to: Vec<u8>,
}

impl Bounds {
    /// All keys that start with `prefix`.
    pub(super) fn of(prefix: &[u8]) -> Self {
        Self { from: prefix.to_vec(), to: successor(prefix.to_vec()) }
    }

    pub(super) fn start_at(&mut self, key: &[u8]) {
        if key > &self.from[..] {
            key.clone_into(&mut self.from);
        }
    }

    pub(super) fn end_before(&mut self, key: &[u8]) {
        if key < &self.to[..] {
            key.clone_into(&mut self.to);
        }
    }

    /// Excludes `key` and everything that comes before it in the given direction.
    pub(super) fn pass(&mut self, key: &[u8], descending: bool) {
        if descending { self.end_before(key) } else { self.start_at(&[key, &[0]].concat()) }
    }

    pub(super) fn contains(&self, key: &[u8]) -> bool {
        &self.from[..] <= key && key < &self.to[..]
    }
}

pub(super) struct Scan {
    column: Column,
    /// What has not been returned yet.
    rest: Bounds,
    descending: bool,
    chunk: std::vec::IntoIter<Entry>,
}

impl Scan {
    pub(super) fn new(column: Column, rest: Bounds, descending: bool) -> Self {
        Self { column, rest, descending, chunk: Default::default() }
    }

    pub(super) fn next(&mut self, reader: &dyn Read) -> Result<Option<Entry>, EngineError> {
        if self.chunk.as_slice().is_empty() {
            let Bounds { from, to } = &self.rest;
            let rows = match self.descending {
                true => reader.scan_backwards(self.column, from, to, CHUNK, CHUNK_BYTES)?,
                false => reader.scan_within(self.column, from, to, CHUNK, CHUNK_BYTES)?,
            };
            self.chunk = rows.into_iter();
        }
        Ok(self.chunk.next().inspect(|(key, _)| self.rest.pass(key, self.descending)))
    }

    /// Frees the rows that were read ahead.
    pub(super) fn pause(&mut self) {
        self.chunk = Default::default();
    }
}
