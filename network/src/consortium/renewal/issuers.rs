//! An organisation's root CAs, and which of the certificates under them are due.

use std::path::Path;

use carecord_proto::msp::{FabricMspConfig, MspConfig};
use prost::Message;

use super::leaf::{Leaf, Usage};
use super::{Holder, folder_of};
use crate::base::certificates::Certificate;
use crate::base::certificates::renewal_date;
use crate::error::Outcome;
use crate::session::Session;
use crate::state::host::newest_kept;
use crate::state::{OrganisationEntry, read_credential};

/// The roots of one organisation.
pub(super) struct Issuers {
    signing: Roots,
    tls: Roots,
}

/// Root certificates (DER) for one usage.
#[derive(Default)]
struct Roots {
    listed: Vec<Vec<u8>>,
    /// The root that signs new certificates, if that is known. Any other root is being retired.
    active: Option<Vec<u8>>,
}

impl Issuers {
    pub(super) fn of(session: &Session, organisation: &OrganisationEntry) -> Self {
        let mut signing = Roots::in_directory(&organisation.msp_dir.join("cacerts"));
        let mut tls = Roots::in_directory(&organisation.msp_dir.join("tlscacerts"));
        if let Some(msp) = channel_msp(session, &organisation.name) {
            msp.root_certs.iter().rev().for_each(|root| signing.activate(root));
            msp.tls_root_certs.iter().rev().for_each(|root| tls.activate(root));
        }
        if let Ok(folder) = folder_of(session, &organisation.name) {
            signing.activate(&read_credential(&folder.ca_certificate()).unwrap_or_default());
            tls.activate(&read_credential(&folder.tls_ca_certificate()).unwrap_or_default());
        }
        Self { signing, tls }
    }

    /// The holder, if one of its certificates is due. Certificates of other CAs are left out.
    pub(super) fn due(&self, holder: &Holder, now: i64) -> Outcome<Option<Holder>> {
        let leaves = holder.leaves()?;
        let is_ours = |leaf: &&Leaf| self.roots(leaf).issuer(leaf).is_some();
        let is_due = leaves.iter().any(|leaf| self.roots(leaf).is_due(leaf, now))
            && leaves.first().is_some_and(|identity| {
                is_ours(&identity) && renewal_date::is_renewable(&identity.certificate, now)
            });
        let slots = leaves.iter().filter(is_ours).map(|leaf| leaf.slot.clone());
        Ok(is_due.then(|| Holder { slots: slots.collect(), ..holder.clone() }))
    }

    fn roots(&self, leaf: &Leaf) -> &Roots {
        match leaf.slot.usage {
            Usage::Signing => &self.signing,
            Usage::Tls => &self.tls,
        }
    }
}

impl Roots {
    fn in_directory(directory: &Path) -> Self {
        let mut roots = Self::default();
        for path in carecord_files::list(directory).unwrap_or_default() {
            roots.add(&read_credential(&path).unwrap_or_default());
        }
        roots
    }

    fn add(&mut self, text: &[u8]) {
        let blocks = pem::parse_many(text).unwrap_or_default();
        self.listed.extend(blocks.into_iter().map(pem::Pem::into_contents));
        self.listed.sort();
        self.listed.dedup();
    }

    /// Adds a bundle of roots whose first one is active.
    fn activate(&mut self, text: &[u8]) {
        self.add(text);
        self.active =
            pem::parse(text).ok().map(pem::Pem::into_contents).or_else(|| self.active.take());
    }

    fn issuer(&self, leaf: &Leaf) -> Option<&Vec<u8>> {
        self.active.iter().chain(&self.listed).find(|root| leaf.is_issued_by(root))
    }

    fn is_due(&self, leaf: &Leaf, now: i64) -> bool {
        let certificate = &leaf.certificate;
        let is_old = now >= renewal_date::renews_at(certificate);
        if !renewal_date::is_renewable(certificate, now) || (!is_old && self.listed.len() < 2) {
            return false;
        }
        self.issuer(leaf).is_some_and(|issuer| {
            let is_retiring = self.active.as_ref().is_some_and(|active| active != issuer);
            // No certificate outlasts its root, so a successor may gain nothing.
            let can_extend = Certificate::of_der(issuer)
                .is_some_and(|root| root.not_after_unix_s > certificate.not_after_unix_s);
            is_retiring || (is_old && can_extend)
        })
    }
}

/// The organisation's MSP as a host last saw it on its main channel. A user's own machine learns of new roots by this.
fn channel_msp(session: &Session, organisation: &str) -> Option<FabricMspConfig> {
    let channel = session.file().channels.first().filter(|_| session.file().is_host())?;
    let (_, bundle) = newest_kept(&channel.genesis_file).ok()?;
    let mut sections = bundle.config().channel_group.as_ref()?.groups.values();
    let msp = sections.find_map(|section| section.groups.get(organisation)?.values.get("MSP"))?;
    FabricMspConfig::decode(MspConfig::decode(msp.value.clone()).ok()?.config).ok()
}
