//! What the cluster reads from a TLS certificate (DER).

use x509_parser::parse_x509_certificate;

/// The public key, which identifies a consenter, as in Fabric. A certificate that cannot be parsed matches only itself.
pub(super) fn public_key(der: &[u8]) -> &[u8] {
    parse_x509_certificate(der).map_or(der, |(_, parsed)| parsed.tbs_certificate.subject_pki.raw)
}

/// Expiry time, in Unix seconds.
pub(super) fn expires_at(der: &[u8]) -> Option<i64> {
    parse_x509_certificate(der).ok().map(|(_, parsed)| parsed.validity().not_after.timestamp())
}

/// Whether the certificate is within its validity period now.
pub(super) fn is_current(der: &[u8]) -> bool {
    parse_x509_certificate(der).is_ok_and(|(_, parsed)| parsed.validity().is_valid())
}
