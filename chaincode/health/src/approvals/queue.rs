//! Who sees which requests, and what they can do with each.

use carecord_chaincode::{Context, ContractError, json_object};

use super::overrides::{self, Override};
use crate::{
    approval::{
        self, ApprovalKind, ApprovalRequest, ApprovalStatus, Matter, SecondParty, signatures,
    },
    audit, error,
    homes::placement,
    identity::{Power, guardian, recovery},
    ids::Id,
    keys::{custodian_id, office_id},
    model::Subject,
    office,
    page::{self, Page},
    person,
    vocabulary::Role,
};

json_object! {
    /// A request as one caller sees it.
    #[non_exhaustive]
    pub struct QueuedRequest {
        /// The request.
        pub request: ApprovalRequest,
        /// Whether it waits for the caller's `approvals:Sign` now.
        pub is_your_turn: bool,
        /// Whether the caller can cancel it.
        pub may_cancel: bool,
        /// Whether the caller is its patient or their guardian, and can stop it by objecting.
        pub may_object: bool,
        /// What the act will override. Only `approvals:Get` says that.
        pub overrides: Option<Vec<Override>>,
    }
}

/// The caller, with the ids under which requests are listed for them.
pub(super) struct Viewer {
    pub(super) person: Subject,
    queues: Vec<Id>,
    /// The patients of this channel for whom they can object.
    wards: Vec<Id>,
    /// Whether they speak for their organisation: a registrar, a regulator or a records officer.
    is_official: bool,
}

/// `List(after, limit)`: the requests that end first come first.
pub(crate) fn list(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<QueuedRequest>, ContractError> {
    let viewer = Viewer::of_caller(context)?;
    page::check_time_bookmark(&after)?;
    let after = after.max(audit::keys::second(context.now()));
    let limit = page::limit(limit)?;
    let queues = [viewer.queues.as_slice(), &viewer.wards].concat();
    let listed = page::of_each(context, ("approvalqueue", &[]), &queues, &after, limit)?;
    let mut items = Vec::new();
    for attributes in listed.items {
        let ids = Vec::from_iter(attributes.into_iter().filter_map(Id::new));
        if let [patient, id] = ids.as_slice()
            && let Some(request) = approval::find(context, Some(patient), id)?
            && viewer.sees(&request)
        {
            items.push(viewer.view(context, request)?);
        }
    }
    Ok(Page { items, next: listed.next })
}

/// `Get(requestId, patientId)`. A guardian or a recovery contact does not learn what the patient has blocked or hidden.
pub(crate) fn get(
    context: &mut Context<'_>,
    id: Id,
    patient: Option<Id>,
) -> Result<QueuedRequest, ContractError> {
    let viewer = Viewer::of_caller(context)?;
    let request = viewer.request(context, &id, patient.as_ref())?;
    let is_signer = viewer.is_official
        || request.kind == ApprovalKind::Withdrawal
        || request.patient.as_ref() == Some(&viewer.person.id);
    let overrides = is_signer.then(|| overrides::of(context, &request)).transpose()?;
    Ok(QueuedRequest { overrides, ..viewer.view(context, request)? })
}

// === impl Viewer ===

impl Viewer {
    pub(super) fn of_caller(context: &mut Context<'_>) -> Result<Self, ContractError> {
        let person = person::actor(context)?;
        let mut queues = vec![person.id.clone()];
        let is_registrar = matches!(person.role, Role::Admin | Role::Regulator);
        let is_officer = office::is_officer(context, &person)?;
        if is_officer {
            queues.push(office_id(&person.msp));
        }
        if is_registrar {
            queues.push(custodian_id(&person.msp));
            if placement::is_holder(context, &person.msp)? {
                queues.push(approval::all_registrars());
            }
        }
        let mut wards = Vec::new();
        if person.role == Role::Patient {
            for guardianship in guardian::usable_by(context, &person.id)? {
                // A contested guardian could otherwise stop every successor.
                let ward = Some(&guardianship.patient);
                let contest = Matter::new(ApprovalKind::ContestGuardian, ward, person.id.as_str());
                if guardianship.powers.contains(&Power::Consent) && !contest.is_waiting(context)? {
                    wards.push(guardianship.patient);
                }
            }
        }
        Ok(Self { person, queues, wards, is_official: is_registrar || is_officer })
    }

    /// A request that is in one of the caller's queues.
    pub(super) fn request(
        &self,
        context: &mut Context<'_>,
        id: &Id,
        patient: Option<&Id>,
    ) -> Result<ApprovalRequest, ContractError> {
        let found = approval::find(context, patient, id)?
            .filter(|request| request.id == *id && self.sees(request));
        found.ok_or_else(|| error::ABSENT.because("no such request in the caller's queue"))
    }

    pub(super) fn may_cancel(&self, request: &ApprovalRequest) -> bool {
        let Subject { id, msp, .. } = &self.person;
        let is_concerned = request.proposer == *msp
            || request.approver.as_ref() == Some(msp)
            || request.second == SecondParty::Registrar
            || request.status.is_over();
        let is_guardian =
            request.kind == ApprovalKind::Guardian && request.person.as_ref() == Some(id);
        let is_under_way = request.status == ApprovalStatus::Approved && closes_account(request);
        !is_under_way
            && (request.is_signed_by(id) || is_guardian || (self.is_official && is_concerned))
    }

    pub(super) fn may_object(&self, request: &ApprovalRequest) -> bool {
        (is_about(request, &self.person.id) || self.is_about_ward(request))
            && request.kind.is_objectionable()
            && !(request.status == ApprovalStatus::Approved && closes_account(request))
            // A lapsed request counts again when its proposer is reinstated.
            && request.status != ApprovalStatus::Objected
    }

    fn view(
        &self,
        context: &mut Context<'_>,
        request: ApprovalRequest,
    ) -> Result<QueuedRequest, ContractError> {
        Ok(QueuedRequest {
            is_your_turn: self.has_turn(context, &request)?,
            may_cancel: self.may_cancel(&request),
            may_object: self.may_object(&request),
            overrides: None,
            request,
        })
    }

    /// Whether the step that a request waits for is one for a person like the caller.
    ///
    /// `approvals:Sign` calls the approving function directly, so this takes the place of that function's declared roles.
    pub(super) fn has_role(
        &self,
        context: &mut Context<'_>,
        request: &ApprovalRequest,
    ) -> Result<bool, ContractError> {
        let Subject { id, role, .. } = &self.person;
        if self.is_awaited_contact(context, request)? {
            return Ok(true);
        }
        if request.status == ApprovalStatus::Approved {
            return Ok(match request.kind {
                ApprovalKind::Guardian => request.person.as_ref() == Some(id),
                _ => closes_account(request) && self.is_official && *role != Role::Regulator,
            });
        }
        Ok(match (request.second, request.kind) {
            (SecondParty::Patient, _) => request.patient.as_ref() == Some(id),
            (SecondParty::Colleague, _) => *role != Role::Patient,
            (_, ApprovalKind::Hold | ApprovalKind::ReleaseHold) => self.is_official,
            _ => *role == Role::Admin,
        })
    }

    fn has_turn(
        &self,
        context: &mut Context<'_>,
        request: &ApprovalRequest,
    ) -> Result<bool, ContractError> {
        if request.status.is_over() || !self.has_role(context, request)? {
            return Ok(false);
        }
        if request.status == ApprovalStatus::Approved
            || self.is_awaited_contact(context, request)?
        {
            return Ok(true);
        }
        let signature = signatures::of_caller(context)?;
        Ok(signatures::check_second(context, request, &signature).is_ok())
    }

    fn is_awaited_contact(
        &self,
        context: &mut Context<'_>,
        request: &ApprovalRequest,
    ) -> Result<bool, ContractError> {
        match (request.kind, &request.patient) {
            (ApprovalKind::Recovery, Some(patient)) => {
                recovery::awaits_vote(context, patient, &self.person.id)
            }
            _ => Ok(false),
        }
    }

    fn sees(&self, request: &ApprovalRequest) -> bool {
        let is_listed = self.queues.iter().any(|id| request.audience.contains(id));
        (is_listed || self.is_about_ward(request))
            && (self.person.role != Role::Regulator || request.kind.concerns_regulators())
    }

    /// A guardian sees what the ward could object to, but nothing of the ward's disputes with a guardian.
    fn is_about_ward(&self, request: &ApprovalRequest) -> bool {
        request.kind.is_objectionable()
            && request.kind != ApprovalKind::LiftBlock
            && self
                .wards
                .iter()
                .any(|ward| is_about(request, ward) && request.audience.contains(ward))
    }
}

/// A link is about both of its accounts.
fn is_about(request: &ApprovalRequest, patient: &Id) -> bool {
    let is_kept = request.kind == ApprovalKind::Link && request.person.as_ref() == Some(patient);
    request.patient.as_ref() == Some(patient) || is_kept
}

/// Such a request stays after its approval, until all records have changed accounts and the main channel knows.
fn closes_account(request: &ApprovalRequest) -> bool {
    matches!(request.kind, ApprovalKind::Death | ApprovalKind::Link | ApprovalKind::Unlink)
}
