//! What a request's act will override. It is worked out when a signer looks, so it includes what the patient did since.

use carecord_chaincode::{Context, ContractError, json_object};

use super::acts::terms;
use crate::{
    account::{self, AccountState},
    approval::{ApprovalKind, ApprovalRequest, Matter},
    consent::{resuming, scan, screening},
    identity::guardian::limits,
    ids::Id,
    model::Record,
    office::NewOfficeRequest,
    page,
    records::{office::closing, retention},
    state_keys::records as keys,
    vocabulary::{Effect, Purpose, vocabulary},
};

vocabulary! {
    /// A choice of the patient's, or a protection, that an act meets.
    open OverrideKind {
        /// The patient or their guardian has objected to this act.
        Objection = "objection",
        /// The patient has blocked the guardian. The block stays, so the guardian can do nothing.
        BlockStays = "blockStays",
        /// The patient's block on the guardian is lifted.
        Block = "block",
        /// The guardian reads new records before the patient has checked them.
        Screening = "screening",
        /// The account's key stops working.
        Key = "key",
        /// Permits of the patient's end.
        Permits = "permits",
        /// Guardianships end.
        Guardianships = "guardianships",
        /// Records change accounts, so that other people can read them.
        Records = "records",
        /// Records that the patient has hidden are opened.
        HiddenRecords = "hiddenRecords",
        /// A record that is retained or under a legal hold is closed to the patient.
        Retention = "retention",
        /// The patient cannot erase the records.
        Erasure = "erasure",
        /// A legal hold ends, so it no longer keeps the records from erasure.
        Hold = "hold",
        /// The patient's death is recorded, so a copy can only go to a representative.
        Death = "death",
        /// The account that is kept is recorded or reported as dead, so nobody can use either account.
        KeptIsDead = "keptIsDead",
        /// The duplicate's denials then apply to the account that is kept, also to its guardians.
        Denials = "denials",
        /// One account is or was the other's guardian, so they are probably two people.
        TwoPeople = "twoPeople",
        /// Guardianships that this person holds for others end, with the permits that they gave. It counts those on this channel.
        Wards = "wards",
    }
}

json_object! {
    /// One thing that an act overrides.
    #[non_exhaustive]
    pub struct Override {
        /// What it is.
        pub kind: OverrideKind,
        /// How many of them.
        pub count: u64,
    }
}

pub(super) fn of(
    context: &mut Context<'_>,
    request: &ApprovalRequest,
) -> Result<Vec<Override>, ContractError> {
    let mut counted = vec![(OverrideKind::Objection, usize::from(is_objected(context, request)?))];
    if let Some(patient) = &request.patient {
        counted.extend(of_patient(context, request, patient)?);
    }
    counted.retain(|(_, count)| *count > 0);
    Ok(counted.into_iter().map(|(kind, count)| Override { kind, count: count as u64 }).collect())
}

/// An objection belongs to the person, so one that was made with the other account of a link counts too.
fn is_objected(
    context: &mut Context<'_>,
    request: &ApprovalRequest,
) -> Result<bool, ContractError> {
    if request.objected.is_some() {
        return Ok(true);
    }
    match (request.kind, &request.patient, &request.person) {
        (ApprovalKind::Link, Some(duplicate), Some(kept)) => {
            closing::is_link_objected(context, kept, duplicate)
        }
        (ApprovalKind::Guardian, Some(ward), Some(guardian)) => {
            let guardians = account::with_duplicates(context, guardian)?;
            for ward in account::with_duplicates(context, ward)? {
                for guardian in &guardians {
                    let matter = Matter::new(request.kind, Some(&ward), guardian.as_str());
                    if matter.find(context)?.is_some_and(|earlier| earlier.objected.is_some()) {
                        return Ok(true);
                    }
                }
            }
            Ok(false)
        }
        _ => Ok(false),
    }
}

fn of_patient(
    context: &mut Context<'_>,
    request: &ApprovalRequest,
    patient: &Id,
) -> Result<Vec<(OverrideKind, usize)>, ContractError> {
    Ok(match (request.kind, &request.person) {
        (ApprovalKind::Guardian, Some(guardian)) => {
            let is_blocked = resuming::is_blocked(context, patient, guardian)?;
            let screens = screening::is_enabled(context, patient)?;
            vec![
                (OverrideKind::BlockStays, usize::from(is_blocked)),
                (OverrideKind::Screening, usize::from(screens)),
            ]
        }
        (ApprovalKind::LiftBlock, _) => vec![(OverrideKind::Block, 1)],
        (ApprovalKind::ContestGuardian, _) => vec![(OverrideKind::Guardianships, 1)],
        (ApprovalKind::Recovery, _) => vec![(OverrideKind::Key, 1)],
        (ApprovalKind::Death, _) => of_closure(context, patient)?,
        (ApprovalKind::Link, Some(kept)) => {
            let mut all = of_closure(context, patient)?;
            let are_two =
                was_guardian(context, patient, kept)? || was_guardian(context, kept, patient)?;
            all.push((OverrideKind::TwoPeople, usize::from(are_two)));
            all.push((OverrideKind::KeptIsDead, usize::from(is_said_to_be_dead(context, kept)?)));
            let grants = scan::all_grants(context, patient)?;
            let denials = grants.iter().filter(|grant| grant.effect == Effect::Deny);
            all.push((OverrideKind::Denials, denials.count()));
            all.push((OverrideKind::Records, records_of(context, patient)?.len()));
            all
        }
        (ApprovalKind::Unlink, Some(kept)) => {
            let moved = page::whole(context, "refiled", &[kept.as_str()])?.len();
            vec![(OverrideKind::Records, moved)]
        }
        (
            ApprovalKind::CourtOrder
            | ApprovalKind::SubjectAccess
            | ApprovalKind::Correction
            | ApprovalKind::Restoration,
            _,
        ) => {
            let named = terms::<NewOfficeRequest>(request)?.records;
            let mut records = records_of(context, patient)?;
            records.retain(|record| {
                let is_named = named.contains(&record.id);
                record.hidden && (is_named || named.is_empty() && record.author != record.owner)
            });
            let is_for_the_dead = request.kind == ApprovalKind::SubjectAccess
                && account::state(context, patient)? == AccountState::Deceased;
            vec![
                (OverrideKind::Death, usize::from(is_for_the_dead)),
                (OverrideKind::HiddenRecords, records.len()),
            ]
        }
        (ApprovalKind::Withdrawal, _) => {
            let record: Option<Record> = context.get(&keys::record(&terms(request)?))?;
            let kept = record.map(|record| retention::reasons(context, &record)).transpose()?;
            let is_kept = kept.is_some_and(|kept| kept.applies());
            vec![(OverrideKind::Retention, usize::from(is_kept))]
        }
        (ApprovalKind::Hold, _) => {
            vec![(OverrideKind::Erasure, Matter::of(request).count_parts(context)?)]
        }
        (ApprovalKind::ReleaseHold, _) => {
            vec![(OverrideKind::Hold, Matter::of(request).count_parts(context)?)]
        }
        _ => Vec::new(),
    })
}

/// Whether the patient's death is recorded, or is reported and awaits its second signature.
fn is_said_to_be_dead(context: &mut Context<'_>, patient: &Id) -> Result<bool, ContractError> {
    let report = Matter::new(ApprovalKind::Death, Some(patient), "").find(context)?;
    Ok(account::state(context, patient)? == AccountState::Deceased
        || report
            .is_some_and(|report| report.kind == ApprovalKind::Death && !report.status.is_over()))
}

fn of_closure(
    context: &mut Context<'_>,
    patient: &Id,
) -> Result<Vec<(OverrideKind, usize)>, ContractError> {
    let mut permits = scan::all_grants(context, patient)?;
    permits.retain(|grant| grant.effect == Effect::Permit && grant.purposes != [Purpose::Payment]);
    let mut guardians = limits::all(context, patient)?;
    guardians.retain(|guardian| guardian.is_open(context.now()));
    let mut wards = 0;
    let listed = page::whole(context, "ward", &[patient.as_str()])?;
    for ward in listed.into_iter().flatten().filter_map(Id::new) {
        wards += usize::from(limits::active(context, &ward, patient)?.is_some());
    }
    Ok(vec![
        (OverrideKind::Key, 1),
        (OverrideKind::Permits, permits.len()),
        (OverrideKind::Guardianships, guardians.len()),
        (OverrideKind::Wards, wards),
    ])
}

fn was_guardian(context: &mut Context<'_>, ward: &Id, person: &Id) -> Result<bool, ContractError> {
    Ok(limits::all(context, ward)?.iter().any(|guardian| guardian.guardian == *person))
}

fn records_of(context: &mut Context<'_>, patient: &Id) -> Result<Vec<Record>, ContractError> {
    let mut records = Vec::new();
    let listed = page::whole(context, "owned", &[patient.as_str()])?;
    for id in listed.into_iter().flatten().filter_map(Id::new) {
        records.extend(context.get::<Record>(&keys::record(&id))?);
    }
    Ok(records)
}
