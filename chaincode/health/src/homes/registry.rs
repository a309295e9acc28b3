//! Which hospitals have a home channel, and which patients are on it.

use carecord_chaincode::{Context, ContractError, codes};

use super::model::{Home, WITNESSES, any_open_key};
use super::notices;
use crate::{
    circle, error, home,
    ids::{Id, MspId},
    page, person, state_keys,
    vocabulary::OrgKind,
};

/// `Agree(hospital, witnesses)`: idempotent. The hospital can name other witnesses until the channel exists.
pub(crate) fn agree(
    context: &mut Context<'_>,
    hospital: MspId,
    mut witnesses: Vec<MspId>,
) -> Result<Home, ContractError> {
    let caller = person::admin_org(context)?.msp;
    if circle::parent(context.channel_id()).is_some() {
        return Err(error::STATE.because("a circle cannot have home channels"));
    }
    witnesses.sort();
    witnesses.dedup();
    let channel = home::name(context.channel_id(), hospital.as_str());
    let key = Home::key(&channel);
    let mut home = match context.get::<Home>(&key)? {
        Some(home) if home.witnesses == witnesses && home.holders().any(|it| *it == caller) => home,
        _ if caller != hospital => return Err(not_proposed()),
        Some(home) if home.is_open() || notices::has_genesis(context, &home)? => {
            return Err(error::STATE.because("the home channel exists with other witnesses"));
        }
        earlier => {
            check_proposal(context, &witnesses)?;
            for witness in earlier.iter().flat_map(|it| &it.witnesses) {
                notices::clear(context, &channel, witness)?;
            }
            Home { pending: witnesses.clone(), ..Home::new(channel, hospital, witnesses) }
        }
    };
    home.pending.retain(|it| *it != caller);
    context.put(&key, &home)?;
    if home.is_open() {
        context.put(&any_open_key(), &true)?;
    }
    Ok(home)
}

fn check_proposal(context: &mut Context<'_>, witnesses: &[MspId]) -> Result<(), ContractError> {
    let hospital = person::admin_org_of(context, OrgKind::Hospital)?.msp;
    if witnesses.len() != WITNESSES || witnesses.contains(&hospital) {
        return Err(codes::VALUE.because("name two other organisations").at("/witnesses"));
    }
    witnesses.iter().try_for_each(|it| check_member(context, it))
}

pub(super) fn check_member(context: &mut Context<'_>, org: &MspId) -> Result<(), ContractError> {
    let is_registered = context.bytes(&state_keys::identity::org(org))?.is_some();
    if !is_registered || !context.stub().is_member(org.as_str()) {
        return Err(error::ABSENT.because(format!("{org} is not a registered member")));
    }
    Ok(())
}

/// A hospital's home channel, open or not.
pub(super) fn get(context: &mut Context<'_>, hospital: &MspId) -> Result<Home, ContractError> {
    let key = Home::key(&home::name(context.channel_id(), hospital.as_str()));
    context.get(&key)?.ok_or_else(not_proposed)
}

pub(super) fn not_proposed() -> ContractError {
    error::ABSENT.because("the hospital has not proposed this to the caller")
}

/// `List()`.
pub(crate) fn list(context: &mut Context<'_>) -> Result<Vec<Home>, ContractError> {
    Ok(list_all(context)?.into_iter().filter(Home::is_open).collect())
}

/// `ListAll()`.
pub(crate) fn list_all(context: &mut Context<'_>) -> Result<Vec<Home>, ContractError> {
    let mut homes = Vec::new();
    for channel in page::whole(context, "home", &[])?.into_iter().flatten() {
        homes.extend(context.get::<Home>(&Home::key(&channel))?);
    }
    Ok(homes)
}

/// `Residents(hospital, after)`: a page can be empty although more follow.
pub(crate) fn residents(
    context: &mut Context<'_>,
    hospital: MspId,
    after: String,
) -> Result<page::Page<Id>, ContractError> {
    /// How many patients of all home channels one call looks at.
    const SCANNED: usize = 1_000;
    let channel = home::name(context.channel_id(), hospital.as_str());
    let (all, mut items) = (page::index(context, "homeof", &[], &after, SCANNED)?, Vec::new());
    for patient in all.items.into_iter().flatten().filter_map(Id::new) {
        if channel_of(context, patient.clone())? == channel {
            items.push(patient);
        }
    }
    Ok(page::Page { items, next: all.next })
}

/// `ChannelOf(patientId)`: the main channel for every id that has no home channel.
pub(crate) fn channel_of(context: &mut Context<'_>, patient: Id) -> Result<String, ContractError> {
    let home = context.get(&state_keys::home_of(&patient))?;
    Ok(home.unwrap_or_else(|| main_channel(context).to_owned()))
}

pub(super) fn main_channel<'a>(context: &'a Context<'_>) -> &'a str {
    home::parent(context.channel_id()).unwrap_or_else(|| context.channel_id())
}
