//! A hospital's own pool is on its home channel, and the shared pool is on the main channel (decision 73).

use carecord_chaincode::{Context, ContractError};

use crate::{error, home, model::Subject, person};

/// Whether this is the own pool of another organisation than `msp_id`.
fn is_foreign(context: &Context<'_>, msp_id: &str) -> bool {
    let channel = context.channel_id();
    home::parent(channel).is_some_and(|main| home::name(main, msp_id) != channel)
}

/// Whether the caller asks another hospital's own pool. Their lists are empty there.
pub(super) fn is_visitor(context: &Context<'_>, caller: &Subject) -> bool {
    is_foreign(context, caller.msp.as_str())
}

/// The calling patient. An own pool takes all patients of its hospital, also those whose records are on the main channel.
pub(super) fn patient(context: &mut Context<'_>) -> Result<Subject, ContractError> {
    let patient = person::caller(context)?;
    check(context, patient.msp.as_str()).map(|()| patient)
}

/// Refuses a signer in another organisation's own pool.
pub(super) fn check_caller(context: &Context<'_>) -> Result<(), ContractError> {
    check(context, &context.caller()?.msp_id)
}

fn check(context: &Context<'_>, msp_id: &str) -> Result<(), ContractError> {
    match is_foreign(context, msp_id) {
        true => Err(error::FOREIGN.because("this pool belongs to another hospital")),
        false => Ok(()),
    }
}
