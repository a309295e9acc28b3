//! Refreshes key shares after a change of holders, so that a former holder's share fits no other (decision 86).
//!
//! The hospital's vault marks the rows as due. Each comparison then advances them by the rules in [`super::generations`].

use std::ops::ControlFlow;
use std::sync::atomic::Ordering;

use carecord_health::homes::Home;
use carecord_proto::carecord::vault::{RefreshStep, ShareGeneration, Wrap};
use carecord_sealing::recovery::refreshed;
use carecord_sealing::shares::Share;
use prost::Message;
use rocksdb::WriteBatch;
use tonic::Status;
use zeroize::Zeroizing;

use super::generations::{advanced, is_at_rest};
use super::holding::Row;
use super::spares::{spare_of, with_spare};
use crate::limits::BATCH_KEYS;
use crate::service::Inner;
use crate::wraps::{Mark, Named};
use crate::{Error, Store, VaultService, stale};

impl VaultService {
    /// Lets this vault begin refreshes. Without this, it only takes part in those that others have begun.
    pub fn allow_refreshes(&self) {
        self.0.may_refresh.store(true, Ordering::Relaxed);
    }

    /// Has all key shares of a channel refreshed.
    pub async fn refresh_channel(&self, channel: &str) -> Result<(), Status> {
        let name = channel.to_owned();
        self.blocking(move |inner| inner.store.mark_due(&name)).await?;
        self.check_channel(channel);
        Ok(())
    }

    /// Does so if this is the hospital's vault, and a witness or a holder's key has been replaced since the last time.
    pub(super) async fn refresh_after_replacement(&self, channel: &str) -> Result<(), Status> {
        let (own, key) = (self.0.organisation()?, format!("h/{channel}"));
        let is_home = carecord_health::home::parent(channel).is_some() && self.0.may_refresh();
        let home = is_home.then(|| Home::read(&self.0.state(channel), channel)).flatten();
        let Some(home) = home.filter(|home| home.hospital == own) else { return Ok(()) };
        // A vault gets a new key when its disk was lost, or read by an intruder.
        let mut holders = Vec::new();
        let mut is_original = home.former.is_empty();
        for holder in home.holders() {
            match carecord_health::homes::vault_key_number(&self.0.state(channel), holder) {
                None | Some(1) => holders.push(holder.to_string()),
                Some(number) => {
                    holders.push(format!("{holder}#{number}"));
                    is_original = false;
                }
            }
        }
        if is_original {
            return Ok(());
        }
        let holders = holders.join(" ");
        if self.0.store.db.get(&key).map_err(Error::from)?.as_deref() == Some(holders.as_bytes()) {
            return Ok(());
        }
        self.refresh_channel(channel).await?;
        let mut batch = WriteBatch::default();
        batch.put(key, holders);
        self.blocking(move |inner| inner.store.write(batch)).await
    }
}

impl Store {
    fn mark_due(&self, channel: &str) -> Result<(), Error> {
        let (prefix, due) = (format!("w/{channel}/"), Mark { is_due: true, ..Mark::default() });
        let mut next = Some(prefix.clone());
        while let Some(from) = next.take() {
            let (_writing, mut batch) = (self.writing(), WriteBatch::default());
            self.each_from(&prefix, &from, &mut |key, value| {
                if batch.len() == BATCH_KEYS {
                    next = Some(key.to_owned());
                    return Ok(ControlFlow::Break(()));
                }
                if Wrap::decode(value).is_ok_and(|it| it.share != 0) {
                    let marked = [with_spare(value, None), due.encode_to_vec()].concat();
                    batch.put(key, with_spare(&marked, spare_of(value)));
                }
                Ok(ControlFlow::Continue(()))
            })?;
            self.write(batch)?;
        }
        Ok(())
    }
}

impl Inner {
    pub(super) fn may_refresh(&self) -> bool {
        self.may_refresh.load(Ordering::Relaxed)
    }

    /// The row after the next step of its refresh, given what the two other holders have of it.
    pub(super) fn advanced_row(
        &self,
        row: &Row,
        others: &[Option<ShareGeneration>; 2],
    ) -> Option<(Named, Mark)> {
        let begins = row.is_due && self.may_refresh() && is_at_rest(&row.generation, others);
        let next =
            if begins { begun(row.generation.id) } else { advanced(&row.generation, others) }?;
        let named = match next.step.as_ref().filter(|_| next.id != row.generation.id) {
            Some(step) => self.applied(row, step)?,
            None => {
                let (_, _, data_key, kid) = stale::parse(&row.key)?;
                (data_key, kid, Wrap::decode(row.value.as_slice()).ok()?)
            }
        };
        let mark = Mark::decode(row.value.as_slice()).ok()?;
        Some((named, Mark { generation: Some(next), is_due: row.is_due && !begins, ..mark }))
    }

    fn applied(&self, row: &Row, step: &RefreshStep) -> Option<Named> {
        let (channel, record, ..) = stale::parse(&row.key)?;
        let mut part = self.own_share(&row.key, &row.value)?;
        let wrap = part.wrap.as_mut()?;
        let bytes = Zeroizing::new(wrap.ciphertext.to_vec());
        let share = Share { number: u8::try_from(wrap.share).ok()?, bytes };
        // Any seed is usable, so that no holder can send a step which only some of the others can apply.
        let seed = carecord_proto::hash::sha256(&[&step.seed]);
        wrap.ciphertext = refreshed(&share, &seed).bytes.to_vec().into();
        self.taken((channel, &record), &part)
    }
}

fn begun(id: u64) -> Option<ShareGeneration> {
    let mut seed = vec![0; 32];
    getrandom::fill(&mut seed).ok()?;
    Some(ShareGeneration { id, step: Some(RefreshStep { from: id, seed: seed.into() }) })
}
