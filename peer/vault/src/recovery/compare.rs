//! The answering side of a comparison. It reads rows, and writes none.

use std::collections::{BTreeMap, HashSet};

use carecord_health::ids::MspId;
use carecord_proto::carecord::vault::{
    CompareHeader, CompareResponse, ComparedRecord, OfferedRow, RecordDifference, SealedPart,
    ShareGeneration, SignedRequest,
};
use prost::Message;
use tonic::Status;

use super::agenda::Need;
use super::generations::reaches;
use super::holding::{Holding, Row};
use super::pending::needs_same_height;
use crate::caller::Verified;
use crate::limits::{BYTES_PER_COMPARISON, WRAPS_PER_REQUEST};
use crate::requests::id;
use crate::service::Inner;
use crate::{Error, VaultService};

/// One record, as this vault and the calling holder compare it.
struct Comparison<'a> {
    vault: &'a Inner,
    channel: &'a str,
    caller: &'a MspId,
    holding: Holding,
    rows: Vec<Row>,
}

impl VaultService {
    pub(super) async fn answer_comparison(
        &self,
        signed: SignedRequest,
    ) -> Result<CompareResponse, Status> {
        let Verified::<CompareHeader> { header, msp_id, is_peer, .. } =
            self.blocking(move |inner| inner.verify(&signed)).await?;
        let caller = MspId::new(msp_id).filter(|_| is_peer).ok_or(Error::Denied)?;
        if header.records.len() > WRAPS_PER_REQUEST {
            return Err(Error::TooManyWraps.into());
        }
        if needs_same_height(&header.records) {
            self.reach_height(&header.channel_id, header.height).await?;
        }
        self.blocking(move |inner| inner.differences(&caller, &header)).await
    }
}

impl Inner {
    fn differences(&self, caller: &MspId, asked: &CompareHeader) -> Result<CompareResponse, Error> {
        let (channel, mut records, mut bytes) = (asked.channel_id.as_str(), Vec::new(), 0);
        for record in &asked.records {
            let difference = if record.pending_data_key.is_empty() {
                self.difference(channel, caller, record)?
            } else {
                self.pending_spares(channel, caller, record)?
            };
            bytes += difference.encoded_len();
            records.push(difference);
            if bytes >= BYTES_PER_COMPARISON {
                break;
            }
        }
        Ok(CompareResponse { records, height: self.ledger.height(channel) })
    }

    /// Empty unless both vaults hold the record.
    fn difference(
        &self,
        channel: &str,
        caller: &MspId,
        asked: &ComparedRecord,
    ) -> Result<RecordDifference, Error> {
        let holding = self.holding(channel, &id(asked.record_id.clone())?)?;
        let Some(holding) = holding.filter(|it| it.others.contains(caller)) else {
            return Ok(RecordDifference::default());
        };
        let rows = self.rows(channel, &holding.record)?;
        Ok(Comparison { vault: self, channel, caller, holding, rows }.difference(asked))
    }
}

impl Comparison<'_> {
    fn difference(&self, asked: &ComparedRecord) -> RecordDifference {
        let theirs: HashSet<u64> = asked.rows.iter().copied().collect();
        let is_common = |row: &&Row| {
            let generation = asked.generations.get(&row.tag).copied().unwrap_or(0);
            theirs.contains(&row.tag) && reaches(&row.generation, generation)
        };
        let common: HashSet<u64> = self.rows.iter().filter(is_common).map(|it| it.tag).collect();
        let lacking = Vec::from_iter(asked.rows.iter().copied().filter(|it| !common.contains(it)));
        if asked.notify && !lacking.is_empty() {
            self.vault.agenda.add_short(self.channel, &self.holding.record.id);
        }
        if asked.is_refreshing {
            self.vault.agenda.add(Need::Refresh, self.channel, &self.holding.record.id);
        }
        let refreshed = self.rows.iter().filter(|it| it.generation != ShareGeneration::default());
        let generations = refreshed.map(|it| (it.tag, it.generation.clone())).collect();
        let (offered, mask_id) = self.offered(&common);
        let (sealed, sealed_mask_id) = self.sealed(asked).unwrap_or_default();
        let (mask_id, sealed_mask_id) = (mask_id.into(), sealed_mask_id.into());
        RecordDifference {
            is_shared: true,
            offered,
            mask_id,
            lacking,
            sealed,
            sealed_mask_id,
            generations,
        }
    }

    /// The rows that the caller lacks, and the id of their masks.
    fn offered(&self, theirs: &HashSet<u64>) -> (Vec<OfferedRow>, Vec<u8>) {
        let rows = self.live_rows(|it| !theirs.contains(&it.tag));
        let helper = self.holding.third(self.caller).filter(|_| !rows.is_empty());
        let masks = helper.and_then(|it| self.vault.masks_with(self.channel, it));
        let offer = |row: &Row| OfferedRow {
            row: row.tag,
            part: self.vault.masked(row.stored(), self.caller, masks.as_ref()),
            spare: row.spare.clone().filter(|it| it.holder == self.caller.as_str()),
            is_patients: row.is_patients,
            has_spare: row.spare.is_some(),
        };
        let offered = rows.into_iter().map(offer).collect();
        (offered, masks.map(|it| it.id()).unwrap_or_default())
    }

    /// This vault's parts of the spare shares that the caller wants to keep, and the id of their masks.
    ///
    /// They are sealed to the third holder, or to this vault if there is none. The caller can never read them.
    fn sealed(&self, asked: &ComparedRecord) -> Option<(BTreeMap<u64, SealedPart>, Vec<u8>)> {
        let holder =
            MspId::new(asked.spare_for.as_str()).filter(|_| !asked.unprotected.is_empty())?;
        let masks = match self.holding.third(self.caller) {
            Some(third) if *third == holder => {
                Some(self.vault.masks_with(self.channel, self.caller)?)
            }
            None if holder == self.vault.organisation().ok()? => None,
            _ => return None,
        };
        let wanted: HashSet<u64> = asked.unprotected.iter().copied().collect();
        let seal = |row: &Row| {
            let part = match &masks {
                Some(masks) => self.vault.masked(row.stored(), &holder, Some(masks)),
                None => self.vault.own_share(&row.key, &row.value),
            };
            let place = (self.channel, &self.holding.record.id, row.tag);
            Some((row.tag, self.vault.sealed(place, &part?, &holder)?))
        };
        let sealed =
            self.live_rows(|it| wanted.contains(&it.tag)).into_iter().filter_map(seal).collect();
        Some((sealed, masks.map(|it| it.id()).unwrap_or_default()))
    }

    fn live_rows(&self, is_wanted: impl Fn(&Row) -> bool) -> Vec<&Row> {
        self.rows.iter().filter(|it| is_wanted(it) && self.vault.is_live(it.stored())).collect()
    }
}
