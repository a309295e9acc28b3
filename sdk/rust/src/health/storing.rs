//! Storing a record or a new version, in an order that no interruption can spoil (decision 46).
//!
//! This module uploads the content and finishes interrupted calls. `committing` has the steps from the endorsement on.

use std::io::{Read, Seek};

use bytes::Bytes;
use carecord_health::consent::{KeyAudience, Recipient};
use carecord_health::error::{ABSENT, STATE, TAKEN};
use carecord_health::ids::{ContentId, Id, MspId};
use carecord_health::keys::{is_office, office_id};
use carecord_health::model::{Record, RecordStatus};
use carecord_health::records::{NewRecord, NewVersion};
use carecord_health::vocabulary::Purpose;
use carecord_proto::hash::sha256;
use futures::FutureExt;

use super::committing::{Audience, Written};
use super::contents::{Source, commitment};
use super::{Person, Upload, json, random_id};
use crate::card::Card;
use crate::effect::persist;
use crate::health::calls;
use crate::seal::{self, Binding, DataKey};
use crate::{Error, Transaction, operation};

/// Ciphertext format 1, see [`crate::seal`].
const FORMAT: u32 = seal::FORMAT as u32;

/// What a new record is to be, apart from its content.
#[derive(Clone, Copy)]
pub(super) struct Draft<'a> {
    pub(super) upload: &'a Upload,
    pub(super) patient: &'a Id,
    pub(super) tags: &'a [Id],
    pub(super) card: Option<&'a Card>,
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
        let added = self.add_or_resume(draft, &mut content).await;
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
            if !draft.upload.begin_use()
                && let Some(record) = self.resumed(draft, content).await?
            {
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
        draft: Draft<'_>,
        data_key: Id,
        content: &mut Source<'_>,
    ) -> Result<Written, Error> {
        let Draft { upload, patient, tags, card } = draft;
        self.check_message(patient, card).await?;

        // Nothing is uploaded for an author whom the first peer refuses. The second is asked during the upload.
        let call = calls::consent::audience_for(patient, tags, &upload.id);
        let (me, first) = match self.unconfirmed(&call).await {
            Ok((me, first)) => (me, Some(first)),
            Err(error) if error.is_of_older_peer() => {
                self.call(calls::consent::recipients(patient, tags)).await?;
                (self.at(patient).await?.into_owned(), None)
            }
            Err(error) => return Err(error),
        };
        me.connect_to_holders();
        let (audience, transaction) = futures::join!(
            me.audience_of_draft(draft, first).boxed(),
            Box::pin(me.endorse_first(draft, data_key, content)),
        );
        let audience = audience?;
        Box::pin(me.commit_version(transaction?, &upload.key, audience, card)).await
    }

    /// `first` is one peer's answer to `consent:AudienceFor`. Peers of 0.4.0 are asked for each list separately.
    async fn audience_of_draft(
        &self,
        Draft { upload, patient, tags, .. }: Draft<'_>,
        first: Option<Bytes>,
    ) -> Result<Audience, Error> {
        if let Some(first) = first {
            let call = calls::consent::audience_for(patient, tags, &upload.id);
            match self.confirmed(&call, first).await {
                Ok(KeyAudience { readers, custodians, .. }) => {
                    return Ok(Audience { readers, custodians });
                }
                Err(error) if error.is_of_older_peer() => {}
                Err(error) => return Err(error),
            }
        }
        let (readers, custodians) = futures::join!(
            self.recipients(patient, tags).boxed(),
            self.expected_custodians(calls::consent::custodians_for(patient, tags, &upload.id))
                .boxed(),
        );
        Ok(Audience { readers: readers?, custodians: custodians? })
    }

    async fn endorse_first(
        &self,
        Draft { upload, patient, tags, .. }: Draft<'_>,
        data_key: Id,
        content: &mut Source<'_>,
    ) -> Result<Transaction, Error> {
        let binding = Binding { record_id: upload.id.as_str(), version: 1 };
        let org = MspId::new(self.primary()?).ok_or(Error::Answer("own MSP id"))?;
        let (sent, commitment) = content.store(&self.vault(&org)?, &upload.key, binding).await?;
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
        self.endorse_version(calls::records::add(&new)).await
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
                    .agreed_call(calls::consent::recipients_of(&record.id))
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

        let (transaction, custodians) = futures::join!(
            me.endorse_version(calls::records::add_version(&new)).boxed(),
            me.expected_custodians(calls::consent::custodians(&record.id)).boxed(),
        );
        let (transaction, audience) = (transaction?, Audience { readers, custodians: custodians? });
        let written = Box::pin(me.commit_version(transaction, &key, audience, card)).await?;
        written.handed_out.map(|()| written.record)
    }

    /// The record that an earlier call with this draft has committed, with its key handed out; none if there is no such record.
    async fn resumed(
        &self,
        draft: Draft<'_>,
        content: &mut Source<'_>,
    ) -> Result<Option<Record>, Error> {
        let me = &*self.at(draft.patient).await?;
        me.connect_to_holders();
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
        let agreed = async {
            // One peer's word is enough for the usual answer. If it is wrong, the ledger refuses the id as taken.
            self.call(calls::records::authored(id)).await?;
            self.agreed_call(calls::records::authored(id)).await
        };
        match agreed.await {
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
