//! One node's or user's MSP directory, as `cryptogen` or Fabric CA's client wrote it.

use std::path::{Path, PathBuf};

use carecord_ca::KeyKind;
use carecord_ca::layout::MemberFolder;
use carecord_channel::Bundle;
use carecord_channel::policy::dsl;
use carecord_msp::{Signer, SigningIdentity, keystore};
use carecord_proto::common::msp_role::MspRoleType;
use zeroize::Zeroizing;

use super::{failure, files};
use crate::clock::{moment, now_unix_s};
use crate::error::Outcome;
use crate::state::{replace_file, replace_secret};

/// The directories of an MSP that say whom it accepts.
const PUBLIC_PARTS: [&str; 4] = ["cacerts", "intermediatecerts", "admincerts", "crls"];
/// Lengths of public keys.
const ED25519_BYTES: usize = 32;
const P384_BYTES: usize = 97;

/// A certificate and its private key, PEM.
pub(super) struct KeyPair {
    pub(super) certificate: Vec<u8>,
    pub(super) key: Zeroizing<Vec<u8>>,
}

pub(super) struct Identity {
    msp_dir: PathBuf,
    pair: KeyPair,
    pub(super) is_admin: bool,
}

impl KeyPair {
    pub(super) fn read(certificate: &Path, key: &Path) -> Outcome<Self> {
        Ok(Self { certificate: files::read(certificate)?, key: files::read(key)?.into() })
    }

    pub(super) fn write(&self, certificate: &Path, key: &Path) -> Outcome<()> {
        replace_file(certificate, &self.certificate)?;
        replace_secret(key, &self.key)
    }
}

impl Identity {
    /// Fails unless the channel accepts the identity today.
    pub(super) fn read(msp_dir: &Path, msp_id: &str, bundle: &Bundle) -> Outcome<Self> {
        let refused = |cause: String| failure::plan(cause).at(msp_dir.display());
        let unusable = |error: carecord_msp::Error| {
            refused(format!("not a usable identity of {msp_id}: {error}"))
        };
        keystore::load_msp_config(msp_dir, msp_id).map_err(unusable)?;
        let signer = keystore::load_signing_identity(msp_dir, msp_id).map_err(unusable)?;
        if signer.expires_at() < now_unix_s() {
            return Err(refused(format!(
                "the certificate expired on {}",
                moment(signer.expires_at())
            )));
        }
        let identity = bundle.msps().identity(&signer.serialized()).map_err(unusable)?;
        identity.validate().map_err(unusable)?;
        let is_admin = identity.satisfies(&dsl::role(msp_id, MspRoleType::Admin)).is_ok();

        // Each enrolment leaves another key in the keystore.
        let certificate = signer.certificate_pem().into_bytes();
        let mut keys = files::read_all(&msp_dir.join("keystore"))?.into_iter().map(Zeroizing::new);
        let key = keys.find(|key| SigningIdentity::from_pem(msp_id, &certificate, key).is_ok());
        let key = key.ok_or_else(|| refused("the private key is missing".to_owned()))?;
        Ok(Self { msp_dir: msp_dir.to_owned(), pair: KeyPair { certificate, key }, is_admin })
    }

    pub(super) fn key_kind(&self) -> KeyKind {
        match public_key(&self.pair.certificate).map(|key| key.len()) {
            Some(ED25519_BYTES) => KeyKind::Ed25519,
            Some(P384_BYTES) => KeyKind::P384,
            _ => KeyKind::P256,
        }
    }

    /// Writes the MSP with the file names that renewal expects.
    pub(super) fn write(&self, member: &MemberFolder) -> Outcome<()> {
        self.write_public(&member.msp())?;
        self.pair.write(&member.certificate(), &member.key())
    }

    /// These files keep their names, because `config.yaml` refers to them.
    pub(super) fn write_public(&self, msp: &Path) -> Outcome<()> {
        let mut names = vec![PathBuf::from("config.yaml")];
        for part in PUBLIC_PARTS {
            let paths = files::list(&self.msp_dir.join(part))?;
            names.extend(paths.iter().map(|path| Path::new(part).join(files::name(path))));
        }
        names.retain(|name| self.msp_dir.join(name).is_file());
        names
            .iter()
            .try_for_each(|it| replace_file(&msp.join(it), &files::read(&self.msp_dir.join(it))?))
    }
}

/// The public key in a PEM certificate.
pub(super) fn public_key(certificate: &[u8]) -> Option<Vec<u8>> {
    let (_, pem) = x509_parser::pem::parse_x509_pem(certificate).ok()?;
    Some(pem.parse_x509().ok()?.public_key().subject_public_key.data.to_vec())
}
