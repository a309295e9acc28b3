//! Reads a closed LevelDB database without writing to it. LevelDB's own libraries recover and compact when they open one.
//!
//! The manifest names the live tables and the first live journal. Of all versions of a key, the one with the highest
//! sequence number counts. Every record and table block is checked against its checksum.

mod encoding;
mod journal;
mod manifest;
mod table;
#[cfg(test)]
mod tests;

use std::cell::RefCell;
use std::collections::{BTreeMap, btree_map};
use std::path::{Path, PathBuf};

use bytes::Bytes;

use self::manifest::Manifest;
use self::table::Table;
use super::failure::damaged;
use super::files;
use crate::error::Outcome;

/// Tables whose files and indexes stay open between two reads.
const MAX_OPEN_TABLES: usize = 64;

pub(super) struct LevelDb {
    dir: PathBuf,
    manifest: Manifest,
    journalled: Newest,
    open: RefCell<BTreeMap<u64, Table>>,
}

/// For each key, its highest sequence number, and the value or `None` for a deletion.
#[derive(Default)]
struct Newest(BTreeMap<Vec<u8>, (u64, Option<Bytes>)>);

impl Newest {
    fn add(&mut self, key: &[u8], sequence: u64, value: Option<Bytes>) {
        if self.0.get(key).is_none_or(|(known, _)| *known < sequence) {
            self.0.insert(key.to_vec(), (sequence, value));
        }
    }
}

impl LevelDb {
    pub(super) fn open(dir: &Path) -> Outcome<Self> {
        Self::open_if_present(dir)?.ok_or_else(|| damaged(dir, "this database is missing"))
    }

    pub(super) fn open_if_present(dir: &Path) -> Outcome<Option<Self>> {
        let paths = files::list(dir)?;
        if paths.is_empty() {
            return Ok(None);
        }
        let (manifest, mut journalled) = (Manifest::read(dir)?, Newest::default());
        let number = |path: &Path| files::name(path).strip_suffix(".log")?.parse::<u64>().ok();
        if manifest.journal > 0 && !paths.iter().any(|it| number(it) == Some(manifest.journal)) {
            return Err(damaged(
                dir,
                format!("the journal {:06}.log is missing", manifest.journal),
            ));
        }
        for path in paths.iter().filter(|it| number(it) >= Some(manifest.journal)) {
            journal::replay(path, &mut journalled)?;
        }
        Ok(Some(Self { dir: dir.to_owned(), manifest, journalled, open: RefCell::default() }))
    }

    pub(super) fn dir(&self) -> &Path {
        &self.dir
    }

    pub(super) fn get(&self, key: &[u8]) -> Outcome<Option<Bytes>> {
        Ok(self.scan(key)?.into_iter().find(|(rest, _)| rest.is_empty()).map(|(_, value)| value))
    }

    /// The rows whose keys start with `prefix`, in order. The keys are returned without the prefix.
    pub(super) fn scan(&self, prefix: &[u8]) -> Outcome<Vec<(Vec<u8>, Bytes)>> {
        let recent = self.journalled.0.range(prefix.to_vec()..);
        let recent = recent.take_while(|(key, _)| key.starts_with(prefix));
        let mut found = Newest(recent.map(|(key, row)| (key.clone(), row.clone())).collect());
        let mut open = self.open.borrow_mut();
        for (&(_, number), (smallest, largest)) in &self.manifest.tables {
            if largest.as_slice() < prefix || encoding::is_beyond(smallest, prefix) {
                continue;
            }
            if open.len() > MAX_OPEN_TABLES {
                open.clear();
            }
            let table = match open.entry(number) {
                btree_map::Entry::Occupied(known) => known.into_mut(),
                btree_map::Entry::Vacant(place) => place.insert(Table::open(&self.dir, number)?),
            };
            table.scan(prefix, &mut found)?;
        }
        let rows = found.0.into_iter();
        Ok(rows
            .filter_map(|(key, (_, value))| Some((key[prefix.len()..].to_vec(), value?)))
            .collect())
    }
}
