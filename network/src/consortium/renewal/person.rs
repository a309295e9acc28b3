//! New certificates of people: the signing key stays, because what a person may do is registered under it.

use std::path::Path;
use std::time::Duration;

use carecord_ca::{Issued, KeyKind, Organisation, Person, Validity};
use carecord_msp::{Msp, MspVersion, keystore};
use carecord_sdk::health::calls;

use super::at_ca::{self, Asked};
use super::leaf::{Leaf, Slot, Usage};
use super::{Issuer, Renewed, failed, organisation, replaced, until};
use crate::base::certificates::DAYS;
use crate::base::{hsm, tls_pairs};
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::UserEntry;

const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(10);

/// Gives a person a new signing certificate for the key they have, and a new TLS certificate: of the organisation's CA if
/// that runs, else made with the CA's keys in the folder.
pub async fn user(session: &Session, user: &UserEntry, days: Option<u32>) -> Outcome<Renewed> {
    let old = read_own(session, user)?;
    refuse_revoked(session, user).await?;
    let (certificate_pem, tls, from) = match at_ca::required(session, &user.organisation)? {
        Some(ca) => {
            at_ca::refuse_days(&ca, &user.name, days)?;
            let asked = Asked::like(&old)?;
            let (signing, tls) = at_ca::apart(move || asked.both(&ca)).await?;
            (signing.certificate_pem, tls, Issuer::Ca)
        }
        None => {
            let (pem, tls) = with_keys(session, user, &old, days.unwrap_or(DAYS))?;
            (pem, tls, Issuer::Keys)
        }
    };
    replaced::keep(&old)?;
    replaced::keep_tls(&old, &user.tls_certificate_file)?;
    tls_pairs::write_public(&user.certificate_file, &certificate_pem)?;
    tls_pairs::put(&user.tls_certificate_file, &user.tls_key_file, &tls)?;
    announce(session, &session.file().full_name(user)).await;
    Ok(Renewed { unix_s: until(&certificate_pem), from })
}

/// The CA may not know of a revocation: it can have been restored, or run on another host.
async fn refuse_revoked(session: &Session, user: &UserEntry) -> Outcome<()> {
    if crate::host::catch_up::is_pending(session.file()) {
        let cause = "this directory was restored, and does not know yet who was revoked since";
        return Err(Failure::new(Code::Waiting, cause).hint(
            "start its nodes first. If their certificates have expired, run `carecord cert recover`",
        ));
    }
    if super::revoked_among(session, &[user]).await?.is_empty() {
        return Ok(());
    }
    Err(Failure::new(Code::CaRefused, "this user's certificate was revoked")
        .at(&user.name)
        .hint("a revocation is permanent. Register the person again under a new name"))
}

/// Signs an empty transaction with an invited user's new certificate, so that a restored CA finds it on the channel.
///
/// A failure is ignored, because the user's next transaction has the same effect.
pub(super) async fn announce(session: &Session, name: &str) {
    let submit = async {
        // `session` may still sign with the old certificate.
        let session = Session::open(session.dir().root()).ok()?;
        let (user, channel) = (session.file().user(name).ok()?, session.file().channel(None).ok()?);
        let network = session.gateway(user, None).ok()?.network(&channel.name);
        let contract = network.contract(carecord_health::NAME);
        contract.submit(calls::identity::me().function(), Vec::<String>::new()).await.ok()
    };
    if session.file().nodes.is_empty() {
        let _ = tokio::time::timeout(ANNOUNCE_TIMEOUT, Box::pin(submit)).await;
    }
}

/// The person's signing certificate, if it matches their key and their MSP accepts it.
fn read_own(session: &Session, user: &UserEntry) -> Outcome<Leaf> {
    let leaf = Slot::new(Usage::Signing, &user.certificate_file, &user.key_file).read()?;
    let unusable = |error: carecord_msp::Error| Failure::new(Code::Renew, error).at(&user.name);
    let msp_dir = user.certificate_file.ancestors().nth(2).unwrap_or_else(|| Path::new("."));
    let msp = keystore::load_msp_config(msp_dir, &user.msp_id)
        .and_then(|config| Msp::new(&config, MspVersion::V3_0))
        .map_err(unusable)?;
    msp.identity(&session.signer(user)?.serialized()).map_err(unusable)?;
    Ok(leaf)
}

/// Signing certificate and TLS pair, made with the keys of the organisation's CAs.
fn with_keys(
    session: &Session,
    user: &UserEntry,
    old: &Leaf,
    days: u32,
) -> Outcome<(String, Issued)> {
    let (_, authority) = organisation(session, &user.organisation)?;
    Ok((old.successor(authority.ca(), Some(days))?, new_tls(&authority, user, days)?))
}

/// A TLS certificate for a new key.
pub(crate) fn new_tls(authority: &Organisation, user: &UserEntry, days: u32) -> Outcome<Issued> {
    let old = Slot::new(Usage::Signing, &user.certificate_file, &user.key_file).read()?;
    let validity = Validity::days_from(now_unix_s(), days);
    authority.person_tls(&person_of(user), &old.certificate.common_name, validity).map_err(failed)
}

/// A signing certificate for a new key, with all attributes of the present one. A key in an HSM stays.
pub(crate) fn new_key(authority: &Organisation, user: &UserEntry) -> Outcome<Issued> {
    let old = Slot::new(Usage::Signing, &user.certificate_file, &user.key_file).read()?;
    if hsm::uri_in(&user.key_file).is_some() {
        let certificate_pem = old.successor(authority.ca(), Some(DAYS))?;
        return Ok(Issued { certificate_pem, key_pem: old.credential()?.key_pem });
    }
    let validity = Validity::days_from(now_unix_s(), DAYS);
    let fresh = authority.person(&person_of(user), &old.certificate.common_name, validity);
    let fresh = fresh.map_err(failed)?;
    let certificate_pem = old.successor_for(authority.ca(), &fresh.certificate_pem)?;
    Ok(Issued { certificate_pem, key_pem: fresh.key_pem })
}

fn person_of(user: &UserEntry) -> Person {
    let kinds = [KeyKind::P384, KeyKind::Ed25519];
    let key = kinds.into_iter().find(|kind| kind.name() == user.key_kind).unwrap_or_default();
    Person { name: user.name.clone(), role: user.role.clone(), admin: user.admin, key }
}

/// A certificate of another organisation's CA for a user's signing key.
pub(crate) fn same_key(user: &UserEntry, ca: &carecord_ca::Authority) -> Outcome<String> {
    let old = Slot::new(Usage::Signing, &user.certificate_file, &user.key_file).read()?;
    old.successor(ca, Some(DAYS))
}
