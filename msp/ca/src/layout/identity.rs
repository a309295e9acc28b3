//! Replaces the certificate and the key of an MSP directory.
//!
//! ```text
//! the new key is written beside the old one ─▶ the certificate is replaced ─▶ the new key takes the old one's name
//! ```
//!
//! Invariant: at every moment, the keystore has the key of the certificate. Readers take the key that matches.

use std::path::{Path, PathBuf};

use sha2::{Digest, Sha256};

use super::{KEY_MODE, PUBLIC_MODE, file_error, write_file};
use crate::Error;

pub(crate) fn replace(
    certificate_file: &Path,
    key_file: &Path,
    certificate_pem: &str,
    key_pem: &str,
) -> Result<(), Error> {
    if !certificate_file.exists() {
        write_file(key_file, key_pem, KEY_MODE)?;
        return write_file(certificate_file, certificate_pem, PUBLIC_MODE);
    }
    // After an interruption, the key in use may be a staged one. So each certificate stages its key under another name.
    let name = format!("next-{}_sk", hex::encode(Sha256::digest(certificate_pem)));
    let staged = key_file.with_file_name(name);
    write_file(&staged, key_pem, KEY_MODE)?;
    write_file(certificate_file, certificate_pem, PUBLIC_MODE)?;
    carecord_files::rename(&staged, key_file).map_err(file_error(key_file))?;
    remove_keys(carecord_files::directory_of(key_file), carecord_msp::keystore::is_staged_key)
}

/// Removes the selected files of a keystore.
pub(crate) fn remove_keys(keystore: &Path, select: impl Fn(&Path) -> bool) -> Result<(), Error> {
    for entry in std::fs::read_dir(keystore).map_err(file_error(keystore))? {
        let path: PathBuf = entry.map_err(file_error(keystore))?.path();
        if select(&path) {
            carecord_files::remove(&path).map_err(file_error(&path))?;
        }
    }
    Ok(())
}
