//! The steps of a visit that move its deposit. For a visit on a home channel, each also has a transaction on the main channel.

use carecord_health::appointments::model::{Deposit, Match};
use carecord_health::appointments::words::MatchStatus;
use carecord_health::channels::{Channel, ChannelId, Mode, Status};
use carecord_health::error::FUNDS;
use carecord_health::ids::Id;
use carecord_health::token::Amount;

use super::{Call, Person, calls};
use crate::effect::persist;
use crate::{Error, operation};

const MATCH: &str = "match";

impl Person {
    /// Books an offered slot, and deposits its fee.
    ///
    /// On a home channel, an interruption can leave the visit accepted. Then confirm or cancel it.
    pub async fn book_visit(&self, request: &Id, slot: &Id) -> Result<Match, Error> {
        operation(async {
            let pool = self.at_object("slot", slot.as_str()).await?;
            let booked = pool.call(calls::appointments::book(request, slot)).await?;
            if booked.status != MatchStatus::Accepted {
                return Ok(booked);
            }
            let minutes = booked.end.abs_diff(booked.start).div_ceil(60);
            let amount = Amount(u128::from(booked.rate) * u128::from(minutes));
            let deposit = Deposit { mode: Mode::Uni, amount, payee_amount: None };
            let confirmed = pool.confirm_visit(&booked.id, &deposit).await;
            if confirmed.as_ref().is_err_and(|error| error.is_refused(FUNDS.id)) {
                pool.cancel_request(request).await?;
            }
            confirmed
        })
        .await
    }

    /// Confirms a visit as its patient, and opens the payment channel for it. Repeating it does not pay twice.
    pub async fn confirm_visit(&self, id: &Id, deposit: &Deposit) -> Result<Match, Error> {
        operation(async {
            let pool = self.at_object(MATCH, id.as_str()).await?;
            let confirm = calls::appointments::confirm(id, deposit);
            let terms = match pool.is_on_home_channel() {
                true => pool.call(calls::appointments::deposit_terms(id, deposit)).await?,
                false => None,
            };
            let Some(terms) = terms else { return pool.call(confirm).await };
            persist(|| self.call(calls::appointments::open_deposit(&terms))).await?;
            pool.call_after_main(confirm).await
        })
        .await
    }

    /// Starts the visit as its practitioner.
    pub async fn start_visit(&self, id: &Id) -> Result<Match, Error> {
        operation(async {
            let pool = self.at_object(MATCH, id.as_str()).await?;
            let start = calls::appointments::start(id);
            if pool.is_on_home_channel()
                && let Match { channel: Some(channel), status: MatchStatus::CheckedIn, .. } =
                    pool.visit(id).await?
                && let Channel { status: Status::Proposed, mode: Mode::Uni, .. } =
                    self.call(calls::channels::get(&channel)).await?
            {
                self.accept_channel(&channel).await?;
                return pool.call_after_main(start).await;
            }
            pool.call(start).await
        })
        .await
    }

    /// Cancels a request, and its match if the patient has not checked in.
    pub async fn cancel_request(&self, request: &Id) -> Result<(), Error> {
        let pool = self.at_object("request", request.as_str()).await?;
        let cancel = calls::appointments::cancel(request).ignore_result();
        operation(pool.call_off(cancel, |visit| visit.request == *request)).await
    }

    /// Releases an accepted match, which reduces the practitioner's free choice of requests.
    pub async fn release_visit(&self, id: &Id) -> Result<(), Error> {
        let pool = self.at_object(MATCH, id.as_str()).await?;
        let release = calls::appointments::release(id).ignore_result();
        operation(pool.call_off(release, |visit| visit.id == *id)).await
    }

    /// Returns the deposit of a payment channel that is still proposed. Either side may.
    pub async fn refund_deposit(&self, channel: &ChannelId) -> Result<Channel, Error> {
        self.call(calls::appointments::refund_deposit(channel)).await
    }

    /// Ends a visit, and refunds it if it was booked directly. The main channel does both in one transaction.
    async fn call_off(
        &self,
        end: Call<()>,
        is_meant: impl Fn(&Match) -> bool,
    ) -> Result<(), Error> {
        end.send(&self.contract).await?;
        if !self.is_on_home_channel() {
            return Ok(());
        }
        let is_booking = |it: &Match| is_meant(it) && it.batch.is_none() && it.pick.is_none();
        let Some(booking) = self.visits().await?.into_iter().find(is_booking) else {
            return Ok(());
        };
        for channel in self.my_channels().await? {
            if channel.status == Status::Proposed
                && channel.appointment.as_ref() == Some(&booking.id)
            {
                persist(|| self.refund_deposit(&channel.id)).await?;
            }
        }
        Ok(())
    }
}
