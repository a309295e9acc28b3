//! A practitioner has time, a patient asks for it, and a batch brings them together.

use serde_json::{Value, json};

use super::{DAY, Homes};
use crate::{
    cast::Cast,
    play::{Play, args},
};

const ANYONES: &str =
    "what comes out of a batch does not depend on who asks, and anyone may verify it";
const OPEN: &str = "how a practitioner works is published so that patients can choose";

/// Each cast has a pool of its own.
pub(super) fn specialty(c: &Cast) -> &'static str {
    ["general", "neurology"][c.side]
}

pub(super) fn new_slot(c: &mut Cast, name: &str, after: i64) -> Value {
    json!([{"id": c.new_id(name), "start": c.now + after, "end": c.now + after + 900,
            "mode": "in-person"}])
}

/// Publishes a new slot. For a hospital's own pool, the main channel reserves its time first.
pub(super) fn publish(
    play: &mut Play<'_>,
    function: &str,
    (name, after): (&str, i64),
    more: &[Value],
) -> Result<(), String> {
    let homes = play.homes;
    let is_reserved = |c: &Cast| homes == Some(Homes::All) || (homes.is_some() && c.side == 0);
    if homes.is_some() {
        play.by("practitioner").own().only_at_home().idempotent().call(
            "appointments:ReserveSlots",
            |c| {
                let slots = new_slot(c, name, after).to_string();
                c.hold("slots", slots.clone());
                args![slots]
            },
        )?;
    }
    let slots = |c: &mut Cast| match is_reserved(c) {
        true => json!(String::from_utf8_lossy(&c.held("slots"))),
        false => new_slot(c, name, after),
    };
    play.by("practitioner").own().call(function, |c| [&[slots(c)][..], more].concat()).map(drop)
}

fn terms(c: &Cast, days: i64) -> Value {
    json!({"periods": [{"start": c.now, "end": c.now + days * DAY}], "languages": ["en"],
           "mode": "in-person", "minutes": 10, "pay": {"budget": 1000}, "prefs": [], "reach": []})
}

/// A request of the patient.
pub(super) fn request(play: &mut Play<'_>, name: &str) -> Result<(), String> {
    play.by("patient").own().call("appointments:Request", |c| {
        args![json!({"id": c.new_id(name), "specialty": specialty(c), "urgency": 2,
                     "terms": terms(c, 20)})]
    })?;
    Ok(())
}

fn freeze(play: &mut Play<'_>) -> Result<(), String> {
    play.by("hospital-admin")
        .public(ANYONES)
        .call("appointments:FreezeBatch", |c| args![c.new_id("batch"), specialty(c), c.now])?;
    Ok(())
}

pub(super) fn arrange(play: &mut Play<'_>) -> Result<(), String> {
    play.by("hospital-admin")
        .org()
        .call("appointments:Qualify", |c| args![c.id("practitioner"), json!([specialty(c)])])?;
    play.by("practitioner").own().call("appointments:SetProfile", |_| {
        args![json!({"languages": ["en"], "inNetwork": [], "rate": 2, "dailyCap": 480})]
    })?;
    play.by("patient")
        .public(OPEN)
        .free(&["practitioner"])
        .call("appointments:GetProfile", |c| args![c.id("practitioner")])?;
    // Nothing is open yet, so the matching of nothing is right.
    freeze(play)?;
    play.by("hospital-admin")
        .public(ANYONES)
        .free(&["batch"])
        .call("appointments:SubmitMatching", |c| args![c.id("batch"), json!([]), json!([])])?;
    publish(play, "appointments:PublishSlots", ("withdrawn", 10 * DAY), &[])?;
    play.by("practitioner").call("appointments:WithdrawSlot", |c| args![c.id("withdrawn")])?;
    publish(play, "appointments:PublishSlots", ("slot", 900), &[])?;
    request(play, "asked")?;
    play.by("patient").call("appointments:Amend", |c| args![c.id("asked"), terms(c, 10)])?;
    play.by("practitioner").call("appointments:ListOpen", |c| args![specialty(c), "", "10"])?;
    play.by("patient").own().call("appointments:ListMine", |_| args!["", "10"])?;
    play.by("practitioner")
        .colleagues(&["hospital-admin"])
        .call("appointments:Stats", |c| args![c.id("practitioner"), c.now - DAY, c.now + DAY])?;
    matched(play)
}

fn matched(play: &mut Play<'_>) -> Result<(), String> {
    freeze(play)?;
    let batch = |c: &mut Cast| args![c.id("batch")];
    for function in ["RunMatching", "GetBatch", "GetResult", "VerifyMatching"] {
        let by = if function == "RunMatching" { "hospital-admin" } else { "patient" };
        let function = format!("appointments:{function}");
        play.by(by).public(ANYONES).free(&["batch"]).call(&function, batch)?;
    }
    play.by("patient")
        .public(ANYONES)
        .free(&["batch"])
        .call("appointments:GetBatchPart", |c| args![c.id("batch"), "0"])?;
    let matches = play.by("patient").own().call("appointments:ListMatches", |_| args!["", "10"])?;
    play.note("match", &matches, "/items/0/id")?;
    play.by("patient").call("appointments:GetMatch", |c| args![c.id("match")])?;
    Ok(())
}
