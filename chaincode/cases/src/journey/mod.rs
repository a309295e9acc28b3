//! The journey, contract by contract, in the order in which one leads to the next.

mod appointments;
mod approvals;
mod at_home;
mod audit;
mod channels;
mod claims;
mod consent;
mod emergency;
mod external_plans;
mod homes;
mod identity;
mod keeping;
mod links;
mod member_accounts;
pub(crate) mod moves;
mod office;
mod passport;
mod payments;
mod people;
mod questions;
mod records;
mod research;
mod storage;
mod telemetry;
mod token;
mod visits;

use crate::{Report, World, play::Play};

pub use at_home::{Homes, play_with_homes};

/// A day in seconds.
const DAY: i64 = 86_400;

type Part = fn(&mut Play<'_>) -> Result<(), String>;

/// What is played, one after the other.
const PARTS: &[Part] = &[
    identity::arrive,
    records::write,
    audit::read,
    consent::give,
    records::open,
    links::share,
    passport::issue,
    emergency::break_glass,
    emergency::keep_downtime_copy,
    token::fund,
    token::spend,
    channels::visits,
    research::join,
    questions::ask,
    telemetry::measure,
    appointments::arrange,
    visits::take_place,
    |play| without_homes(play, claims::hand_in),
    |play| without_homes(play, member_accounts::work),
    |play| without_homes(play, external_plans::work),
    people::relate,
    |play| without_homes(play, payments::pay),
    |play| without_homes(play, storage::keep),
    keeping::keep,
    office::disclose,
    approvals::dispute,
    consent::take_back,
    people::return_home,
    |play| without_homes(play, keeping::move_home),
    identity::leave,
];

/// How the journey ends if it began without home channels.
const FIRST_HOMES: &[Part] = &[homes::open];

/// Plays the whole journey and tells what came of it; an error if somebody could not do what is theirs.
pub fn play(world: &mut dyn World) -> Result<Report, String> {
    let mut report = run(Play::begin(world)?, FIRST_HOMES)?;
    report.functions -= moves::AT_DESTINATION.len() + 1;
    report
        .missing
        .retain(|it| it != moves::FINISH && !moves::AT_DESTINATION.contains(&it.as_str()));
    Ok(report)
}

/// These parts never run on a home channel. Its patients need a circle for claims, holders for storage, and `moves` for a transfer.
fn without_homes(play: &mut Play<'_>, part: Part) -> Result<(), String> {
    if play.homes.is_none() { part(play) } else { Ok(()) }
}

fn run(mut play: Play<'_>, ending: &[Part]) -> Result<Report, String> {
    let played = PARTS.iter().chain(ending).try_for_each(|part| part(&mut play));
    // This is last, because the guardian cannot act afterwards.
    let played = played.and_then(|()| identity::replace_key(&mut play));
    let report = play.end();
    match played {
        Ok(()) => Ok(report),
        // Who could not do what is theirs may be the victim of somebody who did it before.
        Err(stopped) => Err([vec![stopped], report.breaches].concat().join("\n")),
    }
}
