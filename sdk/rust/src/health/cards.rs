//! Cards at the keepers: one look through a patient's list is one entry in their trail (decision 32).

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read, Seek};

use bytes::Bytes;
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::records::ListAccess;
use carecord_health::vocabulary::Purpose;
use carecord_proto::carecord::vault::{SealedCard, Wrap};

use super::chart::kept_by;
use super::contents::Source;
use super::quorum::at_keepers;
use super::records::binding;
use super::storing::Draft;
use super::{Person, Upload};
use crate::card::Card;
use crate::effect::persist;
use crate::{Error, wrap};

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

    async fn cards_here(
        &self,
        records: &[Record],
        purpose: Purpose,
    ) -> Result<BTreeMap<Id, Card>, Error> {
        let mut charts = BTreeMap::<&Id, Vec<Record>>::new();
        for record in self.carded(records).await? {
            charts.entry(&record.owner).or_default().push(record.clone());
        }
        let mut cards = BTreeMap::new();
        for (patient, chart) in charts {
            cards.extend(self.browse(patient, &chart, purpose).await?);
        }
        Ok(cards)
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
        let store = |keeper| async move {
            me.known_at(keeper, tx_id).await?;
            me.vault(keeper)?.put_card(sealed.clone()).await
        };
        at_keepers(std::slice::from_ref(record), store).await.map(drop)
    }

    async fn carded<'a>(&self, records: &'a [Record]) -> Result<Vec<&'a Record>, Error> {
        let find = |keeper| async move {
            match self.vault(keeper)?.find_cards(&kept_by(keeper, records)).await {
                Err(error) if error.is_of_older_peer() => Ok(Vec::new()),
                found => found,
            }
        };
        let found = BTreeSet::from_iter(at_keepers(records, find).await?.into_values().flatten());
        Ok(records.iter().filter(|record| found.contains(record.id.as_str())).collect())
    }

    async fn browse(
        &self,
        patient: &Id,
        chart: &[Record],
        purpose: Purpose,
    ) -> Result<Vec<(Id, Card)>, Error> {
        let args = [patient.to_string(), purpose.as_str().to_owned()];
        let (_, tx_id) = &self.submit_noted::<ListAccess>("records:Browse", args).await?;
        let release = |keeper| async move {
            self.known_at(keeper, tx_id).await?;
            let (ids, kid) = (kept_by(keeper, chart), self.kid());
            self.vault(keeper)?.release_cards(&ids, kid.as_str(), tx_id).await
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
        let mut copies = Vec::from_iter(answers.iter().map(|answer| &answer.sealed));
        copies.sort_by_key(|copy| answers.iter().filter(|it| it.sealed != **copy).count());
        let shares = Vec::from_iter(answers.iter().filter_map(|answer| answer.wrap.as_ref()));
        wholes(&shares).find_map(|begun| {
            let keys = std::iter::once(&self.encryption).chain(&self.former);
            keys.filter_map(|key| wrap::unwrap_beginning(&begun, key).ok()).find_map(|half| {
                copies.iter().find_map(|sealed| Card::open(&half, binding(record), sealed).ok())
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
