//! Revoking the certificates that a portal issued. No CA service has a record of them.

use carecord_portal::accounts::{self, Account};

use super::Home;
use crate::base::certificates::Certificate;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NetworkDir;

/// An account at one of the directory's portals.
pub(crate) struct PortalAccount {
    home: Home,
    account: Account,
}

impl PortalAccount {
    /// The account with this id on the ledger, this staff name, or this common name in a certificate.
    pub(crate) fn named(
        dir: &NetworkDir,
        organisation: Option<&str>,
        name: &str,
    ) -> Outcome<Option<Self>> {
        // The portal shows an id in groups of four characters.
        let id = name.replace(' ', "").to_lowercase();
        let by_id = Self::find(dir, organisation, |it| it.id.as_str() == id)?;
        if by_id.is_some() {
            return Ok(by_id);
        }
        // A staff name must not stand in for an identity of the CA, or for a user of the directory.
        let is_free = organisation.is_none() && dir.read().is_ok_and(|it| it.user(name).is_err());
        Self::find(dir, organisation, |it| {
            let issued = certificates(it);
            // Applicants choose their own names, so a name counts only once it was admitted.
            (is_free && it.name.as_deref() == Some(name) && !issued.is_empty())
                || issued.iter().any(|one| one.common_name == name)
        })
    }

    /// The account that has a certificate with this serial number, in hexadecimal.
    pub(crate) fn with_serial(
        dir: &NetworkDir,
        organisation: Option<&str>,
        serial: &str,
    ) -> Outcome<Option<Self>> {
        let plain = |serial: &str| serial.replace(':', "").trim_start_matches('0').to_lowercase();
        let has_it =
            |it: &Account| certificates(it).iter().any(|one| plain(&one.serial) == plain(serial));
        Self::find(dir, organisation, has_it)
    }

    /// The organisation whose portal has the account.
    pub(crate) fn organisation(&self) -> &str {
        &self.home.organisation
    }

    /// Closes the account at its portal. Returns the certificates that have to be revoked.
    pub(crate) fn close(&self) -> Outcome<Vec<Certificate>> {
        Ok(certificates(&accounts::close(&self.home.path(), &self.account)?))
    }

    /// The certificates that lost devices may have. The account stays open.
    pub(crate) fn of_lost_devices(&self) -> Outcome<Vec<Certificate>> {
        match self.account.replaced_certificates() {
            Some([]) => Err(Failure::new(Code::Argument, "the account has no earlier certificate")
                .hint("the user first signs the lost device out on the portal's Account page")),
            Some(replaced) => Ok(leaves(replaced)),
            None => Err(Failure::new(
                Code::Argument,
                "the account's certificate was replaced too often",
            )
            .hint("a lost device may have the current one; revoke the whole account")),
        }
    }

    fn find(
        dir: &NetworkDir,
        organisation: Option<&str>,
        is_meant: impl Fn(&Account) -> bool,
    ) -> Outcome<Option<Self>> {
        let mut found = Vec::new();
        for home in Home::all(dir) {
            if organisation.is_none_or(|it| it == home.organisation) {
                let meant = accounts::all(&home.path())?.into_iter().filter(&is_meant);
                found.extend(meant.map(|account| Self { home: home.clone(), account }));
            }
        }
        if found.len() > 1 {
            let ids = Vec::from_iter(found.iter().map(|it| it.account.id.as_str())).join(", ");
            return Err(Failure::new(Code::Argument, "several portal accounts match")
                .hint(format!("nothing was revoked; give one of these ids: {ids}")));
        }
        Ok(found.pop())
    }
}

fn certificates(account: &Account) -> Vec<Certificate> {
    leaves(&account.certificates)
}

fn leaves(pems: &[String]) -> Vec<Certificate> {
    let leaf = |pem: &String| Certificate::of_pem(pem.as_bytes()).into_iter().next();
    pems.iter().filter_map(leaf).collect()
}
