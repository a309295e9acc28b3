//! New certificates of people: the signing key stays, because what a person may do is registered under it.

use std::path::Path;

use carecord_ca::{Issued, Person, Validity};
use carecord_msp::{Msp, MspVersion, keystore};

use super::at_ca::{self, Asked};
use super::leaf::{Leaf, Slot, Usage};
use super::{DAYS, Issuer, Renewed, failed, organisation, replaced, until};
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::pairs;
use crate::session::Session;
use crate::state::UserEntry;

/// Gives a person a new signing certificate for the key they have, and a new TLS certificate: of the organisation's CA if
/// that runs, else made with the CA's keys in the folder.
pub async fn user(session: &Session, user: &UserEntry, days: Option<u32>) -> Outcome<Renewed> {
    let old = read_own(session, user)?;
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
    pairs::write_public(&user.certificate_file, &certificate_pem)?;
    pairs::put(&user.tls_certificate_file, &user.tls_key_file, &tls)?;
    Ok(Renewed { unix_s: until(&certificate_pem), from })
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
    let validity = Validity::days_from(now_unix_s(), days);
    let person = Person {
        name: user.name.clone(),
        role: user.role.clone(),
        admin: user.admin,
        key: Default::default(),
    };
    let common_name = &old.certificate.common_name;
    let tls = authority.person_tls(&person, common_name, validity).map_err(failed)?;
    Ok((old.successor(authority.ca(), Some(days))?, tls))
}
