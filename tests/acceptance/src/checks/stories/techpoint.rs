//! TechPoint's four scenarios: primary care, players who work together, research, and monitoring from afar.

use carecord::clock::now_unix_s;
use carecord::error::Outcome;
use carecord::session::{from_sdk, retry};
use carecord_health::consent::{Grantee, NewGrant};
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::telemetry::model::NewRule;
use carecord_health::telemetry::words::Severity;
use carecord_health::vocabulary::{Decision, Purpose, Verb};
use carecord_sdk::health::{Person, Samples};
use serde_json::json;

use super::bootcamp::commitment;
use super::cast::{ABSENT, Cast, Player, fresh, must, short};
use crate::registered::refused;

pub(super) const CAST: &[Player] = &[
    Player { name: "bob", organisation: "HospitalB", role: "patient" },
    Player { name: "pulse-band", organisation: "HospitalA", role: "device" },
];
const DAY: i64 = 86_400;
/// A pulse is taken so often, in milliseconds.
const STEP_MS: i64 = 1_000;
const SAMPLES: usize = 60;
const BATCHES: usize = 3;
/// The sample of the last batch at which the pulse is too high.
const HIGH_AT: u32 = 17;
const CALM: i64 = 72;
const HIGH: i64 = 171;

/// Plays it; answers what happened.
pub(super) async fn played(cast: &mut Cast) -> Outcome<String> {
    let alice = cast.person("alice")?;
    let (gp, specialist) = (cast.person("doctor-a")?, cast.person("doctor-b")?);
    let chart = cast.chart(4)?;
    let records = cast.stored(&gp, &alice, &chart, &[]).await?;
    together(cast, &alice, [&gp, &specialist], &records, &chart).await?;
    let samples = monitored(cast, &alice, &gp).await?;
    Ok(format!(
        "{} records of a visit; doctor, specialist and insurer each saw their part; {samples} samples anchored, one alert proven and acknowledged",
        records.len()
    ))
}

/// Primary care and coordinated care: each player reads what concerns them, for what it concerns.
async fn together(
    cast: &Cast,
    alice: &Person,
    [gp, specialist]: [&Person; 2],
    records: &[Record],
    chart: &[Vec<u8>],
) -> Outcome<()> {
    let insurer = cast.person("insurer-clerk")?;
    let until = now_unix_s() + 30 * DAY;
    let only = |record: &Record| Some(vec![record.id.clone()]);
    let (first, last) = (&records[0], &records[records.len() - 1]);
    cast.done(|| alice.grant(gp.id(), Purpose::Treatment, until, None)).await?;
    let one = || alice.grant(specialist.id(), Purpose::Treatment, until, only(last));
    cast.done(one).await?;
    cast.done(|| alice.grant(insurer.id(), Purpose::Payment, until, only(first))).await?;
    for (record, content) in records.iter().zip(chart) {
        cast.reads(gp, &record.id, Purpose::Treatment, content).await?;
    }
    cast.reads(specialist, &last.id, Purpose::Treatment, &chart[chart.len() - 1]).await?;
    cast.denied(specialist, &first.id, Purpose::Treatment).await?;
    cast.reads(&insurer, &first.id, Purpose::Payment, &chart[0]).await?;
    cast.denied(&insurer, &first.id, Purpose::Treatment).await?;
    cast.denied(&insurer, &last.id, Purpose::Payment).await?;
    let told = alice.my_audit().await.map_err(|error| from_sdk(&error))?;
    let denied = told.iter().filter(|entry| entry.decision == Decision::Deny).count();
    must(denied == 3, "the trail lacks a denial")
}

/// A device measures the patient; its batches hang together, and a rule that fires is proven by its sample.
async fn monitored(cast: &mut Cast, alice: &Person, gp: &Person) -> Outcome<usize> {
    let (bob, band) = (cast.person("bob")?, cast.person("pulse-band")?);
    let link = cast.done(|| alice.link_device(band.id(), now_unix_s() + DAY)).await?;
    cast.done(|| band.accept_link(&link.id)).await?;
    let known = retry(|| band.chain(&link.id)).await.map_err(|error| from_sdk(&error))?;
    let mut tip = known.tip.ok_or_else(|| short("the link has no chain"))?;
    let series = series()?;
    for samples in &series {
        // The patient's side seals the samples; the ledger is told their root, and where they lie.
        let sealed = cast.stored(alice, alice, &[observation(samples)], &[]).await?;
        let end = samples.all().last().map_or(0, |sample| sample.at_ms) + STEP_MS;
        let anchor = |tip| band.anchor(&link.id, tip, samples, end, sealed[0].cid.clone(), None);
        let next = cast.done(|| anchor(&tip)).await?;
        must(anchor(&tip).await.is_err(), "a batch was anchored twice")?;
        tip = next;
    }
    let rule = NewRule {
        id: fresh()?,
        link: link.id.clone(),
        cid: cast.stored(alice, alice, &[limits()], &[]).await?[0].cid.clone(),
        commitment: commitment()?,
        severity: Severity::Critical,
    };
    refused(ABSENT, gp.set_rule(&rule)).await?;
    let watch = watching(gp)?;
    cast.done(|| alice.give(&watch)).await?;
    cast.done(|| gp.set_rule(&rule)).await?;
    refused(ABSENT, bob.alerts(&link.id)).await?;
    alerted(cast, gp, &band, &rule.id, &link.id, &series).await?;
    Ok(series.iter().map(|samples| samples.all().len()).sum())
}

/// The right to set rules for the patient's devices and to hear of alerts.
fn watching(gp: &Person) -> Outcome<NewGrant> {
    Ok(NewGrant {
        id: fresh()?,
        effect: None,
        grantee: Grantee::Subject { subject: gp.id().clone() },
        verbs: vec![Verb::Read, Verb::Submit, Verb::Notify],
        purposes: vec![Purpose::Treatment],
        scope: None,
        from: None,
        until: now_unix_s() + DAY,
        delegate: None,
    })
}

async fn alerted(
    cast: &Cast,
    gp: &Person,
    band: &Person,
    rule: &Id,
    link: &Id,
    series: &[Samples],
) -> Outcome<()> {
    let last = series.last().ok_or_else(|| short("there are no batches"))?;
    let seq = series.len() as u64;
    let proof =
        |index| last.proof(link, seq, index).ok_or_else(|| short("there is no such sample"));
    let mut forged = proof(HIGH_AT)?;
    forged.leaf = proof(HIGH_AT + 1)?.leaf;
    must(band.raise_alert(rule, forged).await.is_err(), "another sample's proof was taken")?;
    let high = proof(HIGH_AT)?;
    let alert = cast.done(|| band.raise_alert(rule, high.clone())).await?;
    let known = retry(|| gp.alerts(link)).await.map_err(|error| from_sdk(&error))?;
    must(known.iter().any(|one| one.id == alert.id), "the doctor is not shown the alert")?;
    let answered = cast.done(|| gp.acknowledge(&alert.id)).await?;
    must(answered.by.as_ref() == Some(gp.id()), "nobody acknowledged the alert")
}

/// A pulse that is calm, and once too high.
fn series() -> Outcome<Vec<Samples>> {
    let span = i64::try_from(SAMPLES * BATCHES).unwrap_or(0) * STEP_MS;
    let begin = (now_unix_s() - 10) * 1_000 - span;
    let batch = |number: usize| {
        let value = |index: usize| {
            let at = begin + i64::try_from(number * SAMPLES + index).unwrap_or(0) * STEP_MS;
            let high = number + 1 == BATCHES && index == HIGH_AT as usize;
            (at, if high { HIGH } else { CALM })
        };
        Samples::new((0..SAMPLES).map(value)).map_err(|error| from_sdk(&error))
    };
    (0..BATCHES).map(batch).collect()
}

/// Samples as FHIR has them.
fn observation(samples: &Samples) -> Vec<u8> {
    let all = samples.all();
    let values: Vec<String> = all.iter().map(|sample| sample.value.to_string()).collect();
    let code = json!({"coding": [{"system": "http://loinc.org", "code": "8867-4"}]});
    let data = json!({"origin": {"value": 0, "unit": "/min"}, "period": STEP_MS, "dimensions": 1,
                      "data": values.join(" ")});
    let begin = all.first().map_or(0, |sample| sample.at_ms);
    let id = format!("pulse-from-{begin}");
    json!({"resourceType": "Observation", "id": id, "code": code, "valueSampledData": data})
        .to_string()
        .into_bytes()
}

/// What the rule watches; nobody but patient and doctor knows it.
fn limits() -> Vec<u8> {
    json!({"resourceType": "ObservationDefinition", "code": "8867-4", "high": HIGH - 1})
        .to_string()
        .into_bytes()
}
