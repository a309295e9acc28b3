//! One folder of an object store. A file counts as removed only when the store lists no version of it.

use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use carecord_proto::outside::{Class, OutsideFailure};
use object_store::path::Path;
use object_store::{GetOptions, GetResult, ObjectMeta, ObjectStore, ObjectStoreExt};
use parking_lot::Mutex;
use tokio::runtime::Handle;

use super::versions::Versions;
use crate::Error;
use crate::limits::OBJECT_PATIENCE;

/// The file with which the vault tests that it can write and erase. No content has such a name.
const TRIAL: &str = "trial";
/// How long a successful test counts.
const TRIAL_INTERVAL: Duration = Duration::from_secs(10);
/// The version of an object that was written without versioning.
const NO_VERSION: &str = "null";
/// How often one removal lists and deletes versions. Each pass deletes a page of them.
const PASSES_MAX: usize = 10;

/// A folder of an object store; its requests run on one runtime, and are waited for beside its threads.
pub(super) struct Bucket {
    pub(super) store: Arc<dyn ObjectStore>,
    folder: Path,
    /// Only S3 has these requests.
    versions: Option<Versions>,
    last_trial: Mutex<Option<Instant>>,
    pub(super) runtime: Handle,
}

pub(super) fn failed(name: &str) -> impl FnOnce(object_store::Error) -> Error + '_ {
    move |source| match source {
        object_store::Error::NotFound { .. } => Error::NoContent,
        source => Error::Objects { what: name.to_owned(), source: source.into() },
    }
}

// === impl Bucket ===

impl Bucket {
    pub(super) fn new(
        store: Arc<dyn ObjectStore>,
        folder: Path,
        versions: Option<Versions>,
    ) -> Self {
        Self { store, folder, versions, last_trial: Mutex::default(), runtime: Handle::current() }
    }

    pub(super) fn path(&self, name: &str) -> Path {
        name.split('/').fold(self.folder.clone(), |path, part| path.join(part))
    }

    /// Waits for an answer, and not for ever.
    pub(super) fn wait<T>(
        &self,
        name: &str,
        patience: Duration,
        answer: impl Future<Output = T>,
    ) -> Result<T, Error> {
        let answer = async { tokio::time::timeout(patience, answer).await };
        let silent = |_| Error::Objects {
            what: name.to_owned(),
            source: std::io::Error::new(std::io::ErrorKind::TimedOut, "it does not answer"),
        };
        self.runtime.block_on(answer).map_err(silent)
    }

    pub(super) fn put(&self, name: &str, bytes: Bytes) -> Result<(), Error> {
        let path = self.path(name);
        let put = self.wait(name, OBJECT_PATIENCE, self.store.put(&path, bytes.into()))?;
        put.map(drop).map_err(failed(name))
    }

    /// Asks for a file, or for what the store knows of it.
    pub(super) fn get(&self, name: &str, options: GetOptions) -> Result<GetResult, Error> {
        let path = self.path(name);
        let got = self.wait(name, OBJECT_PATIENCE, self.store.get_opts(&path, options))?;
        got.map_err(failed(name))
    }

    /// Only a 404 means that there is no such file. A 403 is a failure.
    pub(super) fn head(&self, name: &str) -> Result<Option<ObjectMeta>, Error> {
        match self.get(name, GetOptions { head: true, ..GetOptions::default() }) {
            Err(Error::NoContent) => Ok(None),
            found => Ok(Some(found?.meta)),
        }
    }

    /// Removes a file with all its versions; one that is not there is removed already.
    pub(super) fn remove(&self, name: &str) -> Result<(), Error> {
        for _ in 0..PASSES_MAX {
            if self.delete_versions(name)? > 0 {
                continue;
            }
            match self.head(name)?.map(|it| it.version) {
                None => return Ok(()),
                // Without the requests for versions, a DELETE would only hide this one.
                Some(Some(id)) if id != NO_VERSION && self.versions.is_none() => break,
                Some(_) => self.delete(name)?,
            }
        }
        Err(Error::Versions)
    }

    /// [`Error::Versions`] if the store keeps what is removed.
    pub(super) fn check(&self) -> Result<(), Error> {
        let mut last = self.last_trial.try_lock_for(OBJECT_PATIENCE).ok_or(Error::Busy)?;
        if last.is_none_or(|it| it.elapsed() > TRIAL_INTERVAL) {
            // In this order, a store that refuses deletions does not collect trial files.
            self.remove(TRIAL)?;
            self.put(TRIAL, Bytes::new())?;
            self.remove(TRIAL)?;
            *last = Some(Instant::now());
        }
        Ok(())
    }

    /// Returns how many versions the store has listed.
    fn delete_versions(&self, name: &str) -> Result<usize, Error> {
        let Some(versions) = &self.versions else { return Ok(0) };
        let path = self.path(name);
        let refused = |failure: OutsideFailure| {
            if failure.class != Class::Permanent {
                return Error::Objects {
                    what: name.to_owned(),
                    source: std::io::Error::other(failure),
                };
            }
            tracing::warn!(%failure, "the object store refuses to list or delete versions");
            Error::Versions
        };
        let ids = self.wait(name, OBJECT_PATIENCE, versions.of(&path))?.map_err(refused)?;
        for id in &ids {
            self.wait(name, OBJECT_PATIENCE, versions.delete(&path, id))?.map_err(refused)?;
        }
        Ok(ids.len())
    }

    fn delete(&self, name: &str) -> Result<(), Error> {
        let path = self.path(name);
        let done = self.wait(name, OBJECT_PATIENCE, self.store.delete(&path))?;
        match done.map_err(failed(name)) {
            Err(Error::NoContent) => Ok(()),
            done => done,
        }
    }
}
