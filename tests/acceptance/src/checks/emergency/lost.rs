//! One keeper's vault is lost, and then another.

use std::time::{Duration, Instant};

use carecord::clock::now_unix_s;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::{from_sdk, retry};
use carecord_health::ids::MspId;
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::health::Person;

use crate::registered::registered;
use crate::trial::{DEMO, Trial};
use crate::{Context, Finding};

const RECORDS: usize = 20;
const CONSENT_S: i64 = 3_600;

/// A patient's records, and a doctor who may read them.
struct Chart {
    patient: Person,
    doctor: Person,
    records: Vec<Record>,
}

pub(super) async fn survived(context: &Context) -> Outcome<Finding> {
    let trial = Trial::up(context, "lost-vault", DEMO).await?;
    let chart = chart(&trial).await?;
    let begun = Instant::now();
    let until = now_unix_s() + CONSENT_S;
    let granted = chart.patient.grant(chart.doctor.id(), Purpose::Treatment, until, None).await;
    granted.map_err(|error| from_sdk(&error))?;
    let consent = begun.elapsed();
    let (whole, first) = read(&chart.doctor, &chart.records, Purpose::Treatment).await;

    // Neither organisation has the gateway of patient or doctor; contents have copies of their own.
    wipe(&trial, &chart.records, "InsurerMSP").await?;
    let (without, _) = read(&chart.doctor, &chart.records, Purpose::Treatment).await;
    let (mended, _) = read(&chart.patient, &chart.records, Purpose::PatientRequest).await;
    wipe(&trial, &chart.records, "ResearchMSP").await?;
    let (after, _) = read(&chart.doctor, &chart.records, Purpose::Treatment).await;

    let all = [whole, without, mended, after];
    let figure = format!(
        "{RECORDS} records: {whole} opened, {without} with one vault wiped, {after} with a second one wiped after \
         the owner had opened {mended}; consent to all {} ms, then the first read {} ms",
        consent.as_millis(),
        first.as_millis()
    );
    Ok(Finding::new(figure, all == [RECORDS; 4]))
}

async fn chart(trial: &Trial) -> Outcome<Chart> {
    let [patient, doctor] = registered(trial.session(), ["alice", "doctor-b"]).await?;
    let mut records = Vec::new();
    for number in 0..RECORDS {
        let content = number.to_string();
        let stored = retry(|| patient.add_record(patient.id(), content.as_bytes())).await;
        records.push(stored.map_err(|error| from_sdk(&error))?);
    }
    Ok(Chart { patient, doctor, records })
}

/// How many of the records open with their content, and how long the first took.
async fn read(reader: &Person, records: &[Record], purpose: Purpose) -> (usize, Duration) {
    let begun = Instant::now();
    let (mut opened, mut first) = (0, Duration::ZERO);
    for (number, record) in records.iter().enumerate() {
        let found = retry(|| reader.open_record(&record.id, purpose)).await;
        opened +=
            usize::from(found.is_ok_and(|found| found.content == number.to_string().as_bytes()));
        if number == 0 {
            first = begun.elapsed();
        }
    }
    (opened, first)
}

/// Kills an organisation's peer, removes the wraps in its vault, and starts it again.
async fn wipe(trial: &Trial, records: &[Record], msp_id: &str) -> Outcome<()> {
    let org = MspId::new(msp_id).ok_or_else(|| Failure::new(Code::Argument, "no MSP id"))?;
    if !records.iter().any(|record| record.keepers.contains(&org)) {
        return Err(Failure::new(Code::Short, format!("{msp_id} keeps nothing of these records")));
    }
    let node = trial.nodes().iter().find(|node| node.role == "peer" && node.msp_id == msp_id);
    let node = node.ok_or_else(|| Failure::new(Code::Unknown, msp_id))?;
    trial.kill(&[&node.name]).await?;
    let wraps = trial.dir().join("nodes").join(&node.name).join("data/vault/wraps");
    std::fs::remove_dir_all(&wraps).map_err(|error| Failure::file(&wraps, &error))?;
    trial.restart().await?;
    trial.agreed().await.map(drop)
}
