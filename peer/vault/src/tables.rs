//! Deleted wraps leave the disk: the files in which their bytes may lie are written anew, and then looked for.
//!
//! RocksDB does not say whether a compaction failed, and keeps a file for as long as somebody reads it. So nothing counts
//! as gone before its files are; until then a note stays, by which the next delete or sweep goes on. Each
//! rewriting serves all notes that there are.

use std::ops::ControlFlow;
use std::path::PathBuf;
use std::time::Duration;

use carecord_health::ids::Id;
use rocksdb::{BottommostLevelCompaction, CompactOptions, WriteBatch};

use crate::{Error, Store};

const PREFIX: &str = "c/";
/// How often it is looked whether the old files are gone, and the pause between: who reads them is soon done.
const LOOKS: usize = 150;
const PAUSE: Duration = Duration::from_millis(20);

fn note(channel: &str, record: &Id) -> String {
    format!("{PREFIX}{channel}/{record}")
}

/// The range of the wraps that a note is about.
fn wraps_of(note: &str) -> (String, String) {
    let record = note.trim_start_matches('c');
    (format!("w{record}/"), format!("w{record}0")) // '0' follows '/'
}

// === impl Store ===

impl Store {
    /// Notes in a batch of deletes that it leaves bytes of the record's wraps in files.
    pub(crate) fn note_deleted(&self, channel: &str, record: &Id, batch: &mut WriteBatch) {
        batch.put(note(channel, record), self.db.latest_sequence_number().to_be_bytes());
    }

    /// Takes the bytes of these records' deleted wraps off the disk; [`Error::NotGone`] if some are still there.
    pub(crate) fn compact_records(&self, channel: &str, records: &[Id]) -> Result<(), Error> {
        let _compaction = self.compactions.lock();
        for record in records {
            if self.has(&note(channel, record))? {
                return if self.compact()? { Ok(()) } else { Err(Error::NotGone) };
            }
        }
        Ok(())
    }

    /// Does what earlier deletes have left to do. What still cannot be done is told to the log, and stops nobody.
    pub(crate) fn compact_deleted(&self) -> Result<(), Error> {
        let _compaction = self.compactions.lock();
        if !self.compact()? {
            tracing::error!("{}", Error::NotGone);
        }
        Ok(())
    }

    /// Writes anew what the notes are about, and forgets them once all old files are gone; tells whether they are.
    fn compact(&self) -> Result<bool, Error> {
        let mut notes = Vec::new();
        self.each(PREFIX, |key, value| {
            notes.push((key.to_owned(), value.to_vec()));
            Ok(ControlFlow::Continue(()))
        })?;
        if notes.is_empty() {
            return Ok(true);
        }
        let ranges: Vec<_> = notes.iter().map(|(note, _)| wraps_of(note)).collect();
        if !self.rewrite(&ranges)? {
            return Ok(false);
        }
        let _writing = self.writing();
        let mut batch = WriteBatch::default();
        for (note, before) in notes {
            // A delete that came meanwhile has written its own note over this one.
            if self.db.get(&note)? == Some(before) {
                batch.delete(note);
            }
        }
        self.write(batch)?;
        Ok(true)
    }

    /// Writes anew every file that may hold a row of a range; tells whether the old ones have left the disk.
    fn rewrite(&self, ranges: &[(String, String)]) -> Result<bool, Error> {
        self.db.flush()?;
        let mut old = self.finished_logs()?;
        let mut keys: Option<(Vec<u8>, Vec<u8>)> = None;
        for file in self.db.live_files()? {
            let (Some(start), Some(end)) = (file.start_key, file.end_key) else { continue };
            let may_hold = |(from, to): &(String, String)| {
                start.as_slice() < to.as_bytes() && end.as_slice() >= from.as_bytes()
            };
            if !ranges.iter().any(may_hold) {
                continue;
            }
            old.push(self.db.path().join(file.name.trim_start_matches('/')));
            keys = Some(match keys {
                None => (start, end),
                Some((first, last)) => (first.min(start), last.max(end)),
            });
        }
        if let Some((first, last)) = keys {
            let mut options = CompactOptions::default();
            options.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
            self.db.compact_range_opt(Some(first), Some(last), &options);
        }
        for _ in 0..LOOKS {
            old.retain(|file| file.exists());
            if old.is_empty() {
                return Ok(true);
            }
            std::thread::sleep(PAUSE);
        }
        tracing::warn!(files = ?old, "files with deleted wraps are still there");
        Ok(false)
    }

    /// Logs of writes that are in tables by now: all but the newest.
    fn finished_logs(&self) -> Result<Vec<PathBuf>, Error> {
        let folder = self.db.path();
        let mut logs = Vec::new();
        for entry in std::fs::read_dir(folder).map_err(Error::disk(folder))? {
            let path = entry.map_err(Error::disk(folder))?.path();
            if path.extension().is_some_and(|kind| kind == "log") {
                logs.push(path);
            }
        }
        logs.sort_unstable();
        logs.pop();
        Ok(logs)
    }
}
