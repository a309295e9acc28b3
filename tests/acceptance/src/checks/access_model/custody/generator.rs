//! Chooses the next operation of a history at random.

use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, IteratorRandom};

use super::changes::action;
use super::model::{
    APPROVER, DUPLICATE, HOSPITALS, KEPT, Model, OnAccount, OnRecord, Operation, Status, Who,
};

const RECORDS_MAX: usize = 5;
/// The share of forbidden operations that is tried all the same.
const FORBIDDEN_SHARE: f64 = 0.4;
const REQUIRED: &str = "add addVersion hide unhide retract erase withdraw hold releaseHold setRetention grant revoke acceptGuardian death link undoDeath unlink move";

/// A weight, who acts, and what they do.
type Choices<T> = Vec<(u32, Who, T)>;

/// The values of [`kind`] that a full run must have had.
pub(super) fn required() -> impl Iterator<Item = String> {
    REQUIRED.split(' ').flat_map(|it| ["main", "home"].map(|channel| format!("{it} ({channel})")))
}

/// An operation's name in the figures of a run, with its kind of channel.
pub(super) fn kind(before: &Model, operation: Operation) -> String {
    let (name, account) = match operation {
        Operation::Record(_, what, number) => (action(what), before.records[number].owner),
        Operation::Account(_, OnAccount::ApproveClosure, it) => {
            (["death", "link"][it].to_owned(), it)
        }
        Operation::Account(_, OnAccount::Reopen, it) if before.accounts[it].is_closed => {
            (["undoDeath", "unlink"][it].to_owned(), it)
        }
        Operation::Account(_, what, it) => (action(what), it),
    };
    format!("{name} ({})", before.accounts[account].place.map_or("main", |_| "home"))
}

pub(super) fn next(model: &Model, rng: &mut StdRng) -> Operation {
    loop {
        let (account, record) = (rng.random_range(KEPT..=DUPLICATE), existing(model).choose(rng));
        let choices = [of_care(model, account, rng), of_office(model, account, rng)].concat();
        let mut all = Vec::from_iter(
            choices
                .into_iter()
                .map(|(weight, by, what)| (weight, Operation::Account(by, what, account))),
        );
        if let Some(number) = record {
            all.extend(
                of_record(model, number, rng)
                    .into_iter()
                    .map(|(weight, by, what)| (weight, Operation::Record(by, what, number))),
            );
        }
        if let Ok((_, operation)) = all.choose_weighted(rng, |it| it.0)
            && (model.allows(*operation) || rng.random_bool(FORBIDDEN_SHARE))
        {
            return *operation;
        }
    }
}

pub(super) fn existing(model: &Model) -> impl Iterator<Item = usize> {
    (0..model.records.len()).filter(|it| model.records[*it].status != Status::Erased)
}

fn weight(is_possible: bool, weight: u32) -> u32 {
    u32::from(is_possible) * weight
}

fn of_record(model: &Model, number: usize, rng: &mut StdRng) -> Choices<OnRecord> {
    let record = &model.records[number];
    let (patient, officer) =
        (Who::Patient(record.owner), Who::Officer(model.accounts[record.owner].hospital(), 0));
    let (is_active, is_held) = (record.status == Status::Active, !record.holders.is_empty());
    let mut all = vec![
        (
            weight(record.status < Status::Withdrawn, if is_held { 12 } else { 3 }),
            patient,
            OnRecord::AddVersion,
        ),
        (weight(is_active && !record.is_hidden, 2), patient, OnRecord::Hide),
        (weight(is_active && record.is_hidden, 12), patient, OnRecord::Unhide),
        (weight(is_active, 1), patient, OnRecord::Retract),
        (3, patient, OnRecord::Erase),
        (weight(!is_held, 4), officer, OnRecord::Hold),
        (
            weight(record.holders == [officer] && !record.is_hold_confirmed, 5),
            Who::Registrar(APPROVER),
            OnRecord::Hold,
        ),
    ];
    all.extend(record.holders.iter().map(|it| (8, *it, OnRecord::ReleaseHold)));
    if let Some(org) = record.custodian().filter(|_| record.status < Status::Withdrawn) {
        all.extend([
            (4, Who::Doctor(org), OnRecord::AddVersion),
            (2, Who::Officer(org, 0), OnRecord::AskWithdrawal),
            (3, Who::Officer(org, rng.random_range(0..2)), OnRecord::Withdraw),
            (1, Who::Officer(org, 0), OnRecord::SetRetention),
        ]);
    }
    all
}

fn of_care(model: &Model, number: usize, rng: &mut StdRng) -> Choices<OnAccount> {
    let (account, patient, org) =
        (&model.accounts[number], Who::Patient(number), HOSPITALS[rng.random_range(0..2)]);
    let has_room =
        model.records.iter().filter(|it| it.status == Status::Active).count() < RECORDS_MAX;
    let has_reached = |step| number == KEPT && model.guardianship == step;
    vec![
        (weight(has_room, 14), Who::Doctor(org), OnAccount::Add),
        (weight(has_room, 4), patient, OnAccount::Add),
        (weight(!account.writers.contains(&org), 9), patient, OnAccount::Grant(org)),
        (weight(account.writers.contains(&org), 3), patient, OnAccount::Revoke(org)),
        (
            weight(has_reached(None), 4),
            Who::Registrar(account.hospital()),
            OnAccount::ProposeGuardian,
        ),
        (
            weight(has_reached(Some(OnAccount::ProposeGuardian)), 40),
            Who::Registrar(APPROVER),
            OnAccount::ApproveGuardian,
        ),
        (
            weight(has_reached(Some(OnAccount::ApproveGuardian)), 40),
            Who::Relative,
            OnAccount::AcceptGuardian,
        ),
    ]
}

fn of_office(model: &Model, number: usize, rng: &mut StdRng) -> Choices<OnAccount> {
    let account = &model.accounts[number];
    let (own, any) = (account.hospital(), HOSPITALS[rng.random_range(0..2)]);
    let second = [Who::Officer(own, 1), Who::Registrar(APPROVER)][number];
    // An account soon follows the other one, because a link needs both on one channel.
    let lead = model.accounts[1 - number].place.filter(|_| !model.are_together());
    let to = account.approved_move.or(lead).unwrap_or(any);
    let can_move =
        account.place != Some(to) && model.guardianship != Some(OnAccount::ProposeGuardian);
    let moving = weight(can_move, if lead.or(account.approved_move).is_some() { 30 } else { 1 });
    vec![
        (
            weight(!account.is_closed && !account.is_proposed(), [5, 9][number]),
            Who::Officer(any, 0),
            OnAccount::ProposeClosure,
        ),
        (weight(account.is_proposed(), 40), second, OnAccount::ApproveClosure),
        (weight(account.is_proposed(), 8), Who::Registrar(own), OnAccount::ApproveClosure),
        (
            weight(account.is_closed || account.is_proposed(), 12),
            Who::Officer(any, 0),
            OnAccount::Reopen,
        ),
        match to == own || account.approved_move.is_some() {
            true => (moving, Who::Registrar(to), OnAccount::Move(to)),
            false => (moving, Who::Registrar(own), OnAccount::ApproveMove(to)),
        },
    ]
}
