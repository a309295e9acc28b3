//! The portal's JSON files, which do not exist until they are first written.

use std::io::ErrorKind;
use std::path::Path;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::replace_secret;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Only an absent file gives the default. One that is unreadable or damaged is an error.
pub(crate) fn read_or_default<T: Default + DeserializeOwned>(path: &Path) -> Outcome<T> {
    match std::fs::read(path) {
        Ok(text) => serde_json::from_slice(&text)
            .map_err(|error| Failure::new(Code::File, error).at(path.display())),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(T::default()),
        Err(error) => Err(Failure::file(path, &error)),
    }
}

/// Replaces the file atomically. Only its owner can read it.
pub(crate) fn write(path: &Path, value: &impl Serialize) -> Outcome<()> {
    replace_secret(path, &serde_json::to_vec(value).expect("it is plain data"))
}
