//! Slots and requests, in a hospital's own pool or in the shared pool (decision 73).
//!
//! New ones go to the own pool, if there is a home channel. [`Person::in_shared_pool`] chooses the main channel instead.

use std::time::Duration;

use carecord_health::appointments::SlotOffer;
use carecord_health::appointments::model::{BatchHead, NewRequest, NewSlot, Request};
use carecord_health::appointments::words::Specialty;
use carecord_health::error::STATE;
use carecord_health::ids::Id;

use super::{Call, Person, calls};
use crate::effect::{aside, persist};
use crate::{Contract, Error, operation};

/// How often a home channel is asked while its holders may lack the main channel's newest block, and the pause in between.
const LAG_TRIES: usize = 25;
const LAG_PAUSE: Duration = Duration::from_millis(200);

/// Freezes the open requests and slots of a pool as a batch for matching; `before` is in seconds since 1970.
///
/// That is the own pool of the administrator's hospital, if it has one and the contract is not pinned.
pub async fn freeze_batch(
    admin: &Contract,
    batch: &Id,
    family: Specialty,
    before: i64,
) -> Result<BatchHead, Error> {
    let pool = hospital_pool(&admin.routed()).await?;
    calls::appointments::freeze_batch(batch, &family, before).send(&pool).await
}

/// The contract on the home channel of the signer's organisation, or else on the main channel. A pinned one stays where it is.
async fn hospital_pool(contract: &Contract) -> Result<Contract, Error> {
    let Some(router) = contract.active_router().await? else { return Ok(contract.clone()) };
    let (homes, own) =
        (router.current_homes().await?, contract.network().gateway.signer().msp_id());
    match homes.iter().find(|it| it.hospital.as_str() == own) {
        Some(home) => router.on(&home.channel).await,
        None => Ok(router.pin(None)),
    }
}

impl Person {
    /// The same person, pinned to the appointment pool that all hospitals share. Every member can read that pool.
    pub async fn in_shared_pool(&self) -> Result<Self, Error> {
        self.on_channel(self.main_channel()).await
    }

    /// Requests an appointment, in the own pool of the patient's hospital if it has one.
    pub async fn request_visit(&self, request: &NewRequest) -> Result<Request, Error> {
        // A patient who has moved may still sign with a certificate of the former hospital.
        let at_home = self.at(&self.id).await?;
        let me = if at_home.is_on_home_channel() { &*at_home } else { self };
        calls::appointments::request(request).send(&hospital_pool(&me.contract).await?).await
    }

    /// Publishes appointment slots, which must be in order and must not overlap.
    ///
    /// If the caller's hospital has a home channel, they are for that hospital's patients.
    pub async fn publish_slots(&self, slots: &[NewSlot]) -> Result<(), Error> {
        self.add_slots(slots, calls::appointments::publish_slots(slots).ignore_result()).await
    }

    /// Publishes slots that patients can book, with a fee and a location. The pool is as for [`Self::publish_slots`].
    pub async fn offer_slots(&self, slots: &[NewSlot], offer: &SlotOffer) -> Result<(), Error> {
        self.add_slots(slots, calls::appointments::offer_slots(slots, offer).ignore_result()).await
    }

    /// Withdraws an open slot.
    pub async fn withdraw_slot(&self, slot: &Id) -> Result<(), Error> {
        operation(async {
            let pool = self.at_object("slot", slot.as_str()).await?;
            calls::appointments::withdraw_slot(slot).ignore_result().send(&pool.contract).await?;
            match pool.is_on_home_channel() {
                true => self.release_slots(std::slice::from_ref(slot)).await,
                false => Ok(()),
            }
        })
        .await
    }

    async fn add_slots(&self, slots: &[NewSlot], add: Call<()>) -> Result<(), Error> {
        let pool = self.with_contract(hospital_pool(&self.contract).await?);
        if !pool.is_on_home_channel() {
            return add.send(&pool.contract).await;
        }
        operation(async {
            let reserved = aside(self.call(calls::appointments::reserve_slots(slots))).await?;
            let added = pool.call_after_main(add).await;
            if let Err(Error::Gateway { step: "endorse", .. }) = &added {
                // The first failure is the one to report. A reservation that stays blocks only the shared pool.
                let _ = aside(self.release_slots(&reserved)).await;
            }
            added
        })
        .await
    }

    async fn release_slots(&self, ids: &[Id]) -> Result<(), Error> {
        persist(|| self.call(calls::appointments::release_slots(ids))).await
    }

    /// Sends a call to a home channel that builds on a transaction which the main channel has just committed.
    pub(super) async fn call_after_main<T: Clone>(&self, call: Call<T>) -> Result<T, Error> {
        for _ in 1..LAG_TRIES {
            match self.call(call.clone()).await {
                Err(error) if error.is_refused(STATE.id) || error.is_transient() => {
                    tokio::time::sleep(LAG_PAUSE).await
                }
                done => return done,
            }
        }
        self.call(call).await
    }
}
