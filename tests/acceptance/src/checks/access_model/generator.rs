//! Chooses the next operation of a history at random.

use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, IteratorRandom};

use super::cast::{Channel, Who};
use super::model::{Expected, Grant, GrantState, Model, Origin, Record, RecordState};
use super::operation::{Guardianship, Operation, Recovery, Right, Terms};

/// How often a patient recovers her key at most. The certificates for that are issued in advance.
pub(super) const RECOVERIES_MAX: usize = 2;
/// The share of forbidden operations that is tried all the same.
const FORBIDDEN_SHARE: f64 = 0.2;
/// Charts stay this small, because the cost of a grant grows with the chart.
const RECORDS_MAX: usize = 6;
/// The contracts limit the referrals under one grant; histories stay well below that limit.
const REFERRALS_MAX: usize = 3;

type Choice = fn(&Model, &mut StdRng) -> Option<Operation>;

/// Each way to choose an operation, with its weight. Those that find nothing to do are passed over.
const CHOICES: &[(u32, Choice)] = &[
    (12, add),
    (18, permit),
    (4, deny),
    (13, revoke),
    (3, keep),
    (3, end_access),
    (9, refer),
    (30, accept_referral),
    (4, hide),
    (8, unhide),
    (4, erase),
    (3, withdraw),
    (4, suspend),
    (16, resume),
    (8, guardianship),
    (6, recovery),
    (5, deliver_keys),
];

/// The next operation. Most are allowed by the model, some are not.
pub(super) fn next(model: &Model, rng: &mut StdRng) -> Operation {
    loop {
        let choice = CHOICES.choose_weighted(rng, |(weight, _)| *weight);
        let Some(operation) = choice.ok().and_then(|(_, choose)| choose(model, rng)) else {
            continue;
        };
        if model.allows(operation) || rng.random_bool(FORBIDDEN_SHARE) {
            return operation;
        }
    }
}

/// For a grant that covers future records: a record that is added at the same time.
pub(super) fn racing(model: &Model, operation: Operation) -> Option<Operation> {
    let Operation::Grant { by: Who::Patient, terms } = operation else { return None };
    let add = Operation::Add { by: Who::Doctor, channel: terms.channel };
    let is_open_ended = terms.right != Right::Denied && terms.only.is_none();
    (is_open_ended && model.allows(operation) && model.allows(add)).then_some(add)
}

fn add(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let channel = channel(model, rng)?;
    let by = model.writers(channel).choose(rng)?;
    (records(model).count() < RECORDS_MAX).then_some(Operation::Add { by, channel })
}

fn permit(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let (by, channel) = (patient_or_parent(model, rng), channel(model, rng)?);
    let to = match (by, channel.clerk()) {
        (_, Some(clerk)) => clerk,
        (Who::Patient, None) if rng.random_bool(0.1) => Who::ClerkX,
        (_, None) => *Who::PRACTITIONERS.choose(rng)?,
    };
    let only = one_record(model, channel, rng);
    let right = match *[Right::Read, Right::ReadAndWrite, Right::ReadAndRefer].choose(rng)? {
        _ if !Who::PRACTITIONERS.contains(&to) => Right::Read,
        Right::ReadAndWrite if only.is_some() || by == Who::Parent => Right::Read,
        right => right,
    };
    new_grant(model, by, Terms { channel, to, right, only, short: rng.random_bool(0.2) })
}

fn deny(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let channel = channel(model, rng)?;
    let others = model.people(channel).filter(|it| ![Who::Patient, Who::LostKey].contains(it));
    let (to, only) = (others.choose(rng)?, one_record(model, channel, rng));
    let terms = Terms { channel, to, right: Right::Denied, only, short: rng.random_bool(0.3) };
    new_grant(model, patient(model, rng), terms)
}

/// Grants go to active people only. None repeats a grant in force, because the clients would return that one.
fn new_grant(model: &Model, by: Who, terms: Terms) -> Option<Operation> {
    let is_repeat = grants(model, GrantState::InForce)
        .any(|(_, it)| Terms { short: terms.short, ..it.terms } == terms);
    (model.is_active(terms.to) && !is_repeat).then_some(Operation::Grant { by, terms })
}

fn revoke(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let (grant, Grant { terms, .. }) = grants(model, GrantState::InForce).choose(rng)?;
    Some(match terms.right {
        Right::Denied => Operation::Revoke { by: patient(model, rng), grant },
        _ if terms.channel != Channel::Main && rng.random_bool(0.25) => {
            Operation::RevokeFromMain { by: patient(model, rng), grant }
        }
        _ => Operation::Revoke { by: patient_or_parent(model, rng), grant },
    })
}

fn keep(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let given = grants(model, GrantState::InForce).filter(|(_, it)| it.origin == Origin::Guardian);
    given.choose(rng).map(|(grant, _)| Operation::Keep { grant })
}

fn end_access(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let of =
        *[Who::Doctor, Who::Colleague, Who::Specialist, Who::ClerkX, Who::ClerkY].choose(rng)?;
    Some(Operation::EndAccess { by: patient_or_parent(model, rng), of })
}

fn refer(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let state = if rng.random_bool(0.9) { GrantState::InForce } else { GrantState::Ended };
    let referable = grants(model, state).filter(|(_, it)| it.terms.right == Right::ReadAndRefer);
    let (grant, Grant { terms, .. }) = referable.choose(rng)?;
    let earlier = model.grants.iter().filter(|it| it.origin == Origin::Referral(grant));
    let referred = Vec::from_iter(earlier.map(|it| it.terms.to));
    let is_fit = |who: &Who| *who != terms.to && model.is_active(*who) && !referred.contains(who);
    let to = Who::PRACTITIONERS.into_iter().filter(is_fit).choose(rng)?;
    let is_unhindered = !model.is_denied(to, terms.channel, terms.only);
    (is_unhindered && referred.len() < REFERRALS_MAX).then_some(Operation::Refer {
        by: terms.to,
        grant,
        to,
    })
}

fn accept_referral(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let (grant, Grant { terms, .. }) = grants(model, GrantState::Offered).choose(rng)?;
    Some(Operation::AcceptReferral { by: terms.to, grant })
}

fn hide(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let (record, _) =
        records(model).filter(|(_, it)| it.state == RecordState::Visible).choose(rng)?;
    Some(Operation::Hide { by: patient(model, rng), record })
}

fn unhide(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let (record, _) =
        records(model).filter(|(_, it)| it.state == RecordState::Hidden).choose(rng)?;
    Some(Operation::Unhide { by: patient(model, rng), record })
}

/// Takes the older of two records, so that those from before a key recovery leave the chart in time.
fn erase(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let record = records(model).map(|(number, _)| number).sample(rng, 2).into_iter().min()?;
    (records(model).count() > 2).then(|| Operation::Erase { by: patient(model, rng), record })
}

fn withdraw(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let (record, Record { author, channel, .. }) = records(model).choose(rng)?;
    let by = *[None, Some(author), Some(author), Some(Who::Specialist)].choose(rng)?;
    let can_try = by.map_or_else(|| model.removed != Some(author.org()), |by| channel.has(by));
    can_try.then_some(Operation::Withdraw { by, record })
}

fn suspend(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    Who::REGISTERED
        .into_iter()
        .filter(|who| model.is_active(*who))
        .choose(rng)
        .map(Operation::Suspend)
}

fn resume(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let members = model.suspended.iter().copied().filter(|who| model.removed != Some(who.org()));
    members.choose(rng).map(Operation::Resume)
}

fn guardianship(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let step = match model.guardianship {
        None => Guardianship::Propose,
        Some(Guardianship::Propose) => Guardianship::Approve,
        Some(Guardianship::Approve) => Guardianship::Accept,
        Some(Guardianship::Accept) => {
            return rng.random_bool(0.4).then_some(Operation::EndGuardianship);
        }
    };
    (model.is_active(Who::Patient) && model.is_active(Who::Parent))
        .then_some(Operation::Guardianship(step))
}

fn recovery(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let step = match model.recovery.map(|(step, _)| step) {
        None if model.recoveries == RECOVERIES_MAX || rng.random_bool(0.7) => return None,
        None => Recovery::Start,
        Some(_) if rng.random_bool(0.04) => return Some(Operation::VetoRecovery),
        Some(Recovery::Start) => Recovery::DoctorVotes,
        Some(Recovery::DoctorVotes) => Recovery::ColleagueVotes,
        Some(Recovery::ColleagueVotes) => Recovery::Approve,
        Some(Recovery::Approve | Recovery::Finish) => Recovery::Finish,
    };
    model.is_active(Who::Patient).then_some(Operation::Recovery(step))
}

fn deliver_keys(model: &Model, rng: &mut StdRng) -> Option<Operation> {
    let lacking = model.readings().filter(|it| model.read(*it) == Expected::Permit);
    let (record, _) = lacking.filter(|(_, who)| *who != Who::Patient).choose(rng)?;
    model.is_active(Who::Patient).then_some(Operation::DeliverKeys(model.records[record].channel))
}

/// The main channel half of the time.
fn channel(model: &Model, rng: &mut StdRng) -> Option<Channel> {
    [Channel::Main].into_iter().chain(Channel::ALL).filter(|it| model.is_intact(*it)).choose(rng)
}

/// The patient, or sometimes the holder of her lost key.
fn patient(model: &Model, rng: &mut StdRng) -> Who {
    if model.recoveries > 0 && rng.random_bool(0.2) { Who::LostKey } else { Who::Patient }
}

fn patient_or_parent(model: &Model, rng: &mut StdRng) -> Who {
    if model.is_active(Who::Patient) && rng.random_bool(0.35) {
        Who::Parent
    } else {
        patient(model, rng)
    }
}

/// Sometimes one record of a channel, as the scope of a grant.
fn one_record(model: &Model, channel: Channel, rng: &mut StdRng) -> Option<usize> {
    let (record, _) = records(model).filter(|(_, it)| it.channel == channel).choose(rng)?;
    rng.random_bool(0.25).then_some(record)
}

/// The records that exist on intact channels, with their numbers.
fn records(model: &Model) -> impl Iterator<Item = (usize, Record)> {
    let all = model.records.iter().copied().enumerate();
    all.filter(|(_, it)| it.state != RecordState::Gone && model.is_intact(it.channel))
}

fn grants(model: &Model, state: GrantState) -> impl Iterator<Item = (usize, Grant)> {
    let all = model.grants.iter().copied().enumerate();
    all.filter(move |(_, it)| it.state == state && model.is_intact(it.terms.channel))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use rand::SeedableRng;

    use super::*;

    fn history(seed: u64) -> Vec<(Operation, bool)> {
        let (mut model, mut rng) = (Model::default(), StdRng::seed_from_u64(seed));
        let step = |number: usize| {
            let operation = next(&model, &mut rng);
            let is_allowed = model.allows(operation);
            if is_allowed {
                model = model.after(operation);
            }
            if number.is_multiple_of(20) {
                model = model.later();
            }
            (operation, is_allowed)
        };
        (0..200).map(step).collect()
    }

    #[test]
    fn a_seed_repeats_its_history() {
        assert_eq!(history(1), history(1));
        assert_ne!(history(1), history(2));
    }

    #[test]
    fn histories_have_every_required_operation_and_some_that_must_be_refused() {
        let steps = Vec::from_iter((0..10).flat_map(history));
        let kinds = BTreeSet::from_iter(steps.iter().filter(|it| it.1).map(|it| it.0.kind()));
        let missing = super::super::tally::REQUIRED.iter().filter(|kind| !kinds.contains(*kind));
        assert_eq!(Vec::from_iter(missing), Vec::<&&str>::new());
        assert!(steps.iter().any(|(_, is_allowed)| !is_allowed));
    }
}
