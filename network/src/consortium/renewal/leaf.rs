//! One installed certificate, and what a successor must copy from it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use carecord_ca::client::{Credential, certificate_attributes};
use carecord_ca::{Authority, Content, Issuing, Purpose, Validity};
use x509_parser::parse_x509_certificate;

use super::failed;
use crate::base::certificates::Certificate;
use crate::base::certificates::DAYS;
use crate::base::certificates::renewal_date;
use crate::clock::now_unix_s;
use crate::error::Outcome;
use crate::session::unusable;
use crate::state::{read_credential, read_text};

const DAY_S: i64 = 86_400;

/// What a certificate is used for. Each use has its own root CA.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Usage {
    Signing,
    Tls,
}

/// Where a certificate and its key are stored.
#[derive(Debug, Clone)]
pub(super) struct Slot {
    pub(super) usage: Usage,
    pub(super) certificate: PathBuf,
    pub(super) key: PathBuf,
}

/// The certificate in a slot.
pub(super) struct Leaf {
    pub(super) slot: Slot,
    pub(super) pem: String,
    pub(super) certificate: Certificate,
    der: Vec<u8>,
}

impl Slot {
    pub(super) fn new(usage: Usage, certificate: &Path, key: &Path) -> Self {
        Self { usage, certificate: certificate.to_owned(), key: key.to_owned() }
    }

    pub(super) fn read(&self) -> Outcome<Leaf> {
        let pem = String::from_utf8_lossy(&read_credential(&self.certificate)?).into_owned();
        let der = pem::parse(&pem).map(pem::Pem::into_contents).unwrap_or_default();
        let certificate = Certificate::of_der(&der)
            .ok_or_else(|| unusable(&self.certificate, "there is no certificate in the file"))?;
        Ok(Leaf { slot: self.clone(), pem, certificate, der })
    }
}

impl Leaf {
    pub(super) fn credential(&self) -> Outcome<Credential> {
        let key_pem = read_text(&self.slot.key)?.into();
        Ok(Credential { certificate_pem: self.pem.clone(), key_pem })
    }

    /// Whether the CA with the certificate `root` (DER) has signed it.
    pub(super) fn is_issued_by(&self, root: &[u8]) -> bool {
        let both = parse_x509_certificate(&self.der).ok().zip(parse_x509_certificate(root).ok());
        both.is_some_and(|((_, leaf), (_, root))| {
            leaf.issuer().as_raw() == root.subject().as_raw()
                && leaf.verify_signature(Some(root.public_key())).is_ok()
        })
    }

    pub(super) fn attributes(&self) -> Option<BTreeMap<String, String>> {
        serde_json::from_value(certificate_attributes(&self.pem)?.get("attrs")?.clone()).ok()
    }

    /// A certificate (PEM) with the same subject, key, hosts and attributes, signed with the key of `ca`.
    pub(super) fn successor(&self, ca: &Authority, days: Option<u32>) -> Outcome<String> {
        self.issue(ca, days, &self.der)
    }

    /// The same for the key of the certificate `other` (PEM).
    pub(super) fn successor_for(&self, ca: &Authority, other: &str) -> Outcome<String> {
        let other = pem::parse(other).map_err(|error| unusable(&self.slot.certificate, error))?;
        self.issue(ca, Some(DAYS), other.contents())
    }

    fn issue(&self, ca: &Authority, days: Option<u32>, with_key: &[u8]) -> Outcome<String> {
        let (_, with_key) = parse_x509_certificate(with_key)
            .map_err(|error| unusable(&self.slot.certificate, error))?;
        let (_, parsed) = parse_x509_certificate(&self.der)
            .map_err(|error| unusable(&self.slot.certificate, error))?;
        let Certificate { common_name, units, hosts, .. } = self.certificate.clone();
        let purpose = match self.slot.usage {
            Usage::Signing => Purpose::Signing,
            Usage::Tls => Purpose::Tls { server: !hosts.is_empty() },
        };
        let content = Content {
            common_name,
            units,
            anonymous: parsed.subject().iter_organization().next().is_none(),
            public_key: with_key.public_key().raw.to_vec(),
            hosts,
            attributes: self.attributes(),
            purpose,
            validity: Validity::days_from(now_unix_s(), days.unwrap_or_else(|| self.next_days(ca))),
        };
        let issuing = Issuing::new(ca.certificate_pem(), "", ca.key_pem()).map_err(failed)?;
        Ok(issuing.sign(&content).map_err(failed)?.pem)
    }

    /// Keeps a shorter period that an operator chose. Under a new root the default applies, because the old root's expiry
    /// may have shortened the period.
    fn next_days(&self, ca: &Authority) -> u32 {
        let is_same_root =
            pem::parse(ca.certificate_pem()).is_ok_and(|root| self.is_issued_by(root.contents()));
        let days = u32::try_from(renewal_date::lifetime_s(&self.certificate) / DAY_S).ok();
        days.filter(|days| is_same_root && (1..DAYS).contains(days)).unwrap_or(DAYS)
    }
}
