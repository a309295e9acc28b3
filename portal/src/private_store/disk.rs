//! The files `private/USER/KID-SLOT`, and their quotas.

use std::fs::DirEntry;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use carecord_client::error::{Failure, Outcome};
use carecord_client::state::replace_secret;
use carecord_health::ids::{Id, Kid};
use parking_lot::{Mutex, MutexGuard};
use serde::{Deserialize, Serialize};

use crate::refusal::{Answer, Refusal};

const VALUES_PER_USER: usize = 2_000;
const BYTES_PER_USER: u64 = 16 << 20;
/// Of all users together.
const STORE_BYTES_MAX: u64 = 8 << 30;
/// A smaller file still takes a disk block.
const FILE_BYTES_MIN: u64 = 4 << 10;
/// Users are spread over this many locks.
const LOCKS: usize = 32;

/// Where one of a user's values is.
#[derive(Serialize, Deserialize)]
pub(super) struct Place {
    /// The encryption key from which the value's keys are derived.
    pub(super) kid: Kid,
    /// The HMAC of its name.
    pub(super) slot: Id,
}

pub(crate) struct PrivateStore {
    directory: PathBuf,
    locks: [Mutex<()>; LOCKS],
    /// Measured at the first write, so that a large store does not delay the start.
    bytes: Mutex<Option<u64>>,
}

/// Exclusive access to one user's values.
pub(super) struct UserValues<'a> {
    store: &'a PrivateStore,
    directory: PathBuf,
    _lock: MutexGuard<'a, ()>,
}

impl PrivateStore {
    pub(crate) fn open(home: &Path) -> Outcome<Self> {
        let directory = home.join("private");
        carecord_files::create_directory(&directory)
            .map_err(|error| Failure::file(&directory, &error))?;
        Ok(Self { directory, locks: Default::default(), bytes: Mutex::default() })
    }

    pub(super) fn of(&self, user: &Id) -> UserValues<'_> {
        let lock = &self.locks[user.as_str().bytes().map(usize::from).sum::<usize>() % LOCKS];
        UserValues {
            store: self,
            directory: self.directory.join(user.as_str()),
            _lock: lock.lock(),
        }
    }

    fn bytes(&self) -> Outcome<u64> {
        let mut bytes = self.bytes.lock();
        if bytes.is_none() {
            let users = entries(&self.directory)?.into_iter().map(|it| it.path());
            let sizes = users.filter(|it| it.is_dir()).map(|it| entries(&it).map(|it| size(&it)));
            *bytes = Some(sizes.sum::<Outcome<u64>>()?);
        }
        Ok(bytes.unwrap_or_default())
    }
}

impl UserValues<'_> {
    pub(super) fn places(&self) -> Outcome<Vec<Place>> {
        let place = |entry: &DirEntry| {
            let name = entry.file_name().into_string().ok()?;
            let (kid, slot) = name.split_once('-')?;
            Some(Place { kid: Kid::new(kid)?, slot: Id::new(slot)? })
        };
        Ok(entries(&self.directory)?.iter().filter_map(place).collect())
    }

    pub(super) fn get(&self, place: &Place) -> Outcome<Option<Vec<u8>>> {
        let path = self.path(place);
        unless_absent(&path, std::fs::read(&path))
    }

    /// A change that needs no more space is always allowed.
    pub(super) fn check_room(&self, old: Option<&[u8]>, new: Option<&[u8]>) -> Answer<()> {
        let growth = cost(new).saturating_sub(cost(old));
        if growth == 0 {
            return Ok(());
        }
        let files = entries(&self.directory)?;
        let count = files.len() + usize::from(old.is_none());
        if count > VALUES_PER_USER || size(&files) + growth > BYTES_PER_USER {
            return Err(Refusal::TooMany("this account's storage is full; discard some drafts"));
        }
        if self.store.bytes()? + growth > STORE_BYTES_MAX {
            tracing::warn!("the private store is full");
            return Err(Refusal::TooMany("the portal's storage for drafts and settings is full"));
        }
        Ok(())
    }

    pub(super) fn set(&self, place: &Place, value: Option<&[u8]>) -> Outcome<()> {
        let path = self.path(place);
        let freed = file_cost(&path);
        match value {
            Some(value) => replace_secret(&path, value)?,
            None => unless_absent(&path, std::fs::remove_file(&path))?.unwrap_or_default(),
        }
        if let Some(bytes) = self.store.bytes.lock().as_mut() {
            *bytes = (*bytes + cost(value)).saturating_sub(freed);
        }
        Ok(())
    }

    fn path(&self, Place { kid, slot }: &Place) -> PathBuf {
        self.directory.join(format!("{kid}-{slot}"))
    }
}

fn cost(value: Option<&[u8]>) -> u64 {
    value.map_or(0, |it| FILE_BYTES_MIN.max(it.len() as u64))
}

fn file_cost(path: &Path) -> u64 {
    path.metadata().map_or(0, |it| FILE_BYTES_MIN.max(it.len()))
}

fn size(files: &[DirEntry]) -> u64 {
    files.iter().map(|it| file_cost(&it.path())).sum()
}

fn entries(directory: &Path) -> Outcome<Vec<DirEntry>> {
    let listed = std::fs::read_dir(directory).and_then(|it| it.collect::<io::Result<Vec<_>>>());
    Ok(unless_absent(directory, listed)?.unwrap_or_default())
}

fn unless_absent<T>(path: &Path, result: io::Result<T>) -> Outcome<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        other => other.map(Some).map_err(|error| Failure::file(path, &error)),
    }
}
