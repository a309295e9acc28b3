//! The sealed cards of records at one vault.

use carecord_proto::carecord::vault::{
    CardsAsked, CardsHeader, CardsResponse, RecordIds, SealedCard, cards_header::Step,
};

use super::{RECORDS_PER_REQUEST, Vault, WRAPS_PER_REQUEST, failed, header, written};
use crate::Error;

impl Vault {
    /// Stores the card of a data key's version, in place of the one before.
    pub async fn put_card(&self, card: SealedCard) -> Result<(), Error> {
        written(self.cards("", Step::Store(card))).await.map(drop)
    }

    /// Those records that have a card.
    pub async fn find_cards(&self, records: &[String]) -> Result<Vec<String>, Error> {
        let mut found = Vec::new();
        for ids in records.chunks(RECORDS_PER_REQUEST) {
            found.extend(self.cards("", Step::Find(RecordIds { ids: ids.to_vec() })).await?.found);
        }
        Ok(found)
    }

    /// Those records whose current version is acknowledged as lost.
    pub async fn find_lost(&self, records: &[String]) -> Result<Vec<String>, Error> {
        let mut lost = Vec::new();
        for ids in records.chunks(RECORDS_PER_REQUEST) {
            lost.extend(self.cards("", Step::Find(RecordIds { ids: ids.to_vec() })).await?.lost);
        }
        Ok(lost)
    }

    /// Against one's committed `records:Browse`: each card with the beginning of one's share.
    pub async fn release_cards(
        &self,
        records: &[String],
        kid: &str,
        tx_id: &str,
    ) -> Result<Vec<SealedCard>, Error> {
        let mut released = Vec::new();
        for ids in records.chunks(WRAPS_PER_REQUEST) {
            let asked = CardsAsked { transaction_id: tx_id.to_owned(), ids: ids.to_vec() };
            released.extend(self.cards(kid, Step::Release(asked)).await?.released);
        }
        Ok(released)
    }

    async fn cards(&self, kid: &str, step: Step) -> Result<CardsResponse, Error> {
        let header =
            header!(self, "Cards", CardsHeader { recipient_kid: kid.to_owned(), step: Some(step) });
        let answer = self.ask(self.sign(&header)?, |mut at, it| async move { at.cards(it).await });
        Ok(answer.await.map_err(failed)?.into_inner())
    }
}
