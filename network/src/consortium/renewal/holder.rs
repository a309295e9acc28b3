//! A node or user with certificates in a network directory, and their renewal for the same keys.
//!
//! Each certificate file is replaced atomically and no key changes, so the files are usable after a crash at any step.

use std::path::{Path, PathBuf};

use bytes::Bytes;
use carecord_ca::client::KeptKey;
use carecord_msp::SigningIdentity;

use super::at_ca::Asked;
use super::leaf::{Leaf, Slot, Usage};
use super::{CA, Issuer, Renewed, authority, organisation, replaced, until};
use crate::admin::ca_client::ca_of;
use crate::admin::configuring;
use crate::base::node_config::NodeConfig;
use crate::base::tls_pairs;
use crate::error::Outcome;
use crate::session::Session;
use crate::state::{NodeEntry, read_credential};

/// A node or a user.
#[derive(Debug, Clone)]
pub struct Holder {
    /// The name that commands accept.
    pub name: String,
    /// Name of the organisation.
    pub organisation: String,
    /// A user's name may be a patient's, and stays out of logs.
    pub is_user: bool,
    /// The certificate that identifies the holder comes first: for signing, or for TLS at a CA node.
    pub(super) slots: Vec<Slot>,
}

impl Holder {
    /// The nodes and users whose certificates are in the directory.
    pub fn all(session: &Session) -> Vec<Self> {
        let file = session.file();
        let users = file.users.iter().filter(|user| user.certificate_file.exists());
        let users = users.map(|user| Self {
            name: file.full_name(user),
            organisation: user.organisation.clone(),
            is_user: true,
            slots: vec![
                Slot::new(Usage::Signing, &user.certificate_file, &user.key_file),
                Slot::new(Usage::Tls, &user.tls_certificate_file, &user.tls_key_file),
            ],
        });
        file.nodes.iter().filter_map(Self::of_node).chain(users).collect()
    }

    fn of_node(node: &NodeEntry) -> Option<Self> {
        let config = NodeConfig::load(&node.config_file).ok()?;
        let tls = Slot::new(Usage::Tls, &config.tls.certificate, &config.tls.key);
        let slots = match node.role.as_str() {
            CA => vec![tls],
            _ => vec![signing_slot(&config.msp_dir)?, tls],
        };
        let (name, organisation) = (node.name.clone(), node.organisation.clone());
        Some(Self { name, organisation, is_user: false, slots })
    }

    /// When the first of its certificates expires, in Unix seconds.
    pub fn expires_at(&self) -> Outcome<i64> {
        let ends = self.leaves()?.into_iter().map(|leaf| leaf.certificate.not_after_unix_s);
        Ok(ends.min().unwrap_or_default())
    }

    /// Whether one of these CRLs (PEM) lists one of its certificates.
    pub fn is_revoked(&self, crls: &[Bytes]) -> Outcome<bool> {
        let is_listed =
            |leaf: &Leaf| crls.iter().any(|crl| configuring::is_listed(crl, &leaf.certificate));
        Ok(self.leaves()?.iter().any(is_listed))
    }

    /// Installs new certificates from the organisation's CA node, or from its CA keys if it has no such node. Blocks.
    /// The caller checks [`Self::is_revoked`] first.
    pub fn reissue(&self, session: &Session) -> Outcome<Renewed> {
        let Ok(ca) = ca_of(session.file(), &self.organisation) else {
            return self.reissue_with_keys(session);
        };
        let leaves = self.leaves()?;
        install(&leaves, &enrol(ca, &leaves)?, Issuer::Ca)
    }

    /// Installs new certificates that are signed with the CA keys in the directory. No node needs to run.
    /// The caller checks [`Self::is_revoked`] first.
    pub fn reissue_with_keys(&self, session: &Session) -> Outcome<Renewed> {
        let ((_, cas), leaves) = (organisation(session, &self.organisation)?, self.leaves()?);
        let successors = leaves.iter().map(|leaf| match leaf.slot.usage {
            Usage::Signing => leaf.successor(cas.ca(), None),
            Usage::Tls => leaf.successor(cas.tls_ca(), None),
        });
        install(&leaves, &successors.collect::<Outcome<Vec<_>>>()?, Issuer::Keys)
    }

    pub(super) fn leaves(&self) -> Outcome<Vec<Leaf>> {
        self.slots.iter().map(Slot::read).collect()
    }
}

/// The files that an MSP loads: the first certificate, and the key that matches it.
fn signing_slot(msp_dir: &Path) -> Option<Slot> {
    let certificate = files_in(&msp_dir.join("signcerts")).into_iter().next()?;
    let (pem, keys) = (read_credential(&certificate).ok()?, files_in(&msp_dir.join("keystore")));
    let matches = |key: &&PathBuf| {
        read_credential(key).is_ok_and(|key| SigningIdentity::from_pem("", &pem, &key).is_ok())
    };
    let key = match keys.as_slice() {
        [only] => only,
        several => several.iter().find(matches)?,
    };
    Some(Slot::new(Usage::Signing, &certificate, key))
}

fn files_in(directory: &Path) -> Vec<PathBuf> {
    let mut files = carecord_files::list(directory).unwrap_or_default();
    files.retain(|path| path.is_file());
    files
}

/// Asks the CA node for successors (PEM), in the order of `leaves`.
fn enrol(ca: &NodeEntry, leaves: &[Leaf]) -> Outcome<Vec<String>> {
    let of = |usage| leaves.iter().find(|leaf| leaf.slot.usage == usage);
    let with_tls = |asked: Asked, tls: &Leaf| -> Outcome<Asked> {
        let tls_key = Some(KeptKey(tls.credential()?.key_pem));
        Ok(Asked { hosts: tls.certificate.hosts.clone(), tls_key, ..asked })
    };
    let issued = match (of(Usage::Signing), of(Usage::Tls)) {
        (Some(signing), Some(tls)) => {
            let (signing, tls) = with_tls(Asked::like(signing)?, tls)?.both(ca)?;
            vec![signing, tls]
        }
        (Some(signing), None) => vec![Asked::like(signing)?.signing_only(ca)?],
        (None, Some(tls)) => vec![with_tls(authority::asked(ca)?, tls)?.tls_only(ca)?],
        (None, None) => Vec::new(),
    };
    Ok(issued.into_iter().map(|issued| issued.certificate_pem).collect())
}

/// Writes the identifying certificate last, so that an interrupted renewal is still due.
fn install(leaves: &[Leaf], successors: &[String], from: Issuer) -> Outcome<Renewed> {
    if let [signing, tls] = leaves {
        replaced::keep_tls(signing, &tls.slot.certificate)?;
    }
    for (leaf, successor) in leaves.iter().zip(successors).rev() {
        if leaf.slot.usage == Usage::Signing {
            replaced::keep(leaf)?;
        }
        tls_pairs::write_public(&leaf.slot.certificate, successor)?;
    }
    let unix_s = successors.iter().map(|pem| until(pem)).min().unwrap_or_default();
    Ok(Renewed { unix_s, from })
}
