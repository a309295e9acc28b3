//! Lists over several channels, one page at a time.

use carecord_health::claims::events::{CLAIM_CHANGED, CLAIM_PAYMENT};
use carecord_health::error::ABSENT;
use carecord_health::ids::Id;
use carecord_health::page::Page;
use carecord_sdk::health::Call;
use carecord_sdk::health::calls::claims as calls;

use super::api::{ClaimQuery, ClaimQueue, RemittanceDetails};
use super::{Client, Located};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// In a bookmark, this follows the channel's name. The contract's bookmark comes after it.
const SEPARATOR: char = ':';

impl Client {
    /// A page of claims, in no particular order. The first page of the waiting ones also reopens those whose cover has changed.
    pub async fn claims_page(
        &self,
        query: &ClaimQuery,
        after: &str,
        limit: u32,
    ) -> Outcome<Page<Located>> {
        if after.is_empty() && query.queue == Some(ClaimQueue::Waiting) {
            Box::pin(self.review_due(query)).await?;
        }
        let list = |after: &str, limit| calls::claims(after, limit, Some(query));
        let (channel, Page { items, next }) = self.page(after, limit, list).await?;
        let own = items.into_iter().filter(|entry| self.lists(&entry.claim.plan));
        let items = own.map(|entry| Located { channel: channel.clone(), entry }).collect();
        Ok(Page { items, next })
    }

    /// A page of the bank payments that [`Self::record_payments`] has recorded, and that are not marked as sent.
    pub async fn unsent_payments(
        &self,
        after: &str,
        limit: u32,
    ) -> Outcome<Page<RemittanceDetails>> {
        let (_, mut page) = self.page(after, limit, calls::unsent_payments).await?;
        page.items.retain(|payment| self.lists(&payment.plan));
        Ok(page)
    }

    /// A page of all payments under the client's plans.
    pub async fn payments_page(&self, after: &str, limit: u32) -> Outcome<Page<RemittanceDetails>> {
        let (_, mut page) = self.page(after, limit, calls::remittances).await?;
        page.items.retain(|payment| self.lists(&payment.plan));
        Ok(page)
    }

    /// Takes a payment off [`Self::unsent_payments`]. It can be repeated.
    pub async fn mark_sent(&self, remittance: &Id) -> Outcome<()> {
        let (there, _) = self.locate_remittance(remittance).await?;
        there.send(calls::mark_payment_sent(remittance)).await
    }

    /// Whether the id in an event is that of a claim or a remittance under the client's plans, or of a prior authorisation
    /// that the caller may see.
    pub async fn is_under_plans(&self, channel: &str, event: &str, id: &Id) -> Outcome<bool> {
        let there = self.on(channel).await?;
        let is_own = match event {
            CLAIM_CHANGED => {
                there.query(calls::claim_entry(id)).await.map(|entry| self.lists(&entry.claim.plan))
            }
            CLAIM_PAYMENT => there
                .query(calls::remittance_advice(id))
                .await
                .map(|advice| self.lists(&advice.details.plan)),
            _ => there.query(calls::authorisation(id)).await.map(|_| true),
        };
        is_own.or_else(|failure| if failure.is(ABSENT) { Ok(false) } else { Err(failure) })
    }

    /// The next page that has entries, and its channel. Only an empty `next` ends the list.
    pub(super) async fn page<T: Clone>(
        &self,
        after: &str,
        limit: u32,
        list: impl Fn(&str, u32) -> Call<Page<T>>,
    ) -> Outcome<(String, Page<T>)> {
        let channels = Vec::from_iter(self.channel_names().await?);
        let (first, mut bookmark) = after.split_once(SEPARATOR).unwrap_or((after, ""));
        let start = channels.iter().position(|channel| after.is_empty() || channel == first);
        let start = start.ok_or_else(|| {
            Failure::new(Code::Argument, "the page token is not of this list")
                .hint("start again without one")
        })?;
        for (position, channel) in channels.iter().enumerate().skip(start) {
            let Page { items, next } = self.on(channel).await?.query(list(bookmark, limit)).await?;
            let next = match channels.get(position + 1) {
                _ if !next.is_empty() => format!("{channel}{SEPARATOR}{next}"),
                Some(_) if items.is_empty() => {
                    bookmark = "";
                    continue;
                }
                following => following.cloned().unwrap_or_default(),
            };
            return Ok((channel.clone(), Page { items, next }));
        }
        unreachable!("the last channel returns its page")
    }
}
