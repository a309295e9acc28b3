//! Insurance cards: a front desk says which member a patient is, and the insurer compares that with its member list.

use carecord_health::error::ABSENT;
use carecord_health::ids::Id;
use carecord_sdk::NO_SUCH_FUNCTION;
use carecord_sdk::health::calls::claims as calls;

use super::api::PresentedCard;
use super::{Client, is_refused};
use crate::error::Outcome;

const PAGE: u32 = 100;

/// A card that the insurer has not matched yet.
#[derive(Clone, Debug)]
pub struct Card {
    /// The insurer's number for the member.
    pub member_number: String,
    /// The date of birth, days since 1970. It keeps a mistyped number from naming somebody else.
    pub born: i64,
    /// Who has shown it, and under which plan.
    pub presented: PresentedCard,
}

impl Client {
    /// Sends the card of a patient of the caller's hospital to the insurer of the first plan.
    pub async fn present_card(&self, patient: &Id, member_number: &str, born: i64) -> Outcome<()> {
        let (part, there) = self.at_hospital(&self.me.own_msp()?).await?;
        let card = [member_number.trim().to_owned(), born.to_string()];
        let sealed = part.seal_codes(patient, &card)?;
        match there.send(calls::present_card(&part.plan.id, patient, &sealed)).await {
            Err(failure) if is_refused(&failure, ABSENT, "/patientId") => Err(failure.hint(
                "the patient consents in the portal, or with `carecord consent grant --purpose HPAYMT`",
            )),
            sent => sent,
        }
    }

    /// The cards that wait under the client's plans. One that the plan's key does not open is left out.
    pub async fn cards(&self) -> Outcome<Vec<Card>> {
        let mut cards = Vec::new();
        let mut after = String::new();
        loop {
            let page = match self.page(&after, PAGE, calls::presented_cards).await {
                Err(failure) if failure.code() == NO_SUCH_FUNCTION => return Ok(cards),
                page => page?.1,
            };
            cards.extend(page.items.into_iter().filter_map(|card| self.open_card(card)));
            if page.next.is_empty() {
                return Ok(cards);
            }
            after = page.next;
        }
    }

    /// Takes a card off [`Self::cards`]. It can be repeated.
    pub async fn remove_card(&self, card: &Card) -> Outcome<()> {
        let there = self.on(self.channel_of(self.part(&card.presented.plan)?)).await?;
        there.send(calls::remove_card(&card.presented)).await
    }

    fn open_card(&self, presented: PresentedCard) -> Option<Card> {
        let part = self.part(&presented.plan).ok()?;
        let [member_number, born] =
            part.open_codes(&presented.patient, &presented.sealed)?.try_into().ok()?;
        Some(Card { member_number, born: born.parse().ok()?, presented })
    }
}
