//! Payment runs that can be repeated after a crash, and then report what the first attempt had recorded.
//!
//! A run has a name, such as a bank reference. Its remittances under each plan are numbered, and their ids follow from the name
//! and the number. So a repeat finds them although their claims are no longer due.

use std::collections::BTreeMap;

use carecord_health::error::ABSENT;
use carecord_health::ids::Id;
use carecord_proto::hash::sha256;
use carecord_sdk::health::calls::claims as calls;

use super::api::RemittanceDetails;
use super::paying::Run;
use super::{Batch, Client, Part, PaymentOptions};
use crate::error::Outcome;

/// The digits of a remittance's id that make its bank reference. ISO 20022 allows 35 characters, and ACH allows 15.
const REFERENCE_DIGITS: usize = 15;

/// All payments of a run.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct PaymentRun {
    /// Those that an earlier or a simultaneous attempt has recorded.
    pub earlier: Vec<RemittanceDetails>,
    /// Those of this attempt, and the claims that it has not paid.
    pub batch: Batch<RemittanceDetails>,
}

/// The numbered remittances of a run.
pub(super) struct Series<'a> {
    name: &'a str,
    /// Whether each payment gets a reference of its own, and is listed until it is marked as sent.
    pub(super) awaits_transfer: bool,
    /// By plan, how many are recorded.
    counts: BTreeMap<Id, u32>,
    pub(super) earlier: Vec<RemittanceDetails>,
}

impl Client {
    /// Settles all decided claims under one bank reference, which names the run.
    pub async fn pay_under(&self, reference: &str) -> Outcome<PaymentRun> {
        let options =
            PaymentOptions { reference: Some(reference.to_owned()), ..Default::default() };
        Box::pin(self.run(Series::new(reference, false), &options)).await
    }

    /// Settles all decided claims. Each bank payment gets a unique reference, and is among [`Self::unsent_payments`].
    pub async fn record_payments(&self, name: &str) -> Outcome<PaymentRun> {
        Box::pin(self.run(Series::new(name, true), &PaymentOptions::default())).await
    }

    async fn run(&self, mut series: Series<'_>, options: &PaymentOptions) -> Outcome<PaymentRun> {
        let mut unread = Batch::<()>::default();
        for part in self.parts() {
            unread.check(&self.channel_of(part), self.catch_up(&mut series, part).await);
        }
        let mut batch = Run::numbered(self, options, &mut series).pay_queue().await?;
        unread.failed.retain(|lost| batch.failed.iter().all(|failed| failed.item != lost.item));
        batch.failed.extend(unread.failed);
        Ok(PaymentRun { earlier: series.earlier, batch })
    }

    async fn catch_up(&self, series: &mut Series<'_>, part: &Part) -> Outcome<()> {
        let there = self.on(self.channel_of(part)).await?;
        loop {
            match there.query(calls::remittance_advice(&series.next_id(part))).await {
                Err(failure) if failure.is(ABSENT) => return Ok(()),
                advice => series.earlier.push(advice?.details),
            }
            series.advance(part);
        }
    }
}

impl<'a> Series<'a> {
    fn new(name: &'a str, awaits_transfer: bool) -> Self {
        Self { name, awaits_transfer, counts: BTreeMap::new(), earlier: Vec::new() }
    }

    /// The plan's key is part of it, so that no other member of a channel can take the id first.
    pub(super) fn next_id(&self, part: &Part) -> Id {
        let number = self.counts.get(&part.plan.id).copied().unwrap_or(0);
        let hash = sha256(&[
            b"carecord-payment-run-v1",
            &part.tag_key,
            part.plan.id.as_str().as_bytes(),
            &[u8::from(self.awaits_transfer)],
            &number.to_be_bytes(),
            self.name.as_bytes(),
        ]);
        Id::new(hex::encode(&hash[..16])).expect("16 bytes are 32 hex digits")
    }

    pub(super) fn advance(&mut self, part: &Part) {
        *self.counts.entry(part.plan.id.clone()).or_default() += 1;
    }
}

pub(super) fn own_reference(remittance: &Id) -> String {
    remittance.as_str()[..REFERENCE_DIGITS].to_uppercase()
}
