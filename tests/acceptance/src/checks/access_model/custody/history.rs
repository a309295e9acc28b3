//! One history: its people, its model, and the phases of each step.

use std::collections::BTreeMap;

use carecord::error::Outcome;
use carecord::session::retry;
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::office::OfficeRequest;
use carecord_sdk::Error;
use carecord_sdk::health::Person;
use rand::SeedableRng;
use rand::rngs::StdRng;

use super::super::cast::Org;
use super::super::history::{Kind, Stop};
use super::super::network::Network;
use super::generator;
use super::model::{DUPLICATE, KEPT, Model, OnAccount, Operation, Place, Who};
use super::staff::{self, FAMILY, Staff};

/// A log never shrinks, so comparing it after every tenth step misses nothing.
const STEPS_PER_COMPARISON: usize = 10;
/// The contracts' codes for a caller or a state that does not allow a call.
const REFUSALS: [&str; 8] = [
    "CR-CC-022",
    "CR-CC-023",
    "CR-CC-030",
    "CR-CC-050",
    "CR-CC-052",
    "CR-CC-053",
    "CR-CC-056",
    "CR-CC-057",
];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    /// Both accounts authorise an auditor, who can read their logs after a death too.
    Authorise,
    Operate,
    /// Clients fetch their keys, and the first officer signs a request.
    Deliver,
    /// Readers try records, and the second officer signs.
    Read,
    Disclose,
    CompareLogs,
}

pub(super) struct History<'a> {
    pub(super) staff: &'a Staff,
    pub(super) family: BTreeMap<Who, Person>,
    pub(super) model: Model,
    /// The model before the current step.
    pub(super) before: Model,
    pub(super) rng: StdRng,
    pub(super) records: Vec<Record>,
    pub(super) grants: BTreeMap<(usize, Org), Id>,
    pub(super) mandates: Vec<Id>,
    /// By record, account and channel. Requests do not move.
    pub(super) requests: BTreeMap<(usize, usize, Place), OfficeRequest>,
    /// The record that the records office opens in this step.
    pub(super) probed: Option<usize>,
    pub(super) story: String,
    /// What has been done since the caller last took this list.
    pub(super) done: Vec<String>,
    are_keys_due: bool,
}

impl Phase {
    pub(super) fn all(steps: usize) -> impl Iterator<Item = Self> {
        let of_step = |step: usize| {
            let comparison = step.is_multiple_of(STEPS_PER_COMPARISON).then_some(Self::CompareLogs);
            [Self::Operate, Self::Deliver, Self::Read, Self::Disclose].into_iter().chain(comparison)
        };
        [Self::Authorise].into_iter().chain((1..=steps).flat_map(of_step))
    }
}

impl<'a> History<'a> {
    pub(super) fn new(
        network: &Network,
        staff: &'a Staff,
        (seed, number): (u64, usize),
    ) -> Outcome<Self> {
        let mut model = Model::default();
        model.accounts.iter_mut().for_each(|it| it.place = staff::first_place(number));
        let (records, grants, mandates, requests, probed, done, are_keys_due) = Default::default();
        Ok(Self {
            staff,
            family: staff::connect(network, FAMILY, number)?,
            before: model.clone(),
            model,
            rng: StdRng::seed_from_u64(seed.rotate_left(32) ^ number as u64),
            story: format!("SEED={seed}, history {number}:"),
            records,
            grants,
            mandates,
            requests,
            probed,
            done,
            are_keys_due,
        })
    }

    pub(super) fn person(&self, who: Who) -> &Person {
        self.family.get(&who).unwrap_or_else(|| &self.staff.people[&who])
    }

    pub(super) fn account(&self, number: usize) -> &Id {
        self.person(Who::Patient(number)).id()
    }

    pub(super) async fn advance(&mut self, phase: Phase) -> Result<(), Stop> {
        match phase {
            Phase::Authorise => Ok(self.authorise().await?),
            Phase::Operate => self.operate().await,
            Phase::Deliver => {
                self.deliver().await?;
                self.sign(0).await
            }
            Phase::Read => {
                self.read().await?;
                self.sign(1).await
            }
            Phase::Disclose => self.disclose().await,
            Phase::CompareLogs => self.compare_logs().await,
        }
    }

    async fn operate(&mut self) -> Result<(), Stop> {
        let operation = generator::next(&self.model, &mut self.rng);
        let is_allowed = self.model.allows(operation);
        self.before = self.model.clone();
        self.story += &format!(" {}{operation:?}", if is_allowed { "" } else { "forbidden " });
        if expect(is_allowed, "the last operation", Box::pin(self.carry_out(operation)).await)?
            .is_some()
        {
            self.done.push(generator::kind(&self.model, operation));
            self.model.apply(operation);
        } else {
            self.done.push("forbidden operations refused".to_owned());
        }
        let is_linked = self.model.accounts[DUPLICATE].is_closed;
        if is_linked != self.before.accounts[DUPLICATE].is_closed {
            // The requests for the account that has received records end.
            let receiver = if is_linked { KEPT } else { DUPLICATE };
            let ended = (receiver, self.model.accounts[receiver].place);
            self.requests.retain(|(_, account, place), _| (*account, *place) != ended);
        }
        self.are_keys_due = matches!(
            operation,
            Operation::Account(
                _,
                OnAccount::ApproveClosure | OnAccount::Reopen | OnAccount::AcceptGuardian,
                _
            )
        );
        self.choose_probed(operation);
        Ok(())
    }

    /// What the manual asks for: a guardian fetches the keys, and a patient lists the records after a link or its undoing.
    async fn deliver(&self) -> Result<(), Error> {
        if !self.are_keys_due {
            return Ok(());
        }
        if self.model.has_guardian() {
            retry(|| self.person(Who::Relative).reclaim_keys(self.account(KEPT))).await?;
        }
        for who in [KEPT, DUPLICATE].map(Who::Patient) {
            if self.model.is_alive(who) && self.model.has_guardian() <= self.before.has_guardian() {
                retry(|| self.person(who).my_records()).await?;
            }
        }
        Ok(())
    }
}

/// Returns the answer of an allowed call, and nothing for a forbidden one that was refused.
pub(super) fn expect<T>(
    is_allowed: bool,
    what: &str,
    answer: Result<T, Error>,
) -> Result<Option<T>, Stop> {
    let is_refusal = |error: &Error| {
        matches!(error.underlying(), Error::Denied { .. })
            || REFUSALS.iter().any(|it| error.is_refused(it))
    };
    match answer {
        Ok(value) if is_allowed => Ok(Some(value)),
        Err(error) if !is_allowed && is_refusal(&error) => Ok(None),
        Err(error) if is_allowed || !matches!(error.underlying(), Error::NoKey { .. }) => {
            Err(Stop::Differs(Kind::Lockout, format!("{what} fails: {error}")))
        }
        _ => Err(Stop::Differs(Kind::Breach, format!("{what} is not refused"))),
    }
}

impl From<Error> for Stop {
    fn from(error: Error) -> Self {
        Self::Differs(Kind::Lockout, error.to_string())
    }
}
