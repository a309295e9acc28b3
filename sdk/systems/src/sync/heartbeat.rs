//! Tells the ledger up to when the source has been read, so that readers notice when synchronisation stops (decision 91).

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use carecord_health::ids::Id;
use carecord_health::records::FeedName;
use carecord_sdk::health::calls;

use super::journal::Page;
use super::notice;
use super::roster::Placed;
use super::writing::Writer;
use crate::ehr::LeftOut;
use crate::ledger;

const INTERVAL: Duration = Duration::from_secs(3600);

/// When each channel was last told.
#[derive(Default)]
pub(super) struct Heartbeat(BTreeMap<String, Instant>);

impl Heartbeat {
    /// `age` says how many seconds behind a patient's records can be. It has no answer for a patient who waits.
    pub(super) async fn send(
        &mut self,
        writer: &Writer,
        (patients, pages): (&Placed, &BTreeMap<Id, Page>),
        age: impl Fn(&Page) -> Option<i64>,
    ) -> Vec<LeftOut> {
        let mut oldest = BTreeMap::<&String, (&Id, i64)>::new();
        for (patient, channel) in patients {
            let is_due = self.0.get(channel).is_none_or(|it| it.elapsed() >= INTERVAL);
            let Some(page) = pages.get(patient).filter(|it| is_due && !it.known.names.is_empty())
            else {
                continue;
            };
            // A waiting patient holds the whole channel back, unless their chart already has a notice.
            let is_told = page.parts.get(notice::PART).is_some_and(|it| !it.resources.is_empty());
            let Some(age) = age(page).or_else(|| (!is_told).then_some(i64::MAX)) else { continue };
            let kept = oldest.entry(channel).or_insert((patient, age));
            kept.1 = kept.1.max(age);
        }
        let mut failures = Vec::new();
        for (channel, (patient, age)) in oldest {
            let Some((age, name)) =
                u32::try_from(age.max(0)).ok().zip(FeedName::new(&writer.system))
            else {
                continue;
            };
            let call = || async {
                writer
                    .me
                    .for_patient(patient)
                    .await?
                    .call(calls::records::set_feed(&name, age))
                    .await
            };
            let failure = ledger(call).await.err();
            failures.extend(failure.map(|it| LeftOut::new("the time of this round", it.cause())));
            self.0.insert(channel.clone(), Instant::now());
        }
        failures
    }
}
