//! Reads a certificate and its key, which cannot be replaced in one step.

use std::fmt::Display;
use std::path::Path;

use carecord_msp::keystore::is_staged_key;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::read_credential;

/// Gives both files to `join`. During or after an interrupted renewal, the missing half of the pair is in a file beside them.
pub(super) fn load<T, E: Display>(
    certificate_file: &Path,
    key_file: &Path,
    join: impl Fn(&[u8], &[u8]) -> Result<T, E>,
) -> Outcome<T> {
    let certificate = read_credential(certificate_file)?;
    let key = read_credential(key_file)?;
    let error = match join(&certificate, &key) {
        Ok(pair) => return Ok(pair),
        Err(error) => error,
    };
    let mut candidates = vec![(certificate_file.with_added_extension("new"), key_file.to_owned())];
    for path in carecord_files::list(carecord_files::directory_of(key_file)).unwrap_or_default() {
        if is_staged_key(&path) {
            candidates.push((certificate_file.to_owned(), path));
        }
    }
    for (certificate, key) in candidates {
        if let (Ok(certificate), Ok(key)) = (read_credential(&certificate), read_credential(&key))
            && let Ok(pair) = join(&certificate, &key)
        {
            return Ok(pair);
        }
    }
    let has_key = [b"PRIVATE KEY".as_slice(), b"pkcs11:"]
        .iter()
        .any(|mark| key.windows(mark.len()).any(|part| part == *mark));
    if !has_key {
        return Err(Failure::new(Code::Certificate, "the file holds no private key")
            .at(key_file.display())
            .hint("restore it from a backup. For a patient's lost key, see `carecord key recover --help`"));
    }
    Err(Failure::new(Code::Certificate, error).at(certificate_file.display()))
}
