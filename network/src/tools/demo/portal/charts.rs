//! Stores the charts in the layout of `carecord sync`: a record for each visit, one for the Patient, one for allergies.

use carecord_client::record_numbers;
use futures::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};

use super::data::Patient;
use super::fhir::Ehr;
use super::seeder::{Draft, Seeder, card};
use crate::consortium::portals::Home;
use crate::error::Outcome;

const RECORDS_AT_ONCE: usize = 8;

pub(super) async fn store(seeder: &Seeder) -> Outcome<()> {
    let mut drafts = Vec::new();
    for patient in &seeder.patients {
        drafts.push(profile(patient)?);
        for organisation in patient.numbers.keys() {
            drafts.extend(of_hospital(seeder, patient, organisation)?);
        }
    }
    stream::iter(drafts)
        .map(|draft| seeder.store(draft))
        .buffer_unordered(RECORDS_AT_ONCE)
        .try_collect::<Vec<_>>()
        .await
        .map(drop)
}

/// Lets the portal's hospital find its patients by their record numbers.
pub(super) async fn link_numbers(seeder: &Seeder, portal: &Home) -> Outcome<()> {
    let by = seeder.id_of(&seeder.catalogue.hospitals[&portal.organisation].writer)?;
    let linked = record_numbers::current(&portal.path())?;
    for Patient { user, numbers, .. } in &seeder.patients {
        let id = seeder.id_of(user)?;
        if linked.iter().all(|it| it.patient != id) {
            record_numbers::link(&portal.path(), &id, &numbers[&portal.organisation], &[], &by)?;
        }
    }
    Ok(())
}

/// The name and date of birth that a patient gives at sign-up.
fn profile(patient: &Patient) -> Outcome<Draft<'_>> {
    Ok(Draft {
        name: "profile".to_owned(),
        author: &patient.user,
        patient: &patient.user,
        card: card(&patient.name(), "profile", Some(patient.born.clone()), None)?,
        content: json!({"resourceType": "Patient", "name": [{"text": patient.name()}], "birthDate": patient.born}),
    })
}

fn of_hospital<'a>(
    seeder: &'a Seeder,
    patient: &'a Patient,
    organisation: &str,
) -> Outcome<Vec<Draft<'a>>> {
    let (catalogue, calendar) = (&seeder.catalogue, seeder.calendar);
    let hospital = &catalogue.hospitals[organisation];
    let ehr =
        Ehr { catalogue, calendar, hospital, patient, number: &patient.numbers[organisation] };
    let draft = |title: &str, kind: &str, days_ago: Option<i64>, resources: Vec<Value>| {
        let date = days_ago.map(|days| calendar.date(days));
        card(title, kind, date, Some(hospital.name.as_str())).map(|card| Draft {
            name: format!("{organisation} {kind} {}", days_ago.unwrap_or_default()),
            author: &hospital.writer,
            patient: &patient.user,
            card,
            content: ehr.bundle(resources),
        })
    };
    let mut drafts = vec![draft("Patient details", "patient", None, vec![ehr.registration()])?];
    let allergies = || patient.allergies.iter().filter(|it| it.hospital == organisation);
    if let Some(newest) = allergies().map(|it| it.days_ago).min() {
        let resources = allergies().enumerate().map(|(index, it)| ehr.allergy(index, it));
        drafts.push(draft("Allergies", "note", Some(newest), resources.collect())?);
    }
    for visit in &patient.visits {
        if catalogue.doctors[&visit.doctor].hospital == organisation {
            drafts.push(draft(&visit.title, "visit", Some(visit.days_ago), ehr.visit(visit))?);
        }
    }
    Ok(drafts)
}
