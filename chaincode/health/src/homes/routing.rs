//! Runs before every function: refuses what this channel cannot answer completely, and gives a home channel its view of the state.

use bytes::Bytes;
use carecord_chaincode::{Context, ContractError, Dispatch, codes::CHANNEL};

use super::{
    model::{Home, any_open_key},
    placement, registry,
    view::HomeView,
};
use crate::{error, home, ids::Id, person::REFUSED_BY_PARENT, vocabulary::Role};

/// The functions of each contract that run on a home channel. A function is added once its reads and writes have been reviewed
/// against `shared` and `confirmed`.
const SUPPORTED: &[(&str, &str)] = &[
    ("homes", "RegisterPatient ChannelOf HasRecord"),
    ("identity", "Me Get Keys Orgs Custodian Emergency"),
    (
        "records",
        "Add AddVersion Hide Unhide Retract Withdraw Erase Tombstone GrantWrite RevokeWrite",
    ),
    ("records", "Open OpenAndGet OpenMine OpenMany Browse Get History Authored Written"),
    ("records", "ListMine ListClosedTo ListForMe ListWritable Kept SetRetention Hold ReleaseHold"),
    ("consent", "Grant Amend Revoke RevokeWithoutHome EndAccess EndAccessFor Check Explain"),
    ("consent", "Request Approve Reject ListRequests Link Unlink ListLinks ListMine ListForMe"),
    (
        "consent",
        "Refer AcceptReferral EndReferral GetReferral ListReferrals Recipients RecipientsOf",
    ),
    ("consent", "SetEmergency BreakGlass ReviewBreakGlass GetEmergency Custodians MayMessage"),
    ("audit", "ListMine ListMyActs ListForAuditor Get Mandate EndMandate ListMandates"),
];

/// Lists that span patients, each with the position of its bookmark among the arguments.
const SPANNING: &[(&str, usize)] = &[
    ("records:ListForMe", 2),
    ("records:ListWritable", 1),
    ("consent:ListForMe", 1),
    ("consent:ListReferrals", 1),
    ("audit:ListMyActs", 1),
    ("audit:ListMandates", 1),
    ("audit:ListForAuditor", 2),
];

/// Before the name of such a list, this asks for the main channel's part of it.
const MAIN_ONLY: &str = "main:";

/// The function that returns the main channel's part of a list, if `function` is a list that spans channels.
pub fn main_channel_only(function: &str) -> Option<String> {
    bookmark_position(function).map(|_| format!("{MAIN_ONLY}{function}"))
}

/// See [`carecord_chaincode::Contracts::intercept`].
pub(crate) fn route(
    context: &mut Context<'_>,
    function: &str,
    dispatch: Dispatch<'_>,
) -> Result<Bytes, ContractError> {
    if let Some(main) = home::parent(context.channel_id()).map(str::to_owned) {
        let home = admit(context, &main)?;
        check_supported(context, function)?;
        let mut view = HomeView::new(context.stub(), main, home);
        let answer = dispatch(&mut view, function);
        return view.finish(function, answer);
    }
    let part = function.strip_prefix(MAIN_ONLY).filter(|it| bookmark_position(it).is_some());
    check_named_patient(context, part.unwrap_or(function))?;
    check_complete(context, function)?;
    dispatch(context.stub(), part.unwrap_or(function))
}

/// The channel's entry on the main channel, if the main channel accepts the caller.
fn admit(context: &mut Context<'_>, main: &str) -> Result<Home, ContractError> {
    let (msp, key) = (context.caller()?.msp_id.clone(), Home::key(context.channel_id()));
    context.on_channel(main, |main| {
        if !main.stub().is_member(&msp) || !main.stub().accepts_creator() {
            return Err(error::PERSON.because(REFUSED_BY_PARENT));
        }
        let home = main.get(&key)?.filter(Home::is_open);
        home.ok_or_else(|| CHANNEL.because("this home channel is not open yet"))
    })
}

fn check_supported(context: &Context<'_>, function: &str) -> Result<(), ContractError> {
    let (contract, name) = function.split_once(':').unwrap_or_default();
    let of_contract = SUPPORTED.iter().filter(|(it, _)| *it == contract);
    let is_listed = of_contract.flat_map(|(_, names)| names.split(' ')).any(|it| it == name);
    // A regulator's audit authorisation covers all channels, so it is given and revoked on the main channel.
    let is_regulators = ["audit:Mandate", "audit:EndMandate"].contains(&function)
        && role(context)? == Some(Role::Regulator);
    match is_listed && !is_regulators {
        true => Ok(()),
        false => Err(CHANNEL.because("home channels do not support this function")),
    }
}

/// These two functions name a patient without looking the patient up.
fn check_named_patient(context: &mut Context<'_>, function: &str) -> Result<(), ContractError> {
    let patient = match function {
        "records:OpenMany" => id_at(context, 1),
        "records:ListForMe" => id_at(context, 2),
        _ => None,
    };
    patient.map_or(Ok(()), |patient| placement::check_patient(context, &patient))
}

/// Refuses an answer of the main channel that a client without routing would take for the whole truth.
fn check_complete(context: &mut Context<'_>, function: &str) -> Result<(), ContractError> {
    let is_open = ["records:Open", "records:OpenAndGet"].contains(&function);
    let is_first_page = bookmark_position(function)
        .is_some_and(|at| context.stub().args().get(at).is_some_and(Bytes::is_empty));
    if !(is_open || is_first_page)
        || context.peek::<bool>(&any_open_key())?.is_none()
        || !matches!(role(context)?, Some(Role::Practitioner | Role::Auditor | Role::Regulator))
    {
        return Ok(());
    }
    if is_first_page {
        return Err(
            CHANNEL.because("this list spans home channels, which this client does not ask")
        );
    }
    match id_at(context, 1) {
        Some(record) if !registry::is_here(context, &record)? => {
            Err(CHANNEL.because("the record does not exist, or is on a home channel"))
        }
        _ => Ok(()),
    }
}

fn bookmark_position(function: &str) -> Option<usize> {
    SPANNING.iter().find(|(name, _)| *name == function).map(|(_, at)| *at)
}

/// The id that an argument is, or that it starts with if it is a bookmark.
fn id_at(context: &mut Context<'_>, position: usize) -> Option<Id> {
    let text = std::str::from_utf8(context.stub().args().get(position)?).ok()?;
    Id::new(text.split('~').next()?)
}

fn role(context: &Context<'_>) -> Result<Option<Role>, ContractError> {
    Ok(context.caller()?.role().and_then(Role::parse_word))
}
