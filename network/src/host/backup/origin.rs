//! The passphrase with which a host was restored, and those that an intruder has read on an earlier host.
//!
//! Each is kept as an empty message that is encrypted with it.

use std::path::{Path, PathBuf};

use super::sources::entries;
use crate::base::phrase_encryption;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkDir, read_file, replace_secret};

fn restored_with(dir: &NetworkDir) -> PathBuf {
    dir.root().join("restored-with")
}

fn exposed(dir: &NetworkDir) -> PathBuf {
    dir.root().join("exposed-passphrases")
}

pub(super) fn record(dir: &NetworkDir, passphrase: &str) -> Outcome<()> {
    replace_secret(&restored_with(dir), &phrase_encryption::seal(&[], passphrase)?)
}

/// Whether the host was restored, and has not replaced its keys since.
pub(crate) fn is_restored(dir: &NetworkDir) -> bool {
    restored_with(dir).exists()
}

pub(crate) fn has_replaced_keys(dir: &NetworkDir) -> bool {
    exposed(dir).exists()
}

pub(crate) fn is_restored_with(dir: &NetworkDir, passphrase: &str) -> Outcome<bool> {
    opens(&restored_with(dir), passphrase)
}

/// From now on, no backup of this host takes the passphrase of its restore.
pub(crate) fn mark_exposed(dir: &NetworkDir) -> Outcome<()> {
    if !is_restored(dir) {
        return Ok(());
    }
    let target = exposed(dir).join(format!("{:032x}", rand::random::<u128>()));
    carecord_files::create_directory(&exposed(dir))
        .and_then(|()| carecord_files::rename(&restored_with(dir), &target))
        .map_err(|error| Failure::file(&target, &error))
}

pub(super) fn refuse_exposed(dir: &NetworkDir, passphrase: &str) -> Outcome<()> {
    for name in entries(&exposed(dir))? {
        if opens(&exposed(dir).join(name), passphrase)? {
            return Err(Failure::new(
                Code::CaPassphrase,
                "an intruder has read this passphrase on the host before its keys were replaced",
            )
            .hint("nothing was copied. Use the new passphrase, also in the consortium file"));
        }
    }
    Ok(())
}

fn opens(file: &Path, passphrase: &str) -> Outcome<bool> {
    Ok(phrase_encryption::open(&read_file(file)?, passphrase).is_some())
}
