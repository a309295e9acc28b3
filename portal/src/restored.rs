//! Updates the directory of a stopped portal after it was restored from a backup (decision 57). Each step is idempotent.

use std::path::Path;

use carecord_client::error::Outcome;
use carecord_client::record_numbers;
use carecord_client::wallet::key_hash_of;
use carecord_health::ids::Id;

use crate::confirmations::Confirmations;
use crate::devices::Devices;
use crate::limits::RENEWAL_SECONDS;
use crate::members::{self, Members, State};

/// How long before its issue a certificate may begin.
const BACKDATE_SECONDS: i64 = 3_600;

/// Adds a certificate that the channel has accepted to the account that has its key, if there is one.
///
/// The portal replaces a certificate early only when a lost device is signed out. Which device that was is unknown, so all are
/// signed out.
pub fn record_certificate(
    home: &Path,
    pem: &str,
    (not_before, not_after): (i64, i64),
) -> Outcome<()> {
    let Ok(key) = key_hash_of(pem.as_bytes()) else { return Ok(()) };
    let Some(mut member) = members::find(home, &key)? else { return Ok(()) };
    let is_known =
        member.certificate.iter().chain(&member.replaced).any(|it| it.0.lines().eq(pem.lines()));
    let until = member.certificate.as_ref().map(|it| it.1);
    if is_known || member.state == State::Revoked || until.is_some_and(|it| it > not_after) {
        return Ok(());
    }
    if until.is_some_and(|it| it - RENEWAL_SECONDS > not_before + BACKDATE_SECONDS) {
        Devices::sign_out_all(home, &key)?;
    }
    member.replaced.extend(member.certificate.replace((pem.to_owned(), not_after)));
    member.state = State::Admitted;
    Members::open(home)?.keep(&member)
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
    members::all(home)?.iter().try_for_each(|member| Devices::sign_out_all(home, &member.key))
}
