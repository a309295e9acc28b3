//! Closing an account, and undoing that. A death takes two officers. A link takes a second organisation, because it gives one
//! account the other's records, as a guardianship does.

use carecord_chaincode::{Context, ContractError, codes};

use super::refiling;
use crate::{
    audit::{self, Step},
    closure::{self, AccountLinks, Closure, ClosureProgress, NewClosure},
    consent::{closing, passed},
    error,
    homes::placement,
    identity::{guardian, recovery},
    ids::Id,
    model::Subject,
    motion::MOTION_SECONDS_MAX,
    office, person, policy, two_parties,
    vocabulary::Role,
};

/// The account that is closed, the one that gets its records, and who calls.
struct Parties {
    actor: Subject,
    patient: Subject,
    kept: Option<Subject>,
}

/// `Close(closure)`: idempotent.
pub(crate) fn close(
    context: &mut Context<'_>,
    terms: NewClosure,
) -> Result<ClosureProgress, ContractError> {
    let (actor, patient) = (person::actor(context)?, patient(context, &terms.patient)?);
    let stored = current(context, &patient)?;
    let same = stored.clone().filter(|it| it.terms == terms);
    let is_officer = is_officer_of(context, &actor, &patient)?;
    if !is_officer {
        check_second_organisation(context, (&actor, &patient), same.as_ref())?;
    }
    let parties = Parties::new(context, actor, patient, &terms)?;
    parties.check_together(context)?;
    match same {
        Some(closed) if closed.is_in_force() => parties.refile(context),
        Some(it)
            if is_officer && (parties.kept.is_some() || it.proposed_by == parties.actor.id) =>
        {
            Ok(ClosureProgress::Proposed)
        }
        Some(proposal) => parties.approve(context, proposal),
        None => stored.map_or_else(|| parties.propose(context, terms), |it| Err(conflict(&it))),
    }
}

fn conflict(other: &Closure) -> ContractError {
    let what = if other.terms.duplicate_of.is_some() { "link" } else { "death" };
    let state = if other.is_in_force() { "recorded" } else { "proposed" };
    error::STATE.because(format!("a {what} is {state} for this account, with other terms or another document: use the same ones, or reopen the account first"))
}

/// `Reopen(patientId)`: idempotent. One officer is enough, because a mistake must not wait. Revoked grants stay revoked.
pub(crate) fn reopen(context: &mut Context<'_>, id: Id) -> Result<ClosureProgress, ContractError> {
    let (actor, patient) = (person::caller(context)?, patient(context, &id)?);
    if !is_officer_of(context, &actor, &patient)? {
        return Err(error::FOREIGN
            .because("only a records officer of the patient's hospital reopens an account"));
    }
    let Some(closure) = current(context, &patient)? else { return Ok(ClosureProgress::Done) };
    let parties = Parties::new(context, actor, patient, &closure.terms)?;
    if closure.is_recorded_death() {
        // These are the representatives who were appointed after the death.
        guardian::end_all(context, &id)?;
    } else if let Some(kept) = parties.kept.as_ref().filter(|_| closure.is_in_force()) {
        parties.check_together(context)?;
        if refiling::give_back(context, &id, &kept.id)? == ClosureProgress::Unfinished {
            return Ok(ClosureProgress::Unfinished);
        }
        refiling::note_receiver(context, &parties.patient, None)?;
        let mut links = AccountLinks::of(context, &kept.id)?;
        links.duplicates.retain(|it| *it != id);
        context.put(&AccountLinks::key(&kept.id), &links)?;
        closure.denials.iter().try_for_each(|it| passed::withdraw(context, &kept.id, it))?;
    }
    context.delete(&Closure::key(&id))?;
    parties.log(context, Step::UndoDeath, Step::UnlinkAccount).map(|()| ClosureProgress::Done)
}

/// The closure in force, or a proposal of the last 7 days by somebody who is still an officer of the patient's hospital.
pub(super) fn current(
    context: &mut Context<'_>,
    patient: &Subject,
) -> Result<Option<Closure>, ContractError> {
    let Some(closure) = context.get::<Closure>(&Closure::key(&patient.id))? else {
        return Ok(None);
    };
    if closure.is_in_force() {
        return Ok(Some(closure));
    }
    let Some(proposer) = person::find(context, &closure.proposed_by)? else { return Ok(None) };
    let is_recent = context.now().saturating_sub(closure.at) <= MOTION_SECONDS_MAX;
    Ok((is_recent && is_officer_of(context, &proposer, patient)?).then_some(closure))
}

pub(super) fn is_officer_of(
    context: &mut Context<'_>,
    who: &Subject,
    patient: &Subject,
) -> Result<bool, ContractError> {
    Ok(who.msp == patient.msp && office::is_officer(context, who)?)
}

pub(super) fn patient(context: &mut Context<'_>, id: &Id) -> Result<Subject, ContractError> {
    let found = person::find(context, id)?.filter(|it| it.role == Role::Patient);
    found.ok_or_else(|| error::ABSENT.because("no such patient"))
}

/// The approval's transaction names every record and grantee, so only an organisation that has the channel's blocks may make it.
fn check_second_organisation(
    context: &mut Context<'_>,
    (actor, patient): (&Subject, &Subject),
    proposal: Option<&Closure>,
) -> Result<(), ContractError> {
    if !placement::is_holder(context, &actor.msp)? {
        return Err(error::FOREIGN.because(
            "the caller's organisation is neither the patient's hospital nor one of its witnesses",
        ));
    }
    if actor.role != Role::Admin || proposal.is_none_or(|it| it.terms.duplicate_of.is_none()) {
        return Err(error::FOREIGN.because(
            "this takes a records officer of the patient's hospital. A registrar can only approve a link that one has proposed, with the same accounts and the same document",
        ));
    }
    two_parties::check(context, [&patient.msp, &actor.msp], None)
}

impl Parties {
    fn new(
        context: &mut Context<'_>,
        actor: Subject,
        own: Subject,
        terms: &NewClosure,
    ) -> Result<Self, ContractError> {
        let kept = terms.duplicate_of.as_ref().map(|id| patient(context, id)).transpose()?;
        if terms.duplicate_of.as_ref() == Some(&own.id) {
            return Err(codes::VALUE
                .because("an account is not its own duplicate")
                .at("/closure/duplicateOf"));
        }
        Ok(Self { actor, patient: own, kept })
    }

    fn check_together(&self, context: &mut Context<'_>) -> Result<(), ContractError> {
        let Some(kept) = &self.kept else { return Ok(()) };
        if kept.msp == self.patient.msp && placement::is_here(context, &kept.id)? {
            return Ok(());
        }
        Err(error::STATE.because(
            "the two accounts have different hospitals or channels: move one of them first",
        ))
    }

    fn propose(
        &self,
        context: &mut Context<'_>,
        terms: NewClosure,
    ) -> Result<ClosureProgress, ContractError> {
        self.check_link(context)?;
        let (key, proposed_by) = (Closure::key(&self.patient.id), self.actor.id.clone());
        context.put(
            &key,
            &Closure {
                terms,
                proposed_by,
                approved_by: None,
                at: context.now(),
                denials: Vec::new(),
            },
        )?;
        policy::protect(context, &self.patient.msp, &[key])?;
        self.log(context, Step::ReportDeath, Step::ProposeLink).map(|()| ClosureProgress::Proposed)
    }

    fn approve(
        &self,
        context: &mut Context<'_>,
        mut closure: Closure,
    ) -> Result<ClosureProgress, ContractError> {
        let Self { actor, patient, kept } = self;
        self.check_link(context)?;
        // A transaction does not read its own writes, and the last write of a key counts. So a guardian's permit ends entirely.
        closing::end_permits(context, actor, patient, kept.is_none())?;
        guardian::end_all(context, &patient.id)?;
        guardian::end_as_guardian(context, &patient.id)?;
        recovery::abandon(context, patient)?;
        if let Some(kept) = kept {
            refiling::note_receiver(context, kept, Some(&patient.id))?;
            closure.denials = closing::copy_denials(context, &patient.id, kept)?;
        }
        (closure.approved_by, closure.at) = (Some(actor.id.clone()), context.now());
        context.put(&Closure::key(&patient.id), &closure)?;
        self.log(context, Step::RecordDeath, Step::LinkAccount)?;
        self.refile(context)
    }

    /// Links form no chain, so that each can be undone by itself.
    fn check_link(&self, context: &mut Context<'_>) -> Result<(), ContractError> {
        let Some(kept) = &self.kept else { return Ok(()) };
        closure::check_not_duplicate(context, &kept.id)?;
        if !AccountLinks::of(context, &self.patient.id)?.duplicates.is_empty() {
            return Err(error::STATE
                .because("another account is linked to this duplicate: undo that link first"));
        }
        closing::check_emergency_settings(context, &self.patient.id, &kept.id)
    }

    fn refile(&self, context: &mut Context<'_>) -> Result<ClosureProgress, ContractError> {
        self.kept.as_ref().map_or(Ok(ClosureProgress::Done), |kept| {
            refiling::take_over(context, &self.patient.id, kept)
        })
    }

    fn log(
        &self,
        context: &mut Context<'_>,
        of_death: Step,
        of_link: Step,
    ) -> Result<(), ContractError> {
        let patient = &self.patient;
        let Some(kept) = &self.kept else {
            return audit::step(context, of_death, &patient.id, &patient.id);
        };
        if placement::is_here(context, &kept.id)? {
            audit::step(context, of_link, &patient.id, &kept.id)?;
        }
        audit::step(context, of_link, &kept.id, &patient.id)
    }
}
