//! From files to state: checked first, copied to their place, then read into an engine that holds nothing.

use std::path::{Path, PathBuf};

use bytes::Bytes;

use super::file::{self, sync_folder};
use super::hashed::each_hashed;
use super::lists::{each_expiry, each_tx_id};
use super::record::Records;
use super::{
    ADDITIONAL, CHUNK, CHUNK_BYTES, CONFIG_HISTORY, ConfigHistory, FOLDER, PUBLIC, SIGNABLE,
    Snapshot, SnapshotError, UNDERSTOOD, verify,
};
use crate::error::Error;
use crate::index;
use crate::private::{Older, PrivateStore};
use crate::state::{Column, Engine, Key, WriteBatch};

/// Makes the folder of a new ledger that begins with the snapshot in `from`: whole, or not at all.
pub fn install(from: &Path, ledger: &Path) -> Result<Snapshot, SnapshotError> {
    if ledger.exists() {
        return Err(SnapshotError::Exists(ledger.display().to_string()));
    }
    let snapshot = verify(from)?;
    let parent = ledger.parent().unwrap_or_else(|| Path::new("."));
    let draft = draft(ledger);
    if draft.exists() {
        std::fs::remove_dir_all(&draft).map_err(SnapshotError::file(&draft))?;
    }
    let folder = draft.join(FOLDER);
    carecord_files::create_directory(&folder).map_err(SnapshotError::file(&folder))?;
    let metadata = [SIGNABLE.to_owned(), ADDITIONAL.to_owned()];
    for name in snapshot.files.keys().chain(&metadata) {
        copy(&from.join(name), &folder.join(name))?;
    }
    understood(&draft)?;
    // What lies in its place now is what was checked, not what was there a moment ago.
    verify(&folder)?;
    sync_folder(&folder)?;
    sync_folder(&draft)?;
    std::fs::rename(&draft, ledger).map_err(SnapshotError::file(ledger))?;
    sync_folder(parent)?;
    Ok(snapshot)
}

/// Whether the first version put the snapshot there that a ledger began with, and a Fabric peer had made it: that version did
/// not see when hashed keys end, and so may have judged blocks otherwise than the channel.
pub(crate) fn is_misread(ledger: &Path) -> bool {
    let has = |name: &str| ledger.join(FOLDER).join(name).exists();
    has(&format!("{CONFIG_HISTORY}.data")) && !has(UNDERSTOOD)
}

/// Notes that nothing is left of what [`is_misread`] says.
pub(crate) fn understood(ledger: &Path) -> Result<(), SnapshotError> {
    let folder = ledger.join(FOLDER);
    file::write(&folder.join(UNDERSTOOD), b"")?;
    sync_folder(&folder)
}

/// A channel's name begins with a letter, so this is the name of none.
fn draft(ledger: &Path) -> PathBuf {
    let name = ledger.file_name().unwrap_or_default().to_string_lossy();
    ledger.with_file_name(format!(".{name}.joining"))
}

fn copy(from: &Path, to: &Path) -> Result<(), SnapshotError> {
    std::fs::copy(from, to).map_err(SnapshotError::file(from))?;
    let synced = std::fs::File::open(to).and_then(|file| file.sync_all());
    synced.map_err(SnapshotError::file(to))
}

/// Reads the snapshot in `dir` into `engine`; the savepoint comes last, so that a crash in between begins again.
///
/// The values of this peer's collections are listed as missing in `private`.
pub(crate) fn fill(
    dir: &Path,
    engine: &dyn Engine,
    private: &PrivateStore,
) -> Result<Snapshot, Error> {
    let snapshot = verify(dir)?;
    let mut rows = Rows { engine, batch: WriteBatch::default(), bytes: 0 };
    if let Some(mut records) = Records::of(&snapshot, dir, PUBLIC)? {
        while let Some((namespace, key, stored)) = records.next()? {
            let place = Key::Public { namespace, key: &key };
            rows.put(place.column(), place.bytes(), stored.encode())?;
        }
    }
    private.keep_history(&ConfigHistory::read(&snapshot, dir)?).map_err(Error::Private)?;
    let mut older = Older::new(private);
    each_hashed(&snapshot, dir, |row| {
        older.add(&row).map_err(Error::Private)?;
        let place = row.key();
        rows.put(place.column(), place.bytes(), row.stored.encode())?;
        let expiry = row.expiry();
        expiry.map_or(Ok(()), |key| rows.put(key.column(), key.bytes(), Bytes::new()))
    })?;
    each_tx_id(&snapshot, dir, |id| {
        let (key, value) = index::spent_before(&id);
        rows.put(Column::Index, key, value)
    })?;
    each_expiry(&snapshot, dir, |key| rows.put(Column::Index, key, Bytes::new()))?;
    rows.write()?;
    older.write().map_err(Error::Private)?;
    private.restore(snapshot.height(), engine).map_err(Error::Private)?;
    engine.flush()?;
    let savepoint = snapshot.savepoint();
    index::add_block(&mut rows.batch, &savepoint.header_hash, snapshot.block);
    savepoint.write_to(&mut rows.batch);
    rows.write()?;
    Ok(snapshot)
}

/// Rows on their way into the engine, some at a time.
struct Rows<'a> {
    engine: &'a dyn Engine,
    batch: WriteBatch,
    bytes: usize,
}

impl Rows<'_> {
    fn put(&mut self, column: Column, key: Vec<u8>, value: Bytes) -> Result<(), Error> {
        self.bytes += key.len() + value.len();
        self.batch.put(column, key, value);
        if self.batch.len() >= CHUNK || self.bytes >= CHUNK_BYTES {
            self.write()?;
        }
        Ok(())
    }

    fn write(&mut self) -> Result<(), Error> {
        self.bytes = 0;
        Ok(self.engine.write(std::mem::take(&mut self.batch))?)
    }
}
