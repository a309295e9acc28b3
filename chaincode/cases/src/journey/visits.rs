//! Matches are accepted, given back and turned down; visits take place or do not.

use serde_json::json;

use super::{
    DAY,
    appointments::{new_slot, publish, request},
    channels::new_channel,
};
use crate::play::{Play, args};

const OFFERED: &str = "an offered slot is there for any patient to book";
/// How long one waits for the other side.
const GRACE_SECONDS: i64 = 30 * 60;

fn step(play: &mut Play<'_>, by: &'static str, function: &str) -> Result<(), String> {
    play.by(by).call(&format!("appointments:{function}"), |c| args![c.id("match")])?;
    Ok(())
}

/// The deposit of a visit in a hospital's own pool is opened on the main channel.
fn deposit(play: &mut Play<'_>) -> Result<(), String> {
    let terms = play.by("patient").call("appointments:DepositTerms", |c| {
        args![c.id("match"), json!({"mode": "uni", "amount": "60"})]
    })?;
    let opened = play
        .by("patient")
        .own()
        .only_at_home()
        .call("appointments:OpenDeposit", |c| args![terms[c.side]])?;
    play.note("deposit", &opened.map(|it| json!([it["id"]])), "/0")
}

fn confirm(play: &mut Play<'_>) -> Result<(), String> {
    if play.homes.is_some() {
        deposit(play)?;
    }
    play.by("patient").call("appointments:Confirm", |c| {
        args![c.id("match"), json!({"mode": "uni", "amount": "60"})]
    })?;
    Ok(())
}

/// A slot after these seconds, and a request that the practitioner picks for it.
fn picked(play: &mut Play<'_>, after: i64, reason: Option<&'static str>) -> Result<(), String> {
    publish(play, "appointments:PublishSlots", ("slot", after), &[])?;
    request(play, "asked")?;
    let made = match reason {
        None => play
            .by("practitioner")
            .call("appointments:Claim", |c| args![c.id("asked"), c.id("slot")])?,
        Some(reason) => play
            .by("practitioner")
            .call("appointments:ClaimBecause", |c| args![c.id("asked"), c.id("slot"), reason])?,
    };
    play.note("match", &made, "/id")
}

pub(super) fn take_place(play: &mut Play<'_>) -> Result<(), String> {
    step(play, "practitioner", "Accept")?;
    play.by("patient").call("appointments:DepositTerms", |c| {
        args![c.id("match"), json!({"mode": "uni", "amount": "60"})]
    })?;
    confirm(play)?;
    step(play, "patient", "CheckIn")?;
    if play.homes.is_some() {
        play.by("practitioner")
            .only_at_home()
            .call("channels:Accept", |c| args![c.id("deposit")])?;
    }
    step(play, "practitioner", "Start")?;
    step(play, "practitioner", "Stop")?;
    play.pass(2 * GRACE_SECONDS)?;
    picked(play, 600, None)?;
    confirm(play)?;
    play.pass(600 + GRACE_SECONDS)?;
    step(play, "practitioner", "NoShow")?;
    picked(play, 3600, Some("expertise"))?;
    step(play, "practitioner", "Release")?;
    play.by("patient").call("appointments:Cancel", |c| args![c.id("asked")])?;
    picked(play, 7200, Some("expertise"))?;
    step(play, "patient", "Decline")?;
    booked(play)?;
    for_own_pool(play)
}

/// What the main channel does for a hospital's own pool.
fn for_own_pool(play: &mut Play<'_>) -> Result<(), String> {
    play.by("practitioner")
        .own()
        .idempotent()
        .call("appointments:ReserveSlots", |c| args![new_slot(c, "reserved", 6 * DAY)])?;
    play.by("practitioner")
        .own()
        .free(&["reserved"])
        .call("appointments:ReleaseSlots", |c| args![json!([c.id("reserved")])])?;
    let opened = play.by("patient").own().free(&["match", "practitioner"]).call(
        "appointments:OpenDeposit",
        |c| {
            let mut channel = new_channel(c, "uni", 0, DAY);
            channel["appointment"] = json!(c.id("match"));
            args![channel]
        },
    )?;
    play.note("deposit", &opened, "/id")?;
    play.by("practitioner").call("appointments:RefundDeposit", |c| args![c.id("deposit")])?;
    Ok(())
}

fn booked(play: &mut Play<'_>) -> Result<(), String> {
    publish(play, "appointments:OfferSlots", ("offered", 5 * DAY), &[json!({"rate": 0})])?;
    play.by("patient").public(OFFERED).call("appointments:ListBookable", |_| args!["", "10"])?;
    play.by("patient")
        .public(OFFERED)
        .free(&["practitioner"])
        .call("appointments:ListFreeSlots", |c| args![c.id("practitioner"), "", "10"])?;
    play.by("patient")
        .public(OFFERED)
        .free(&["offered"])
        .call("appointments:Book", |c| args![c.new_id("booking"), c.id("offered")])?;
    play.by("patient").own().call("appointments:ListVisits", |_| args!["", "10"])?;
    Ok(())
}
