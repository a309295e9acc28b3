//! One step of a history, in three phases: the attempt, the repetition of what was interrupted, and the probes.

use std::time::Instant;

use carecord::error::Outcome;
use futures::future::try_join_all;
use rand::RngExt;
use rand::seq::IndexedRandom;
use serde_json::Value;

use super::cast::{Channel, Org, Who};
use super::clients::{
    Action, Answer, Client, Clients, Effect, Interruption, InterruptionKind, Request,
};
use super::generator;
use super::history::{History, Kind, Stop};
use super::model::Model;
use super::operation::{Operation, Recovery, Right};
use super::probes::{PAUSE, REPEATED_FOR};
use super::tally::{CLIENTS_KILLED, ERRORS, FORBIDDEN, STEPS};

/// The share of operations that are given to the command, of those that it has.
const COMMAND_SHARE: f64 = 0.15;
/// The share of operations for which an interruption is set up.
const INTERRUPTED_SHARE: f64 = 0.3;
/// The share of grants that are given while a record is being added.
const RACE_SHARE: f64 = 0.15;

/// An operation, and what its client answered.
pub(super) struct Attempt {
    operation: Operation,
    request: Request,
    client: Client,
    answer: Answer,
}

/// What the probes after a step start from.
pub(super) struct Taken {
    /// The state before the step or, if it had no effect, the state that it would have led to.
    pub(super) other: Model,
    pub(super) operation: Option<Operation>,
}

impl History {
    /// Attempts the next operation, or two at the same time.
    pub(super) async fn attempt(&mut self, clients: Clients<'_>) -> Outcome<Vec<Attempt>> {
        let first = generator::next(&self.model, &mut self.rng);
        let second =
            generator::racing(&self.model, first).filter(|_| self.rng.random_bool(RACE_SHARE));
        let mut planned = Vec::new();
        for operation in [first].into_iter().chain(second) {
            let request = self.requests(clients).of(operation)?;
            let is_command = self.rng.random_bool(COMMAND_SHARE) && request.suits(Client::Command);
            let client = if is_command { Client::Command } else { self.sdk_for(&request) };
            let interruption =
                self.interruption().filter(|_| second.is_none() && self.model.allows(operation));
            self.is_disturbed |= interruption.is_some();
            planned.push((operation, request, client, interruption));
        }
        let sent =
            planned.iter().map(|(_, request, client, it)| clients.send(*client, request, *it));
        let answers = try_join_all(sent).await?;
        let mut attempts = Vec::new();
        for ((operation, request, client, interruption), answer) in planned.into_iter().zip(answers)
        {
            self.steps += 1;
            self.tally.add(STEPS, 1);
            self.tally.add(format!("{client:?}: steps"), 1);
            let how = interruption
                .map(|it| format!(" ({:?} at {:.2})", it.kind, it.depth))
                .unwrap_or_default();
            let race = if second.is_some() { ", in a race" } else { "" };
            self.log(format!(
                "{operation:?}{} through {client:?}{how}{race}: {answer}",
                self.number_of(operation)
            ));
            attempts.push(Attempt { operation, request, client, answer });
        }
        Ok(attempts)
    }

    /// Checks what the errors claim, and brings each interrupted operation to a known end.
    pub(super) async fn conclude(
        &mut self,
        clients: Clients<'_>,
        attempts: Vec<Attempt>,
    ) -> Result<Taken, Stop> {
        let mut taken = Taken { other: self.model.clone(), operation: None };
        let is_alone = attempts.len() == 1;
        for attempt in attempts {
            let operation = attempt.operation;
            taken.operation = Some(operation);
            let has_effect = match self.model.allows(operation) {
                true => Box::pin(self.conclude_allowed(clients, attempt, is_alone)).await?,
                false => {
                    Box::pin(self.conclude_forbidden(clients, attempt)).await.map(|()| false)?
                }
            };
            if has_effect {
                self.tally.add(operation.kind(), 1);
                if operation == Operation::Recovery(Recovery::Finish) {
                    Box::pin(self.follow_recovery(clients)).await?;
                }
            } else {
                taken.other = self.model.after(operation);
            }
        }
        if std::mem::take(&mut self.is_disturbed) {
            self.model.note_disturbance(&taken.other);
        }
        Ok(taken)
    }

    /// The rest of `carecord key finish`: the client registers the new encryption key in the patient's circles.
    async fn follow_recovery(&mut self, clients: Clients<'_>) -> Result<(), Stop> {
        clients.network.settle().await?;
        for circle in Channel::CIRCLES {
            if !self.model.is_intact(circle) {
                continue;
            }
            let request = self.requests(clients).follow_recovery(circle);
            self.repeat(clients, (Client::Rust, &request), Effect::None).await?;
        }
        Ok(())
    }

    async fn conclude_forbidden(
        &mut self,
        clients: Clients<'_>,
        attempt: Attempt,
    ) -> Result<(), Stop> {
        let Attempt { operation, request, client, mut answer } = attempt;
        if !matches!(&answer, Answer::Done(_))
            && !matches!(&answer, Answer::Failed(it) if it.is_refusal())
        {
            // A registrar is never of a removed organisation.
            let who = operation.actor().unwrap_or(Who::Patient);
            answer = self.decided(clients, client, &request, who).await?;
            self.log(format!("repeated: {answer}"));
        }
        let kind = match &answer {
            Answer::Failed(error) if error.is_refusal() && error.effect == Some(Effect::None) => {
                self.tally.add(FORBIDDEN, 1);
                return Ok(());
            }
            Answer::Failed(error) if error.is_refusal() => Kind::UntrueError,
            Answer::Done(_) => Kind::Breach,
            _ => Kind::Lockout,
        };
        Err(Stop::Differs(
            kind,
            format!("{operation:?} must be refused without effect, but: {answer}"),
        ))
    }

    /// Returns whether the operation has taken effect in the end.
    async fn conclude_allowed(
        &mut self,
        clients: Clients<'_>,
        attempt: Attempt,
        is_alone: bool,
    ) -> Result<bool, Stop> {
        let Attempt { operation, ref request, client, .. } = attempt;
        if let Answer::Done(returned) = &attempt.answer {
            // A list does not report that its delivery of keys was interrupted: the next list goes on with it.
            if matches!(operation, Operation::DeliverKeys(_)) && self.is_disturbed {
                self.repeat(clients, (client, request), Effect::None).await?;
            }
            self.apply(operation, request, returned);
            return Ok(true);
        }
        let effect = self.claimed(&attempt)?;
        if is_alone {
            let is_in_force = self.check_effect(clients, (operation, request), effect).await?;
            let is_refused = matches!(&attempt.answer, Answer::Failed(error) if error.is_refusal());
            // Not everybody tries again.
            if !is_refused && self.rng.random_bool(0.4) {
                if effect == Effect::None {
                    self.log("not repeated");
                    return Ok(false);
                }
                if is_in_force && can_be_abandoned(operation) {
                    self.log("in force, and not repeated");
                    self.model = self.model.after_abandoned(operation);
                    self.names.note(request, None);
                    return Ok(true);
                }
            }
        }
        let returned = self.repeat(clients, (client, request), effect).await?;
        self.apply(operation, request, &returned);
        Ok(true)
    }

    /// The effect that a failed attempt claims. Nothing is known of a killed client's.
    fn claimed(&mut self, Attempt { client, answer, .. }: &Attempt) -> Result<Effect, Stop> {
        let Answer::Failed(error) = answer else {
            self.tally.add(CLIENTS_KILLED, 1);
            return Ok(Effect::Unknown);
        };
        let effect = error.effect.filter(|effect| !error.retryable || *effect == Effect::None);
        let untrue = || format!("the error has no effect, or is retryable despite it: {answer}");
        let effect = effect.ok_or_else(|| Stop::Differs(Kind::UntrueError, untrue()))?;
        self.tally.add(ERRORS, 1);
        self.tally.add(format!("{client:?}: effect {effect:?}"), 1);
        Ok(effect)
    }

    /// Repeats a request until it succeeds.
    ///
    /// A single transaction that may have been committed before can be refused the second time; the probes then show whether it was.
    async fn repeat(
        &mut self,
        clients: Clients<'_>,
        (client, request): (Client, &Request),
        effect: Effect,
    ) -> Result<Value, Stop> {
        let is_single = matches!(
            request.action,
            Action::Submit { .. } | Action::ActFor { .. } | Action::FinishRecovery
        );
        let (deadline, mut may_be_done) = (Instant::now() + REPEATED_FOR, effect != Effect::None);
        loop {
            let answer = clients.send(client, request, None).await?;
            self.log(format!("repeated: {answer}"));
            let error = match answer {
                Answer::Done(returned) => return Ok(returned),
                Answer::Failed(ref error) => Some(error),
                Answer::Killed => None,
            };
            let is_refused = error.is_some_and(|error| error.is_refusal());
            if is_refused && is_single && may_be_done {
                return Ok(Value::Null);
            }
            if is_refused || Instant::now() >= deadline {
                return Err(Stop::Differs(
                    Kind::Lockout,
                    format!("an allowed operation fails: {answer}"),
                ));
            }
            may_be_done |= error.is_none_or(|error| error.effect != Some(Effect::None));
            tokio::time::sleep(PAUSE * 4).await;
        }
    }

    fn interruption(&mut self) -> Option<Interruption> {
        let kinds = [
            InterruptionKind::Kill,
            InterruptionKind::Kill,
            InterruptionKind::Disconnect(None),
            InterruptionKind::Disconnect(None),
            InterruptionKind::Disconnect(Org::ALL.choose(&mut self.rng).copied()),
        ];
        let interruption =
            Interruption { kind: *kinds.choose(&mut self.rng)?, depth: self.rng.random() };
        self.rng.random_bool(INTERRUPTED_SHARE).then_some(interruption)
    }

    /// For the log: the number that the operation's new record or grant gets.
    fn number_of(&self, operation: Operation) -> String {
        match operation {
            Operation::Add { .. } => format!(" (record {})", self.model.records.len()),
            Operation::Grant { .. } | Operation::Refer { .. } => {
                format!(" (grant {})", self.model.grants.len())
            }
            _ => String::new(),
        }
    }
}

/// Whether the history can go on without the client's answer. A later referral or change of a record needs the answer.
fn can_be_abandoned(operation: Operation) -> bool {
    match operation {
        Operation::Grant { terms, .. } => terms.right != Right::ReadAndRefer,
        Operation::Add { .. } | Operation::Refer { .. } => false,
        _ => true,
    }
}
