//! Handing a claim in, and appealing against what was decided on it.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    audit::{self, Act},
    claims::{
        Claim, Enrolment, Plan,
        api::ClaimState,
        authorisations::check_named,
        encounters,
        events::{CLAIM_CHANGED, change},
        header::Header,
        keys,
        lookup::untaken,
        opening::{self, Kind, MemberSecret},
        outcome::ClaimLines,
        payment_consent,
    },
    error,
    ids::{Commitment, Id},
    model::Subject,
    person, policy,
    vocabulary::{ClaimStatus, Flag, Role},
};

/// How long after a decision it can be appealed against.
pub const APPEAL_SECONDS_MAX: i64 = 180 * 24 * 3600;

json_object! {
    /// A claim as a provider hands it in.
    pub struct NewClaim {
        /// Chosen by the client.
        pub id: Id,
        /// The member's place in the plan.
        pub enrolment: Id,
        /// The sealed record with codes and diagnoses.
        pub record: Id,
        /// The commitment to the lines.
        pub lines: Commitment,
        /// The encounter behind it.
        pub encounter: Option<Id>,
        /// The authorisations that it refers to.
        pub authorisations: Option<Vec<Id>>,
    }
}

json_object! {
    /// An appeal against a decision.
    pub struct NewAppeal {
        /// The claim.
        pub claim: Id,
        /// The commitment to the grounds, which are kept elsewhere.
        pub grounds: Commitment,
        /// The commitment to corrected lines; only the provider may give it.
        pub lines: Option<Commitment>,
        /// The authorisations that it refers to now; only the provider may give them.
        pub authorisations: Option<Vec<Id>>,
    }
}

impl NewClaim {
    /// The claim as it is first stored, without flags.
    pub(super) fn into_claim(self, cover: &Enrolment, practitioner: &Subject, now: i64) -> Claim {
        Claim {
            id: self.id,
            enrolment: self.enrolment,
            plan: cover.plan.clone(),
            patient: cover.member.clone(),
            insurer: cover.insurer.clone(),
            provider: practitioner.msp.clone(),
            practitioner: practitioner.id.clone(),
            record: self.record,
            lines: self.lines,
            encounter: self.encounter,
            authorisations: self.authorisations.unwrap_or_default(),
            flags: Vec::new(),
            status: ClaimStatus::Submitted,
            round: 0,
            outcome: None,
            appeal: None,
            remitted: None,
            billed: None,
            submitted: now,
            decided: None,
        }
    }
}

/// What the contract has found out about a claim that nothing speaks against.
struct Sound {
    practitioner: Subject,
    patient: Subject,
    enrolment: Enrolment,
    lines: ClaimLines,
    flags: Vec<Flag>,
}

/// `CheckClaim(claim)`: whether `Submit` would take a claim, of which the record need not be stored yet; transient as there.
///
/// So a claim that is refused leaves nothing in the patient's chart.
pub(crate) fn check(context: &mut Context<'_>, new: NewClaim) -> Result<(), ContractError> {
    let Sound { practitioner, enrolment, lines, .. } = sound(context, &new, true)?;
    unclaimed(context, &new.id, &enrolment, &practitioner, &lines).map(drop)
}

/// `Submit(claim)`; transient `claim` and `member`.
pub(crate) fn submit(context: &mut Context<'_>, new: NewClaim) -> Result<Claim, ContractError> {
    let Sound { practitioner, patient, enrolment, lines, flags } = sound(context, &new, false)?;
    mark_services(context, &new.id, &enrolment, &practitioner, &lines)?;
    let claim = Claim { flags, ..new.into_claim(&enrolment, &practitioner, context.now()) };
    let header = Header::received(context, claim.clone());
    header.save(context)?;
    header.index(context)?;
    audit::record(context, &practitioner, Act::Claim, &claim.id, Some(&patient))?;
    context.event(CLAIM_CHANGED, &change(&claim))?;
    Ok(claim)
}

/// Checks a claim by all but the marks of its services; with `is_draft` its record need not be stored yet.
fn sound(
    context: &mut Context<'_>,
    new: &NewClaim,
    is_draft: bool,
) -> Result<Sound, ContractError> {
    let practitioner = person::caller(context)?;
    let absent = || error::ABSENT.because("no such enrolment or record, or no consent to claim");
    let enrolment: Enrolment = context.get(&keys::enrolment(&new.enrolment))?.ok_or_else(absent)?;
    let plan: Plan = context.get(&keys::plan(&enrolment.plan))?.ok_or_else(absent)?;
    let patient = person::find(context, &enrolment.member)?.ok_or_else(absent)?;
    payment_consent::check(context, &practitioner, &plan, &patient.id, &new.record, is_draft)?;
    untaken(context, &keys::claim(&new.id), "/claim/id")?;
    let authorisations = new.authorisations.as_deref().unwrap_or_default();
    check_named(context, authorisations, &enrolment, &practitioner.msp)?;
    let lines: ClaimLines = opening::open(context, "claim", Kind::Claim, &new.lines)?;
    let encounter = new.encounter.as_ref();
    let flags = encounters::flags(context, &practitioner, &patient.id, encounter, &lines)?;
    Ok(Sound { practitioner, patient, enrolment, lines, flags })
}

/// `Appeal(appeal)`; transient `claim` and `member` with corrected lines.
pub(crate) fn appeal(context: &mut Context<'_>, new: NewAppeal) -> Result<Claim, ContractError> {
    let caller = person::caller(context)?;
    let absent = || error::ABSENT.because("no such claim of the caller");
    let mut header = Header::for_party(context, &caller, &new.claim)?;
    let provider = caller.role == Role::Practitioner;
    check_appealable(&header, context.now())?;
    header.await_decision(ClaimState::Appealed);
    let Header { claim, tracking } = &mut header;
    if !provider && (new.lines.is_some() || new.authorisations.is_some()) {
        return Err(codes::VALUE.because("only the provider corrects a claim").at("/appeal/lines"));
    }
    let enrolment: Enrolment =
        context.get(&keys::enrolment(&claim.enrolment))?.ok_or_else(absent)?;
    if let Some(authorisations) = new.authorisations {
        check_named(context, &authorisations, &enrolment, &caller.msp)?;
        tracking.pinned = true;
        claim.authorisations = authorisations;
    }
    if let Some(commitment) = new.lines {
        if tracking.needs_account {
            let reason = "this claim must be corrected with claims:File; upgrade the client";
            return Err(error::STATE.because(reason).at("/appeal/lines"));
        }
        let lines: ClaimLines = opening::open(context, "claim", Kind::Claim, &commitment)?;
        correct(context, claim, &enrolment, &caller, &lines)?;
        claim.lines = commitment;
        (tracking.unadopted, tracking.has_lines) = (Some(claim.clone()), false);
    }
    claim.appeal = Some(new.grounds);
    tracking.appealed = Some(context.now());
    header.save(context)?;
    let claim = header.claim;
    let patient = person::find(context, &claim.patient)?;
    audit::record(context, &caller, Act::Claim, &claim.id, patient.as_ref())?;
    context.event(CLAIM_CHANGED, &change(&claim))?;
    Ok(claim)
}

/// Corrected lines stand in the same benefit year, since it is that year's sums that the first decision changed.
fn correct(
    context: &mut Context<'_>,
    claim: &mut Claim,
    enrolment: &Enrolment,
    provider: &Subject,
    lines: &ClaimLines,
) -> Result<(), ContractError> {
    let before: ClaimLines = opening::open(context, "before", Kind::Claim, &claim.lines)?;
    if before.year() != lines.year() {
        return Err(codes::VALUE
            .because("a corrected claim stays in its benefit year")
            .at("/claim"));
    }
    let patient = claim.patient.clone();
    let practitioner = person::find(context, &claim.practitioner)?;
    let practitioner = practitioner.unwrap_or_else(|| provider.clone());
    let encounter = claim.encounter.clone();
    let found = encounters::flags(context, &practitioner, &patient, encounter.as_ref(), lines)?;
    let overlap = claim.flags.contains(&Flag::Overlap).then_some(Flag::Overlap);
    claim.flags = found.into_iter().chain(overlap).collect();
    let dropped: Vec<Commitment> = {
        let secret: MemberSecret =
            opening::open(context, "member", Kind::Member, &enrolment.secret)?;
        let kept = marks(&secret, provider, lines);
        marks(&secret, provider, &before).into_iter().filter(|mark| !kept.contains(mark)).collect()
    };
    for mark in dropped {
        context.delete(&keys::once(&mark))?;
    }
    let claim_id = claim.id.clone();
    mark_services(context, &claim_id, enrolment, provider, lines)
}

/// Refuses an appeal without a decision, or after the deadline.
pub(super) fn check_appealable(header: &Header, now: i64) -> Result<(), ContractError> {
    if !header.is_decided() || header.is_cancelled() {
        return Err(error::STATE.because("there is no decision to appeal against"));
    }
    let decided = header.claim.decided.unwrap_or(header.claim.submitted);
    if now > decided.saturating_add(APPEAL_SECONDS_MAX) {
        return Err(error::STATE.because("an appeal comes within 180 days of the decision"));
    }
    Ok(())
}

/// Writes a mark for each service.
fn mark_services(
    context: &mut Context<'_>,
    claim: &Id,
    enrolment: &Enrolment,
    provider: &Subject,
    lines: &ClaimLines,
) -> Result<(), ContractError> {
    for key in unclaimed(context, claim, enrolment, provider, lines)? {
        context.put(&key, claim)?;
        policy::protect_both(context, &enrolment.insurer, &provider.msp, &[key])?;
    }
    Ok(())
}

/// The keys of the marks that are to be written; one that another claim has written makes this claim a duplicate.
fn unclaimed(
    context: &mut Context<'_>,
    claim: &Id,
    enrolment: &Enrolment,
    provider: &Subject,
    lines: &ClaimLines,
) -> Result<Vec<String>, ContractError> {
    lines.check()?;
    if lines.from < enrolment.from || lines.until > enrolment.until {
        return Err(error::STATE.because("the member is not covered on all days of service"));
    }
    let secret: MemberSecret = opening::open(context, "member", Kind::Member, &enrolment.secret)?;
    let marks = marks(&secret, provider, lines);
    let mut unwritten = Vec::with_capacity(marks.len());
    for mark in marks {
        let key = keys::once(&mark);
        match context.get::<Id>(&key)? {
            Some(other) if other != *claim => {
                return Err(error::TAKEN
                    .because("a service was claimed before")
                    .at("/claim/lines"));
            }
            Some(_) => {}
            None => unwritten.push(key),
        }
    }
    Ok(unwritten)
}

fn marks(secret: &MemberSecret, provider: &Subject, lines: &ClaimLines) -> BTreeSet<Commitment> {
    let (from, until) = (lines.from, lines.until);
    let mark = |tag| opening::service_mark(secret, &provider.msp, tag, from, until);
    lines.lines.iter().map(|line| mark(&line.tag)).collect()
}
