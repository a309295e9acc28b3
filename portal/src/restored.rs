//! Updates the directory of a stopped portal after it was restored from a backup (decision 57). Each step can be repeated.

use std::collections::BTreeSet;
use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::record_numbers;
use carecord_client::wallet::key_hash_of;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;

use crate::confirmations::Confirmations;
use crate::devices::Devices;
use crate::members::{self, Members, State};

/// The contract function whose argument lists the digests of sign-outs.
pub const RECORD_SIGN_OUTS: &str = "identity:RecordSignOuts";

/// Why a certificate is on its organisation's CRL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Revoked {
    /// The account was closed.
    Account,
    /// A lost device has the certificate, and the account stayed open.
    LostDevice,
}

/// Adds a certificate that the channel has accepted to the account that has its key, if there is one.
pub fn record_certificate(home: &Path, pem: &str, not_after: i64) -> Outcome<()> {
    let Ok(key) = key_hash_of(pem.as_bytes()) else { return Ok(()) };
    let Some(mut member) = members::find(home, &key)? else { return Ok(()) };
    let is_known =
        member.certificate.iter().chain(&member.replaced).any(|it| it.0.lines().eq(pem.lines()));
    let until = member.certificate.as_ref().map(|it| it.1);
    if is_known || member.state == State::Revoked || until.is_some_and(|it| it > not_after) {
        return Ok(());
    }
    member.replace_certificate((pem.to_owned(), not_after));
    member.state = State::Admitted;
    Members::open(home)?.keep(&member)
}

/// Closes the revoked accounts, and repeats the `sign_outs` that the channel has recorded.
///
/// An account that has lost a device gets a new certificate from `certify`, because the device may have the current one.
pub fn update_accounts(
    home: &Path,
    sign_outs: &BTreeSet<String>,
    revoked: impl Fn(&str) -> Option<Revoked>,
    certify: impl Fn(&[u8], Role) -> Outcome<(String, i64)>,
) -> Outcome<()> {
    let (members, devices) = (Members::open(home)?, Devices::open(home)?);
    for mut member in members::all(home)?.into_iter().filter(|it| it.state != State::Revoked) {
        let has_lost_device = devices.repeat_sign_outs(&member.key, sign_outs)?;
        let Some((certificate, _)) = &member.certificate else { continue };
        match (revoked(certificate), has_lost_device) {
            (Some(Revoked::Account), _) => {
                members::mark_revoked(home, &member.key)?;
                continue;
            }
            (None, false) => continue,
            // The sign-out never reached the channel, so any of the devices may be the lost one.
            (Some(Revoked::LostDevice), false) => devices.sign_out_all(&member.key)?,
            (_, true) => {}
        }
        let spki = STANDARD.decode(&member.spki);
        let spki = spki.map_err(|error| Failure::new(Code::File, error).at(home.display()))?;
        member.replace_certificate(certify(&spki, member.role)?);
        members.keep(&member)?;
    }
    Ok(())
}

/// The accounts whose current confirmation was undone, according to the digests that the channel has `recorded`.
pub fn recorded_undos(home: &Path, recorded: &BTreeSet<String>) -> Outcome<Vec<Id>> {
    let (devices, links) = (Devices::open(home)?, record_numbers::current(home)?);
    let undone =
        links.into_iter().filter(|it| recorded.contains(&devices.sign_outs.undo_digest(it)));
    Ok(undone.map(|it| it.patient).collect())
}

/// Undoes the confirmations of `patients`, and cancels all printed invitations: any may have been used or cancelled since.
pub fn undo_confirmations(home: &Path, patients: &[Id]) -> Outcome<()> {
    Confirmations::open(home)?.cancel_pending(patients)?;
    let links = record_numbers::current(home)?;
    let mut undone = links.iter().filter(|it| patients.contains(&it.patient));
    // The ledger does not say which member of staff undid it.
    undone.try_for_each(|it| record_numbers::unlink(home, &it.patient, &it.by))
}

/// Signs out every device and removes every passkey. Users then need their recovery phrases.
pub fn sign_out_devices(home: &Path) -> Outcome<()> {
    let devices = Devices::open(home)?;
    members::all(home)?.iter().try_for_each(|member| devices.sign_out_all(&member.key))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_undone_confirmation_is_found_without_the_patients_channel() {
        let directory = tempfile::tempdir().unwrap();
        let home = directory.path();
        let [undone, kept] = [(); 2].map(|()| carecord_sdk::health::random_id().unwrap());
        record_numbers::link(home, &undone, "N1", &[], &kept).unwrap();
        record_numbers::link(home, &kept, "N2", &[], &kept).unwrap();
        let mut links = record_numbers::current(home).unwrap();
        // Only an earlier confirmation of the second account was undone.
        links[1].at -= 1;
        for link in &links {
            Devices::open(home).unwrap().sign_outs.enqueue_undo(link).unwrap();
        }
        let queue = members::json_files(&home.join("sign-outs")).unwrap();
        let recorded =
            queue.iter().map(|it| crate::json_file::read_or_default::<String>(it).unwrap());
        assert_eq!(recorded_undos(home, &recorded.collect()).unwrap(), [undone]);
    }
}
