//! An organisation's CAs: the certificates that its channel lists, and their keys if the source has them.

use std::path::Path;

use bytes::Bytes;
use carecord_ca::layout::OrganisationFolder;
use carecord_ca::{Authority, Organisation, sealed_key};
use carecord_channel::Bundle;
use carecord_proto::msp::{FabricMspConfig, MspConfig};
use prost::Message;
use zeroize::Zeroizing;

use super::plan::HostPlan;
use super::{failure, files};
use crate::admin::ca_client::failure as ca_failure;
use crate::error::Outcome;
use crate::host::bringup::ca_passphrase;
use crate::state::{replace_file, replace_secret};

pub(super) struct Authorities {
    /// The organisation's name in the channel configuration.
    pub(super) name: String,
    msp: FabricMspConfig,
    /// Both root CAs with their keys.
    pub(super) issuer: Option<Organisation>,
}

impl Authorities {
    pub(super) fn read(plan: &HostPlan, domain: &str, bundle: &Bundle) -> Outcome<Self> {
        let (name, msp) = listed(bundle, &plan.msp_id)
            .ok_or_else(|| failure::plan(format!("the channel does not list {}", plan.msp_id)))?;
        let beside = plan.crypto.iter().flat_map(|dir| [dir.join("ca"), dir.join("tlsca")]);
        let mut keys = Zeroizing::new(Vec::new());
        for dir in beside.chain(plan.ca_keys.iter().cloned()) {
            keys.extend(files::read_all(&dir)?);
        }
        let both = with_key(&msp.root_certs, &keys).zip(with_key(&msp.tls_root_certs, &keys));
        let issuer = both
            .filter(|_| accepts_our_certificates(&msp))
            .map(|(ca, tls)| Organisation::from_authorities(domain, ca, tls));
        if issuer.is_none() && !plan.ca_keys.is_empty() {
            let cause = "`ca_keys` needs the keys of both the root CA and the TLS root CA, and an MSP with the standard NodeOUs and without intermediate CAs or admincerts";
            return Err(failure::plan(cause).at(&plan.msp_id));
        }
        Ok(Self { name, msp, issuer })
    }

    /// The TLS root and intermediate certificates.
    pub(super) fn tls_cas(&self) -> Vec<Vec<u8>> {
        let all = self.msp.tls_root_certs.iter().chain(&self.msp.tls_intermediate_certs);
        all.map(|pem| pem.to_vec()).collect()
    }

    pub(super) fn write(&self, folder: &OrganisationFolder) -> Outcome<()> {
        let roots = self.msp.root_certs.iter().map(|pem| pem.to_vec()).collect();
        let bundles =
            [(folder.ca_certificate(), roots), (folder.tls_ca_certificate(), self.tls_cas())];
        let issuer = self.issuer.as_ref();
        let active = [issuer.map(Organisation::ca), issuer.map(Organisation::tls_ca)];
        for (((path, mut pems), ca), keys) in
            bundles.into_iter().zip(active).zip(folder.root_keys())
        {
            if let Some(ca) = ca {
                // The first certificate of a bundle is the one that issues.
                pems.sort_by_key(|pem| pem.as_slice() != ca.certificate_pem().as_bytes());
                let sealed = ca_passphrase().map(|it| sealed_key::seal(ca.key_pem(), &it));
                let sealed = sealed.transpose().map_err(ca_failure)?;
                replace_secret(
                    &keys.active,
                    sealed.as_deref().unwrap_or_else(|| ca.key_pem()).as_bytes(),
                )?;
            }
            replace_file(&path, &pems.join(&b'\n'))?;
        }
        Ok(())
    }

    /// Gives an MSP directory the TLS CAs, which Fabric CA's client does not put there.
    pub(super) fn write_tls_cas(&self, msp: &Path, domain: &str) -> Outcome<()> {
        let (roots, intermediates) = (&self.msp.tls_root_certs, &self.msp.tls_intermediate_certs);
        for (dir, pems) in [("tlscacerts", roots), ("tlsintermediatecerts", intermediates)] {
            for (position, pem) in pems.iter().enumerate() {
                let suffix = if position == 0 { String::new() } else { position.to_string() };
                replace_file(&msp.join(dir).join(format!("tlsca{suffix}.{domain}-cert.pem")), pem)?;
            }
        }
        Ok(())
    }
}

/// The organisation's name and MSP in a configuration.
fn listed(bundle: &Bundle, msp_id: &str) -> Option<(String, FabricMspConfig)> {
    let root = bundle.config().channel_group.as_ref()?;
    let sections = ["Application", "Orderer"].into_iter().filter_map(|it| root.groups.get(it));
    sections.flat_map(|section| &section.groups).find_map(|(name, group)| {
        let msp = MspConfig::decode(group.values.get("MSP")?.value.clone()).ok()?;
        let msp = FabricMspConfig::decode(msp.config).ok()?;
        (msp.name == msp_id).then(|| (name.clone(), msp))
    })
}

/// Carecord issues with root CAs and the standard NodeOUs. In any other MSP a renewal could cost an identity its role.
fn accepts_our_certificates(msp: &FabricMspConfig) -> bool {
    let ous = msp.fabric_node_ous.clone().unwrap_or_default();
    let roles = [
        (ous.client_ou_identifier, "client"),
        (ous.peer_ou_identifier, "peer"),
        (ous.admin_ou_identifier, "admin"),
        (ous.orderer_ou_identifier, "orderer"),
    ];
    ous.enable
        && roles
            .into_iter()
            .all(|(ou, name)| ou.is_none_or(|it| it.organizational_unit_identifier == name))
        && [&msp.intermediate_certs, &msp.tls_intermediate_certs, &msp.admins]
            .iter()
            .all(|it| it.is_empty())
        && msp.organizational_unit_identifiers.is_empty()
}

fn with_key(roots: &[Bytes], keys: &[Vec<u8>]) -> Option<Authority> {
    let mut pairs = roots.iter().flat_map(|root| keys.iter().map(move |key| (root, key)));
    pairs.find_map(|(root, key)| {
        Authority::load("CA", std::str::from_utf8(root).ok()?, std::str::from_utf8(key).ok()?).ok()
    })
}
