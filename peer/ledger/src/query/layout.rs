//! How indexes are stored. All rows are in the column for data that differs between peers.
//!
//! | key | value |
//! |---|---|
//! | `C` namespace, collection, index id | the catalogue: state, definition and build position |
//! | `I` namespace, collection, index id, sort keys, state key | the state key's length, and a copy of a small public row |
//! | `J` | the savepoint up to which the indexes were maintained |

use bytes::Bytes;

use super::definition::IndexId;
use super::scan::Bounds;
use crate::state::{Column, EngineError, Key, Range, Read, Version, Versioned};
use crate::state::{damaged, name, split_name};

pub(super) const COLUMN: Column = Column::Private;
pub(super) const CATALOGUE: &[u8] = b"C";
pub(super) const SAVEPOINT: &[u8] = b"J";
const ENTRIES: &[u8] = b"I";

/// The first byte of a catalogue row.
pub(super) const BUILDING: u8 = b'B';
pub(super) const READY: u8 = b'R';
pub(super) const DROPPED: u8 = b'D';

/// A public row up to this size is copied into its index entries, so that a page is one sequential read.
const MAX_COPIED_BYTES: usize = 1024;

/// A chaincode's public state, or one of its collections.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Scope {
    pub(crate) namespace: String,
    pub(crate) collection: String,
}

impl Scope {
    /// An empty `collection` means public state.
    pub fn new(namespace: &str, collection: &str) -> Self {
        Self { namespace: namespace.to_owned(), collection: collection.to_owned() }
    }

    pub(crate) fn is_private(&self) -> bool {
        !self.collection.is_empty()
    }

    /// Where the value of a state key is stored.
    pub(super) fn row<'a>(&'a self, key: &'a [u8]) -> Key<'a> {
        let Self { namespace, collection } = self;
        match self.is_private() {
            true => Key::Private { namespace, collection, key },
            false => Key::Public { namespace, key },
        }
    }

    /// The stored row of a key that must exist.
    pub(super) fn read(&self, reader: &dyn Read, key: &[u8]) -> Result<Bytes, EngineError> {
        let row = self.row(key);
        reader.get(row.column(), &row.bytes())?.ok_or_else(|| self.damaged())
    }

    /// The value in a stored row, and its version if it is public.
    pub(super) fn decode(&self, row: Bytes) -> Result<(Bytes, Option<Version>), EngineError> {
        if self.is_private() {
            return Ok((row, None));
        }
        let stored = Versioned::decode(row).ok_or_else(|| self.damaged())?;
        Ok((stored.value, Some(stored.version)))
    }

    pub(super) fn catalogue_key(&self, id: &IndexId) -> Vec<u8> {
        self.key(CATALOGUE, id)
    }

    pub(super) fn of_catalogue_key(key: &[u8]) -> Option<(Self, IndexId)> {
        let (namespace, rest) = split_name(key.strip_prefix(CATALOGUE)?)?;
        let (collection, id) = split_name(rest)?;
        let text = |bytes| std::str::from_utf8(bytes).ok();
        Some((Self::new(text(namespace)?, text(collection)?), id.try_into().ok()?))
    }

    pub(super) fn is_ready(&self, reader: &dyn Read, id: &IndexId) -> Result<bool, EngineError> {
        let row = reader.get(COLUMN, &self.catalogue_key(id))?;
        Ok(row.is_some_and(|row| row.first() == Some(&READY)))
    }

    /// The prefix of an index's entries.
    pub(super) fn entries(&self, id: &IndexId) -> Vec<u8> {
        self.key(ENTRIES, id)
    }

    /// The entries of all its indexes.
    pub(crate) fn index_range(&self) -> Range {
        let Bounds { from, to } = Bounds::of(&self.key(ENTRIES, &[]));
        (COLUMN, from, to)
    }

    pub(super) fn entry_value(&self, key: &[u8], row: &[u8]) -> Bytes {
        let copy: &[u8] = if self.is_private() || row.len() > MAX_COPIED_BYTES { &[] } else { row };
        [&(key.len() as u32).to_be_bytes()[..], copy].concat().into()
    }

    /// The state key and the stored row to which an index entry leads.
    pub(super) fn follow<'a>(
        &self,
        reader: &dyn Read,
        entry: &'a [u8],
        value: &Bytes,
    ) -> Result<(&'a [u8], Bytes), EngineError> {
        let (length, copy) = value.split_first_chunk::<4>().ok_or_else(|| self.damaged())?;
        let start = entry.len().checked_sub(u32::from_be_bytes(*length) as usize);
        let key = &entry[start.ok_or_else(|| self.damaged())?..];
        Ok((key, if copy.is_empty() { self.read(reader, key)? } else { value.slice_ref(copy) }))
    }

    fn key(&self, kind: &[u8], rest: &[u8]) -> Vec<u8> {
        let mut out = kind.to_vec();
        name(&mut out, self.namespace.as_bytes());
        name(&mut out, self.collection.as_bytes());
        out.extend_from_slice(rest);
        out
    }

    /// Names the scope only, because a key may be private.
    fn damaged(&self) -> EngineError {
        damaged(&self.row(b"").bytes())
    }
}
