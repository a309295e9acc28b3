//! An organisation's roots and orderer certificates in the configuration of its channels and circles.

use std::time::{Duration, Instant};

use bytes::Bytes;
use carecord_proto::common::ConfigGroup;
use carecord_proto::etcdraft::Consenter;
use carecord_proto::msp::FabricMspConfig;

use crate::admin::configuring::{self, Change, Current, Proposal, msps};
use crate::admin::trusted_roots::record::{Record, Roots, contains};
use crate::base::certificates::Certificate;
use crate::codes::Code;
use crate::consortium::renewal;
use crate::error::{Failure, Outcome};
use crate::host::verdict::maintained_channels;
use crate::session::Session;
use crate::state::host::address_of;
use crate::state::{ChannelEntry, NodeEntry, UserEntry};

const TIMEOUT: Duration = Duration::from_secs(60);

/// One channel, as the organisation's administrator sees it.
pub(super) struct Channel<'a> {
    session: &'a Session,
    entry: &'a ChannelEntry,
    admin: &'a UserEntry,
    current: Current,
}

impl<'a> Channel<'a> {
    /// Reads every channel that the organisation is a member of, or orders.
    pub(super) async fn all(session: &'a Session, organisation: &str) -> Outcome<Vec<Self>> {
        let (admin, mut all) = (session.file().admin(organisation)?, Vec::new());
        for entry in maintained_channels(session).await {
            if renewal::is_on(session, entry, organisation) {
                let current = Box::pin(configuring::current(session, entry, admin)).await?;
                all.push(Self { session, entry, admin, current });
            }
        }
        Ok(all)
    }

    /// The organisation's definitions.
    fn msps(&self) -> impl Iterator<Item = FabricMspConfig> {
        msps::all(&self.current.bundle).into_iter().filter(|it| it.name == self.admin.msp_id)
    }

    pub(super) fn has_reached(&self, record: &Record) -> bool {
        self.msps().all(|it| record.is_reached(&it.root_certs))
    }

    /// Refuses a definition with parts that a rotation of `known` would invalidate or drop.
    pub(super) fn check(&self, known: &Roots) -> Outcome<()> {
        let is_plain = |msp: FabricMspConfig| {
            msps::has_only_roots(&msp)
                && msp.root_certs.iter().all(|it| contains(&known.signing, it))
                && msp.tls_root_certs.iter().all(|it| contains(&known.tls, it))
        };
        if self.msps().all(is_plain) {
            return Ok(());
        }
        let cause = "the organisation's MSP has other roots, intermediate CAs, administrator certificates or OU identifiers";
        Err(self
            .failure(cause)
            .hint("such an MSP is rotated by hand, with `carecord channel config`"))
    }

    /// Lists the roots of the record's phase, and waits until the directory's nodes have that configuration. CRLs are kept.
    pub(super) async fn publish(&mut self, record: &Record) -> Outcome<()> {
        if !self.has_reached(record) {
            let roots = &record.trusted();
            let organisation = &self.admin.organisation;
            self.change(|root| {
                msps::edit(root, organisation, |msp| {
                    put_roots(msp, roots);
                    Ok(())
                })
            })
            .await?;
        }
        // A peer that starts with an empty ledger takes the orderers' TLS roots from this copy.
        configuring::keep(&self.entry.genesis_file, &self.current)?;
        crate::base::connection_profile::refresh(self.session.dir())?;
        let deadline = Instant::now() + TIMEOUT;
        for node in self.nodes() {
            configuring::settled(
                self.session,
                node,
                &self.entry.name,
                self.current.number,
                deadline,
            )
            .await?;
        }
        Ok(())
    }

    /// Lists the current certificate of each orderer that is still listed with one from `old`.
    ///
    /// On several hosts the other members must sign too. The next update is then returned, and not submitted.
    pub(super) async fn relist_orderers(
        &mut self,
        old: &Roots,
    ) -> Outcome<Option<(Current, Proposal)>> {
        let raft = self.current.bundle.orderer().and_then(|it| it.raft()).unwrap_or_default();
        for consenter in raft.consenters {
            if !Certificate::of_pem(&consenter.server_tls_cert).iter().any(|it| old.issued(it)) {
                continue;
            }
            let certificate = self.certificate_of(&consenter)?;
            let listed = [consenter.client_tls_cert.to_vec(), consenter.server_tls_cert.to_vec()];
            let edit = |root: &mut ConfigGroup| renewal::exchange(root, &listed, &certificate);
            if self.session.file().is_host() {
                let proposal = Proposal {
                    channel: self.entry.name.clone(),
                    title: format!(
                        "the orderer of {} has a certificate from its new root",
                        self.admin.organisation
                    ),
                    update: configuring::edited(&self.current, edit)?,
                    signatures: Vec::new(),
                };
                return Ok(Some((self.current.clone(), proposal)));
            }
            renewal::wait_for_orderers(self.session, self.entry).await?;
            self.change(edit).await?;
        }
        Ok(None)
    }

    fn certificate_of(&self, consenter: &Consenter) -> Outcome<Bytes> {
        let address = address_of(consenter);
        let node =
            self.session.file().nodes_of("orderer").find(|it| it.consenter_address() == address);
        let node = node.ok_or_else(|| {
            self.failure(&format!("the orderer at {address} is listed with a certificate from the old root, and is not in this directory"))
                .hint("list its new certificate with `carecord channel config`, or remove it from the channel")
        })?;
        Ok(configuring::consenters::consenter(node)?.server_tls_cert)
    }

    async fn change(&mut self, edit: impl Fn(&mut ConfigGroup) -> Outcome<()>) -> Outcome<()> {
        let mut signers = vec![self.admin];
        if !self.session.file().is_host() {
            // A change of consenters needs a majority of the organisations that order.
            signers.extend(
                renewal::ordering_administrators(self.session, self.entry)?
                    .into_iter()
                    .filter(|it| *it != self.admin),
            );
        }
        let nodes = self.nodes();
        let change = Change {
            channel: &self.entry.name,
            signers: &signers,
            nodes: &nodes,
            patience: TIMEOUT,
            force: false,
        };
        crate::consortium::reconfiguration::change_or_retry(self.session, &change, edit).await?;
        self.current = Box::pin(configuring::current(self.session, self.entry, self.admin)).await?;
        Ok(())
    }

    fn nodes(&self) -> Vec<&'a NodeEntry> {
        configuring::nodes_of(self.session, self.entry)
    }

    fn failure(&self, cause: &str) -> Failure {
        Failure::new(Code::Renew, cause).at(format!("channel {}", self.entry.name))
    }
}

fn put_roots(msp: &mut FabricMspConfig, roots: &Roots) {
    msp.root_certs = roots.signing.iter().cloned().map(Bytes::from).collect();
    msp.tls_root_certs = roots.tls.iter().cloned().map(Bytes::from).collect();
    // A NodeOU names one root, or none to accept all of them.
    let certifier = match &msp.root_certs[..] {
        [only] => only.clone(),
        _ => Bytes::new(),
    };
    let Some(ous) = &mut msp.fabric_node_ous else { return };
    let roles = [
        &mut ous.client_ou_identifier,
        &mut ous.peer_ou_identifier,
        &mut ous.admin_ou_identifier,
        &mut ous.orderer_ou_identifier,
    ];
    for role in roles.into_iter().flatten() {
        role.certificate = certifier.clone();
    }
}
