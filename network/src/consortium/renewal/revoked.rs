//! Taking a person's certificates back: at the organisation's running CA, which then gives them no other, and by a list.

use std::collections::BTreeSet;
use std::path::PathBuf;

use bytes::Bytes;
use carecord_ca::client::Registration;
use carecord_proto::common::ConfigGroup;

use super::pass::lists_of_channels;
use super::{at_ca, organisation, replaced};
use crate::admin::ca_client::{client, registrar, said};
use crate::admin::configuring;
use crate::base::certificates::{Certificate, is_random_serial};
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::{Format, Output};
use crate::session::Session;
use crate::state::{NodeEntry, UserEntry, replace_file};

const REASON: &str = "unspecified";
const KIND: &str = "client";
const NO_KEYS: &str = "the CA's keys cannot be read, so the administrator's TLS certificates still open the orderers' \
    administration API. Repeat this command with the keys";

/// People of one organisation whose certificates hold no longer, once a channel has the list.
pub struct Revoked {
    organisation: String,
    certificates: Vec<Certificate>,
    /// Administrators' TLS certificates, which orderers look for on the same list.
    tls: Vec<Certificate>,
    /// The list of the organisation's CA, if that runs.
    of_ca: Option<Bytes>,
}

/// Takes the certificates of `users` back: those in force, those before, and whatever else the CA has given them.
pub async fn revoke(session: &Session, users: &[&UserEntry]) -> Outcome<Revoked> {
    let organisation = users.first().map(|user| user.organisation.clone()).unwrap_or_default();
    if users.iter().any(|user| user.organisation != organisation) {
        let cause =
            "these users belong to several organisations. Revoke them one organisation at a time";
        return Err(Failure::new(Code::Argument, cause));
    }
    let mut certificates = Vec::new();
    for user in users {
        certificates.extend(replaced::certificates_of(user)?);
    }
    let mut tls = Vec::from_iter(users.iter().flat_map(|it| replaced::tls_certificates_of(it)));
    let of_ca = match at_ca::required(session, &organisation)? {
        None => None,
        Some(ca) => {
            let mut ids: Vec<_> = certificates.iter().map(|one| one.common_name.clone()).collect();
            ids.sort();
            ids.dedup();
            let (list, tls_list) = at_ca::apart(move || at(&ca, &ids)).await?;
            // A thief can have enrolled for further TLS certificates. A list needs only their serial numbers.
            if let Some(known) = tls.first().cloned() {
                let entries = configuring::crl_entries(&tls_list).into_iter();
                tls.extend(entries.map(|(serial, _)| Certificate { serial, ..known.clone() }));
            }
            Some(list)
        }
    };
    tls.retain(|it| is_random_serial(&it.serial));
    Ok(Revoked { organisation, certificates, tls, of_ca })
}

/// The TLS certificates that `crl` lacks, of the directory's administrators who are on it. A CA does not know those that bring-up
/// made. `None` if there are none, or if no list can be signed here.
pub(crate) fn unlisted_tls(session: &Session, name: &str, crl: &[u8]) -> Option<Revoked> {
    let is_listed = |it: &Certificate| configuring::is_listed(crl, it);
    let users = session.file().users.iter().filter(|it| it.organisation == name);
    let listed = users.filter(|it| Certificate::of_user(it).iter().any(is_listed));
    let mut tls = Vec::from_iter(listed.flat_map(replaced::tls_certificates_of));
    tls.retain(|it| is_random_serial(&it.serial) && !is_listed(it));
    if tls.is_empty() {
        return None;
    }
    if organisation(session, name).is_err() {
        Output::new(Format::Table, false).warning(NO_KEYS);
        return None;
    }
    Some(Revoked { organisation: name.to_owned(), certificates: Vec::new(), tls, of_ca: None })
}

/// Whether `user` has the mark of [`mark_revoked`], and an administrator's TLS certificate with this serial number.
pub(crate) fn has_revoked_tls(user: &UserEntry, serial: &str) -> bool {
    let has_serial = |it: &Certificate| it.serial.trim_start_matches('0') == serial;
    Certificate::of_user(user).iter().any(|it| marker(user, it).exists())
        && replaced::tls_certificates_of(user).iter().any(has_serial)
}

/// Those of `users` whose current certificate is on the CRL of a channel.
///
/// For a channel that cannot be read, as after an expiry, the newest configuration in the directory counts, with the marks of
/// [`mark_revoked`].
pub(crate) async fn revoked_among<'a>(
    session: &Session,
    users: &[&'a UserEntry],
) -> Outcome<Vec<&'a UserEntry>> {
    let mut crls = Vec::new();
    for organisation in BTreeSet::from_iter(users.iter().map(|it| &it.organisation)) {
        crls.extend(lists_of_channels(session, organisation, |_| true).await?);
    }
    let is_listed = |it: &Certificate| crls.iter().any(|crl| configuring::is_listed(crl, it));
    let is_revoked = |user: &&UserEntry| {
        Certificate::of_user(user).iter().any(|it| is_listed(it) || marker(user, it).exists())
    };
    Ok(users.iter().copied().filter(is_revoked).collect())
}

/// Marks an organisation's revoked users on disk. A single-directory network keeps no configuration that it could read while stopped.
pub(crate) async fn mark_revoked(session: &Session, organisation: &str) -> Outcome<()> {
    let users = session.file().users.iter().filter(|it| it.organisation == organisation);
    for user in revoked_among(session, &Vec::from_iter(users)).await? {
        Certificate::of_user(user)
            .iter()
            .try_for_each(|it| replace_file(&marker(user, it), b""))?;
    }
    Ok(())
}

fn marker(user: &UserEntry, certificate: &Certificate) -> PathBuf {
    replaced::folder(&user.certificate_file).join(format!("{}.revoked", certificate.fingerprint))
}

/// Revokes identities at a CA; its signing and TLS lists afterwards. Who is not known there becomes known as revoked, so that no
/// enrolment brings them back.
fn at(ca: &NodeEntry, ids: &[String]) -> Outcome<(Bytes, Bytes)> {
    let (client, registrar) = (client(ca)?, registrar(ca)?);
    for id in ids {
        if !at_ca::is_known(&client, &registrar, id)? {
            let registration = Registration {
                id: Some(id.clone()),
                kind: Some(KIND.to_owned()),
                ..Registration::default()
            };
            client.register(&registrar, &registration).map_err(said)?;
        }
        client.revoke_identity(&registrar, id, REASON, false).map_err(said)?;
    }
    let list = |tls| client.gencrl(&registrar, tls).map(Bytes::from).map_err(said);
    Ok((list(false)?, list(true)?))
}

// === impl Revoked ===

impl Revoked {
    /// The list for a channel with this configuration: the CA's, if all stand on it; certificates that the CA does not know
    /// (bring-up made them) need one made with its keys.
    pub fn list(&self, session: &Session, root: &ConfigGroup) -> Outcome<Bytes> {
        if let Some(list) = &self.of_ca
            && (self.tls.is_empty() || organisation(session, &self.organisation).is_err())
            && self.certificates.iter().all(|one| configuring::is_listed(list, one))
        {
            if !self.tls.is_empty() {
                Output::new(Format::Table, false).warning(NO_KEYS);
            }
            return Ok(list.clone());
        }
        let mut before = configuring::lists(root, &self.organisation)?;
        before.extend(self.of_ca.clone());
        let (_, authority) = organisation(session, &self.organisation)?;
        let all = [self.certificates.as_slice(), &self.tls].concat();
        configuring::revocation_list(&authority, &all, &before, now_unix_s()).map(Bytes::from)
    }
}
