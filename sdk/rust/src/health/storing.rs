//! Storing a record or a new version, in an order that no interruption can spoil (decision 46).
//!
//! ```text
//! upload ──► endorse ──► pending key shares ──► commit ──► who may read now ──► their shares, and the custodians'
//! ```
//!
//! The readers are asked for again after the commit. A grant that was committed earlier is in that answer. A grant that is
//! committed later finds the record and its patient's key, and hands the key on itself.

use std::collections::BTreeSet;
use std::io::{Read, Seek};

use bytes::Bytes;
use carecord_health::consent::Recipient;
use carecord_health::error::{ABSENT, STATE, TAKEN};
use carecord_health::ids::{ContentId, Id, MspId};
use carecord_health::keys::{is_office, office_id};
use carecord_health::model::{Record, RecordStatus};
use carecord_health::records::{NewRecord, NewVersion};
use carecord_health::vocabulary::Purpose;
use carecord_proto::carecord::vault::PendingKeys;
use carecord_proto::hash::sha256;
use serde::de::IgnoredAny;

use super::contents::{Source, commitment};
use super::keepers::Under;
use super::protection::Stored;
use super::quorum::enough;
use super::records::binding;
use super::{Person, Upload, json, parse, random_id};
use crate::card::Card;
use crate::effect::persist;
use crate::seal::{self, Binding, DataKey};
use crate::vault::PENDING_WRAPS_MAX;
use crate::wrap::{self, NEEDED};
use crate::{Error, operation};

/// Ciphertext format 1, see [`crate::seal`].
const FORMAT: u32 = seal::FORMAT as u32;
/// How often a vault is offered pending shares, and the pause between: its peer may not know a new author yet.
const PENDING_TRIES: u32 = 3;
const PENDING_PAUSE: std::time::Duration = std::time::Duration::from_millis(200);

/// What a new record is to be, apart from its content.
#[derive(Clone, Copy)]
pub(super) struct Draft<'a> {
    pub(super) upload: &'a Upload,
    pub(super) patient: &'a Id,
    pub(super) tags: &'a [Id],
    pub(super) card: Option<&'a Card>,
}

/// A committed version.
pub(super) struct Written {
    pub(super) record: Record,
    /// Whether enough vaults had its key before the commit; vaults of an older release do not take it then.
    has_key: bool,
    /// Whether all readers and custodians have got the key since.
    pub(super) handed_out: Result<(), Error>,
}

impl Person {
    /// Stores a record in constant memory. Idempotent: with the same `upload` it finishes the record that an earlier call began.
    ///
    /// With another [`Upload`] of the same id it returns that record too, if it has this content. A caller who may not read the
    /// record can compare only its length. Any other record with the id is refused as taken.
    pub async fn store_record(
        &self,
        upload: &Upload,
        patient: &Id,
        content: impl Read + Seek + Send + 'static,
        tags: &[Id],
        card: Option<&Card>,
    ) -> Result<Record, Error> {
        let mut content = Source::Reader(Box::new(content));
        self.add_or_resume(Draft { upload, patient, tags, card }, &mut content).await
    }

    /// Stores a record, or finishes the one that the same call in this process was interrupted with.
    pub(super) async fn add_remembered(
        &self,
        patient: &Id,
        content: &[u8],
        tags: &[Id],
    ) -> Result<Record, Error> {
        let about = json(&(self.main_channel(), &self.id, patient, tags));
        let digest = sha256(&[about.as_bytes(), content]);
        let (earlier, mut content) = (Upload::recall(&digest), Source::Bytes(content));
        let was_sent = earlier.is_some();
        let upload = earlier.map_or_else(Upload::new, Ok)?;
        let draft = Draft { upload: &upload, patient, tags, card: None };
        let added = match was_sent {
            true => self.add_or_resume(draft, &mut content).await,
            false => self.add_from(draft, &mut content).await,
        };
        if added.as_ref().is_err_and(|error| Upload::is_needed_after(error, was_sent)) {
            upload.remember(digest);
        }
        added
    }

    async fn add_or_resume(
        &self,
        draft: Draft<'_>,
        content: &mut Source<'_>,
    ) -> Result<Record, Error> {
        operation(async {
            if let Some(record) = self.resumed(draft, content).await? {
                return Ok(record);
            }
            match self.add_from(draft, content).await {
                // The earlier transaction was still on its way.
                Err(error) if error.is_refused(TAKEN.id) => {
                    self.resumed(draft, content).await?.ok_or(error)
                }
                added => added,
            }
        })
        .await
    }

    /// Stores a new record; its id is refused as taken if a record has it.
    pub(super) async fn add_from(
        &self,
        draft: Draft<'_>,
        content: &mut Source<'_>,
    ) -> Result<Record, Error> {
        operation(async {
            let Written { record, has_key, handed_out } =
                self.first_version(draft, random_id()?, content).await?;
            if handed_out.is_err() && !has_key {
                // Nobody could open it. The first error is what counts.
                let _ = self.retract(&record.id).await;
            }
            handed_out.map(|()| record)
        })
        .await
    }

    pub(super) async fn first_version(
        &self,
        Draft { upload, patient, tags, card }: Draft<'_>,
        data_key: Id,
        content: &mut Source<'_>,
    ) -> Result<Written, Error> {
        self.check_message(patient, card).await?;
        // First: a record whose key could be wrapped to nobody must not come to be.
        let readers = self.recipients(patient, tags).await?;
        let me = &*self.at(patient).await?;
        let binding = Binding { record_id: upload.id.as_str(), version: 1 };
        let org = MspId::new(me.primary()?).ok_or(Error::Answer("own MSP id"))?;
        let (sent, commitment) = content.store(&me.vault(&org)?, &upload.key, binding).await?;
        let new = NewRecord {
            id: upload.id.clone(),
            patient: patient.clone(),
            cid: ContentId::new(sent.cid).ok_or(Error::Answer("content id"))?,
            size: sent.size,
            suite: FORMAT,
            data_key,
            commitment,
            tags: (!tags.is_empty()).then(|| tags.to_vec()),
        };
        Box::pin(me.commit_version(("records:Add", json(&new)), &upload.key, readers, card)).await
    }

    /// Stores the next version of a record, sealed under a key of its own; only a records office can still open the earlier one.
    ///
    /// Idempotent for a caller who may read the record: if the next version has this content already, that one is finished.
    pub async fn add_version(&self, record: &Record, content: &[u8]) -> Result<Record, Error> {
        operation(async {
            let error = match self.next_version(record, content, None).await {
                Err(error) if error.is_refused(STATE.id) => error,
                added => return added,
            };
            let next =
                self.authored(&record.id).await?.filter(|it| it.version == record.version + 1);
            let Some(next) = next else { return Err(error) };
            match self.own_key_to(&next).await? {
                Some(key) if commitment(&key, content) == next.commitment => {
                    persist(|| self.hand_out((&next, &key), &[], "")).await?;
                    Ok(next)
                }
                _ => Err(error),
            }
        })
        .await
    }

    pub(super) async fn next_version(
        &self,
        record: &Record,
        content: &[u8],
        card: Option<&Card>,
    ) -> Result<Record, Error> {
        // Owner and author also learn who was granted this very record.
        let mut readers: Vec<Recipient> = match [&record.owner, &record.author].contains(&&self.id)
        {
            true => {
                self.at(&record.owner)
                    .await?
                    .agreed("consent:RecipientsOf", &[record.id.to_string()])
                    .await?
            }
            false => self.recipients(&record.owner, &record.tags).await?,
        };
        // Only the writer's own hospital has custody of the new version.
        let own = MspId::new(self.gateway().signer().msp_id()).filter(|_| record.owner != self.id);
        readers.retain(|it| {
            !is_office(&it.subject) || own.as_ref().is_some_and(|own| office_id(own) == it.subject)
        });
        self.next_version_for(readers, record, content, card).await
    }

    pub(super) async fn next_version_for(
        &self,
        readers: Vec<Recipient>,
        record: &Record,
        content: &[u8],
        card: Option<&Card>,
    ) -> Result<Record, Error> {
        let me = &*self.at(&record.owner).await?;
        let key = DataKey::random()?;
        let binding = Binding { record_id: record.id.as_str(), version: record.version + 1 };
        // The caller may have read `record` before the patient moved, so the channel decides.
        let org = if me.is_on_home_channel() { me.primary()? } else { record.org.as_str() };
        let vault = me.vault(&MspId::new(org).ok_or(Error::Answer("own MSP id"))?)?;
        let (sent, commitment) = Source::Bytes(content).store(&vault, &key, binding).await?;
        let new = NewVersion {
            id: record.id.clone(),
            version: binding.version,
            cid: ContentId::new(sent.cid).ok_or(Error::Answer("content id"))?,
            size: sent.size,
            suite: FORMAT,
            data_key: random_id()?,
            commitment,
        };
        let call = ("records:AddVersion", json(&new));
        let written = Box::pin(me.commit_version(call, &key, readers, card)).await?;
        written.handed_out.map(|()| written.record)
    }

    /// Commits a version whose content is uploaded, with its key at the vaults before, and hands the key out.
    async fn commit_version(
        &self,
        (function, argument): (&str, String),
        key: &DataKey,
        readers: Vec<Recipient>,
        card: Option<&Card>,
    ) -> Result<Written, Error> {
        let proposal = self.contract.proposal(function).arguments([argument]).build()?;
        let transaction = proposal.endorse().await?;
        let record: Record = parse(transaction.result())?;
        let card = card.map(|card| card.seal(key, binding(&record))).transpose()?.map(Bytes::from);
        let pending_at = self.store_pending((&record, key), &readers, card.clone()).await?;
        let commit = transaction.commit().await?;
        self.remember(&record.id);

        let (version, tx_id) = ((&record, key), commit.tx_id());
        let mut handed_out = persist(|| self.hand_out(version, &readers, tx_id)).await;
        if let Some(card) = card.filter(|_| handed_out.is_ok() && pending_at < record.keepers.len())
        {
            handed_out = persist(|| self.store_sealed_card(&record, card.clone(), tx_id)).await;
        }
        let has_key = pending_at >= record.keepers.len().min(NEEDED.into());
        Ok(Written { record, has_key, handed_out })
    }

    /// Gives each keeper of an endorsed version its shares for the first readers, and the card; returns how many took them.
    async fn store_pending(
        &self,
        (record, key): (&Record, &DataKey),
        readers: &[Recipient],
        card: Option<Bytes>,
    ) -> Result<usize, Error> {
        self.check_endorsed_keepers(record).await?;
        let mut first = readers.to_vec();
        first.sort_by_key(|it| (it.subject != record.owner, it.subject != self.id));
        first.truncate(PENDING_WRAPS_MAX);
        let count = record.keepers.len();
        let wraps = self.wraps((record, key), first)?;
        let shares = Vec::from_iter(wraps.iter().map(|it| wrap::in_shares(it, key, count)));
        let mut calls = Vec::new();
        for (place, keeper) in record.keepers.iter().enumerate() {
            let keys = PendingKeys {
                record_id: record.id.to_string(),
                data_key_id: record.data_key.to_string(),
                patient_id: record.owner.to_string(),
                wraps: shares.iter().filter_map(|it| it.get(place).cloned()).collect(),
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
            1 => self.agreed::<Vec<IgnoredAny>>("identity:Orgs", &[]).await?.len() == 1,
            count => BTreeSet::from_iter(&record.keepers).len() == count,
        };
        is_sound.then_some(()).ok_or(Error::Untrusted("a peer names too few keepers of the record"))
    }

    /// Wraps the key of a committed version to everyone who may read it now, to `more`, and to the custodians.
    async fn hand_out(
        &self,
        (record, key): (&Record, &DataKey),
        more: &[Recipient],
        tx_id: &str,
    ) -> Result<(), Error> {
        let me = &*self.at(&record.owner).await?;
        let id = [record.id.to_string()];
        let (mut readers, custody) = futures::try_join!(
            Box::pin(me.agreed::<Vec<Recipient>>("consent:RecipientsOf", &id)),
            Box::pin(me.emergency_shares(record, key)),
        )?;
        let known = BTreeSet::from_iter(readers.iter().map(|it| it.subject.clone()));
        readers.extend(more.iter().filter(|it| !known.contains(&it.subject)).cloned());
        let mut wraps = me.wraps((record, key), readers)?;
        wraps.extend(custody);
        me.store_wraps((record, key), &wraps, Under { tx_id, referral: "" }, Stored::Version).await
    }

    /// The record that an earlier call with this draft has committed, with its key handed out; none if there is no such record.
    async fn resumed(
        &self,
        draft: Draft<'_>,
        content: &mut Source<'_>,
    ) -> Result<Option<Record>, Error> {
        let me = &*self.at(draft.patient).await?;
        let Draft { upload, patient, tags, .. } = draft;
        let Some(record) = me.authored(&upload.id).await? else { return Ok(None) };
        let is_same = (&record.owner, &record.author, record.tags.as_slice())
            == (patient, &me.id, tags)
            && (record.version, record.status) == (1, RecordStatus::Active)
            && record.size == seal::sealed_bytes(content.len()?);
        if !is_same {
            return Ok(None);
        }
        let key = match content.commitment(&upload.key)? == record.commitment {
            true => upload.key.clone(),
            false => match me.own_key_to(&record).await? {
                Some(key) if content.commitment(&key)? == record.commitment => key,
                Some(_) => return Ok(None),
                // The patient's client delivers what is missing.
                None => return Ok(Some(record)),
            },
        };
        let more = me.recipients(patient, tags).await?;
        persist(|| me.hand_out((&record, &key), &more, "")).await?;
        Ok(Some(record))
    }

    /// A record of which the caller is the patient or an author.
    async fn authored(&self, id: &Id) -> Result<Option<Record>, Error> {
        match self.agreed("records:Authored", &[id.to_string()]).await {
            Err(error) if error.is_refused(ABSENT.id) || error.is_of_older_peer() => Ok(None),
            // A home channel that patients have left answers so for every id that it lacks.
            Err(error) if error.is_wrong_channel() => Ok(None),
            record => record.map(Some),
        }
    }

    /// The data key of a record, if its writer may read it.
    async fn own_key_to(&self, record: &Record) -> Result<Option<DataKey>, Error> {
        let is_own = record.owner == self.id;
        let purpose = if is_own { Purpose::PatientRequest } else { Purpose::Treatment };
        match self.may_open(&record.id, purpose).await? {
            true => Box::pin(self.data_key(&record.id, purpose)).await.map(Some),
            false => Ok(None),
        }
    }
}
