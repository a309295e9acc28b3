//! Cards at the keepers: one look through a patient's list is one entry in their trail (decision 32).

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read, Seek};

use bytes::Bytes;
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use carecord_proto::carecord::vault::{SealedCard, Wrap};
use futures::{StreamExt, TryStreamExt, stream};
use tokio::sync::mpsc;

use super::accessing::ACCESS_TRIES;
use super::chart::kept_by;
use super::contents::Source;
use super::quorum::at_keepers;
use super::records::binding;
use super::storing::Draft;
use super::{Person, Upload};
use crate::card::Card;
use crate::effect::persist;
use crate::health::calls;
use crate::{Error, wrap};

/// Patients whose cards are asked for at the same time.
const PATIENTS_AT_ONCE: usize = 8;

impl Person {
    /// Like [`Person::add_large_record`], with a card.
    pub async fn add_record_with_card(
        &self,
        patient: &Id,
        content: impl Read + Seek + Send + 'static,
        card: &Card,
    ) -> Result<Record, Error> {
        let draft = Draft { upload: &Upload::new()?, patient, tags: &[], card: Some(card) };
        self.add_from(draft, &mut Source::Reader(Box::new(content))).await
    }

    /// Gives a record its first card, as its patient or as its author who may open it; another one only as its patient.
    pub async fn set_card(&self, record: &Id, card: &Card, purpose: Purpose) -> Result<(), Error> {
        let access = self.open_to_share(record, purpose, "").await?;
        self.check_message(&access.record.owner, Some(card)).await?;
        let sealed = Bytes::from(card.seal(&access.key, binding(&access.record))?);
        persist(|| self.store_sealed_card(&access.record, sealed.clone(), &access.tx_id)).await
    }

    /// The cards of those records that have one. Each patient with such a record gets one entry in their trail.
    pub async fn cards(
        &self,
        records: &[Record],
        purpose: Purpose,
    ) -> Result<BTreeMap<Id, Card>, Error> {
        let mut cards = BTreeMap::new();
        for (me, records) in self.by_channel(records).await? {
            match me.cards_here(&records, purpose).await {
                // One of these patients has just moved.
                Err(error) if error.is_wrong_channel() => {
                    for (me, records) in self.by_channel(&records).await? {
                        cards.extend(me.cards_here(&records, purpose).await?);
                    }
                }
                found => cards.extend(found?),
            }
        }
        // An id that two patients have gets no card, because it could be shown for the wrong one.
        let mut owners = BTreeMap::new();
        for record in records {
            if *owners.entry(&record.id).or_insert(&record.owner) != &record.owner {
                cards.remove(&record.id);
            }
        }
        Ok(cards)
    }

    /// [`Person::cards`] for a list from [`Person::own_chart`] and [`Person::readable`]. Missing keys are delivered meanwhile.
    pub async fn cards_of_list(
        &self,
        records: &[Record],
        purpose: Purpose,
    ) -> Result<BTreeMap<Id, Card>, Error> {
        let (own, shared): (Vec<_>, Vec<_>) =
            records.iter().cloned().partition(|it| it.owner == self.id);
        let (cards, has_new_keys, _) = futures::join!(
            Box::pin(self.cards(records, purpose)),
            self.deliver_aside(&own, Purpose::PatientRequest),
            self.deliver_aside(&shared, purpose),
        );
        let mut cards = cards?;
        if has_new_keys {
            let unread = Vec::from_iter(own.into_iter().filter(|it| !cards.contains_key(&it.id)));
            cards.extend(Box::pin(self.cards(&unread, purpose)).await?);
        }
        Ok(cards)
    }

    async fn cards_here(
        &self,
        records: &[Record],
        purpose: Purpose,
    ) -> Result<BTreeMap<Id, Card>, Error> {
        // The first vault that knows of a card starts the transactions. The others' answers come in meanwhile.
        let (found, mut first) = mpsc::channel(1);
        let early = async {
            let patients = first.recv().await.unwrap_or_default();
            self.browse_each(&patients, records, purpose).await.map(|cards| (patients, cards))
        };
        let (all, (browsed, mut cards)) =
            futures::try_join!(self.with_cards(records, found), early)?;
        cards.extend(self.browse_each(&(&all - &browsed), records, purpose).await?);
        Ok(cards)
    }

    async fn browse_each(
        &self,
        patients: &BTreeSet<Id>,
        records: &[Record],
        purpose: Purpose,
    ) -> Result<BTreeMap<Id, Card>, Error> {
        let mut charts = BTreeMap::<&Id, Vec<Record>>::new();
        for record in records.iter().filter(|it| patients.contains(&it.owner)) {
            charts.entry(&record.owner).or_default().push(record.clone());
        }
        let calls = Vec::from_iter(
            charts.iter().map(|(patient, chart)| self.browse(patient, chart, purpose)),
        );
        Ok(BTreeMap::from_iter(stream::iter(calls).buffered(PATIENTS_AT_ONCE).try_concat().await?))
    }

    pub(super) async fn store_sealed_card(
        &self,
        record: &Record,
        sealed: Bytes,
        tx_id: &str,
    ) -> Result<(), Error> {
        let me = &*self.at(&record.owner).await?;
        let sealed = &SealedCard {
            record_id: record.id.to_string(),
            data_key_id: record.data_key.to_string(),
            sealed,
            ..SealedCard::default()
        };
        let store =
            |keeper| async move { me.vault(keeper)?.after(tx_id).put_card(sealed.clone()).await };
        at_keepers(std::slice::from_ref(record), store).await.map(drop)
    }

    /// The patients who have a card among these records. The first answer that names any also goes to `found` at once.
    async fn with_cards(
        &self,
        records: &[Record],
        found: mpsc::Sender<BTreeSet<Id>>,
    ) -> Result<BTreeSet<Id>, Error> {
        let found = &found;
        let find = |keeper| async move {
            let ids = match self.vault(keeper)?.find_cards(&kept_by(keeper, records)).await {
                Err(error) if error.is_of_older_peer() => BTreeSet::new(),
                ids => BTreeSet::from_iter(ids?),
            };
            let carded = records.iter().filter(|it| ids.contains(it.id.as_str()));
            let patients = BTreeSet::from_iter(carded.map(|it| it.owner.clone()));
            if !patients.is_empty() {
                let _ = found.try_send(patients.clone());
            }
            Ok(patients)
        };
        Ok(at_keepers(records, find).await?.into_values().flatten().collect())
    }

    /// The vaults refuse a committed look only if a revocation has overtaken it, so it is then made again.
    async fn browse(
        &self,
        patient: &Id,
        chart: &[Record],
        purpose: Purpose,
    ) -> Result<Vec<(Id, Card)>, Error> {
        let mut tries = 0;
        loop {
            tries += 1;
            match Box::pin(self.browse_once(patient, chart, purpose)).await {
                Err(error) if error.is_denied() && tries < ACCESS_TRIES => {}
                cards => return cards,
            }
        }
    }

    async fn browse_once(
        &self,
        patient: &Id,
        chart: &[Record],
        purpose: Purpose,
    ) -> Result<Vec<(Id, Card)>, Error> {
        let (_, tx_id) = &self.submit_noted(calls::records::browse(patient, &purpose)).await?;
        let release = |keeper| async move {
            let (ids, kid) = (kept_by(keeper, chart), self.kid());
            self.vault(keeper)?.after(tx_id).release_cards(&ids, kid.as_str(), tx_id).await
        };
        let mut answers = BTreeMap::<String, Vec<SealedCard>>::new();
        for answer in at_keepers(chart, release).await?.into_values().flatten() {
            answers.entry(answer.record_id.clone()).or_default().push(answer);
        }
        let card = |record: &Record| {
            Some((record.id.clone(), self.opened_card(record, answers.get(record.id.as_str())?)?))
        };
        Ok(chart.iter().filter_map(card).collect())
    }

    /// A keeper that was away may have an older card: what most have comes first.
    fn opened_card(&self, record: &Record, answers: &[SealedCard]) -> Option<Card> {
        answers.iter().find(|answer| !answer.sealed.is_empty())?;
        let mut copies = Vec::from_iter(answers.iter().map(|answer| &answer.sealed));
        copies.sort_by_key(|copy| answers.iter().filter(|it| it.sealed != **copy).count());
        let shares = Vec::from_iter(answers.iter().filter_map(|answer| answer.wrap.as_ref()));
        wholes(&shares).find_map(|begun| {
            let keys = std::iter::once(&self.encryption).chain(&self.former);
            keys.filter_map(|key| wrap::unwrap_beginning(&begun, key).ok()).find_map(|half| {
                copies.iter().find_map(|sealed| {
                    let mut card = Card::open(&half, binding(record), sealed).ok()?;
                    card.retitled = record.author != record.owner
                        && answers.iter().all(|it| it.by_patient || it.sealed != **sealed);
                    Some(card)
                })
            })
        })
    }
}

/// What each two shares give, and what is whole already.
pub(super) fn wholes(shares: &[&Wrap]) -> impl Iterator<Item = Wrap> {
    shares.iter().enumerate().flat_map(|(at, one)| {
        let joined = shares[at + 1..].iter().filter_map(|other| wrap::join(one, other).ok());
        joined.chain((one.share == 0).then(|| (*one).clone()))
    })
}
