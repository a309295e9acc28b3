//! Keeps the copies equal to what emergency access would open.
//!
//! The own peer's word is enough to delete. Adding to a copy, or calling it current, needs two organisations.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use carecord_client::clock::now_unix_s;
use carecord_client::error::{Failure, Outcome};
use carecord_health::consent::COPY_SECONDS;
use carecord_health::error::{ABSENT, EMERGENCY, PERSON};
use carecord_health::ids::{Id, KeyHash, MspId};
use carecord_health::page::PAGE_MAX;
use carecord_health::records::DowntimeSummary;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::health::{Person, calls};

use super::copy::{self, Copy};
use super::opening::fill;
use super::{Connection, DowntimeReader, LEDGER_TIMEOUT, census, within};

/// Most patients of whom a downtime reader keeps a copy.
const DOWNTIME_PATIENTS_MAX: usize = 20_000;
const ROUND_PAUSE: Duration = Duration::from_secs(5);
/// Blocks tell of changes, so this comparison only renews the copy's time.
const HELD_CHANNEL_PAUSE: Duration = Duration::from_secs(15 * 60);
/// The host gets no blocks of a patient whose home channel it does not hold.
const OTHER_CHANNEL_PAUSE: Duration = Duration::from_secs(60);
const CENSUS_PAUSE: Duration = Duration::from_secs(20);
const BOOKINGS_PAUSE: Duration = Duration::from_secs(15 * 60);
const BOOKINGS_TIMEOUT: Duration = Duration::from_secs(60);
/// A copy is renewed when it is this old, so that it outlasts six days of an outage.
const RENEWAL_S: i64 = 86_400;
pub(super) const STAFF_FILE: &str = "staff";

/// The clinicians who may break the glass, by their certificate keys.
pub(super) type Staff = BTreeMap<KeyHash, Id>;

/// What a round keeps for the next one.
#[derive(Default)]
struct Rounds {
    connection: Option<Connection>,
    census_read: Option<Instant>,
    bookings_read: Option<Instant>,
    booked: BTreeSet<Id>,
    knows_all_bookings: bool,
    /// The last failure's code for each copy that is not current.
    failing: BTreeMap<Id, String>,
    left_out: usize,
}

impl DowntimeReader {
    pub(super) async fn keep_current(&self, report: impl Fn(Result<(), String>)) {
        let mut rounds = Rounds::default();
        loop {
            let result = Box::pin(self.round(&mut rounds)).await;
            // Only codes: a cause can name a patient.
            let problems = match result {
                Ok(problems) => problems,
                Err(failure) => vec![format!("the last round failed with {}", failure.code())],
            };
            report(if problems.is_empty() { Ok(()) } else { Err(problems.join("; ")) });
            let _ = tokio::time::timeout(ROUND_PAUSE, self.has_news.notified()).await;
        }
    }

    async fn round(&self, rounds: &mut Rounds) -> Outcome<Vec<String>> {
        self.delete_expired()?;
        let is_due = |last: Option<Instant>, pause| last.is_none_or(|last| last.elapsed() >= pause);
        if is_due(rounds.bookings_read, BOOKINGS_PAUSE) {
            rounds.connection = None;
        }
        let connection = match rounds.connection.take() {
            Some(connection) => connection,
            None => self.connect()?,
        };
        let me = &connection.me;
        self.apply_changes(me).await?;
        self.refresh_staff(me).await?;
        let mut problems = Box::pin(self.file_pending(me)).await?;
        if is_due(
            rounds.bookings_read,
            if rounds.knows_all_bookings { BOOKINGS_PAUSE } else { OTHER_CHANNEL_PAUSE },
        ) {
            let booked = tokio::time::timeout(BOOKINGS_TIMEOUT, Box::pin(census::booked(me))).await;
            let (booked, is_complete) = booked.ok().and_then(Result::ok).unwrap_or_default();
            if is_complete {
                rounds.booked.clear();
            }
            rounds.booked.extend(booked);
            rounds.knows_all_bookings = is_complete;
            rounds.bookings_read = Some(Instant::now());
        }
        if is_due(rounds.census_read, CENSUS_PAUSE) {
            let mut census = Vec::from_iter(census::in_ehr(&self.dir)?);
            census.extend(
                rounds
                    .booked
                    .iter()
                    .filter(|patient| census.binary_search(patient).is_err())
                    .cloned()
                    .collect::<Vec<_>>(),
            );
            rounds.left_out = census.len().saturating_sub(DOWNTIME_PATIENTS_MAX);
            let mut schedule = self.schedule.borrow_mut();
            schedule.census = census.into_iter().take(DOWNTIME_PATIENTS_MAX).collect();
            schedule.is_census_complete = rounds.knows_all_bookings;
            rounds.census_read = Some(Instant::now());
        }
        Box::pin(self.compare_due(&connection, &mut rounds.failing)).await?;
        self.schedule.borrow_mut().save(&self.store)?;
        rounds.connection = Some(connection);

        if let Some(code) = rounds.failing.values().next() {
            problems
                .push(format!("copies that are not current: {} ({code})", rounds.failing.len()));
        }
        if rounds.left_out > 0 {
            problems.push(format!(
                "current patients without a copy, because of the limit: {}",
                rounds.left_out
            ));
        }
        Ok(problems)
    }

    /// Ends after a failure that took long, so that an outage delays neither deletions nor filing.
    async fn compare_due(
        &self,
        connection: &Connection,
        failing: &mut BTreeMap<Id, String>,
    ) -> Outcome<()> {
        let held = Vec::from_iter(self.labels.borrow().keys().cloned());
        let due = self.schedule.borrow_mut().due(held.into_iter());
        for patient in due {
            self.apply_changes(&connection.me).await?;
            let begun = Instant::now();
            let compared = Box::pin(self.compare(connection, &patient)).await;
            let pause = compared.as_ref().map_or(OTHER_CHANNEL_PAUSE, |pause| *pause);
            self.schedule.borrow_mut().postpone(&patient, pause);
            match compared {
                Ok(_) => drop(failing.remove(&patient)),
                Err(failure) => {
                    failing.insert(patient, failure.code().to_owned());
                    if begun.elapsed() >= LEDGER_TIMEOUT {
                        break;
                    }
                }
            }
        }
        let schedule = self.schedule.borrow();
        failing.retain(|patient, _| {
            schedule.census.contains(patient) || schedule.confirmed.contains_key(patient)
        });
        Ok(())
    }

    /// Deletes what the patients of whom blocks have told no longer allow.
    async fn apply_changes(&self, me: &Person) -> Outcome<()> {
        loop {
            let Some(patient) = self.schedule.borrow_mut().take_changed() else { return Ok(()) };
            self.restrict(me, &patient, LEDGER_TIMEOUT).await?;
        }
    }

    /// Cuts a copy down to what the own peer lists now. If that does not answer, the copy stays as it is.
    pub(super) async fn restrict(
        &self,
        me: &Person,
        patient: &Id,
        timeout: Duration,
    ) -> Outcome<()> {
        if !self.labels.borrow().contains_key(patient) {
            return Ok(());
        }
        match within(timeout, || me.call(calls::records::downtime_summary(patient))).await {
            Ok(summary) => {
                let Some(before) = self.store.read::<Copy>(&copy::file(patient)) else {
                    return self.delete(patient);
                };
                let mut copy = before.clone();
                copy.restrict_to(&summary);
                if copy == before { Ok(()) } else { self.keep(patient, &copy) }
            }
            Err(failure) if forbids_copy(&failure) => self.delete(patient),
            Err(_) => Ok(()),
        }
    }

    /// Makes one copy current, and returns the time until it is due again.
    async fn compare(&self, connection: &Connection, patient: &Id) -> Outcome<Duration> {
        let me = &connection.me;
        let begun = now_unix_s();
        let has_left = self.schedule.borrow().has_left_census(patient);
        let summary = match has_left {
            true => None,
            false => self.announced_summary(me, patient).await?,
        };
        let Some(summary) = summary else {
            self.end(me, patient).await?;
            return Ok(HELD_CHANNEL_PAUSE);
        };
        let before = self.store.read::<Copy>(&copy::file(patient));
        let mut copy = before.clone().unwrap_or_default();
        copy.until = summary.until.unwrap_or_default();
        copy.restrict_to(&summary);
        Box::pin(fill(me, &mut copy, &summary)).await;
        let screening =
            || me.call(calls::records::get_screening(patient, &Purpose::EmergencyTreatment));
        if let Ok(screening) = within(LEDGER_TIMEOUT, screening).await {
            copy.withheld = screening.withheld;
        }
        if before.as_ref() != Some(&copy) {
            self.keep(patient, &copy)?;
        }
        self.schedule.borrow_mut().confirmed.insert(patient.clone(), begun);
        // Opening takes time, and the patient may have hidden something meanwhile.
        if before.is_none_or(|before| before.records != copy.records) {
            self.restrict(me, patient, LEDGER_TIMEOUT).await?;
        }

        let is_held = copy.home.as_ref().is_some_and(|home| holds_channel_of(connection, home));
        let pause = if is_held { HELD_CHANNEL_PAUSE } else { OTHER_CHANNEL_PAUSE };
        let unopened = copy.records.iter().filter(|held| held.content.is_none());
        let retry = unopened
            .map(|held| held.retry_at.saturating_sub(now_unix_s()).max(0).unsigned_abs())
            .min();
        Ok(retry.map_or(pause, |seconds| pause.min(Duration::from_secs(seconds))))
    }

    /// Announces or renews the copy if that is due. `None` if no copy may be kept.
    async fn announced_summary(
        &self,
        me: &Person,
        patient: &Id,
    ) -> Outcome<Option<DowntimeSummary>> {
        let agreed =
            || within(LEDGER_TIMEOUT, || me.agreed_call(calls::records::downtime_summary(patient)));
        let announced = async {
            let summary = agreed().await?;
            if summary.until.is_some_and(|until| until - now_unix_s() > COPY_SECONDS - RENEWAL_S) {
                return Ok(summary);
            }
            within(LEDGER_TIMEOUT, || me.call(calls::consent::keep_downtime_copy(patient))).await?;
            // From now on, the ledger must learn of the copy's end.
            self.schedule.borrow_mut().confirmed.entry(patient.clone()).or_insert(0);
            agreed().await
        };
        match announced.await {
            Err(failure) if forbids_copy(&failure) => Ok(None),
            announced => announced.map(Some),
        }
    }

    /// Deletes the copy, and tells the ledger.
    async fn end(&self, me: &Person, patient: &Id) -> Outcome<()> {
        self.delete(patient)?;
        if self.schedule.borrow().confirmed.contains_key(patient) {
            match within(LEDGER_TIMEOUT, || me.call(calls::consent::end_downtime_copy(patient)))
                .await
            {
                Err(failure) if !forbids_copy(&failure) => return Err(failure),
                _ => self.schedule.borrow_mut().confirmed.remove(patient),
            };
        }
        Ok(())
    }

    fn keep(&self, patient: &Id, copy: &Copy) -> Outcome<()> {
        self.store.write(&copy::file(patient), copy)?;
        self.labels.borrow_mut().insert(patient.clone(), copy.label());
        Ok(())
    }

    pub(super) fn delete(&self, patient: &Id) -> Outcome<()> {
        if self.labels.borrow_mut().remove(patient).is_none() {
            return Ok(());
        }
        self.store.remove(&copy::file(patient))
    }

    fn delete_expired(&self) -> Outcome<()> {
        let now = now_unix_s();
        let labels = self.labels.borrow();
        let expired = labels.iter().filter(|(_, label)| label.has_expired(now));
        let expired = Vec::from_iter(expired.map(|(patient, _)| patient.clone()));
        drop(labels);
        expired.iter().try_for_each(|patient| self.delete(patient))
    }

    /// Asks the own peer, which answers when the host is cut off too.
    async fn refresh_staff(&self, me: &Person) -> Outcome<()> {
        if !std::mem::take(&mut self.schedule.borrow_mut().has_staff_changed) {
            return Ok(());
        }
        let staff = designated_staff(me, &self.user.msp_id).await;
        let staff = staff.inspect_err(|_| self.schedule.borrow_mut().has_staff_changed = true)?;
        if self.store.read::<Staff>(STAFF_FILE).as_ref() == Some(&staff) {
            return Ok(());
        }
        self.store.write(STAFF_FILE, &staff)
    }
}

/// The patient does not allow a copy, or the reader is not designated or is suspended.
pub(super) fn forbids_copy(failure: &Failure) -> bool {
    failure.is(ABSENT) || failure.is(EMERGENCY) || failure.is(PERSON)
}

fn holds_channel_of(connection: &Connection, home: &MspId) -> bool {
    let channel = carecord_health::home::name(connection.me.channel_name(), home.as_str());
    connection.session.file().channels.iter().any(|held| held.name == channel)
}

async fn designated_staff(me: &Person, msp_id: &str) -> Outcome<Staff> {
    let mut staff = Staff::new();
    let Some(org) = MspId::new(msp_id) else { return Ok(staff) };
    let mut after = String::new();
    loop {
        let page = within(LEDGER_TIMEOUT, || {
            me.call(calls::identity::list_designations(&org, &after, PAGE_MAX))
        })
        .await?;
        let clinicians =
            page.items.into_iter().filter(|found| found.is_approved && !found.is_reader);
        staff.extend(clinicians.map(|found| (found.key_hash, found.subject)));
        if page.next.is_empty() {
            return Ok(staff);
        }
        after = page.next;
    }
}
