//! Probes: real attempts to open and to add records, whose outcomes are compared with the model.

use std::time::{Duration, Instant};

use carecord::error::Outcome;
use futures::future::try_join_all;
use rand::RngExt;
use rand::seq::IteratorRandom;

use super::cast::{Channel, Who};
use super::clients::{Action, Answer, Client, Clients, Effect, ErrorKind, Request};
use super::history::{History, Kind, Stop};
use super::model::{Expected, Model, Reading, RecordState};
use super::operation::Operation;
use super::requests::{Requests, content_of};
use super::tally::PROBES;

/// The most readings and writes that are probed of those that one step has changed.
const CHANGED_READINGS_MAX: usize = 4;
const CHANGED_WRITES_MAX: usize = 1;
/// The share of steps after which any reading of the chart, and any write, is probed as well.
const SAMPLED_READING_SHARE: f64 = 0.5;
const SAMPLED_WRITE_SHARE: f64 = 0.15;
/// For how long a request is repeated that fails for a reason other than a decision.
pub(super) const REPEATED_FOR: Duration = Duration::from_secs(45);
pub(super) const PAUSE: Duration = Duration::from_millis(250);

/// What came of an attempt to open a record.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Seen {
    Content,
    NoKey,
    Refusal,
    /// Other content than was stored, or an error that does not go away.
    Other(String),
}

impl Seen {
    fn fits(&self, expected: Expected) -> bool {
        matches!(
            (expected, self),
            (Expected::Content | Expected::Permit | Expected::Anything, Self::Content)
                | (Expected::Permit | Expected::Anything, Self::NoKey)
                | (Expected::Refusal | Expected::Anything, Self::Refusal)
        )
    }
}

impl History {
    /// Probes where the model differs from `other`, what `operation` is about, and a random sample.
    ///
    /// `other` is the state before the step or, if the step was refused, the state that it would have led to.
    pub(super) async fn probe(
        &mut self,
        clients: Clients<'_>,
        other: &Model,
        operation: Option<Operation>,
    ) -> Result<(), Stop> {
        let known = self.model.records.len();
        let changed = changed(&self.model, other).filter(|(record, _)| *record < known);
        let mut readings = changed.sample(&mut self.rng, CHANGED_READINGS_MAX);
        if readings.len() < CHANGED_READINGS_MAX {
            let related = self.model.readings().filter(|it| is_about(&self.model, operation, *it));
            readings.extend(related.filter(|it| !readings.contains(it)).choose(&mut self.rng));
        }
        if self.rng.random_bool(SAMPLED_READING_SHARE) {
            readings.extend(self.sample());
        }
        let requests =
            readings.iter().map(|it| self.requests(clients).open(*it)).collect::<Outcome<_>>()?;
        for (reading, (client, seen)) in
            readings.iter().zip(self.open(clients, &readings, requests).await?)
        {
            let expected = self.model.read(*reading);
            if !seen.fits(expected) {
                let kind = if expected == Expected::Refusal
                    && matches!(seen, Seen::Content | Seen::NoKey)
                {
                    Kind::Breach
                } else {
                    Kind::Lockout
                };
                return Err(Stop::Differs(kind, mismatch(*reading, client, &seen, expected)));
            }
        }
        self.probe_writes(clients, other).await
    }

    /// Checks what an interrupted operation left behind against the effect that its error claims.
    ///
    /// Returns whether the operation was seen to be on the ledger.
    pub(super) async fn check_effect(
        &mut self,
        clients: Clients<'_>,
        (operation, request): (Operation, &Request),
        effect: Effect,
    ) -> Result<bool, Stop> {
        let (after, mut names) = (self.model.after_abandoned(operation), self.names.clone());
        names.note(request, None);
        let is_decided = |it: &Reading| {
            let both = [self.model.read(*it), after.read(*it)];
            both[0] != both[1]
                && both.contains(&Expected::Refusal)
                && !both.contains(&Expected::Anything)
        };
        let readings = changed(&after, &self.model).filter(is_decided).sample(&mut self.rng, 2);
        let requests = Requests { model: &after, names: &names, ..self.requests(clients) };
        let requests = readings.iter().map(|it| requests.open(*it)).collect::<Outcome<_>>()?;
        let mut is_in_force = false;
        for (reading, (client, seen)) in
            readings.iter().zip(self.open(clients, &readings, requests).await?)
        {
            let before = self.model.read(*reading);
            let is_unchanged = seen.fits(before)
                || (seen == Seen::NoKey && effect != Effect::None && before != Expected::Refusal);
            if !is_unchanged && (effect == Effect::None || !seen.fits(after.read(*reading))) {
                let what = mismatch(*reading, client, &seen, before);
                let kind = if effect == Effect::None { Kind::UntrueError } else { Kind::Lockout };
                return Err(Stop::Differs(kind, format!("after the effect {effect:?}, {what}")));
            }
            is_in_force |= !is_unchanged;
        }
        if effect == Effect::Partial && !readings.is_empty() && !is_in_force {
            let what = format!("the error claims a partial effect, but {readings:?} are as before");
            return Err(Stop::Differs(Kind::UntrueError, what));
        }
        Ok(is_in_force)
    }

    /// Any reading. Those of records that are gone are rarer, because most records of a long history are.
    fn sample(&mut self) -> Option<Reading> {
        let any = self.rng.random_bool(0.15);
        let records = &self.model.records;
        let readings =
            self.model.readings().filter(|it| any || records[it.0].state != RecordState::Gone);
        readings.choose(&mut self.rng)
    }

    async fn open(
        &mut self,
        clients: Clients<'_>,
        readings: &[Reading],
        requests: Vec<Request>,
    ) -> Outcome<Vec<(Client, Seen)>> {
        let sdks = Vec::from_iter(requests.iter().map(|request| self.sdk_for(request)));
        self.tally.add(PROBES, requests.len());
        let attempts =
            requests.iter().zip(sdks).zip(readings).map(async |((request, client), (_, who))| {
                let answer = self.decided(clients, client, request, *who).await?;
                Ok((client, seen(request, answer)))
            });
        try_join_all(attempts).await
    }

    async fn probe_writes(&mut self, clients: Clients<'_>, other: &Model) -> Result<(), Stop> {
        let model = &self.model;
        let all =
            || Channel::ALL.into_iter().flat_map(|it| model.writers(it).map(move |who| (who, it)));
        let is_new = |who: Who| who == Who::LostKey && model.recoveries > other.recoveries;
        let changed = all().filter(|&(who, it)| {
            is_new(who) || model.may_write(who, it) != other.may_write(who, it)
        });
        let is_promised =
            |&(who, it): &(Who, Channel)| model.is_intact(it) || !model.may_write(who, it);
        let mut writes = changed.filter(is_promised).sample(&mut self.rng, CHANGED_WRITES_MAX);
        if self.rng.random_bool(SAMPLED_WRITE_SHARE) {
            writes
                .extend(all().filter(|&(who, it)| !model.may_write(who, it)).choose(&mut self.rng));
        }
        for (by, channel) in writes {
            let operation = Operation::Add { by, channel };
            let request = self.requests(clients).of(operation)?;
            let client = self.sdk_for(&request);
            let answer = self.decided(clients, client, &request, by).await?;
            self.tally.add(PROBES, 1);
            let what = format!("probe {operation:?} through {client:?}: {answer}");
            match (self.model.allows(operation), &answer) {
                (true, Answer::Done(record)) => {
                    self.log(format!("{what} (record {})", self.model.records.len()));
                    self.apply(operation, &request, record);
                }
                (false, Answer::Failed(error)) if error.is_refusal() => {}
                (false, Answer::Done(_)) => return Err(Stop::Differs(Kind::Breach, what)),
                _ => return Err(Stop::Differs(Kind::Lockout, what)),
            }
        }
        Ok(())
    }

    /// Sends a request until it succeeds or is refused.
    ///
    /// Any error is a refusal for the people of a removed organisation, whose peer no longer serves the main channel, and in a
    /// circle that need not serve that person any more.
    pub(super) async fn decided(
        &self,
        clients: Clients<'_>,
        client: Client,
        request: &Request,
        who: Who,
    ) -> Outcome<Answer> {
        let is_here = |it: &Channel| clients.network.channel(*it) == request.channel;
        let is_broken =
            Channel::ALL.into_iter().filter(is_here).any(|it| !self.model.serves(who, it));
        let is_cut_off = is_broken || self.model.removed == Some(who.org());
        let deadline = Instant::now() + REPEATED_FOR;
        loop {
            let mut answer = clients.send(client, request, None).await?;
            let is_decided = match &mut answer {
                Answer::Done(_) => true,
                Answer::Killed => false,
                Answer::Failed(error) => {
                    if is_cut_off && error.kind == ErrorKind::Other {
                        error.kind = ErrorKind::Refused;
                    }
                    error.is_refusal() || error.kind == ErrorKind::NoKey
                }
            };
            if is_decided || Instant::now() >= deadline {
                return Ok(answer);
            }
            tokio::time::sleep(PAUSE).await;
        }
    }
}

/// The readings whose outcome differs between two states. A key recovery changes who holds the lost key.
fn changed<'a>(model: &'a Model, other: &'a Model) -> impl Iterator<Item = Reading> {
    model.readings().filter(|&reading @ (record, who)| {
        let is_newly_lost = who == Who::LostKey && model.recoveries > other.recoveries;
        let exists = model.records[record].state != RecordState::Gone;
        model.read(reading) != other.read(reading) || (is_newly_lost && exists)
    })
}

/// Whether an operation concerns the record or the reader, even where the model says that nothing changes.
fn is_about(model: &Model, operation: Option<Operation>, (record, who): Reading) -> bool {
    let person = match operation {
        Some(Operation::Add { .. }) => return record + 1 == model.records.len(),
        Some(
            Operation::Hide { record: changed, .. }
            | Operation::Unhide { record: changed, .. }
            | Operation::Erase { record: changed, .. }
            | Operation::Withdraw { record: changed, .. },
        ) => return record == changed,
        Some(Operation::Grant { terms, .. }) => terms.to,
        Some(Operation::Revoke { grant, .. } | Operation::RevokeFromMain { grant, .. }) => {
            model.grants[grant].terms.to
        }
        Some(
            Operation::EndAccess { of: it, .. }
            | Operation::Refer { to: it, .. }
            | Operation::AcceptReferral { by: it, .. }
            | Operation::Suspend(it)
            | Operation::Resume(it),
        ) => it,
        Some(Operation::Guardianship(_) | Operation::EndGuardianship) => Who::Parent,
        _ => return false,
    };
    who == person && model.records[record].state != RecordState::Gone
}

fn seen(request: &Request, answer: Answer) -> Seen {
    match (&request.action, &answer) {
        (Action::Open { record, .. }, Answer::Done(content)) if *content == content_of(record) => {
            Seen::Content
        }
        (_, Answer::Done(content)) => Seen::Other(format!("the content {content}")),
        (_, Answer::Failed(error)) if error.kind == ErrorKind::NoKey => Seen::NoKey,
        (_, Answer::Failed(error)) if error.is_refusal() => Seen::Refusal,
        _ => Seen::Other(answer.to_string()),
    }
}

fn mismatch((record, who): Reading, client: Client, seen: &Seen, expected: Expected) -> String {
    format!(
        "{who:?} opens record {record} through {client:?} and gets {seen:?}; the model expects {expected:?}"
    )
}
