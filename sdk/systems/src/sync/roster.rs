//! The patients who let the hospital write, on the main channel and on all home channels.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use carecord_client::error::{Failure, Outcome};
use carecord_client::session::{from_sdk, retry};
use carecord_health::error::ABSENT;
use carecord_health::home;
use carecord_health::ids::Id;
use carecord_sdk::Error;
use carecord_sdk::health::{Person, calls};

use crate::ledger;

/// How often every home channel is asked. The rounds in between skip those that had no such patient, or did not answer.
const ALL_HOMES_INTERVAL: Duration = Duration::from_secs(30);

/// Patients, each with the name of their channel.
pub(super) type Placed = BTreeMap<Id, String>;

#[derive(Default)]
pub(super) struct Roster {
    /// Everybody who is not known to have revoked the right, with the channel on which they were last listed.
    known: BTreeMap<Id, Option<String>>,
    asked_all: Option<Instant>,
    /// The home channels that have not answered since then, each with the failure.
    silent: BTreeMap<String, Failure>,
}

impl Roster {
    /// Starts with the patients of an earlier run.
    pub(super) fn new(earlier: impl Iterator<Item = Id>) -> Self {
        Self { known: earlier.map(|it| (it, None)).collect(), ..Self::default() }
    }

    /// Whether a patient lets the hospital write, or did so when their channel last answered.
    pub(super) fn has(&self, patient: &Id) -> bool {
        self.known.contains_key(patient)
    }

    /// The patients who can be updated now, and the reason if there may be others.
    pub(super) async fn read(&mut self, me: &Person) -> Outcome<(Placed, Option<Failure>)> {
        let mut listed = self.list(me).await?;
        let mut incomplete = self.silent.values().next().cloned();
        for patient in self.dropped_from(&listed) {
            match ledger(|| channel_if_writable(me, &patient)).await {
                Ok(channel) => drop(listed.insert(patient, channel)),
                Err(failure) if failure.is(ABSENT) => drop(self.known.remove(&patient)),
                Err(failure) => {
                    incomplete.get_or_insert(failure);
                    break;
                }
            }
        }
        self.known.extend(listed.iter().map(|(id, channel)| (id.clone(), Some(channel.clone()))));
        Ok((listed, incomplete.map(|it| it.hint("a later round updates the remaining patients"))))
    }

    async fn list(&mut self, me: &Person) -> Outcome<Placed> {
        let asks_all = self.asked_all.is_none_or(|it| it.elapsed() >= ALL_HOMES_INTERVAL);
        let usual = &self.usual_channels(me);
        let part = |there: Person| async move {
            if !asks_all && !usual.contains(there.channel_name()) {
                return Ok(Vec::new());
            }
            let patients = retry(|| Box::pin(there.writable_patients())).await?;
            Ok(Vec::from_iter(patients.into_iter().map(|it| (it, there.channel_name().to_owned()))))
        };
        let found = Box::pin(me.across(part)).await.map_err(|error| from_sdk(&error))?;
        if asks_all {
            (self.asked_all, self.silent) = (Some(Instant::now()), BTreeMap::new());
        }
        if let Err(error) = found.check() {
            let silent = found.missing.iter().map(|it| (it.channel.clone(), from_sdk(&error)));
            self.silent.extend(silent);
        }
        Ok(found.items.into_iter().collect())
    }

    /// The channels that are asked in every round.
    fn usual_channels(&self, me: &Person) -> BTreeSet<String> {
        let own =
            home::name(me.channel_name(), me.contract().network().gateway().signer().msp_id());
        let all = self.known.values().flatten().cloned().chain([me.channel_name().to_owned(), own]);
        all.filter(|it| !self.silent.contains_key(it)).collect()
    }

    /// The patients whose channel has answered without them. Each has revoked the right, or has moved.
    fn dropped_from(&self, listed: &Placed) -> Vec<Id> {
        let has_answered = |channel: Option<&String>| match channel {
            Some(channel) => !self.silent.contains_key(channel),
            None => self.silent.is_empty(),
        };
        let absent = self.known.iter().filter(|(id, _)| !listed.contains_key(*id));
        absent.filter(|(_, it)| has_answered(it.as_ref())).map(|(id, _)| id.clone()).collect()
    }
}

/// Channels do not answer at the same moment, so a patient who moves can be in none of their lists.
async fn channel_if_writable(me: &Person, patient: &Id) -> Result<String, Error> {
    let there = me.for_patient(patient).await?;
    there.call(calls::records::written(patient, &[])).await?;
    Ok(there.channel_name().to_owned())
}
