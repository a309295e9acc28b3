//! The deposit for a visit of an own pool. CARE stays on the main channel, so paying and confirming are two transactions.
//!
//! The payment channel stays proposed until the practitioner starts the visit. Until then either side can refund it at once,
//! so an interrupted confirmation locks no money.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    appointments::{confirm, model::Deposit, store},
    channels::{self, Channel, ChannelId, NewChannel, Status},
    error::STATE,
    home::{is_at_home, on_main},
    ids::Id,
    person, policy,
    token::Amount,
};

/// A payer's latest deposit for one match.
#[derive(serde::Serialize, serde::Deserialize)]
struct Paid {
    channel: ChannelId,
    terms: NewChannel,
}

/// `DepositTerms(matchId, deposit)`.
pub(crate) fn terms(
    context: &mut Context<'_>,
    id: Id,
    deposit: Deposit,
) -> Result<Option<NewChannel>, ContractError> {
    let found = confirm::confirmable(context, &id, deposit.amount)?;
    let is_needed = is_at_home(context) && deposit.amount > Amount::ZERO;
    Ok(is_needed.then(|| confirm::channel_of(&found, deposit)))
}

/// `OpenDeposit(channel)`: idempotent.
pub(crate) fn open(context: &mut Context<'_>, terms: NewChannel) -> Result<Channel, ContractError> {
    let payer = person::caller(context)?;
    if let Some(earlier) = find(context, &payer.id, &terms)? {
        return Ok(earlier);
    }
    let key = key(&payer.id, &terms)?;
    let channel = channels::propose(context, &payer, terms.clone())?;
    context.put(&key, &Paid { channel: channel.id.clone(), terms })?;
    policy::protect(context, &payer.msp, &[key])?;
    Ok(channel)
}

/// In an own pool: the payment channel that the payer has funded on these terms.
pub(super) fn paid(
    context: &mut Context<'_>,
    payer: &Id,
    terms: &NewChannel,
) -> Result<Channel, ContractError> {
    let missing = || {
        STATE.because("pay the deposit first, with appointments:OpenDeposit on the main channel")
    };
    on_main(context, |main| find(main, payer, terms))?.ok_or_else(missing)
}

fn find(
    context: &mut Context<'_>,
    payer: &Id,
    terms: &NewChannel,
) -> Result<Option<Channel>, ContractError> {
    let Some(paid) = context.get::<Paid>(&key(payer, terms)?)? else { return Ok(None) };
    let is_funded = |it: &Channel| matches!(it.status, Status::Proposed | Status::Open);
    let channel = channels::find(context, &paid.channel)?.filter(is_funded);
    if channel.is_some() && paid.terms != *terms {
        return Err(STATE.because("the visit has a deposit on other terms: refund that first"));
    }
    Ok(channel)
}

fn key(payer: &Id, terms: &NewChannel) -> Result<String, ContractError> {
    let unnamed = || codes::VALUE.because("a deposit names its match").at("/channel/appointment");
    Ok(store::deposit(payer, terms.appointment.as_ref().ok_or_else(unnamed)?))
}
