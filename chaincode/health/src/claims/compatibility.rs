//! Lets `Submit`, `Adjudicate` and `Remit` work beside member accounts. They are refused where their amount would be wrong.

use std::collections::BTreeMap;

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        authorisations,
        coverage::Covers,
        double_cover,
        header::{Header, Tracking},
        keys,
        model::{Claim, Enrolment},
        opening::{self, Kind, MemberSecret},
        outcome::{ClaimLines, Line},
        plan_options,
        pricing::ServiceLine,
        submission::{Content, Submission},
    },
    error,
    ids::Id,
};

/// The duplicate marks that `Submit` would write for a filing's lines.
#[derive(Default)]
pub(super) struct Marks {
    /// The state keys of those that no claim holds.
    pub free: Vec<String>,
    /// False if one is held, or if the member's secret was not given.
    pub are_all_free: bool,
    /// By tag, the holders whose lines the account does not know.
    unadopted: BTreeMap<Id, Id>,
}

impl Marks {
    pub(super) fn read(
        context: &mut Context<'_>,
        submission: &Submission,
        lines: &ClaimLines,
        cover: &Enrolment,
    ) -> Result<Self, ContractError> {
        let secret = submission.filing.secret.clone().map(|secret| MemberSecret { secret });
        let Some(secret) = secret else { return Ok(Self::default()) };
        let is_current = opening::opens(Kind::Member, &secret, &cover.secret);
        let mut marks = Self { are_all_free: is_current, ..Self::default() };
        for Line { tag, .. } in &lines.lines {
            let key = keys::once(&opening::service_mark(
                &secret,
                &submission.practitioner.msp,
                tag,
                lines.from,
                lines.until,
            ));
            let Some(id) = context.get::<Id>(&key)? else {
                marks.free.extend(is_current.then_some(key));
                continue;
            };
            marks.are_all_free = false;
            let Header { claim, tracking } = Header::load(context, &id)?;
            if claim.patient == cover.member && tracking.version == 1 && !tracking.has_lines {
                marks.unadopted.insert(tag.clone(), id);
            }
        }
        Ok(marks)
    }

    pub(super) fn unadopted_holders(&self, line: &ServiceLine) -> Vec<Id> {
        line.tags.iter().filter_map(|tag| self.unadopted.get(tag)).cloned().collect()
    }
}

/// Whether a filing's amounts follow from its lines in the released form alone.
pub(super) fn is_plain(submission: &Submission, content: &Content) -> bool {
    let is_named = |tag: &Id| submission.filing.authorised.iter().any(|it| it.tag == *tag);
    submission.filing.other_payer.is_none()
        && submission.number_of.is_none()
        && content.annex.iter().flat_map(|it| &it.lines).all(|it| it.thousandths.is_none())
        && content.claim.check().is_ok()
        && content
            .lines
            .iter()
            .all(|it| !it.is_late(&submission.plan.terms) && it.tags_to_authorise().all(is_named))
}

/// Refuses `Adjudicate` if it lacks something that the decision depends on.
pub(super) fn check_adjudicate(
    context: &mut Context<'_>,
    header: &Header,
    lines: &ClaimLines,
) -> Result<(), ContractError> {
    let refuse = |cause: &str| {
        Err(error::STATE.because(format!(
            "{cause}, so it must be decided with claims:Decide; upgrade the client"
        )))
    };
    let claim = &header.claim;
    if header.tracking.needs_account
        || context.bytes(&keys::counted(&claim.insurer, &claim.patient))?.is_some()
    {
        return refuse("the claim depends on the member's account");
    }
    if keys::is_external(context, &claim.plan)? {
        let reason = "the claim's plan is external, so the insurer's own system decides it";
        return Err(error::STATE.because(reason));
    }
    if context.bytes(&keys::prices(&claim.plan))?.is_some() {
        return refuse("the claim's plan has benefit categories or dated prices");
    }
    if !plan_options::load(context, &claim.plan)?.1.is_calendar_year() {
        return refuse("the claim's benefit year is not the calendar year");
    }
    let covers = Covers::load(context, &claim.insurer, &claim.patient)?;
    if covers.first_gap(&claim.plan, lines.from) <= lines.until {
        return refuse("the claim has days without cover");
    }
    for other in covers.0.iter().filter(|it| it.id != claim.enrolment) {
        if context.bytes(&keys::sums(&other.id, lines.year()))?.is_some() {
            return refuse("the claim's benefit year has decisions under another enrolment");
        }
    }
    for id in &claim.authorisations {
        let limits = authorisations::load(context, id)?;
        if limits.units.is_some() || limits.from.is_some_and(|from| lines.from < from) {
            return refuse("the claim's prior authorisation has a first day or a number of units");
        }
    }
    Ok(())
}

/// Refuses `Remit` if it would pay the wrong person or amount.
pub(super) fn check_remit(
    context: &mut Context<'_>,
    claim: &Claim,
    at: String,
) -> Result<(), ContractError> {
    let tracking = Header::of(context, claim.clone())?.tracking;
    if tracking.payee != claim.practitioner
        || (tracking.needs_account && claim.remitted.is_some())
        || context.bytes(&keys::review(&claim.insurer, &claim.patient))?.is_some()
    {
        let reason = "the claim's payee, amount or cover has changed, so it must be paid with claims:Pay; upgrade the client";
        return Err(error::STATE.because(reason).at(at));
    }
    if double_cover::exists(context, claim)? {
        let reason = "two plans cover the member on the same days, so the claim must be paid with claims:Pay; upgrade the client";
        return Err(error::STATE.because(reason).at(at));
    }
    Ok(())
}

/// Saves a claim that `Adjudicate` has decided.
pub(super) fn save_adjudicated(
    context: &mut Context<'_>,
    earlier: &Tracking,
    claim: Claim,
) -> Result<(), ContractError> {
    let mut header = Header::untracked(claim);
    let Tracking { received_micros, pinned, has_lines, billed_reduction, .. } = *earlier;
    header.tracking =
        Tracking { received_micros, pinned, has_lines, billed_reduction, ..header.tracking };
    header.save(context)
}

/// Saves a claim that `Remit` has paid.
pub(super) fn save_remitted(context: &mut Context<'_>, claim: Claim) -> Result<(), ContractError> {
    let mut header = Header::of(context, claim)?;
    header.claim.remitted = header.claim.outcome.clone();
    header.tracking.unsettled.clear();
    if let Some(unadopted) = &mut header.tracking.unadopted {
        unadopted.remitted = unadopted.outcome.clone();
    }
    header.save(context)
}
