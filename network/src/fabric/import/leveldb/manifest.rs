//! LevelDB's manifest: which files are live.

use std::collections::BTreeMap;
use std::path::Path;

use super::encoding::{internal_key, string, varint};
use super::journal;
use crate::error::Outcome;
use crate::fabric::import::files;

/// The fields of a manifest record.
const COMPARATOR: u64 = 1;
const JOURNAL: u64 = 2;
const NEXT_FILE: u64 = 3;
const LAST_SEQUENCE: u64 = 4;
const COMPACTION_POINTER: u64 = 5;
const DELETED_TABLE: u64 = 6;
const ADDED_TABLE: u64 = 7;
const PREVIOUS_JOURNAL: u64 = 9;

#[derive(Default)]
pub(super) struct Manifest {
    /// The first journal whose rows are not in tables yet.
    pub(super) journal: u64,
    /// By level and file number.
    pub(super) tables: BTreeMap<(u64, u64), KeyRange>,
}

/// The smallest and the largest key.
type KeyRange = (Vec<u8>, Vec<u8>);

impl Manifest {
    pub(super) fn read(dir: &Path) -> Outcome<Self> {
        let current = files::read(&dir.join("CURRENT"))?;
        let path = dir.join(String::from_utf8_lossy(&current).trim());
        let mut manifest = Self::default();
        journal::records(&path, |record| manifest.apply(record))?;
        Ok(manifest)
    }

    fn apply(&mut self, mut record: &[u8]) -> Option<()> {
        let rest = &mut record;
        let key = |rest: &mut &[u8]| Some(internal_key(string(rest)?)?.0.to_vec());
        while !rest.is_empty() {
            match varint(rest)? {
                COMPARATOR => _ = string(rest)?,
                JOURNAL => self.journal = varint(rest)?,
                NEXT_FILE | LAST_SEQUENCE | PREVIOUS_JOURNAL => _ = varint(rest)?,
                COMPACTION_POINTER => _ = (varint(rest)?, string(rest)?),
                DELETED_TABLE => _ = self.tables.remove(&(varint(rest)?, varint(rest)?)),
                ADDED_TABLE => {
                    let (level, number, _size) = (varint(rest)?, varint(rest)?, varint(rest)?);
                    self.tables.insert((level, number), (key(rest)?, key(rest)?));
                }
                _ => return None,
            }
        }
        Some(())
    }
}
