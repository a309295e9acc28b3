//! A request in words.

use carecord_health::approval::{ApprovalKind, ApprovalRequest, ApprovalStatus, SecondParty};
use carecord_health::approvals::{Override, OverrideKind, QueuedRequest};
use carecord_sdk::health::Evidence;

use crate::clock::{moment, now_unix_s};
use crate::commands::reading::Reading;
use crate::wallet::Names;

pub(super) fn title(kind: ApprovalKind) -> &'static str {
    match kind {
        ApprovalKind::Guardian => "appoint a guardian",
        ApprovalKind::ContestGuardian => "end a contested guardianship",
        ApprovalKind::LiftBlock => "lift a block on a guardian",
        ApprovalKind::Recovery => "replace a lost key",
        ApprovalKind::Death => "record a death",
        ApprovalKind::Link => "link a duplicate account",
        ApprovalKind::Unlink => "undo a link",
        ApprovalKind::CourtOrder => "disclose to a court",
        ApprovalKind::SubjectAccess => "give the patient a copy",
        ApprovalKind::Correction => "correct a record",
        ApprovalKind::Restoration => "restore keys",
        ApprovalKind::Withdrawal => "withdraw a misfiled record",
        ApprovalKind::Hold => "confirm a legal hold",
        ApprovalKind::ReleaseHold => "release a legal hold",
        ApprovalKind::Officer => "appoint a records officer",
        ApprovalKind::Designation => "allow emergency or downtime access",
        ApprovalKind::Audit => "authorise an audit",
        ApprovalKind::TokenRules => "set the rules for money",
        ApprovalKind::Mint => "issue money",
        ApprovalKind::Jurisdiction => "set a jurisdiction",
        ApprovalKind::Retention => "set a retention period",
        _ => "an act that only a newer version of this program knows",
    }
}

/// What remains to be done after the second signature.
pub(super) fn next_step(kind: ApprovalKind) -> Option<&'static str> {
    match kind {
        ApprovalKind::Guardian => Some("the guardian must now accept, in their own queue"),
        ApprovalKind::CourtOrder
        | ApprovalKind::SubjectAccess
        | ApprovalKind::Correction
        | ApprovalKind::Restoration => {
            Some("the officer who proposed it now runs their command again, within 7 days")
        }
        ApprovalKind::Officer => {
            Some("they get the records key when an officer next runs `carecord office key`")
        }
        _ => None,
    }
}

pub(super) fn state(queued: &QueuedRequest, names: &Names) -> String {
    let request = &queued.request;
    let waiting = request.not_before.filter(|end| *end > now_unix_s());
    match (request.status, waiting) {
        _ if queued.is_your_turn => "waits for you".to_owned(),
        (ApprovalStatus::Objected, _) => "the patient or a guardian has objected".to_owned(),
        (ApprovalStatus::Declined, _) => "a registrar has declined it".to_owned(),
        (ApprovalStatus::Lapsed, _) => "lapsed: it cannot be signed".to_owned(),
        (ApprovalStatus::Approved, _) => "approved".to_owned(),
        (_, Some(end)) => format!("the patient can object until {}", moment(end)),
        _ => format!("waits for {}", second_party(request, names)),
    }
}

fn second_party(request: &ApprovalRequest, names: &Names) -> String {
    match (request.second, &request.approver) {
        (SecondParty::Colleague, _) => "a second person".to_owned(),
        (SecondParty::Patient, _) => "the patient".to_owned(),
        (SecondParty::Registrar, _) => "a registrar".to_owned(),
        (_, Some(approver)) => names.of_organisation(approver.as_str()),
        (_, None) => "another organisation".to_owned(),
    }
}

pub(super) fn overridden(Override { kind, count, .. }: &Override) -> String {
    match kind {
        OverrideKind::Objection => "the patient or a guardian has objected to this before".to_owned(),
        OverrideKind::BlockStays => "the patient has blocked this person. The block stays, so they can do nothing as a guardian until `carecord guardian lift-block`".to_owned(),
        OverrideKind::Block => "the patient's block on this person ends, and does not return after the guardianship".to_owned(),
        OverrideKind::Screening => "the patient checks new records before others see them, and the guardian takes that over".to_owned(),
        OverrideKind::Key => "the account's present key stops working".to_owned(),
        OverrideKind::Permits => format!("grants of the patient's that end: {count}"),
        OverrideKind::Guardianships => format!("guardianships that end: {count}"),
        OverrideKind::Records => format!("records that change accounts: {count}"),
        OverrideKind::HiddenRecords => format!("hidden records that are opened: {count}"),
        OverrideKind::Retention => "a record that is retained or under a legal hold is closed to the patient".to_owned(),
        OverrideKind::Death => "the patient's death is recorded, so check who may receive the copy".to_owned(),
        OverrideKind::KeptIsDead => "the account that is kept is recorded or reported as dead, so nobody can use either account".to_owned(),
        OverrideKind::Denials => format!("blocks and denials that then apply to the kept account, also to its guardians: {count}"),
        OverrideKind::TwoPeople => "one account is or was the other's guardian, so these are probably two people".to_owned(),
        OverrideKind::Wards => format!("this person's guardianships for others end, with the grants that they gave: at least {count}"),
        OverrideKind::Erasure => format!("records that the patient cannot erase: {count}"),
        OverrideKind::Hold => format!("records that this hold no longer keeps from erasure: {count}"),
        _ => "something that only a newer version of this program can describe".to_owned(),
    }
}

/// A signer is not told the `state`, which their signature is about to change.
pub(super) fn describe(
    queued: &QueuedRequest,
    evidence: &Evidence,
    state: Option<String>,
    names: Names,
) -> String {
    let request = &queued.request;
    let mut given = evidence.names.clone();
    let first = request.signatures.first().filter(|signature| signature.at == request.opened);
    given.extend(first.map(|signature| signature.by.clone()).zip(evidence.proposer.clone()));
    let names = names.with(&given);
    let mut lines =
        vec![("request", request.id.to_string()), ("act", title(request.kind).to_owned())];
    lines.extend(request.patient.as_ref().map(|id| ("patient", names.of(id))));
    lines.extend(request.person.as_ref().map(|id| ("concerns", names.of(id))));
    for signature in &request.signatures {
        let organisation = names.of_organisation(signature.org.as_str());
        let signer = names.of(&signature.by);
        lines.push(("signed by", format!("{signer} of {organisation}, {}", moment(signature.at))));
    }
    lines.extend(state.map(|text| ("state", text)));
    let secrecy =
        request.secret_until.map(|end| format!("the patient is not told before {}", moment(end)));
    lines.extend(secrecy.map(|text| ("secret", text)));
    lines.extend(
        evidence.file_name.as_ref().map(|name| ("document", name.escape_debug().to_string())),
    );
    lines.extend(queued.overrides.iter().flatten().map(|one| ("overrides", overridden(one))));
    let terms = serde_json::from_str(&request.terms).unwrap_or_default();
    let terms = Reading::of("terms", names).card(&terms);
    lines.extend(terms.lines().map(|line| ("terms", line.trim().to_owned())));
    Vec::from_iter(lines.iter().map(|(label, text)| format!("{label:9}  {text}"))).join("\n")
}
