//! Unirecord: patients upload, hide and show again; doctors see the uploads of their patients, and nobody else's.

use carecord::clock::now_unix_s;
use carecord::error::Outcome;
use carecord::session::{from_sdk, retry};
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::{Decision, Purpose};
use carecord_sdk::health::Person;

use super::cast::{ABSENT, Cast, Player, must};
use crate::registered::refused;

pub(super) const CAST: &[Player] =
    &[Player { name: "bob", organisation: "HospitalB", role: "patient" }];
const YEAR: i64 = 365 * 86_400;

/// Plays it; answers what happened.
pub(super) async fn played(cast: &mut Cast) -> Outcome<String> {
    let (alice, bob) = (cast.person("alice")?, cast.person("bob")?);
    let (doctor, other) = (cast.person("doctor-b")?, cast.person("doctor-a")?);
    let chart = cast.chart(1)?;
    let records = cast.stored(&alice, &alice, &chart, &[]).await?;
    let foreign = cast.chart(2)?;
    let foreign = cast.stored(&bob, &bob, &foreign, &[]).await?;
    must(seen(&doctor).await?.is_empty(), "a doctor sees records before anybody allowed it")?;
    cast.denied(&doctor, &records[0].id, Purpose::Treatment).await?;

    let until = now_unix_s() + YEAR;
    let grant = || alice.grant(doctor.id(), Purpose::Treatment, until, None);
    let grant = cast.done(grant).await?;
    must(seen(&doctor).await? == ids(&records), "the doctor sees other records than allowed")?;
    for (record, content) in records.iter().zip(&chart) {
        cast.reads(&doctor, &record.id, Purpose::Treatment, content).await?;
    }
    cast.denied(&doctor, &foreign[0].id, Purpose::Treatment).await?;
    cast.denied(&other, &records[0].id, Purpose::Treatment).await?;

    hidden_and_shown(cast, &alice, &doctor, &records[0], &chart[0]).await?;
    refused(ABSENT, bob.hide(&records[0])).await?;

    // With the same end, it would be the same grant.
    let until = until - YEAR / 2;
    let second = cast.done(|| alice.grant(doctor.id(), Purpose::Treatment, until, None)).await?;
    cast.done(|| alice.revoke(&second.id, doctor.id())).await?;
    // What is still granted stays open, though another grant ended.
    cast.reads(&doctor, &records[1].id, Purpose::Treatment, &chart[1]).await?;

    cast.done(|| alice.revoke(&grant.id, doctor.id())).await?;
    cast.denied(&doctor, &records[1].id, Purpose::Treatment).await?;
    must(seen(&doctor).await?.is_empty(), "the doctor sees records after the grant was revoked")?;
    let told = alice.my_audit().await.map_err(|error| from_sdk(&error))?;
    let by = |who: &Person| told.iter().filter(|entry| entry.actor == *who.id()).count();
    let denied = told.iter().filter(|entry| entry.decision == Decision::Deny).count();
    // The doctor opened each record once and two again, later; three tries were denied, and the other's one.
    must(by(&doctor) == records.len() + 5 && by(&other) == 1, "the trail lacks an access")?;
    must(denied == 4, "the trail lacks a denial")?;
    Ok(format!(
        "{} records read by the doctor who was allowed to, hidden, shown and revoked; {denied} denials, each in the trail",
        records.len()
    ))
}

/// A hidden record is nobody's but its patient's, whatever was granted, until it is shown again.
async fn hidden_and_shown(
    cast: &Cast,
    alice: &Person,
    doctor: &Person,
    record: &Record,
    content: &[u8],
) -> Outcome<()> {
    cast.done(|| alice.hide(record)).await?;
    cast.denied(doctor, &record.id, Purpose::Treatment).await?;
    must(!seen(doctor).await?.contains(&record.id), "a hidden record is listed")?;
    cast.reads(alice, &record.id, Purpose::PatientRequest, content).await?;
    cast.done(|| alice.unhide(record)).await?;
    cast.reads(doctor, &record.id, Purpose::Treatment, content).await
}

/// What a doctor's list shows.
async fn seen(doctor: &Person) -> Outcome<Vec<Id>> {
    let listed = retry(|| doctor.records_for_me(Purpose::Treatment)).await;
    Ok(ids(&listed.map_err(|error| from_sdk(&error))?))
}

fn ids(records: &[Record]) -> Vec<Id> {
    let mut ids: Vec<Id> = records.iter().map(|record| record.id.clone()).collect();
    ids.sort();
    ids
}
