//! Extending a certificate's validity, to recover a network whose certificates have expired.

use x509_cert::time::Validity;

use super::unsigned::TbsCertificate;
use super::{Issuing, time};
use crate::Error;

impl Issuing {
    /// The same certificate with a later expiry, or `None` if this CA did not issue it.
    ///
    /// The serial number stays, so every past and future revocation covers both copies. The start date stays too. An MSP
    /// validates a chain at that date, so the copy is accepted even if the root has expired since.
    pub fn extend(&self, certificate_pem: &str, not_after: i64) -> Result<Option<String>, Error> {
        let not_after = time(not_after)?;
        self.redate(certificate_pem, |it| it.not_after = not_after)
    }

    /// The same certificate with an earlier start, or `None` if this CA did not issue it. The serial number stays.
    ///
    /// The caller keeps the start within this CA's validity.
    pub fn backdate(
        &self,
        certificate_pem: &str,
        not_before: i64,
    ) -> Result<Option<String>, Error> {
        let not_before = time(not_before)?;
        self.redate(certificate_pem, |it| it.not_before = not_before)
    }

    fn redate(
        &self,
        certificate_pem: &str,
        edit: impl FnOnce(&mut Validity),
    ) -> Result<Option<String>, Error> {
        let Some(der) = self.own_leaf(certificate_pem) else { return Ok(None) };
        let mut unsigned = TbsCertificate::of(&der)?;
        edit(&mut unsigned.validity);
        let (_, pem) = self.certify(unsigned)?;
        Ok(Some(pem))
    }

    /// The DER of an end-entity certificate that has this CA's signature.
    fn own_leaf(&self, certificate_pem: &str) -> Option<Vec<u8>> {
        let (own, block) =
            (pem::parse(&self.certificate_pem).ok()?, pem::parse(certificate_pem).ok()?);
        let (_, own) = x509_parser::parse_x509_certificate(own.contents()).ok()?;
        let (_, leaf) = x509_parser::parse_x509_certificate(block.contents()).ok()?;
        leaf.verify_signature(Some(own.public_key())).ok()?;
        (!leaf.is_ca()).then(|| block.contents().to_vec())
    }
}
