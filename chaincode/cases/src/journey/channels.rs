//! Visits are paid by the minute, and every way in which that ends.

use serde_json::{Value, json};

use super::DAY;
use crate::{
    cast::Cast,
    play::{Play, args},
};

/// The blocks of a window, and its seconds.
const WINDOW: (usize, i64) = (6, 2 * 3600);

pub(super) fn new_channel(c: &mut Cast, mode: &str, payee: u64, seconds: i64) -> Value {
    json!({"payee": c.id("practitioner"), "mode": mode, "currency": "CARE", "rate": "60",
           "depositPayer": "600", "depositPayee": payee.to_string(), "expires": c.now + seconds})
}

/// Opens a channel under this name; one in both directions is accepted.
fn open(play: &mut Play<'_>, name: &str, mode: &'static str, seconds: i64) -> Result<(), String> {
    let payee = if mode == "bi" { 300 } else { 0 };
    let opened = play
        .by("patient")
        .own()
        .free(&["practitioner"])
        .call("channels:Open", |c| args![new_channel(c, mode, payee, seconds)])?;
    play.note(name, &opened, "/id")
}

fn accept(play: &mut Play<'_>, name: &str) -> Result<(), String> {
    play.by("practitioner").call("channels:Accept", |c| args![c.id(name)])?;
    Ok(())
}

pub(super) fn visits(play: &mut Play<'_>) -> Result<(), String> {
    invoiced(play)?;
    agreed(play)?;
    disputed(play)?;
    left_alone(play)
}

fn invoiced(play: &mut Play<'_>) -> Result<(), String> {
    open(play, "channel", "uni", 30 * DAY)?;
    play.by("patient").call("channels:Get", |c| args![c.id("channel")])?;
    play.by("patient").call("channels:Beats", |c| args![c.id("channel")])?;
    play.by("patient").own().call("channels:ListMine", |_| args!["", "10"])?;
    play.by("practitioner").call("channels:Invoice", |c| {
        let hash = c.commitment();
        c.keep("invoice", &hash);
        args![
            c.id("channel"),
            json!({"hash": hash, "meterSeconds": 61, "extras": "0", "total": "120"})
        ]
    })?;
    play.by("patient").call("channels:PayPart", |c| args![c.id("channel"), "60"])?;
    play.by("patient")
        .proof()
        .call("channels:PayInvoice", |c| args![c.id("channel"), c.id("invoice")])?;
    Ok(())
}

fn agreed(play: &mut Play<'_>) -> Result<(), String> {
    open(play, "cancelled", "bi", 30 * DAY)?;
    play.by("patient").call("channels:Cancel", |c| args![c.id("cancelled")])?;
    open(play, "channel", "bi", 30 * DAY)?;
    accept(play, "channel")?;
    play.by("patient")
        .free(&["guardian"])
        .call("channels:Delegate", |c| args![c.id("channel"), c.id("guardian")])?;
    play.by("patient").call("channels:TopUp", |c| {
        let base = c.state("channel", (1, 0), (700, 300), false);
        args![c.id("channel"), "100", base]
    })?;
    play.by("patient").call("channels:CloseCooperative", |c| {
        let last = c.state("channel", (1, 1), (500, 500), true);
        args![c.id("channel"), last]
    })?;
    Ok(())
}

/// The patient closes at an old state, the practitioner shows a newer one.
fn disputed(play: &mut Play<'_>) -> Result<(), String> {
    open(play, "channel", "bi", 30 * DAY)?;
    accept(play, "channel")?;
    play.by("patient").call("channels:CloseUnilateral", |c| {
        let old = c.state("channel", (0, 1), (590, 310), false);
        args![c.id("channel"), json!({"state": old})]
    })?;
    play.by("practitioner").call("channels:Challenge", |c| {
        let new = c.state("channel", (0, 2), (300, 600), false);
        args![c.id("channel"), new]
    })?;
    Ok(())
}

/// Nobody objects, or nobody does anything at all.
fn left_alone(play: &mut Play<'_>) -> Result<(), String> {
    open(play, "expiring", "uni", 600)?;
    open(play, "channel", "uni", 30 * DAY)?;
    play.by("patient").call("channels:CloseUnilateral", |c| args![c.id("channel"), json!({})])?;
    for _ in 0..WINDOW.0 {
        play.by("patient").call("channels:Witness", |c| args![c.id("channel")])?;
    }
    play.pass(WINDOW.1)?;
    play.by("patient").call("channels:Finalize", |c| args![c.id("channel")])?;
    play.by("patient").call("channels:Expire", |c| args![c.id("expiring")])?;
    Ok(())
}
