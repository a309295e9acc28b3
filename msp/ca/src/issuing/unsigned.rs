//! A certificate before it is signed. The types of `x509-cert` can be read but not edited, and its builder cannot redate one.

use der::asn1::BitString;
use der::pem::LineEnding;
use der::{Decode, Encode, Sequence};
use x509_cert::certificate::Version;
use x509_cert::ext::Extensions;
use x509_cert::name::Name;
use x509_cert::serial_number::SerialNumber;
use x509_cert::spki::{AlgorithmIdentifierOwned, SubjectPublicKeyInfoOwned};
use x509_cert::time::Validity;

use super::Issuing;
use crate::Error;

/// `TBSCertificate` of RFC 5280, section 4.1.
#[derive(Sequence)]
pub(super) struct TbsCertificate {
    #[asn1(context_specific = "0", default = "Default::default")]
    pub(super) version: Version,
    pub(super) serial_number: SerialNumber,
    pub(super) signature: AlgorithmIdentifierOwned,
    pub(super) issuer: Name,
    pub(super) validity: Validity,
    pub(super) subject: Name,
    pub(super) subject_public_key_info: SubjectPublicKeyInfoOwned,
    #[asn1(context_specific = "1", tag_mode = "IMPLICIT", optional = "true")]
    pub(super) issuer_unique_id: Option<BitString>,
    #[asn1(context_specific = "2", tag_mode = "IMPLICIT", optional = "true")]
    pub(super) subject_unique_id: Option<BitString>,
    #[asn1(context_specific = "3", tag_mode = "EXPLICIT", optional = "true")]
    pub(super) extensions: Option<Extensions>,
}

/// `Certificate` of the same section.
#[derive(Sequence)]
struct Certificate {
    tbs_certificate: TbsCertificate,
    signature_algorithm: AlgorithmIdentifierOwned,
    signature: BitString,
}

impl TbsCertificate {
    /// The signed part of a DER certificate.
    pub(super) fn of(certificate: &[u8]) -> Result<Self, Error> {
        let certificate = Certificate::from_der(certificate).map_err(encoding_failed)?;
        Ok(certificate.tbs_certificate)
    }
}

impl Issuing {
    /// Signs `tbs_certificate`, and returns the certificate as DER and as PEM.
    pub(super) fn certify(
        &self,
        tbs_certificate: TbsCertificate,
    ) -> Result<(Vec<u8>, String), Error> {
        let signature = self.signature(&tbs_certificate.to_der().map_err(encoding_failed)?)?;
        let signature_algorithm = tbs_certificate.signature.clone();
        let certificate = Certificate { tbs_certificate, signature_algorithm, signature };
        let bytes = certificate.to_der().map_err(encoding_failed)?;
        let text = der::pem::encode_string("CERTIFICATE", LineEnding::LF, &bytes)
            .map_err(|error| encoding_failed(error.into()))?;
        Ok((bytes, text))
    }
}

pub(super) fn encoding_failed(error: der::Error) -> Error {
    Error::Authority { name: "certificate".to_owned(), reason: error.to_string() }
}
