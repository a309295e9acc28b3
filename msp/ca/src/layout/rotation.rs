//! A CA's files during a root rotation.
//!
//! The certificate file holds both roots, and `priv_sk` decides which of them issues. One rename therefore switches the issuer.

use std::path::PathBuf;

use super::{KEY_FILE, KEY_MODE, OrganisationFolder, write_file};
use crate::{Authority, Error, Validity, sealed_key};

/// The key of a root that does not issue yet.
const NEXT_KEY_FILE: &str = "next_sk";
/// The key of a root that no longer issues, but still signs its CRL.
pub(crate) const PREVIOUS_KEY_FILE: &str = "previous_sk";

/// The key files of one CA.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct RootKeys {
    /// The key that issues.
    pub active: PathBuf,
    /// The new key, until it is activated.
    pub next: PathBuf,
    /// The old key, from then until its root is retired.
    pub previous: PathBuf,
}

impl OrganisationFolder {
    /// The key files of the signing CA and of the TLS CA.
    pub fn root_keys(&self) -> [RootKeys; 2] {
        [self.ca_certificate(), self.tls_ca_certificate()].map(|certificate| RootKeys {
            active: certificate.with_file_name(KEY_FILE),
            next: certificate.with_file_name(NEXT_KEY_FILE),
            previous: certificate.with_file_name(PREVIOUS_KEY_FILE),
        })
    }

    /// Creates the next signing root and TLS root, and returns their certificates.
    ///
    /// Each new key is stored durably, and is encrypted if the active key is.
    pub fn stage_successors(
        &self,
        passphrase: Option<&str>,
        validity: Validity,
    ) -> Result<[String; 2], Error> {
        let stage = |authority: &Authority, keys: RootKeys| -> Result<String, Error> {
            let next = authority.successor(validity)?;
            let is_sealed =
                sealed_key::is_sealed(&zeroize::Zeroizing::new(super::read(&keys.active)?));
            match passphrase.filter(|_| is_sealed) {
                Some(passphrase) => {
                    write_file(&keys.next, &sealed_key::seal(next.key_pem(), passphrase)?, KEY_MODE)
                }
                None => write_file(&keys.next, next.key_pem(), KEY_MODE),
            }?;
            Ok(next.certificate_pem().to_owned())
        };
        let (organisation, [signing, tls]) = (self.load_sealed(passphrase)?, self.root_keys());
        Ok([stage(organisation.ca(), signing)?, stage(organisation.tls_ca(), tls)?])
    }
}

/// Loads a CA from the first certificate in `bundle` that `load` accepts.
pub(crate) fn from_bundle<T>(
    bundle: &str,
    load: impl Fn(&str) -> Result<T, Error>,
) -> Result<T, Error> {
    let mut certificates = bundle.split_inclusive("-----END CERTIFICATE-----\n");
    load(certificates.next().unwrap_or_default())
        .or_else(|error| certificates.find_map(|pem| load(pem).ok()).ok_or(error))
}
