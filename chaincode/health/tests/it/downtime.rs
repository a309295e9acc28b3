//! A downtime reader opens only what emergency access would, and only of patients whose chart its hospital may add to.

use carecord_chaincode::serde_json::{Value, json};
use carecord_health::consent::COPY_SECONDS;
use carecord_health::records::DowntimeSummary;

use crate::town::{Person, Town, YEAR, add_record, opens, random_id};

const ABSENT: &str = "CR-CC-030";
const NOT_DESIGNATED: &str = "CR-CC-025";

/// Hospital B's reader, and a patient of hospital B with one record.
struct Ward {
    town: Town,
    reader: Person,
    patient: Person,
    record: String,
}

impl Ward {
    fn new() -> Self {
        let mut town = Town::new();
        let reader = town.other_doctor.clone();
        let patient = town.other_patient.clone();
        let record = add_record(&mut town, &patient, &patient.id);
        let _: Value = town.ok(&town.admin_b.clone(), &["identity:NameDowntimeReader", &reader.id]);
        town.refused(&reader.identity, &["consent:KeepDowntimeCopy", &patient.id], NOT_DESIGNATED);
        let _: Value =
            town.ok(&town.admin_a.clone(), &["identity:ApproveDowntimeReader", &reader.id]);
        Self { town, reader, patient, record }
    }

    fn with_copy() -> Self {
        let mut ward = Self::new();
        ward.by_reader("consent:KeepDowntimeCopy");
        assert!(ward.opens());
        ward
    }

    fn by_reader(&mut self, function: &str) -> Value {
        self.town.ok(&self.reader.identity, &[function, &self.patient.id])
    }

    fn by_patient(&mut self, call: &[&str]) -> Value {
        self.town.ok(&self.patient.identity, call)
    }

    fn summary(&mut self) -> DowntimeSummary {
        self.town.ok(&self.reader.identity, &["records:DowntimeSummary", &self.patient.id])
    }

    fn opens(&mut self) -> bool {
        opens(&mut self.town, &self.reader, &self.record, "ETREAT")
    }

    fn deny(&mut self, grantee: &Value) {
        let denial = json!({"id": random_id(), "effect": "deny", "grantee": grantee, "verbs": [], "purposes": [],
                            "until": self.town.ledger.now + YEAR});
        self.by_patient(&["consent:Grant", &denial.to_string()]);
    }

    fn assert_no_copy(&mut self, code: &str) {
        assert!(!self.opens());
        for function in ["consent:KeepDowntimeCopy", "records:DowntimeSummary"] {
            self.town.refused(&self.reader.identity, &[function, &self.patient.id], code);
        }
    }
}

#[test]
fn a_copy_opens_records_only_while_the_patient_can_see_that_it_exists() {
    let mut ward = Ward::new();
    assert!(!ward.opens() && ward.summary().records.is_empty());
    ward.by_reader("consent:KeepDowntimeCopy");
    assert_eq!(ward.by_patient(&["consent:ListDowntimeCopies"])[0]["org"], "HospitalBMSP");
    assert!(ward.opens() && ward.summary().records.len() == 1);
    assert!(!opens(&mut ward.town, &ward.reader, &ward.record, "TREAT"));

    ward.town.ledger.now += COPY_SECONDS;
    assert!(!ward.opens());
    assert_eq!(ward.by_patient(&["consent:ListDowntimeCopies"]), json!([]));
    ward.by_reader("consent:KeepDowntimeCopy");
    ward.by_reader("consent:EndDowntimeCopy");
    assert!(!ward.opens());
    assert_eq!(ward.by_patient(&["consent:ListDowntimeCopies"]), json!([]));
}

#[test]
fn renewals_add_nothing_to_the_log_and_a_copied_record_is_no_emergency() {
    let mut ward = Ward::with_copy();
    ward.by_reader("consent:KeepDowntimeCopy");
    let log = ward.by_patient(&["audit:ListActions", "newestFirst", "", "100"]);
    let by_reader =
        log["items"].as_array().unwrap().iter().filter(|entry| entry["actor"] == ward.reader.id);
    let mut seen = Vec::from_iter(
        by_reader.map(|entry| (entry["kind"].as_str().unwrap(), entry["purpose"].is_null())),
    );
    seen.sort_unstable();
    assert_eq!(seen, [("copyForDowntime", true), ("keepDowntimeCopy", true)]);
}

#[test]
fn hiding_forbidding_blocking_and_an_ended_designation_close_the_copy() {
    let mut ward = Ward::with_copy();
    ward.by_patient(&["records:Hide", &ward.record.clone()]);
    assert!(!ward.opens() && ward.summary().records.is_empty());

    let mut ward = Ward::with_copy();
    ward.by_patient(&["consent:SetEmergency", r#"{"mode": "forbid", "summary": []}"#]);
    ward.assert_no_copy(ABSENT);

    let mut ward = Ward::with_copy();
    ward.deny(&json!({"org": "HospitalBMSP"}));
    ward.assert_no_copy(ABSENT);

    let mut ward = Ward::with_copy();
    let _: Value =
        ward.town.ok(&ward.town.admin_a.clone(), &["identity:EndEmergency", &ward.reader.id]);
    ward.assert_no_copy(NOT_DESIGNATED);
}

#[test]
fn a_denied_clinician_is_named_and_another_hospitals_patient_is_not_copied() {
    let mut ward = Ward::with_copy();
    let doctor = ward.town.doctor.id.clone();
    ward.deny(&json!({"subject": doctor}));
    assert_eq!(Vec::from_iter(ward.summary().denied.iter().map(ToString::to_string)), [doctor]);
    let stranger = ward.town.patient.id.clone();
    ward.town.refused(&ward.reader.identity, &["consent:KeepDowntimeCopy", &stranger], ABSENT);
}

#[test]
fn a_reader_cannot_break_the_glass_and_a_clinician_cannot_keep_copies() {
    let mut ward = Ward::with_copy();
    let emergency = json!({"id": random_id(), "patient": ward.patient.id, "reason": "0".repeat(64), "full": true});
    ward.town.refused(
        &ward.reader.identity,
        &["consent:BreakGlass", &emergency.to_string()],
        NOT_DESIGNATED,
    );
    let doctor = ward.town.doctor.clone();
    let _: Value =
        ward.town.ok(&ward.town.admin_b.clone(), &["identity:NameEmergency", &doctor.id]);
    let _: Value =
        ward.town.ok(&ward.town.admin_a.clone(), &["identity:ApproveEmergency", &doctor.id]);
    ward.town.refused(
        &doctor.identity,
        &["consent:KeepDowntimeCopy", &ward.patient.id],
        NOT_DESIGNATED,
    );
    // Otherwise a hospital could turn an approved clinician into a reader alone.
    ward.town.refused(
        &ward.town.admin_b.clone(),
        &["identity:NameDowntimeReader", &doctor.id],
        "CR-CC-050",
    );
}

#[test]
fn a_reading_is_logged_once_with_its_own_time_although_the_patient_has_forbidden_it_since() {
    let mut ward = Ward::with_copy();
    let at = ward.town.ledger.now;
    ward.town.ledger.now += 3_600;
    ward.by_patient(&["consent:SetEmergency", r#"{"mode": "forbid", "summary": []}"#]);
    let doctor = ward.town.doctor.clone();
    let reading = json!({"id": random_id(), "patient": ward.patient.id, "clinician": doctor.id, "reason": "0".repeat(64), "at": at});
    let report = ["consent:ReportDowntimeReading", &reading.to_string()];
    let _: Value = ward.town.ok(&ward.reader.identity, &report);
    ward.town.refused(&ward.reader.identity, &report, "CR-CC-040");
    let log = ward.by_patient(&["audit:ListActions", "newestFirst", "", "100"]);
    let found = log["items"]
        .as_array()
        .unwrap()
        .iter()
        .find(|entry| entry["kind"] == "breakGlass")
        .unwrap();
    assert_eq!((&found["actor"], &found["at"]), (&json!(doctor.id), &json!(at)));
    assert!(!opens(&mut ward.town, &doctor, &ward.record, "ETREAT"));
}
