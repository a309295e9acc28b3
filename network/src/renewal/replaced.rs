//! Certificates of people that were replaced by newer ones for the same key. They hold until they end, so whoever takes a
//! person's rights back must name them, too; not every one of them is known to a CA.

use std::path::{Path, PathBuf};

use super::leaf::Leaf;
use crate::certificates::{self, Certificate};
use crate::error::{Failure, Outcome};
use crate::state::{UserEntry, read_credential, replace_file};

/// Folder beside the MSP; an MSP that is loaded does not look at it.
const FOLDER: &str = "replaced";

pub(super) fn folder(certificate_file: &Path) -> PathBuf {
    let home = certificate_file.ancestors().nth(3);
    home.map(|home| home.join(FOLDER)).unwrap_or_else(|| FOLDER.into())
}

/// Whether a file holds a certificate that was replaced.
pub fn is_replaced(path: &Path) -> bool {
    path.parent().and_then(Path::file_name).is_some_and(|folder| folder == FOLDER)
}

/// Keeps the certificate that is about to be replaced.
pub(super) fn keep(leaf: &Leaf) -> Outcome<()> {
    let name = format!("{}.pem", leaf.certificate.fingerprint);
    replace_file(&folder(&leaf.slot.certificate).join(name), leaf.pem.as_bytes())
}

/// Every signing certificate that the person has, as far as this folder knows: the one in force first.
pub(super) fn certificates_of(user: &UserEntry) -> Outcome<Vec<Certificate>> {
    let text = read_credential(&user.certificate_file)?;
    let mut found: Vec<_> = Certificate::of_pem(&text).into_iter().take(1).collect();
    let folder = folder(&user.certificate_file);
    match certificates::below(&folder) {
        Ok(older) => found.extend(older.into_iter().map(|(_, one)| one)),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => {}
        Err(error) => return Err(Failure::file(&folder, &error)),
    }
    Ok(found)
}
