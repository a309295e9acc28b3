//! A device measures the patient, and a practitioner is told.

use base64::{Engine, engine::general_purpose::STANDARD};
use carecord_health::{
    ids::{ContentId, Id},
    merkle::{self, Hash},
    telemetry::{model::NewBatch, statement},
};
use serde_json::{Value, json};

use super::DAY;
use crate::{
    cast::{Cast, random},
    play::{Play, args},
    signing::CHANNEL,
};

/// In how many seconds a critical alert has to be acknowledged.
const ANSWER_SECONDS: i64 = 15 * 60;

/// The first batch of the link: one sample.
fn batch(c: &mut Cast) -> Option<Value> {
    let link = Id::new(c.id("link"))?;
    let leaf = statement::sample(&random(), c.now * 1000, 500);
    c.keep("leaf", &hex::encode(leaf));
    let mut batch = NewBatch {
        seq: 1,
        prev_hash: statement::link_hash(CHANNEL, &link),
        link,
        from: c.now * 1000,
        to: c.now * 1000 + 10,
        samples: 1,
        root: Hash::of(&merkle::root(&[leaf])),
        cid: ContentId::new(c.cid())?,
        gap: None,
        signature: String::new(),
    };
    let message = statement::batch(CHANNEL, &batch);
    batch.signature = STANDARD.encode(c.actor("device").ok()?.hand.sign(&message));
    serde_json::to_value(batch).ok()
}

pub(super) fn measure(play: &mut Play<'_>) -> Result<(), String> {
    play.by("patient").org().call("telemetry:LinkDevice", |c| {
        args![json!({"id": c.new_id("link"), "device": c.id("device"), "until": c.now + 100 * DAY})]
    })?;
    play.by("device").call("telemetry:AcceptLink", |c| args![c.id("link")])?;
    play.by("device").call("telemetry:LimitBatches", |c| args![c.id("link"), "3600000"])?;
    play.by("device").call("telemetry:Anchor", |c| args![batch(c)])?;
    play.by("patient").call("consent:Grant", |c| {
        args![json!({"id": c.new_id("watching"), "grantee": {"subject": c.id("practitioner")},
                     "verbs": ["submit", "notify"], "purposes": ["TREAT"], "until": c.now + 100 * DAY})]
    })?;
    play.by("patient").own().call("telemetry:ListLinks", |_| args!["", "10"])?;
    play.by("patient").call("telemetry:GetLink", |c| args![c.id("link")])?;
    play.by("patient").call("telemetry:ListBatches", |c| args![c.id("link"), "", "10"])?;
    play.by("patient").proof().call("telemetry:ProveSample", |c| {
        args![json!({"link": c.id("link"), "seq": 1, "index": 0, "leaf": c.id("leaf"), "path": []})]
    })?;
    alerts(play)?;
    play.by("practitioner").call("telemetry:EndRule", |c| args![c.id("rule")])?;
    play.by("patient").call("telemetry:UnlinkDevice", |c| args![c.id("link")])?;
    play.by("patient")
        .own()
        .free(&["link"])
        .idempotent()
        .call("telemetry:EraseFormerBatches", |c| args![c.id("link")])?;
    play.by("patient").call("telemetry:EraseBatches", |c| args![c.id("link")])?;
    Ok(())
}

fn alerts(play: &mut Play<'_>) -> Result<(), String> {
    play.by("practitioner").call("telemetry:SetRule", |c| {
        args![json!({"id": c.new_id("rule"), "link": c.id("link"), "cid": c.cid(),
                     "commitment": c.commitment(), "severity": "critical"})]
    })?;
    play.by("device").proof().call("telemetry:RaiseAlert", |c| {
        args![json!({"id": c.new_id("alert"), "rule": c.id("rule"), "seq": 1, "index": 0,
                     "leaf": c.id("leaf"), "path": []})]
    })?;
    play.by("patient").call("telemetry:ListAlerts", |c| args![c.id("link"), "", "10"])?;
    play.by("practitioner").own().call("telemetry:ListOpenAlerts", |_| args!["", "10"])?;
    play.pass(ANSWER_SECONDS)?;
    play.by("patient").call("telemetry:Escalate", |c| args![c.id("alert")])?;
    play.by("practitioner").call("telemetry:Ack", |c| args![c.id("alert")])?;
    Ok(())
}
