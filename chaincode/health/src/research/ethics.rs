//! The ethics board's decisions. A suspended study awaits approval again, so the board resumes or ends it with `Approve`.
//!
//! The sponsor's peer must endorse each change of the study's own key, and could refuse to. Decisions after the first approval
//! therefore have a separate key, which does not need the sponsor.

use carecord_chaincode::{Context, ContractError};

use super::{
    events::{STUDY_CHANGED, StudyChange},
    keys::tag,
    model::{Study, StudyStatus},
    studies,
};
use crate::{error, ids::Id, person, policy, state_keys, vocabulary::Decision};

/// `Approve(studyId, decision)`.
pub(crate) fn approve(
    context: &mut Context<'_>,
    id: Id,
    decision: Decision,
) -> Result<Study, ContractError> {
    let mut study = of_board(context, &id)?;
    if study.status != StudyStatus::Proposed {
        return Err(error::STATE.because("the ethics board has decided already"));
    }
    study.status = match decision {
        Decision::Permit => StudyStatus::Approved,
        Decision::Deny => StudyStatus::Rejected,
    };
    match studies::stopped(context, &id)? {
        Some(_) => revise(context, study),
        None => studies::write(context, &study).map(|()| study),
    }
}

/// `Suspend(studyId)`.
pub(crate) fn suspend(context: &mut Context<'_>, id: Id) -> Result<Study, ContractError> {
    let study = of_board(context, &id)?;
    if study.status != StudyStatus::Approved {
        return Err(error::STATE.because("only an approved study can be suspended"));
    }
    revise(context, Study { status: StudyStatus::Proposed, ..study })
}

fn revise(context: &mut Context<'_>, study: Study) -> Result<Study, ContractError> {
    let key = state_keys::stopped_study(&tag(&study.id));
    // With the key in the read set, only one of two simultaneous decisions commits.
    context.bytes(&key)?;
    if study.status == StudyStatus::Approved {
        context.delete(&key)?;
    } else {
        context.put(&key, &study.status)?;
        policy::protect(context, &study.ethics, &[key])?;
    }
    context.event(STUDY_CHANGED, &StudyChange { study: study.id.clone() })?;
    Ok(study)
}

fn of_board(context: &mut Context<'_>, id: &Id) -> Result<Study, ContractError> {
    let board = person::caller(context)?.msp;
    studies::find(context, id)?.filter(|it| it.ethics == board).ok_or_else(studies::absent)
}
