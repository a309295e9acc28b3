//! Two holders exchange the spare shares of a version before it is committed (decision 83).
//!
//! Both shares are needed, so a vault that is lost just after the commit would otherwise leave a record that never opens.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use carecord_health::homes::vault_key;
use carecord_health::ids::{Id, MspId};
use carecord_proto::carecord::vault::{
    ComparedRecord, RecordDifference, SealedPart, SharePart, SpareShare, Wrap,
};
use prost::Message;
use rocksdb::WriteBatch;
use tonic::{Code, Status};

use super::holding::tag;
use crate::limits::{COPY_TRIES, PENDING_WRAPS_MAX};
use crate::pacing::pause_before;
use crate::replication::Lane;
use crate::requests::id;
use crate::service::Inner;
use crate::wraps::range;
use crate::{Error, VaultService};

/// A version whose key shares a client has stored before its commit.
#[derive(Clone)]
pub(crate) struct PendingVersion {
    pub(crate) channel: String,
    pub(crate) record: Id,
    pub(crate) data_key: Id,
}

/// The database key and the share of each row, by its tag.
type Shares = BTreeMap<u64, (String, Wrap)>;

/// Whether the two vaults must reach the same block height for a request. An uncommitted version is in no block.
pub(super) fn needs_same_height(records: &[ComparedRecord]) -> bool {
    records.iter().any(|it| it.pending_data_key.is_empty())
}

impl VaultService {
    /// Collects the partner's spare shares. It fails if the partner does not answer, so that the client does not commit.
    pub(crate) async fn protect_pending(&self, version: PendingVersion) -> Result<(), Status> {
        let Some(partner) = self.0.partner_on(&version.channel) else { return Ok(()) };
        let asked = [ComparedRecord {
            record_id: version.record.to_string(),
            pending_data_key: version.data_key.to_string(),
            ..ComparedRecord::default()
        }];
        // The client's request to the partner may still be on its way.
        for attempt in 0..COPY_TRIES {
            pause_before(attempt).await;
            let answer = match self.ask_holder(&version.channel, &partner, &asked).await {
                Ok(mut answers) => answers.pop().unwrap_or_default(),
                // A vault of 0.3.0 has no spare shares.
                Err(status) if status.code() == Code::Unimplemented => break,
                Err(status) => {
                    let cause = format!("the vault of {partner} is needed: {}", status.message());
                    return Err(Error::Unprotected(cause).into());
                }
            };
            if answer.is_shared {
                self.blocking(move |it| it.keep_spares(&version, &partner, answer.sealed)).await?;
                self.wait_for_replicas(Lane::Keys).await;
                break;
            }
        }
        Ok(())
    }
}

impl Inner {
    /// This vault's shares of a version, encrypted to its own key. The caller can never read them.
    pub(super) fn pending_spares(
        &self,
        channel: &str,
        caller: &MspId,
        asked: &ComparedRecord,
    ) -> Result<RecordDifference, Error> {
        if self.partner_on(channel).as_ref() != Some(caller) {
            return Ok(RecordDifference::default());
        }
        let (record, data_key) =
            (id(asked.record_id.clone())?, id(asked.pending_data_key.clone())?);
        let version = PendingVersion { channel: channel.to_owned(), record, data_key };
        let (own, shares) = (self.organisation()?, self.pending_shares(&version)?);
        let seal = |(tag, (_, share)): (u64, (String, Wrap))| {
            let part = SharePart {
                record_id: asked.record_id.clone(),
                wrap: Some(share),
                ..SharePart::default()
            };
            Some((tag, self.sealed((channel, &version.record, tag), &part, &own)?))
        };
        Ok(RecordDifference {
            is_shared: !shares.is_empty(),
            sealed: shares.into_iter().filter_map(seal).collect(),
            ..RecordDifference::default()
        })
    }

    fn keep_spares(
        &self,
        version: &PendingVersion,
        partner: &MspId,
        mut sealed: BTreeMap<u64, SealedPart>,
    ) -> Result<(), Error> {
        let Some(holder_key) = vault_key(&self.state(&version.channel), partner) else {
            return Ok(());
        };
        let shares = self.pending_shares(version)?;
        let (_writing, mut batch) = (self.store.writing(), WriteBatch::default());
        for (tag, (key, share)) in shares {
            let Some(part) = sealed.remove(&tag) else { continue };
            let spare = SpareShare {
                holder: partner.to_string(),
                parts: vec![part],
                holder_key: holder_key.clone().into(),
            };
            self.store.set_spare((&key, &share.encode_to_vec()), Some(spare), &mut batch)?;
        }
        self.store.write(batch)
    }

    /// The only other organisation of a channel, if it has registered its vault's key.
    fn partner_on(&self, channel: &str) -> Option<MspId> {
        // A home channel has three holders, also while a new witness's peer is not known yet.
        if carecord_health::home::parent(channel).is_some() {
            return None;
        }
        let mut others =
            BTreeSet::from_iter(self.neighbours(channel).into_iter().map(|it| it.msp_id));
        others.remove(self.ledger.signer().msp_id());
        let partner = MspId::new(others.pop_first().filter(|_| others.is_empty())?)?;
        vault_key(&self.state(channel), &partner).map(|_| partner)
    }

    fn pending_shares(
        &self,
        PendingVersion { channel, record, data_key }: &PendingVersion,
    ) -> Result<Shares, Error> {
        let mut shares = Shares::new();
        self.store.each(&format!("{}{data_key}/", range(channel, record)), |key, value| {
            let wrap = Wrap::decode(value).map_err(|_| Error::Damaged)?;
            if wrap.share != 0 {
                shares.insert(tag(data_key, &wrap.recipient_kid), (key.to_owned(), wrap));
            }
            Ok(if shares.len() < PENDING_WRAPS_MAX {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            })
        })?;
        Ok(shares)
    }
}
