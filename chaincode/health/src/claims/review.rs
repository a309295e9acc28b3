//! Reopens the decided claims that a backdated change of cover, or a fallen accumulator, affects.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        api::{ClaimState, CoverReview, ReviewProgress},
        case::Case,
        coverage::Covers,
        events::{self, CLAIM_CHANGED},
        header::Header,
        index, keys, queues,
    },
    ids::{Id, MspId},
    page::{self, Page},
    person,
};

/// Most claims that one step checks.
const STEP_MAX: usize = 100;

/// `Reviews(after, limit)`.
pub(crate) fn list(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<CoverReview>, ContractError> {
    let insurer = person::caller(context)?.msp;
    index::scan(context, (keys::REVIEW, &[insurer.as_str()]), after, limit, |context, ids| {
        let patient = ids[0].clone();
        let plans: BTreeSet<Id> =
            Covers::load(context, &insurer, &patient)?.0.into_iter().map(|it| it.plan).collect();
        let claims = queues::of_member(context, &insurer, &patient)?;
        let providers: BTreeSet<MspId> = claims.into_iter().map(|it| it.claim.provider).collect();
        Ok(Some(CoverReview {
            patient,
            plans: Vec::from_iter(plans),
            providers: Vec::from_iter(providers),
        }))
    })
}

/// `Review(patientId)`. A claim that is not adopted is checked by `Adopt` instead.
pub(crate) fn review(
    context: &mut Context<'_>,
    patient: Id,
) -> Result<ReviewProgress, ContractError> {
    let insurer = person::caller(context)?.msp;
    let covers = Covers::of_member(context, &insurer, &patient)?;
    let (key, mut reopened) = (keys::review(&insurer, &patient), Vec::new());
    let Some(after) = context.get::<String>(&key)? else {
        return Ok(ReviewProgress { reopened, done: true });
    };
    let listed = page::index(context, keys::CLAIM_OF, &["p", patient.as_str()], &after, STEP_MAX)?;
    for id in index::last_ids(listed.items) {
        let header = Header::load(context, &id)?;
        if header.claim.insurer != insurer || header.tracking.unadopted.is_some() {
            continue;
        }
        let mut case = Case::open(context, header)?;
        if reopen_if_outdated(context, &mut case, &covers)? {
            context.event(CLAIM_CHANGED, &events::change(&case.header.claim))?;
            case.save(context)?;
            reopened.push(id);
        }
    }
    let done = listed.next.is_empty();
    if done {
        context.delete(&key)?;
    } else {
        context.put(&key, &listed.next)?;
    }
    Ok(ReviewProgress { reopened, done })
}

pub(super) fn reopen_if_outdated(
    context: &mut Context<'_>,
    case: &mut Case,
    covers: &Covers,
) -> Result<bool, ContractError> {
    let reason = if case.is_outdated(covers) {
        "The member's cover has changed."
    } else if case.assumes_too_much_used(context, covers)? {
        "A deductible or limit that this decision counted as reached is no longer reached."
    } else {
        return Ok(false);
    };
    case.header.await_decision(ClaimState::Reopened);
    case.header.tracking.needs_account = true;
    case.log(context.now(), Some(reason.to_owned()));
    Ok(true)
}
