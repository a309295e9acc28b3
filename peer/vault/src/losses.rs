//! Acknowledged losses: data keys and ciphertexts that no vault can supply any more (decision 96).
//!
//! A comparison finds that a part of a record is lost. Once that is acknowledged, the part no longer counts as short or damaged,
//! and readers are told.
//!
//! Invariant: a vault stores an acknowledgement only for a part that its own comparison has just found lost, and deletes it when
//! the part is back. Nobody can therefore silence a shortage that can be repaired, or a later loss.

mod requests;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::path::Path;

use carecord_health::access;
use carecord_health::ids::{ContentId, Id};
use carecord_health::model::{Record, RecordStatus};
use carecord_proto::carecord::vault::{Acknowledgement, Loss};
use prost::Message;
use rocksdb::WriteBatch;
use tonic::Status;

use crate::copies::Kept;
use crate::limits::RECORDS_PER_COMPARISON;
use crate::recovery::reconcile::Report;
use crate::service::Inner;
use crate::{Error, Store, VaultService};

const PREFIX: &str = "g/";

/// A data key or a ciphertext of a record.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Part {
    pub(crate) record: Id,
    /// The id of the data key, or the content id.
    id: String,
}

pub(crate) type Acknowledgements = BTreeMap<Part, Acknowledgement>;

impl Part {
    /// The key of the current version.
    pub(crate) fn data_key(record: &Record) -> Self {
        Self { record: record.id.clone(), id: record.data_key.to_string() }
    }

    pub(crate) fn content(kept: &Kept) -> Self {
        Self { record: kept.record.clone(), id: kept.cid.to_string() }
    }

    /// `None` for a data key.
    pub(crate) fn content_id(&self) -> Option<ContentId> {
        ContentId::new(self.id.as_str())
    }

    pub(crate) fn key(&self, channel: &str) -> String {
        format!("{PREFIX}{channel}/{}/{}", self.record, self.id)
    }

    fn parse(key: &str) -> Option<Self> {
        let (record, id) = key.strip_prefix(PREFIX)?.split_once('/')?.1.split_once('/')?;
        Some(Self { record: Id::new(record)?, id: id.to_owned() })
    }

    fn loss(self, acknowledgement: Option<Acknowledgement>) -> Loss {
        Loss { record_id: self.record.to_string(), part: self.id, acknowledgement }
    }
}

impl VaultService {
    /// Ends a comparison. Deletes the acknowledgements of parts that are back, and looks for those of the parts that are lost.
    pub(crate) async fn settle_losses(&self, channel: &str, report: &Report) -> Result<(), Status> {
        let mut obsolete = Vec::from_iter(report.acknowledged.keys().cloned());
        obsolete.retain(|part| !report.lost.contains(part));
        let mut unacknowledged = report.lost.clone();
        unacknowledged.retain(|part| !report.acknowledged.contains_key(part));
        if obsolete.is_empty() && unacknowledged.is_empty() {
            return Ok(());
        }
        let mut found = self.acknowledged_elsewhere(channel, &unacknowledged).await;
        let channel = channel.to_owned();
        self.blocking(move |inner| {
            for part in unacknowledged {
                if inner.is_retracted(&channel, &part.record) {
                    let reason = "the record is retracted".to_owned();
                    let by_ledger = Acknowledgement { by: String::new(), at: inner.now(), reason };
                    found.entry(part).or_insert(by_ledger);
                }
            }
            inner.acknowledge(&channel, &found)?;
            inner.store.delete_acknowledgements(&channel, &obsolete)
        })
        .await
    }
}

impl Inner {
    /// Those of the records whose current version is acknowledged as lost.
    pub(crate) fn lost_for_readers(
        &self,
        channel: &str,
        records: &[Id],
    ) -> Result<Vec<String>, Error> {
        let mut lost = Vec::new();
        // Nearly every channel has none, and every list of titles asks.
        if self.store.acknowledged_after(channel, None)?.is_empty() {
            return Ok(lost);
        }
        for part in self.store.acknowledgements(channel, records)?.into_keys() {
            let is_current = |record: Record| {
                part.id == record.data_key.as_str() || part.id == record.cid.as_str()
            };
            if access::record(&self.state(channel), &part.record).is_some_and(is_current) {
                lost.push(part.record.to_string());
            }
        }
        lost.dedup();
        Ok(lost)
    }

    /// Whoever retracts or withdraws a record says that care must not rely on it, so its loss needs no operator.
    fn is_retracted(&self, channel: &str, record: &Id) -> bool {
        let record = access::record(&self.state(channel), record);
        record.is_some_and(|record| record.status != RecordStatus::Active)
    }

    fn acknowledge(&self, channel: &str, losses: &Acknowledgements) -> Result<(), Error> {
        if losses.is_empty() {
            return Ok(());
        }
        let mut batch = WriteBatch::default();
        for (part, acknowledgement) in losses {
            batch.put(part.key(channel), acknowledgement.encode_to_vec());
        }
        self.store.write(batch)?;
        for part in losses.keys() {
            tracing::warn!(channel, record = %part.record, "the loss of a record is acknowledged");
            self.agenda.forget_attempts(channel, &part.record);
            if let Some(cid) = part.content_id() {
                self.note_damage(&cid, false);
            }
        }
        Ok(())
    }
}

/// Whether the vault's `database` has an acknowledgement for this ciphertext. The vault may be stopped, and no file is changed.
pub fn is_acknowledged_content(database: &Path, content_id: &str) -> Result<bool, Error> {
    for row in crate::verify::open_to_read(database)?.prefix_iterator(PREFIX) {
        let (key, _) = row?;
        let Some(part) = Part::parse(&String::from_utf8_lossy(&key)) else { break };
        if part.id == content_id {
            return Ok(true);
        }
    }
    Ok(false)
}

impl Store {
    /// Whether a ciphertext is acknowledged as lost. If that cannot be read, it is not.
    pub(crate) fn is_acknowledged(&self, kept: &Kept) -> bool {
        self.has(&Part::content(kept).key(&kept.channel)).unwrap_or(false)
    }

    pub(crate) fn acknowledgements(
        &self,
        channel: &str,
        records: &[Id],
    ) -> Result<Acknowledgements, Error> {
        let mut found = Acknowledgements::new();
        for record in records {
            self.each(&format!("{PREFIX}{channel}/{record}/"), |key, value| {
                let acknowledgement = Acknowledgement::decode(value).map_err(|_| Error::Damaged)?;
                found.insert(Part::parse(key).ok_or(Error::Damaged)?, acknowledgement);
                Ok(ControlFlow::Continue(()))
            })?;
        }
        Ok(found)
    }

    /// The next page of the records that have an acknowledged loss.
    pub(crate) fn acknowledged_after(
        &self,
        channel: &str,
        after: Option<&Id>,
    ) -> Result<BTreeSet<Id>, Error> {
        let prefix = format!("{PREFIX}{channel}/");
        // '0' follows '/'.
        let from = after.map_or_else(|| prefix.clone(), |record| format!("{prefix}{record}0"));
        let mut records = BTreeSet::new();
        self.each_from(&prefix, &from, &mut |key, _| {
            records.insert(Part::parse(key).ok_or(Error::Damaged)?.record);
            let is_full = records.len() == RECORDS_PER_COMPARISON;
            Ok(if is_full { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        Ok(records)
    }

    fn delete_acknowledgements(&self, channel: &str, parts: &[Part]) -> Result<(), Error> {
        let mut batch = WriteBatch::default();
        for part in parts {
            tracing::info!(channel, record = %part.record, "an acknowledged loss no longer applies");
            batch.delete(part.key(channel));
        }
        if batch.is_empty() { Ok(()) } else { self.write(batch) }
    }
}
