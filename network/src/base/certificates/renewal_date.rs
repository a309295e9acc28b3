//! When a certificate is due for renewal.

use sha2::{Digest, Sha256};

use crate::base::certificates::Certificate;

/// Part of a certificate's validity period that passes before the earliest renewal.
const EARLIEST_PERCENT: i64 = 50;
/// Part of the validity period over which the renewal dates of different subjects are spread.
const SPREAD_PERCENT: i64 = 20;
/// Certificates with a shorter validity period are meant to expire, and are not renewed automatically.
const MIN_LIFETIME_S: i64 = 86_400;

/// Length of the validity period.
pub(crate) fn lifetime_s(certificate: &Certificate) -> i64 {
    certificate.not_after_unix_s - certificate.not_before_unix_s
}

/// The renewal date, in Unix seconds. It depends on the subject, so certificates issued together are renewed apart.
pub fn renews_at(certificate: &Certificate) -> i64 {
    let hash = Sha256::digest(&certificate.common_name);
    let position = i64::from(u16::from_be_bytes([hash[0], hash[1]]));
    let part = |percent| lifetime_s(certificate) * percent / 100;
    let offset = part(SPREAD_PERCENT) * position / i64::from(u16::MAX);
    certificate.not_before_unix_s + part(EARLIEST_PERCENT) + offset
}

/// Whether automatic renewal applies. Only an operator brings an expired certificate back.
///
/// Before a certificate has begun the clock may be far behind, and its successor would then have expired already.
pub(crate) fn is_renewable(certificate: &Certificate, now: i64) -> bool {
    let validity = certificate.not_before_unix_s..=certificate.not_after_unix_s;
    lifetime_s(certificate) >= MIN_LIFETIME_S && validity.contains(&now)
}
