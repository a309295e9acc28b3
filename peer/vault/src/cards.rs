//! Cards: what a list shows of a record, sealed under the first half of its data key (decision 32).
//!
//! A card lies among its record's wraps, as if wrapped to a key that nobody has: whatever erases them takes it along.

use bytes::Bytes;
use carecord_health::access::{self, Browsing};
use carecord_health::events::LIST_ACCESS;
use carecord_health::ids::{Id, Kid};
use carecord_proto::carecord::vault::{
    CardsAsked, CardsHeader, CardsResponse, SealedCard, SignedRequest, Wrap, cards_header::Step,
};
use carecord_sealing::CARD_KEY_BYTES;

use crate::Error;
use crate::caller::Verified;
use crate::chart::ids;
use crate::limits::{CARD_BYTES_MAX, WRAPS_PER_REQUEST};
use crate::once::Once;
use crate::refusals::{MORE, Reason};
use crate::requests::{Asked, id, kid, time_of_release};
use crate::service::Inner;
use crate::wraps::{Mark, Named, Storing};

impl Inner {
    pub(crate) fn cards(&self, signed: &SignedRequest) -> Result<CardsResponse, Error> {
        let caller: Verified<CardsHeader> = self.verify(signed)?;
        self.may_store(&caller.header.channel_id, &caller)?;
        let (once, by) = (caller.once(), &caller.key);
        let CardsHeader { channel_id: ref channel, recipient_kid, step, .. } = caller.header;
        let mut answer = CardsResponse::default();
        match step.ok_or(Error::Malformed("no step is named"))? {
            Step::Find(records) => {
                let records = ids(records)?;
                answer.found = self.carded(channel, &records)?;
                answer.lost = self.lost_for_readers(channel, &records)?;
            }
            Step::Release(CardsAsked { ids, .. }) if ids.len() > WRAPS_PER_REQUEST => {
                return Err(Error::TooManyWraps);
            }
            Step::Release(CardsAsked { transaction_id: ref tx_id, ids }) => {
                let records = ids.into_iter().map(id).collect::<Result<Vec<_>, _>>()?;
                let (record, recipient) = (&id(MORE.to_owned())?, &kid(recipient_kid)?);
                let now = time_of_release(once.at.seconds, self.now())?;
                let asked = Asked { channel, record, recipient, tx_id, by, now };
                answer.released =
                    self.shown(&asked, &records).map_err(|why| self.refuse(&asked, why))?;
            }
            Step::Store(card) => self.store_card(channel, card, &once)?,
        }
        Ok(answer)
    }

    fn carded(&self, channel: &str, records: &[Id]) -> Result<Vec<String>, Error> {
        let (state, mut found) = (self.state(channel), Vec::new());
        for record in records {
            if let Some(data_key) = access::current_data_key(&state, record)
                && self.store.get(channel, record, &data_key, &nobody()?)?.is_some()
            {
                found.push(record.to_string());
            }
        }
        Ok(found)
    }

    /// One look serves many requests, as a long list takes them.
    fn shown(&self, asked: &Asked<'_>, records: &[Id]) -> Result<Vec<SealedCard>, Reason> {
        let (state, event) = (self.state(asked.channel), self.event(asked, LIST_ACCESS)?);
        let browsing = Browsing::granted(&state, &event, (asked.by, asked.recipient), asked.now)?;
        let mut shown = Vec::new();
        for record in records {
            let Some(data_key) = browsing.data_key(&state, record) else { continue };
            let Some(mut wrap) = self.stored_for(asked, record, &data_key)? else { continue };
            wrap.ciphertext.truncate(CARD_KEY_BYTES);
            let card = self.store.get(asked.channel, record, &data_key, &nobody()?)?;
            shown.push(SealedCard {
                record_id: record.to_string(),
                data_key_id: data_key.to_string(),
                sealed: card.unwrap_or_default().ciphertext,
                wrap: Some(wrap),
                by_patient: self.store.has_owners(asked.channel, record, &data_key, &nobody()?)?,
            });
        }
        Ok(shown)
    }

    fn store_card(&self, channel: &str, card: SealedCard, once: &Once) -> Result<(), Error> {
        check_size(&card.sealed)?;
        let (record, data_key) = (&id(card.record_id)?, id(card.data_key_id)?);
        let state = self.state(channel);
        let is_keeper = access::share_kept(&state, record, &self.organisation()?).is_some();
        if !is_keeper
            || !access::may_put_wraps_at(&state, record, &data_key, &once.caller, self.now())
        {
            return Err(Error::Denied);
        }
        let by_owner = access::may_delete_wraps(&state, record, &once.caller);
        let before = self.store.get(channel, record, &data_key, &nobody()?)?;
        let is_changed = before.is_some_and(|before| before.ciphertext != card.sealed);
        if is_changed && !by_owner {
            return Err(Error::Denied);
        }
        if is_changed && !access::held_keys(&self.ranged(channel), record, self.now()).is_empty() {
            return Err(Error::OnHold);
        }
        self.check_disk(0)?;
        let owner = access::owner(&state, record).ok_or(Error::Denied)?;
        let (wraps, mark) =
            (&[card_row(data_key, &owner, card.sealed)?], Mark::of_client(by_owner));
        let all = [Storing { record, wraps, mark }];
        self.store.put(channel, &all, &|_, _, _| Ok(by_owner), (once, self.now()), &self.limits)
    }
}

/// As the owner's, the row is stale when the record is erased, and only then.
pub(crate) fn card_row(data_key: Id, owner: &Id, sealed: Bytes) -> Result<Named, Error> {
    check_size(&sealed)?;
    let row = Wrap { recipient_id: owner.to_string(), ciphertext: sealed, ..Wrap::default() };
    Ok((data_key, nobody()?, row))
}

fn check_size(sealed: &[u8]) -> Result<(), Error> {
    match (1..=CARD_BYTES_MAX).contains(&sealed.len()) {
        true => Ok(()),
        false => Err(Error::Malformed("a sealed card is empty or too long")),
    }
}

pub(crate) fn nobody() -> Result<Kid, Error> {
    kid(MORE.to_owned())
}
