//! What the vault remembers of its stores' failures.

use std::sync::atomic::{AtomicBool, Ordering};

use crate::Error;
use crate::pulse::Writes;
use crate::service::Inner;

#[derive(Default)]
pub(crate) struct Failures {
    /// Whether the database has reported corruption since the start. Only an operator repairs that.
    is_store_damaged: AtomicBool,
    /// Whether the database or the object store has failed since it last took a trial write.
    has_store_failed: AtomicBool,
}

impl Inner {
    pub(crate) fn note_failure(&self, error: &Error) {
        if matches!(error, Error::Store(_) | Error::Objects { .. }) {
            self.failures.has_store_failed.store(true, Ordering::Relaxed);
        }
        let is_corruption =
            matches!(error, Error::Store(it) if it.kind() == rocksdb::ErrorKind::Corruption);
        if is_corruption && !self.failures.is_store_damaged.swap(true, Ordering::Relaxed) {
            self.metrics.damaged.inc();
        }
    }

    /// Fails if the vault could not store a record now. A synced write and a request to an object store cost more than a file on
    /// the disk, so they are tried only after a failure, and the write also when there has been none for long.
    pub(crate) fn try_writing(&self) -> Result<(), Error> {
        let has_failed = self.failures.has_store_failed.load(Ordering::Relaxed);
        if has_failed || self.contents.free_bytes()?.is_some() {
            self.contents.try_writing()?;
        }
        if has_failed || self.store.recent_writes() == Writes::Idle {
            self.store.probe()?;
            self.failures.has_store_failed.store(false, Ordering::Relaxed);
        }
        Ok(())
    }

    pub(crate) fn is_store_damaged(&self) -> bool {
        self.failures.is_store_damaged.load(Ordering::Relaxed)
    }
}
