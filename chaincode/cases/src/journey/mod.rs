//! The journey, contract by contract, in the order in which one leads to the next.

mod appointments;
mod audit;
mod channels;
mod claims;
mod consent;
mod emergency;
mod homes;
mod identity;
mod keeping;
mod links;
mod member_accounts;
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
    token::fund,
    token::spend,
    channels::visits,
    research::join,
    questions::ask,
    telemetry::measure,
    appointments::arrange,
    visits::take_place,
    claims::hand_in,
    member_accounts::work,
    people::relate,
    payments::pay,
    storage::keep,
    keeping::keep,
    consent::take_back,
    keeping::move_home,
    people::return_home,
    identity::leave,
    homes::open,
];

/// Plays the whole journey and tells what came of it; an error if somebody could not do what is theirs.
pub fn play(world: &mut dyn World) -> Result<Report, String> {
    let mut play = Play::begin(world)?;
    let played = PARTS.iter().try_for_each(|part| part(&mut play));
    let report = play.end();
    match played {
        Ok(()) => Ok(report),
        // Who could not do what is theirs may be the victim of somebody who did it before.
        Err(stopped) => Err([vec![stopped], report.breaches].concat().join("\n")),
    }
}
