//! What the people of the town do, call by call.

use std::borrow::Cow;
use std::time::{SystemTime, UNIX_EPOCH};

use carecord_health::consent::{Grantee, NewGrant};
use carecord_health::error::ABSENT;
use carecord_health::ids::ContentId;
use carecord_health::telemetry::words::GapReason;
use carecord_health::telemetry::{BATCH_MS_MAX, SEAM_MS};
use carecord_health::vocabulary::{Decision, Purpose, Verb};
use carecord_sdk::Error;
use carecord_sdk::health::calls;
use carecord_sdk::health::{Person, Samples, random_id};

use super::town::{Patient, Town};
use crate::clock::now_unix_s;
use crate::session::retry;
use crate::tools::bench::load::End;

/// Each so many-th call of a kind must be refused.
const REFUSED_EVERY: u64 = 10;
/// How long consents and links hold.
const HOLD_S: i64 = 24 * 3600;
/// Samples of one batch.
const SAMPLES: i64 = 10;
/// Where the sealed samples would lie; the ledger does not look.
const CONTENT: &str = "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku";

/// The end of what is agreed now, seconds since 1970.
pub(super) fn until() -> i64 {
    now_unix_s() + HOLD_S
}

/// Milliseconds since 1970.
fn now_ms() -> i64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(since.as_millis()).unwrap_or(i64::MAX)
}

// === impl Town ===

impl Town {
    /// Call `number` of the run: of three kinds in turn, by one patient after the other.
    pub(super) async fn work(&self, number: u64) -> Result<End, Error> {
        let turn = number / 3;
        let round = turn / self.patients.len() as u64;
        // Shifted by one in each round, so that it is not always the same patients.
        let refused = (turn + round) % REFUSED_EVERY == REFUSED_EVERY - 1;
        match number % 3 {
            0 => self.open(self.patient(turn), refused).await,
            // Half a round away from who is read, as two people do not do both at one moment.
            1 => self.grant(self.patient(turn + self.patients.len() as u64 / 2), refused).await,
            _ => self.anchor(turn, refused).await,
        }
    }

    /// On a home channel, two concurrent grants of one patient conflict. The call is then repeated, as the commands do.
    pub(super) async fn retrying<T, F: Future<Output = Result<T, Error>>>(
        &self,
        call: impl Fn() -> F,
    ) -> Result<T, Error> {
        if self.has_homes { Box::pin(retry(call)).await } else { call().await }
    }

    /// Looks up a patient's channel, as a client does that opens a chart.
    pub(super) async fn at<'a>(
        &self,
        caller: &'a Person,
        patient: &Patient,
    ) -> Result<Cow<'a, Person>, Error> {
        if !self.has_homes {
            return Ok(Cow::Borrowed(caller));
        }
        caller.for_patient(patient.person.id()).await.map(Cow::Owned)
    }

    fn patient(&self, turn: u64) -> &Patient {
        &self.patients[turn as usize % self.patients.len()]
    }

    /// The patient's doctor opens a record; a stranger is denied it.
    async fn open(&self, patient: &Patient, refused: bool) -> Result<End, Error> {
        let reader = if refused { &self.stranger } else { &self.doctors[patient.doctor] };
        let reader = self.at(reader, patient).await?;
        let access =
            reader.call(calls::records::open(&patient.record, &Purpose::Treatment)).await?;
        match (access.decision, refused) {
            (Decision::Permit, false) => Ok(End::Done),
            (Decision::Deny, true) => Ok(End::Denied),
            _ => {
                Err(Error::Untrusted("an access decision did not match the consent that was given"))
            }
        }
    }

    /// The patient lets another doctor read; nobody can let somebody read who does not exist.
    async fn grant(&self, patient: &Patient, refused: bool) -> Result<End, Error> {
        let another = rand::random_range(1..self.doctors.len());
        let doctor = &self.doctors[(patient.doctor + another) % self.doctors.len()];
        let subject = if refused { random_id()? } else { doctor.id().clone() };
        let grant = NewGrant {
            id: random_id()?,
            effect: None,
            grantee: Grantee::Subject { subject },
            verbs: vec![Verb::Read],
            purposes: vec![Purpose::Treatment],
            scope: None,
            from: None,
            until: until(),
            delegate: None,
        };
        ended(patient.person.call(calls::consent::grant(&grant)).await, refused)
    }

    /// The patient's device anchors what it measured since the last time; another one cannot.
    async fn anchor(&self, turn: u64, refused: bool) -> Result<End, Error> {
        let device = &self.patient(turn).device;
        let by = if refused { &self.patient(turn + 1).device.person } else { &device.person };
        let by = if refused { self.at(by, self.patient(turn)).await? } else { Cow::Borrowed(by) };
        let mut tip = device.tip.lock().await;
        let to = now_ms().max(tip.to + SAMPLES);
        let from = tip.to.max(to - BATCH_MS_MAX);
        let gap = (tip.seq > 0 && from - tip.to > SEAM_MS).then_some(GapReason::Network);
        let step = (to - from) / SAMPLES;
        let samples = Samples::new((0..SAMPLES).map(|n| (from + n * step, n)))?;
        let cid = ContentId::new(CONTENT).ok_or(Error::Answer("a content id"))?;
        let done = by.anchor(&device.link, &tip, &samples, to, cid, gap).await;
        if let Ok(next) = &done {
            *tip = next.clone();
        }
        ended(done, refused)
    }
}

/// A call that had to be refused was, for want of what it is about; any other was not.
fn ended<T>(done: Result<T, Error>, refused: bool) -> Result<End, Error> {
    match done {
        Ok(_) if refused => Err(Error::Untrusted("a call succeeded that should have been denied")),
        Ok(_) => Ok(End::Done),
        Err(error) if refused && error.is_refused(ABSENT.id) => Ok(End::Refused),
        Err(error) => Err(error),
    }
}
