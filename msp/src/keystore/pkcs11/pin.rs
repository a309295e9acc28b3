//! The PIN file, and whether a token has rejected it. A few wrong PINs lock a token for all hosts, so each is sent once.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use aws_lc_rs::digest::{SHA256, digest};
use cryptoki::types::AuthPin;
use parking_lot::Mutex;
use zeroize::Zeroizing;

use super::Token;

const PIN_FILE_BYTES_MAX: u64 = 4096;

static MARKERS: Mutex<Option<PathBuf>> = Mutex::new(None);
static REJECTED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());

/// Names the directory in which rejected PIN files are noted, so that later processes do not try them again.
pub fn remember_rejections_in(directory: &Path) {
    *MARKERS.lock() = Some(directory.join("rejected-pins"));
}

/// A PIN that was read. Other processes wait to read it until this is dropped, so only one of them tries a wrong PIN.
pub(super) struct Pin {
    pub(super) secret: AuthPin,
    /// A hash of the token's name and the file's modification time. It does not depend on the PIN.
    version: String,
    _lock: File,
}

impl Pin {
    pub(super) fn read(token: &Token) -> io::Result<Self> {
        let metadata = fs::metadata(token.pin_file())?;
        if !metadata.is_file() || metadata.len() > PIN_FILE_BYTES_MAX {
            return Err(io::Error::other("it is not a regular file of at most 4 KiB"));
        }
        let (mut file, mut text) = (File::open(token.pin_file())?, Zeroizing::new(String::new()));
        // Some file systems have no locks. Each process can then send the PIN once.
        drop(file.lock());
        file.read_to_string(&mut text)?;
        let pin = text.trim_end_matches(['\r', '\n']);
        if pin.is_empty() {
            return Err(io::Error::other("the file is empty"));
        }
        let modified = metadata.modified()?.duration_since(UNIX_EPOCH).unwrap_or_default();
        let path = token.pin_file().display();
        let version = format!("{}\n{path}\n{}", token.label, modified.as_nanos());
        let version = hex::encode(digest(&SHA256, version.as_bytes()));
        Ok(Self { secret: AuthPin::from(pin.to_owned()), version, _lock: file })
    }

    pub(super) fn was_rejected(&self) -> bool {
        REJECTED.lock().contains(&self.version)
            || MARKERS.lock().as_ref().is_some_and(|it| it.join(&self.version).exists())
    }

    /// A process that cannot write the marker still remembers the rejection itself.
    pub(super) fn note_rejection(&self) {
        REJECTED.lock().insert(self.version.clone());
        if let Some(markers) = &*MARKERS.lock() {
            drop(fs::create_dir(markers));
            drop(File::create(markers.join(&self.version)));
        }
    }
}
