//! Certificates of people that were replaced by newer ones for the same key. They hold until they end, so whoever takes a
//! person's rights back must name them, too; not every one of them is known to a CA.

use std::path::{Path, PathBuf};

use carecord_ca::NodeRole;

use super::leaf::Leaf;
use crate::base::certificates::{self, Certificate};
use crate::error::{Failure, Outcome};
use crate::state::{UserEntry, read_credential, replace_file};

/// Folder beside the MSP; an MSP that is loaded does not look at it.
const FOLDER: &str = "replaced";
/// Ending of a replaced TLS certificate's file, which searches for signing certificates skip.
const TLS: &str = "tls";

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

/// Keeps an administrator's TLS certificate that is about to be replaced. It opens the orderers' administration API.
pub(super) fn keep_tls(signing: &Leaf, tls_file: &Path) -> Outcome<()> {
    let tls = Certificate::in_file(tls_file);
    let Some(tls) = tls.first().filter(|_| is_administrator(&signing.certificate)) else {
        return Ok(());
    };
    let name = format!("{}.{TLS}", tls.fingerprint);
    replace_file(&folder(&signing.slot.certificate).join(name), &read_credential(tls_file)?)
}

/// An administrator's current and replaced TLS certificates. There are none for other users.
pub(super) fn tls_certificates_of(user: &UserEntry) -> Vec<Certificate> {
    if !user.admin && !Certificate::of_user(user).iter().any(is_administrator) {
        return Vec::new();
    }
    let entries = std::fs::read_dir(folder(&user.certificate_file)).into_iter().flatten().flatten();
    let older = entries.map(|it| it.path()).filter(|it| it.extension().is_some_and(|it| it == TLS));
    let files = older.chain([user.tls_certificate_file.clone()]);
    files.filter_map(|it| Certificate::in_file(&it).into_iter().next()).collect()
}

fn is_administrator(certificate: &Certificate) -> bool {
    certificate.units.iter().any(|it| it == NodeRole::Admin.ou())
}
