//! The accounts in a portal's directory, for commands that add or revoke them. The portal may be running meanwhile.

use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord_client::clock::now_unix_s;
use carecord_client::error::Outcome;
use carecord_health::ids::{Id, KeyHash};
use carecord_health::vocabulary::Role;

use crate::limits::REPLACED_CERTIFICATES;
use crate::members::{self, Member, State};

/// Somebody who signed up at a portal.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Account {
    /// Their id on the ledger.
    pub id: Id,
    /// The name of a member of staff. Patients have none.
    pub name: Option<String>,
    /// The certificates that the portal issued to them and that may still be valid, in PEM.
    pub certificates: Vec<String>,
    key: KeyHash,
}

impl Account {
    /// The certificates before the current one. A device that was signed out as lost has only these.
    ///
    /// `None` if there are so many that the portal has stopped replacing the current one.
    pub fn replaced_certificates(&self) -> Option<&[String]> {
        let replaced = self.certificates.get(1..).unwrap_or_default();
        (replaced.len() < REPLACED_CERTIFICATES).then_some(replaced)
    }
}

impl From<Member> for Account {
    fn from(member: Member) -> Self {
        let certificates = member.certificate.into_iter().chain(member.replaced);
        let certificates = certificates.map(|(pem, _)| pem).collect();
        Self { id: member.id, name: member.name, certificates, key: member.key }
    }
}

/// All accounts of the portal whose directory is `home`.
pub fn all(home: &Path) -> Outcome<Vec<Account>> {
    Ok(members::all(home)?.into_iter().map(Account::from).collect())
}

/// Stops the portal from signing the account in or renewing its certificate. Returns the account as it is from then on.
pub fn close(home: &Path, account: &Account) -> Outcome<Account> {
    members::mark_revoked(home, &account.key)?;
    // Read after the mark is written: the portal stores a new certificate before it looks for the mark.
    let member = members::find(home, &account.key)?;
    Ok(member.map_or_else(|| account.clone(), Account::from))
}

/// Adds the account of a patient who came from another hospital, unless it exists. They sign in with their recovery phrase.
pub fn add_patient(home: &Path, id: &Id, key: &KeyHash, spki: &[u8]) -> Outcome<()> {
    let member = Member {
        id: id.clone(),
        key: key.clone(),
        spki: STANDARD.encode(spki),
        role: Role::Patient,
        name: None,
        state: State::Admitted,
        since: now_unix_s(),
        certificate: None,
        replaced: Vec::new(),
    };
    members::find(home, key)?.map_or_else(|| members::keep(home, &member), |_| Ok(()))
}
