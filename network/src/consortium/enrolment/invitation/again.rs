//! A new invitation for a registered user whose certificate has expired, or comes from a retired root.
//!
//! It holds no enrolment secret. The registrar lets the CA accept the user's last certificate once more, for re-enrolment
//! only. That needs the user's signing key, so the invitation is useless to anybody else.

use carecord_ca::Issued;
use carecord_ca::attributes::{INVITED_UNTIL, ROLE, renewal_permit};
use carecord_ca::client::{Client, Credential, EnrollOptions, KeptKey};
use carecord_health::ids::KeyHash;

use crate::admin::ca_client::{self, said};
use crate::base::certificates::Certificate;
use crate::base::tls_pairs;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NodeEntry, UserEntry, read_text};
use crate::wallet::key_hash_of;

/// Lets the invited user with this key and role re-enrol until the given time. Returns the certificate to re-enrol with.
pub(super) fn permit(
    ca: &NodeEntry,
    key: &KeyHash,
    role: &str,
    until_unix_s: i64,
) -> Outcome<Option<String>> {
    let (client, registrar) = (ca_client::client(ca)?, ca_client::registrar(ca)?);
    let for_key = |mut pems: Vec<String>| {
        pems.retain(|pem| key_hash_of(pem.as_bytes()).is_ok_and(|it| it == *key));
        pems
    };
    for identity in client.identities(&registrar).map_err(said)? {
        let value = |name: &str| {
            identity.attrs.iter().find(|it| it.name == name).map(|it| it.value.as_str())
        };
        if value(INVITED_UNTIL).is_none() || value(ROLE) != Some(role) {
            continue;
        }
        let issued = for_key(client.certificates(&registrar, &identity.id).map_err(said)?);
        let parsed =
            issued.iter().filter_map(|pem| Some((pem, Certificate::of_pem(pem.as_bytes()).pop()?)));
        let Some((pem, newest)) = parsed.max_by_key(|(_, it)| it.not_before_unix_s) else {
            continue;
        };
        if for_key(client.unrevoked_certificates(&registrar, &identity.id).map_err(said)?).len()
            < issued.len()
        {
            return Err(Failure::new(
                Code::CaRefused,
                "a certificate for this user's key was revoked",
            )
            .hint("a revoked key gets no new certificate. Invite the user under another name"));
        }
        client
            .set_attributes(
                &registrar,
                &identity.id,
                &[renewal_permit(&newest.serial, until_unix_s)],
            )
            .map_err(said)?;
        return Ok(Some(pem.clone()));
    }
    Ok(None)
}

/// Replaces the user's certificates, and keeps the signing key.
pub(super) fn reenrol(client: &Client, user: &UserEntry, certificate_pem: &str) -> Outcome<()> {
    let old = Credential {
        certificate_pem: certificate_pem.to_owned(),
        key_pem: read_text(&user.key_file)?.into(),
    };
    let options =
        EnrollOptions { keep: Some(KeptKey(old.key_pem.clone())), ..EnrollOptions::default() };
    let signing = client.reenroll(&old, &options).map_err(said)?.credential;
    let options = EnrollOptions { profile: Some("tls".to_owned()), ..EnrollOptions::default() };
    let Credential { certificate_pem, key_pem } =
        client.reenroll(&signing, &options).map_err(said)?.credential;
    tls_pairs::put(
        &user.tls_certificate_file,
        &user.tls_key_file,
        &Issued { certificate_pem, key_pem },
    )?;
    tls_pairs::write_public(&user.certificate_file, &signing.certificate_pem)
}
