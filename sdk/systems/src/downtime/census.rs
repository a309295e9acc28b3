//! The hospital's current patients: those who are admitted, expected soon or recently treated.
//!
//! A synchronisation notes the EHR's visits in its journal, as `current/PATIENT`. Visits that were booked here are on the ledger.

use std::collections::BTreeSet;
use std::path::Path;

use carecord_client::clock::now_unix_s;
use carecord_client::error::Outcome;
use carecord_client::session::from_sdk;
use carecord_client::state::{NetworkDir, remove_if_present, replace_secret};
use carecord_health::ids::Id;
use carecord_sdk::fhir::date::moments;
use carecord_sdk::health::{Person, calls};
use serde_json::Value;

use super::store::names_in;

const DIRECTORY: &str = "current";
const DAY_S: i64 = 86_400;
/// A patient is expected for so long before a visit.
const EXPECTED_S: i64 = 7 * DAY_S;
/// A patient counts as recently treated for so long after it.
const RECENT_S: i64 = 30 * DAY_S;
/// How many clinicians' agendas one call reads.
const CLINICIANS_PER_PAGE: u32 = 20;

/// From when until when a patient is current, in seconds since 1970.
type Period = (i64, i64);

pub(crate) fn note_visits<'a>(
    journal: &Path,
    patient: &Id,
    resources: impl Iterator<Item = &'a Value>,
) -> Outcome<()> {
    let now = now_unix_s();
    let periods =
        BTreeSet::from_iter(resources.filter_map(period_of).filter(|(_, until)| now < *until));
    let path = journal.join(DIRECTORY).join(patient.as_str());
    if periods.is_empty() {
        return if path.exists() { remove_if_present(&path) } else { Ok(()) };
    }
    let json = serde_json::to_vec(&periods).expect("numbers have a JSON form");
    if std::fs::read(&path).is_ok_and(|present| present == json) {
        return Ok(());
    }
    replace_secret(&path, &json)
}

fn period_of(resource: &Value) -> Option<Period> {
    let status = resource["status"].as_str()?;
    let times = match (resource["resourceType"].as_str()?, status) {
        (_, "cancelled" | "entered-in-error" | "noshow" | "proposed" | "waitlist") => return None,
        ("Encounter", _) => &resource["period"],
        ("Appointment", _) => resource,
        _ => return None,
    };
    let time = |field: &str| moments(times[field].as_str()?).ok();
    let is_present = ["arrived", "triaged", "in-progress", "onleave"].contains(&status);
    if resource["resourceType"] == "Encounter" && is_present {
        return Some((0, i64::MAX));
    }
    let (start, _) = time("start").or_else(|| time("end"))?;
    let (_, end) = time("end").or_else(|| time("start"))?;
    // Whole days say less about the visit to whoever reads the file.
    let day = |moment: i64| moment.div_euclid(DAY_S) * DAY_S;
    Some((day(start) - EXPECTED_S, day(end) + DAY_S + RECENT_S))
}

/// The current patients of the host's synchronisations.
pub(super) fn in_ehr(dir: &NetworkDir) -> Outcome<BTreeSet<Id>> {
    let now = now_unix_s();
    let journals = dir.root().join("sync");
    let mut patients = BTreeSet::new();
    for journal in names_in(journals.clone())? {
        let directory = journals.join(journal).join(DIRECTORY);
        if !directory.is_dir() {
            continue;
        }
        for patient in names_in(directory.clone())?.into_iter().filter_map(Id::new) {
            let file = std::fs::read(directory.join(patient.as_str())).unwrap_or_default();
            let periods: Vec<Period> = serde_json::from_slice(&file).unwrap_or_default();
            if periods.iter().any(|(from, until)| (*from..*until).contains(&now)) {
                patients.insert(patient);
            }
        }
    }
    Ok(patients)
}

/// The patients with a booked visit, and whether every channel has answered.
pub(super) async fn booked(me: &Person) -> Outcome<(Vec<Id>, bool)> {
    let now = now_unix_s();
    let on_one_channel = |there: Person| async move {
        let mut patients = Vec::new();
        let mut after = String::new();
        loop {
            let call = calls::appointments::list_expected(
                now - RECENT_S,
                now + EXPECTED_S,
                &after,
                CLINICIANS_PER_PAGE,
            );
            let page = there.call(call).await?;
            patients.extend(page.items);
            if page.next.is_empty() {
                return Ok(patients);
            }
            after = page.next;
        }
    };
    let found = Box::pin(me.across(on_one_channel)).await.map_err(|error| from_sdk(&error))?;
    let is_complete = found.check().is_ok();
    Ok((found.items, is_complete))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_patient_is_current_during_a_stay_and_around_a_visit_that_takes_place() {
        let is_current = |resource: &Value, day: &str| {
            let (now, _) = moments(day).unwrap();
            period_of(resource).is_some_and(|(from, until)| (from..until).contains(&now))
        };
        let stay = json!({"resourceType": "Encounter", "status": "in-progress", "period": {"start": "2020-01-01"}});
        assert!(is_current(&stay, "2027-01-01"));

        let period =
            json!({"start": "2027-03-10T08:00:00+01:00", "end": "2027-03-12T10:00:00+01:00"});
        let finished = json!({"resourceType": "Encounter", "status": "finished", "period": period});
        let booked = json!({"resourceType": "Appointment", "status": "booked", "start": period["start"], "end": period["end"]});
        for visit in [&finished, &booked] {
            let days = ["2027-03-02", "2027-03-03", "2027-04-11", "2027-04-12"];
            assert_eq!(days.map(|day| is_current(visit, day)), [false, true, true, false]);
        }

        let cancelled =
            json!({"resourceType": "Encounter", "status": "cancelled", "period": period});
        let undated = json!({"resourceType": "Encounter", "status": "finished"});
        let other = json!({"resourceType": "Procedure", "status": "in-progress", "period": period});
        for resource in [cancelled, undated, other] {
            assert_eq!(period_of(&resource), None);
        }
    }
}
