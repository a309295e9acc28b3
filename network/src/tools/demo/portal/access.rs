//! Who may read the charts, who has read them, and who asks to.

use carecord_health::consent::{Grantee, NewGrant};
use carecord_health::vocabulary::{Purpose, Verb};
use carecord_sdk::health::Batch;
use carecord_sdk::health::calls;
use futures::future::try_join_all;
use serde_json::json;

use super::data::Patient;
use super::seeder::{Seeder, fixed_id, ledger, typed};
use crate::error::Outcome;

const GRANT_DAYS: i64 = 365;

/// Each patient lets both hospitals add records, and their own doctors read.
pub(super) async fn grant(seeder: &Seeder) -> Outcome<()> {
    try_join_all(seeder.patients.iter().map(|patient| grants_of(seeder, patient))).await.map(drop)
}

async fn grants_of(
    seeder: &Seeder,
    Patient { user, numbers, readers, .. }: &Patient,
) -> Outcome<()> {
    for hospital in numbers.keys() {
        let id = fixed_id(&format!("{user} to {hospital}"));
        let org = typed(json!(seeder.msp_of(hospital)?))?;
        seeder.submit(user, &calls::records::grant_write(&id, &org)).await?;
    }
    let patient = seeder.person(user)?;
    for reader in readers {
        let grant = NewGrant {
            id: fixed_id(&format!("{user} to {reader}")),
            effect: None,
            grantee: Grantee::Subject { subject: seeder.id_of(reader)? },
            verbs: vec![Verb::Read, Verb::Submit, Verb::Forward],
            purposes: vec![Purpose::Treatment],
            scope: None,
            from: None,
            until: seeder.calendar.in_days(GRANT_DAYS),
            delegate: Some(1),
        };
        ledger(|| patient.give_once(&grant)).await?;
        seeder.settle().await?;
    }
    Ok(())
}

/// A hospital designates its doctor for emergencies, and the other hospital approves.
pub(super) async fn authorise_emergencies(seeder: &Seeder) -> Outcome<()> {
    for (doctor, own, other) in
        [("doctor-a", "registrar-a", "registrar-b"), ("doctor-b", "registrar-b", "registrar-a")]
    {
        let doctor = seeder.id_of(doctor)?;
        seeder.submit(own, &calls::identity::name_emergency(&doctor)).await?;
        seeder.submit(other, &calls::identity::approve_emergency(&doctor)).await?;
    }
    Ok(())
}

/// Each doctor opens the other hospital's records, which the patients see in their access logs.
pub(super) async fn read(seeder: &Seeder) -> Outcome<()> {
    for Patient { user, readers, .. } in &seeder.patients {
        for reader in readers {
            let work = async {
                let (doctor, patient) = (seeder.person(reader)?, seeder.id_of(user)?);
                let records = ledger(|| doctor.records_of(&patient, Purpose::Treatment)).await?;
                for batch in Batch::all(records.iter().filter(|it| it.author != *doctor.id())) {
                    ledger(|| doctor.note_batch(&batch, Purpose::Treatment)).await?;
                }
                Ok(())
            };
            seeder.step(&format!("{reader} reads {user}"), work).await?;
        }
    }
    Ok(())
}

/// The eye doctor asks for access to Alice's chart.
pub(super) async fn request(seeder: &Seeder) -> Outcome<()> {
    let request = json!({
        "id": fixed_id("access request"), "patient": seeder.id_of("alice")?,
        "verbs": ["read"], "purposes": ["TREAT"], "until": seeder.calendar.in_days(90),
    });
    seeder.submit("doctor-c", &calls::consent::request(&typed(request)?)).await
}

/// Alice lets the auditor read her access log.
pub(super) async fn allow_audit(seeder: &Seeder) -> Outcome<()> {
    let mandate = json!({
        "id": fixed_id("audit"), "auditor": seeder.id_of("auditor")?, "purpose": "HOPERAT",
        "since": seeder.calendar.in_days(-1), "until": seeder.calendar.in_days(90),
    });
    seeder.submit("alice", &calls::audit::mandate(&typed(mandate)?)).await
}
