//! Committing an uploaded version, in an order that no interruption can spoil (decision 46).
//!
//! ```text
//! upload ──► endorse ──┬─► pending key shares ──► commit ──┬─► confirm the shares ──┬─► shares for anybody new
//! who gets the key ────┘                                   └─► who gets it now ─────┘
//! ```
//!
//! The readers are asked for again after the commit. A grant that was committed earlier is in that answer. A grant that is
//! committed later finds the record and its patient's key, and hands the key on itself.

use std::collections::BTreeSet;

use bytes::Bytes;
use carecord_health::consent::Recipient;
use carecord_health::error::ABSENT;
use carecord_health::identity::Custodian;
use carecord_health::ids::MspId;
use carecord_health::model::Record;
use carecord_proto::carecord::vault::PendingKeys;
use futures::FutureExt;

use super::keepers::Under;
use super::protection::Stored;
use super::quorum::enough;
use super::records::binding;
use super::{Person, parse};
use crate::card::Card;
use crate::effect::persist;
use crate::health::Call;
use crate::health::calls;
use crate::seal::DataKey;
use crate::vault::PENDING_WRAPS_MAX;
use crate::wrap::{self, NEEDED};
use crate::{Error, Transaction};

/// How often a vault is offered pending shares, and the pause between: its peer may not know a new author yet.
const PENDING_TRIES: u32 = 3;
const PENDING_PAUSE: std::time::Duration = std::time::Duration::from_millis(200);

/// Who gets the key of a version, as two organisations agreed before its commit.
pub(super) struct Audience {
    pub(super) readers: Vec<Recipient>,
    pub(super) custodians: Vec<Custodian>,
}

/// A committed version.
pub(super) struct Written {
    pub(super) record: Record,
    /// Whether enough vaults had its key before the commit; vaults of an older release do not take it then.
    pub(super) has_key: bool,
    /// Whether all readers and custodians have got the key since.
    pub(super) handed_out: Result<(), Error>,
}

impl Person {
    /// None if the peers tell them only after the commit: older peers, and all peers to a record's new author.
    pub(super) async fn expected_custodians(
        &self,
        call: Call<Vec<Custodian>>,
    ) -> Result<Vec<Custodian>, Error> {
        match self.agreed_call(call).await {
            Err(error) if error.is_of_older_peer() || error.is_refused(ABSENT.id) => Ok(Vec::new()),
            custodians => custodians,
        }
    }

    pub(super) async fn endorse_version(&self, call: Call<Record>) -> Result<Transaction, Error> {
        let proposal = call.proposal(&self.contract).build()?;
        let transaction = proposal.endorse().await?;
        self.connect_to(&parse::<Record>(transaction.result())?.keepers);
        Ok(transaction)
    }

    /// Commits a version whose content is uploaded, with its key at the vaults before, and hands the key out.
    pub(super) async fn commit_version(
        &self,
        transaction: Transaction,
        key: &DataKey,
        mut audience: Audience,
        card: Option<&Card>,
    ) -> Result<Written, Error> {
        let record: Record = parse(transaction.result())?;
        // The members may have changed since the custodians were asked for.
        audience
            .custodians
            .retain(|it| (1..).zip(&record.keepers).any(|at| at == (it.share, &it.org)));
        let card = card.map(|card| card.seal(key, binding(&record))).transpose()?.map(Bytes::from);
        let pending_at = self.store_pending((&record, key), &audience, card.clone()).await?;
        let commit = transaction.commit().await?;
        self.remember(&record.id);

        let (version, tx_id) = ((&record, key), commit.tx_id());
        let mut handed_out = match self.confirm(version, &audience, tx_id).boxed().await {
            Ok(true) => Ok(()),
            _ => persist(|| self.hand_out(version, &audience.readers, tx_id)).await,
        };
        if let Some(card) = card.filter(|_| handed_out.is_ok() && pending_at < record.keepers.len())
        {
            handed_out = persist(|| self.store_sealed_card(&record, card.clone(), tx_id)).await;
        }
        let has_key = pending_at >= record.keepers.len().min(NEEDED.into());
        Ok(Written { record, has_key, handed_out })
    }

    /// Stores the audience's shares of a committed version. Returns whether nobody else needs one by now.
    ///
    /// One peer's word is enough for that, because it gives nobody a key.
    async fn confirm(
        &self,
        (record, key): (&Record, &DataKey),
        audience: &Audience,
        tx_id: &str,
    ) -> Result<bool, Error> {
        let mut wraps = self.wraps((record, key), audience.readers.clone())?;
        wraps.extend(self.shares_for(&audience.custodians, record, key)?);
        let under = Under { tx_id, referral: "" };
        let (stored, current) = futures::join!(
            self.store_wraps((record, key), &wraps, under, Stored::Version),
            self.call(calls::consent::audience_of(&record.id)),
        );
        stored?;
        let current = current?;
        let name = |it: &Recipient| (it.subject.clone(), it.key.registration.kid.clone());
        let served = BTreeSet::from_iter(audience.readers.iter().map(name));
        Ok(current.readers.iter().all(|reader| served.contains(&name(reader)))
            && current.custodians == audience.custodians)
    }

    /// Gives each keeper of an endorsed version its shares for the first readers and for break-glass access, and the card; returns how many took them.
    async fn store_pending(
        &self,
        (record, key): (&Record, &DataKey),
        audience: &Audience,
        card: Option<Bytes>,
    ) -> Result<usize, Error> {
        self.check_endorsed_keepers(record).await?;
        let mut first = audience.readers.clone();
        first.sort_by_key(|it| (it.subject != record.owner, it.subject != self.id));
        first.truncate(PENDING_WRAPS_MAX - 1);
        let custody = self.shares_for(&audience.custodians, record, key)?;
        let count = record.keepers.len();
        let wraps = self.wraps((record, key), first)?;
        let shares = Vec::from_iter(wraps.iter().map(|it| wrap::in_shares(it, key, count)));
        let mut calls = Vec::new();
        for (place, keeper) in record.keepers.iter().enumerate() {
            let own = custody.iter().filter(|it| it.share as usize == place + 1);
            let keys = PendingKeys {
                record_id: record.id.to_string(),
                data_key_id: record.data_key.to_string(),
                patient_id: record.owner.to_string(),
                wraps: shares.iter().filter_map(|it| it.get(place)).chain(own).cloned().collect(),
                card: card.clone().unwrap_or_default(),
            };
            calls.push((place, self.offer_pending(keeper, keys)));
        }
        let answers = enough(calls, |done| done.len() >= count.min(NEEDED.into())).await?;
        Ok(answers.into_values().filter(|is_stored| *is_stored).count())
    }

    async fn offer_pending(&self, keeper: &MspId, keys: PendingKeys) -> Result<bool, Error> {
        let vault = self.vault(keeper)?;
        for _ in 1..PENDING_TRIES {
            match vault.store_pending(keys.clone()).await {
                Err(error) if error.is_denied() => tokio::time::sleep(PENDING_PAUSE).await,
                answer => return answer,
            }
        }
        vault.store_pending(keys).await
    }

    /// Before the commit only the gateway vouches for the keepers. It must not get enough shares into one vault to open a wrap.
    pub(super) async fn check_endorsed_keepers(&self, record: &Record) -> Result<(), Error> {
        let is_sound = match record.keepers.len() {
            1 => self.agreed_call(calls::identity::orgs()).await?.len() == 1,
            count => BTreeSet::from_iter(&record.keepers).len() == count,
        };
        is_sound.then_some(()).ok_or(Error::Untrusted("a peer names too few keepers of the record"))
    }

    /// Wraps the key of a committed version to everyone who may read it now, to `more`, and to the custodians.
    pub(super) async fn hand_out(
        &self,
        (record, key): (&Record, &DataKey),
        more: &[Recipient],
        tx_id: &str,
    ) -> Result<(), Error> {
        let me = &*self.at(&record.owner).await?;
        let (mut readers, custody) = futures::try_join!(
            Box::pin(me.agreed_call(calls::consent::recipients_of(&record.id))),
            Box::pin(me.emergency_shares(record, key)),
        )?;
        let known = BTreeSet::from_iter(readers.iter().map(|it| it.subject.clone()));
        readers.extend(more.iter().filter(|it| !known.contains(&it.subject)).cloned());
        let mut wraps = me.wraps((record, key), readers)?;
        wraps.extend(custody);
        me.store_wraps((record, key), &wraps, Under { tx_id, referral: "" }, Stored::Version).await
    }
}
