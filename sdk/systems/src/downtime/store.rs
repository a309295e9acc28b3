//! The reader's files. Each is whole or absent.

use std::path::PathBuf;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{remove_if_present, replace_secret};
use carecord_health::ids::Id;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::local_key::LocalKey;

pub(super) struct Store {
    root: PathBuf,
    key: LocalKey,
}

impl Store {
    pub(super) fn new(root: PathBuf, key: LocalKey) -> Self {
        Self { root, key }
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.root.join(name)
    }

    /// `None` if the file is missing or damaged.
    pub(super) fn read<T: DeserializeOwned>(&self, name: &str) -> Option<T> {
        self.key.decrypt(name, &mut std::fs::read(self.path(name)).ok()?)
    }

    pub(super) fn write(&self, name: &str, value: &impl Serialize) -> Outcome<()> {
        let encrypted = self.key.encrypt(name, value);
        let failed = || Failure::new(Code::Seal, "a downtime file could not be encrypted");
        replace_secret(&self.path(name), &encrypted.ok_or_else(failed)?)
    }

    pub(super) fn remove(&self, name: &str) -> Outcome<()> {
        remove_if_present(&self.path(name))
    }

    /// The files of `directory` that are named by an id.
    pub(super) fn ids(&self, directory: &str) -> Outcome<Vec<Id>> {
        let names = names_in(self.path(directory))?;
        Ok(names.into_iter().filter_map(Id::new).collect())
    }
}

/// In order. A missing directory has none.
pub(super) fn names_in(directory: PathBuf) -> Outcome<Vec<String>> {
    let paths = match carecord_files::list(&directory) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Vec::new(),
        listed => listed.map_err(|error| Failure::file(&directory, &error))?,
    };
    let mut names = Vec::from_iter(
        paths.iter().filter_map(|path| Some(path.file_name()?.to_str()?.to_owned())),
    );
    names.sort();
    Ok(names)
}
