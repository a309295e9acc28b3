//! What a vault does with the attachment of a request (decision 110).

use carecord_chaincode::key::composite_bounds;

use super::facts::subject;
use crate::{
    approval::{self, ApprovalRequest, Attachment},
    committed::{Committed, Ranged, read},
    ids::{ContentId, Id, KeyHash, MspId},
    keys::{custodian_id, office_id, registrar_id},
    office::Office,
    state_keys,
    vocabulary::Role,
};

/// Whether a certificate with the registrar's role is not suspended.
pub fn is_active_registrar(state: &dyn Committed, org: &MspId, by: &KeyHash) -> bool {
    state.value(&state_keys::identity::suspended_registrar(org, &registrar_id(by))).is_none()
}

/// Whether a request under way names this ciphertext. `scope` is the record under which it was stored.
pub fn is_attachment(state: &dyn Ranged, scope: &Id, cid: &ContentId, now: i64) -> bool {
    let Ok((start, end)) = composite_bounds("approval", &[scope.as_str()]) else { return false };
    // What cannot be told is kept.
    let Some(requests) = state.range(&start, &end) else { return true };
    requests.iter().any(|(_, stored)| {
        let request = serde_json::from_slice::<ApprovalRequest>(stored).ok();
        request.and_then(|request| current(request, now)).is_some_and(|file| file.cid == *cid)
    })
}

/// A request's attachment, if the caller is an official of the proposing organisation or of the one that is asked, and has the
/// request in their queue. `is_registrar` is what their certificate says.
pub fn attachment_for(
    state: &dyn Committed,
    (scope, id): (&Id, &Id),
    (org, by, is_registrar): (&MspId, &KeyHash, bool),
    now: i64,
) -> Option<Attachment> {
    let request: ApprovalRequest = read(state, &approval::key(Some(scope), id)).ok()?;
    if request.id != *id {
        return None;
    }
    let of_registrars = vec![custodian_id(org), approval::all_registrars()];
    let queues = if is_registrar {
        is_active_registrar(state, org, by).then_some(of_registrars)?
    } else {
        let person = subject(state, by).ok().filter(|person| person.active)?;
        let office = read::<Office>(state, &Office::key(org));
        match person.role {
            Role::Regulator => request.kind.concerns_regulators().then_some(of_registrars)?,
            Role::Practitioner => vec![person.id],
            _ => {
                office.is_ok_and(|office| office.employs(&person)).then(|| vec![office_id(org)])?
            }
        }
    };
    let is_concerned = request.proposer == *org || request.approver.as_ref() == Some(org);
    let is_listed = queues.iter().any(|queue| request.audience.contains(queue));
    current(request, now).filter(|_| is_concerned && is_listed)
}

/// The attachment of a request about a guardianship, if the caller is its ward or the proposed guardian. They get only the names.
pub fn attachment_of_guardianship(
    state: &dyn Committed,
    (scope, id): (&Id, &Id),
    by: &KeyHash,
    now: i64,
) -> Option<Attachment> {
    let request: ApprovalRequest = read(state, &approval::key(Some(scope), id)).ok()?;
    let person = subject(state, by).ok().filter(|person| person.active)?;
    let is_party = request.id == *id && request.is_guardianship_of(&person.id);
    current(request, now).filter(|_| is_party)
}

fn current(request: ApprovalRequest, now: i64) -> Option<Attachment> {
    let is_under_way = now <= request.expires && !request.status.is_over();
    // Another organisation could otherwise name this attachment in a request of its own.
    request.attachment.filter(|file| is_under_way && file.keeper == request.proposer)
}
