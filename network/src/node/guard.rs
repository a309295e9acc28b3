//! Which certificates a node may show and sign with: the same rules at its start and when it reads its files again.

use std::path::PathBuf;

use carecord_channel::policy::dsl;
use carecord_comm::TlsIdentity;
use carecord_msp::{Msp, MspVersion, Signer, SigningIdentity, keystore};
use carecord_proto::common::msp_role::MspRoleType;

use super::files::unusable;
use crate::base::certificates::Certificate;
use crate::base::node_config::NodeConfig;
use crate::clock::{moment, now_unix_s};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::read_credential;

/// Where an MSP folder has the CAs of its organisation's TLS certificates.
const TLS_CAS: [&str; 2] = ["tlscacerts", "tlsintermediatecerts"];

impl NodeConfig {
    /// Refuses a TLS certificate that is not alive, that is not of the node's own organisation, or that names no host.
    pub(super) fn judge_tls(&self, identity: &TlsIdentity) -> Outcome<()> {
        let refused = |cause: String| {
            Failure::new(Code::Certificate, cause).at(self.tls.certificate.display()).hint(format!(
                "restore the node's own certificate and key, or issue new ones: `carecord cert renew --node {}`. If the certificates of the whole directory have expired, run `carecord cert recover`",
                self.name
            ))
        };
        let own = shown(identity).ok_or_else(|| refused("this is not a certificate".to_owned()))?;
        let at = self.alive_at(own.not_before_unix_s, own.not_after_unix_s).map_err(refused)?;
        let (cas, issuer) = (self.own_tls_cas()?, &own.issuer);
        if !cas.is_empty() {
            identity.check(&cas, u64::try_from(at).unwrap_or_default()).map_err(|error| {
                let msp = self.msp_dir.display();
                refused(format!(
                    "the certificate was not issued by a TLS CA of {msp}. Its issuer is {issuer} ({error})"
                ))
            })?;
        }
        match own.hosts.is_empty() {
            true => {
                Err(refused("the certificate names no host, so no client accepts it".to_owned()))
            }
            false => Ok(()),
        }
    }

    /// Refuses to exchange a certificate that has the node's name for one that has not: that is a neighbour's.
    pub(super) fn judge_successor(&self, old: &TlsIdentity, new: &TlsIdentity) -> Outcome<()> {
        let is_own = |host: &String| host.split('.').next() == Some(&self.name);
        let (old, new) = (hosts(old), hosts(new));
        if new.iter().any(is_own) || !old.iter().any(is_own) {
            return Ok(());
        }
        let cause = format!("the certificate is for {}, not for {}", new.join(", "), self.name);
        Err(Failure::new(Code::Certificate, cause).at(self.tls.certificate.display()))
    }

    /// The signer of the MSP folder, if it is a living identity of that MSP, and no person's.
    pub(crate) fn judged_signer(&self) -> Outcome<(SigningIdentity, Msp)> {
        let refused = |error: &dyn std::fmt::Display| unusable(&self.msp_dir, error);
        let signer = crate::base::hsm::retrying(|| {
            keystore::load_signing_identity(&self.msp_dir, &self.msp_id)
        });
        let signer = signer.map_err(|error| refused(&error))?;
        let msp = keystore::load_msp_config(&self.msp_dir, &self.msp_id)
            .and_then(|msp| Msp::new(&msp, MspVersion::V3_0))
            .map_err(|error| refused(&error))?;
        let judged = msp.identity(&signer.serialized()).map_err(|error| refused(&error))?;
        judged.validate().map_err(|error| refused(&error))?;
        self.alive_at(judged.not_before(), judged.expires_at()).map_err(|cause| refused(&cause))?;
        let is = |role| judged.satisfies(&dsl::role(&self.msp_id, role)).is_ok();
        // Without units for roles an MSP tells no node from a person, and a node may be named as its administrator.
        let has_roles = judged.ous().iter().any(|unit| unit.name == "admin");
        if is(MspRoleType::Client) || has_roles && is(MspRoleType::Admin) {
            return Err(refused(&"the signing certificate belongs to a user, not to a node"));
        }
        Ok((signer, msp))
    }

    /// The names of the TLS certificate in the node's file, if its own organisation has issued that, however long ago.
    pub(crate) fn own_hosts(&self) -> Option<Vec<String>> {
        let identity = self.tls.identity().ok()?;
        let own = shown(&identity)?;
        let last = u64::try_from(own.not_after_unix_s).ok()?;
        identity.check(&self.own_tls_cas().ok()?, last).ok().map(|()| own.hosts)
    }

    /// The TLS CAs of the node's organisation; if its MSP folder names none, all that the node trusts.
    pub(super) fn own_tls_cas(&self) -> Outcome<Vec<Vec<u8>>> {
        match self.tls_ca_files().as_slice() {
            [] => self.tls.root_texts(),
            files => files.iter().map(|file| read_credential(file)).collect(),
        }
    }

    pub(super) fn tls_ca_files(&self) -> Vec<PathBuf> {
        let lists = TLS_CAS.iter().flat_map(|name| carecord_files::list(&self.msp_dir.join(name)));
        let mut files = Vec::from_iter(lists.flatten().filter(|path| path.is_file()));
        files.sort();
        files
    }

    /// Now, or the time to which the node's clock is put back, if a certificate lives then.
    fn alive_at(&self, first: i64, last: i64) -> Result<i64, String> {
        let now = now_unix_s();
        let shifted = now.saturating_sub_unsigned(self.handshake_time_shift_s);
        [now, shifted].into_iter().find(|at| (first..=last).contains(at)).ok_or_else(|| {
            match now < first {
                true => {
                    format!("the certificate is not valid yet: it is valid from {}", moment(first))
                }
                false => {
                    format!("the certificate has expired: it was valid until {}", moment(last))
                }
            }
        })
    }
}

/// The certificate that a node shows.
pub(super) fn shown(identity: &TlsIdentity) -> Option<Certificate> {
    Certificate::of_der(&identity.leaf_der())
}

pub(super) fn hosts(identity: &TlsIdentity) -> Vec<String> {
    shown(identity).map(|own| own.hosts).unwrap_or_default()
}
