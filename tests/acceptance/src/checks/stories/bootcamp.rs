//! The bootcamp's project: a practitioner writes a chart, passes it on to a colleague elsewhere, and a study pays for data.

use carecord::clock::now_unix_s;
use carecord::error::Outcome;
use carecord::session::{from_sdk, retry};
use carecord_health::consent::{Grantee, NewGrant, NewReferral};
use carecord_health::ids::{Commitment, Id, MspId};
use carecord_health::model::Record;
use carecord_health::research::duo::{Condition, Consented, Intended, Permission};
use carecord_health::research::{NewStudy, PartyStatus, tag};
use carecord_health::token::{Amount, Currency};
use carecord_health::vocabulary::{Decision, Purpose, Verb};
use carecord_sdk::deidentify::{Secret, deidentify};
use carecord_sdk::health::Person;
use serde_json::{Value, json};

use super::cast::{ABSENT, Cast, Player, fresh, must, short};
use crate::registered::refused;

pub(super) const CAST: &[Player] =
    &[Player { name: "ethics", organisation: "HospitalB", role: "regulator" }];
const DAY: i64 = 86_400;
const REWARD: Amount = Amount(250);
const PLACES: u32 = 3;
const PURSE: Amount = Amount(10_000);

/// Plays it; answers what happened.
pub(super) async fn played(cast: &mut Cast) -> Outcome<String> {
    let (alice, author) = (cast.person("alice")?, cast.person("doctor-a")?);
    let chart = cast.chart(3)?;
    let records = cast.stored(&author, &alice, &chart, &[]).await?;
    referred(cast, &alice, &author, &records, &chart).await?;
    let paid = studied(cast, &alice, &chart).await?;
    Ok(format!(
        "{} records passed on from one hospital to the other and back under the patient's hand; {paid} paid for data that a study collected until the patient left",
        records.len()
    ))
}

/// The patient lets the author pass the chart on; the colleague opens it until the patient ends the first grant.
async fn referred(
    cast: &Cast,
    alice: &Person,
    author: &Person,
    records: &[Record],
    chart: &[Vec<u8>],
) -> Outcome<()> {
    let colleague = cast.person("doctor-b")?;
    let first = &records[0];
    cast.denied(author, &first.id, Purpose::Treatment).await?;
    let grant = NewGrant {
        id: fresh()?,
        effect: None,
        grantee: Grantee::Subject { subject: author.id().clone() },
        verbs: vec![Verb::Read, Verb::Forward],
        purposes: vec![Purpose::Treatment],
        scope: None,
        from: None,
        until: now_unix_s() + 30 * DAY,
        delegate: Some(1),
    };
    let grant = cast.done(|| alice.give(&grant)).await?;
    cast.reads(author, &first.id, Purpose::Treatment, &chart[0]).await?;

    let referral = NewReferral {
        id: fresh()?,
        grant: grant.id.clone(),
        to: colleague.id().clone(),
        verbs: vec![Verb::Read],
        purposes: vec![Purpose::Treatment],
        scope: None,
        until: now_unix_s() + 7 * DAY,
        delegate: None,
    };
    refused(ABSENT, colleague.refer(&referral)).await?;
    cast.done(|| author.refer(&referral)).await?;
    cast.denied(&colleague, &first.id, Purpose::Treatment).await?;
    cast.done(|| colleague.accept_referral(&referral.id)).await?;
    for (record, content) in records.iter().zip(chart) {
        cast.reads(&colleague, &record.id, Purpose::Treatment, content).await?;
    }
    cast.done(|| alice.revoke(&grant.id, author.id())).await?;
    cast.denied(author, &first.id, Purpose::Treatment).await?;
    cast.denied(&colleague, &first.id, Purpose::Treatment).await
}

/// A study publishes its terms and its money, the ethics board agrees, the patient joins, gives data, and leaves.
async fn studied(cast: &mut Cast, alice: &Person, chart: &[Vec<u8>]) -> Outcome<Amount> {
    let (researcher, ethics) = (cast.person("researcher")?, cast.person("ethics")?);
    cast.funded(&[&researcher], PURSE).await?;
    let study = NewStudy {
        id: fresh()?,
        ethics: MspId::new("HospitalBMSP").ok_or_else(|| short("no MSP id"))?,
        protocol: commitment()?,
        r#use: Intended {
            purpose: Permission::Health,
            disease: None,
            keeps: vec![Condition::NonCommercial, Condition::Ethics],
        },
        currency: Currency::Care,
        reward: REWARD,
        places: PLACES,
        smallest: None,
        until: now_unix_s() + 90 * DAY,
    };
    let id = &study.id;
    cast.done(|| researcher.publish_study(&study)).await?;
    let place = || alice.offer_place(id, alice.id(), 0);
    must(place().await.is_err(), "a place was offered before the ethics board agreed")?;
    cast.done(|| ethics.decide_study(id, Decision::Permit)).await?;
    cast.done(place).await?;
    let narrow = consented(Permission::Ancestry);
    must(alice.join_study(id, narrow).await.is_err(), "consent to another use was enough")?;
    cast.done(|| alice.join_study(id, consented(Permission::Health))).await?;
    let paid = retry(|| alice.balance(Currency::Care)).await.map_err(|error| from_sdk(&error))?;
    must(paid == REWARD, "the reward is not what the study promised")?;

    let given = contribution(chart, id)?;
    let contents = [given.clone()];
    let tags = [tag(id)];
    let contributed = cast.stored(alice, alice, &contents, &tags).await?;
    let contributed = &contributed[0].id;
    cast.done(|| alice.contribute(id, contributed)).await?;
    let collected = retry(|| researcher.collect(id)).await.map_err(|error| from_sdk(&error))?;
    must(collected.len() == 1 && collected[0].record == *contributed, "the study lacks the data")?;
    cast.reads(&researcher, contributed, Purpose::Research, &given).await?;

    let left = cast.done(|| alice.leave_study(id)).await?;
    must(left.status == PartyStatus::Withdrawn, "the patient did not leave")?;
    cast.denied(&researcher, contributed, Purpose::Research).await?;
    let collected = retry(|| researcher.collect(id)).await.map_err(|error| from_sdk(&error))?;
    must(collected.is_empty(), "the study collects from a patient who left")?;
    Ok(paid)
}

fn consented(permission: Permission) -> Consented {
    Consented { permission, diseases: vec![], conditions: vec![Condition::NonCommercial] }
}

/// What leaves the patient's client: written anew without whatever names them.
fn contribution(chart: &[Vec<u8>], study: &Id) -> Outcome<Vec<u8>> {
    let mut secret = [0; 32];
    getrandom::fill(&mut secret).map_err(|error| short(error.to_string()))?;
    let mut entries = Vec::new();
    for record in chart {
        let record: Value =
            serde_json::from_slice(record).map_err(|error| short(error.to_string()))?;
        entries.extend(record["entry"].as_array().cloned().unwrap_or_default());
    }
    let text = json!({"resourceType": "Bundle", "entry": entries}).to_string();
    let given = deidentify(&text, &Secret::new(secret), study, now_unix_s() / DAY);
    let given = given.map_err(|error| short(error.to_string()))?;
    let given = given.ok_or_else(|| short("the record names no patient"))?;
    serde_json::to_vec(&given).map_err(|error| short(error.to_string()))
}

pub(super) fn commitment() -> Outcome<Commitment> {
    Commitment::new(format!("{}{}", fresh()?, fresh()?)).ok_or_else(|| short("no commitment"))
}
