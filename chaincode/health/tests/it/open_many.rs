//! `records:OpenMany` decides and logs each record as `records:Open` does.

use carecord_chaincode::serde_json::{self, Value, json};
use carecord_health::{
    audit::Entry,
    events::RecordAccess,
    records::{OPEN_MANY_MAX, OpenResult},
    vocabulary::Decision,
};

use crate::{
    people,
    town::{
        Person, Town, add_record, appoint, assert_valid, grant_to, open, random_cid, random_id,
        terms,
    },
};

/// The results, the evidence and the audit log entries of one call.
fn open_many(
    town: &mut Town,
    reader: &Person,
    (patient, records): (&Person, &[String]),
    purpose: &str,
) -> (Vec<OpenResult>, Vec<RecordAccess>, Vec<Entry>) {
    let args = ["records:OpenMany", &patient.id, &json!(records).to_string(), purpose];
    let done = town.ledger.submit("health", &reader.identity, &args);
    assert_valid(&done);
    let (name, event) = done.event.unwrap();
    assert_eq!(name, "ChartAccess");
    let entries = records.iter().map(|record| stored_entry(town, &done.tx_id, record)).collect();
    let results = serde_json::from_slice(&done.response.payload).unwrap();
    (results, serde_json::from_slice(&event).unwrap(), entries)
}

/// As it is stored: `audit:Get` would hide a part of a denial from its actor.
fn stored_entry(town: &Town, tx_id: &str, record: &str) -> Entry {
    let key = carecord_chaincode::key::composite("audit", &[tx_id, record]).unwrap();
    serde_json::from_slice(&town.ledger.state()[&("health".to_owned(), key)].value).unwrap()
}

/// Which records a batch permits, after comparing its evidence and entries with those of opening each alone.
fn permitted(
    town: &mut Town,
    reader: &Person,
    chart: (&Person, &[String]),
    purpose: &str,
) -> Vec<usize> {
    let now = town.ledger.now;
    let (results, evidence, entries) = open_many(town, reader, chart, purpose);
    for (at, record) in chart.1.iter().enumerate() {
        town.ledger.now = now;
        let alone =
            town.ledger.submit("health", &reader.identity, &["records:Open", record, purpose]);
        assert_eq!(evidence[at], serde_json::from_slice(&alone.response.payload).unwrap());
        let entry = stored_entry(town, &alone.tx_id, record);
        assert_eq!(entries[at], Entry { tx: entries[0].tx.clone(), ..entry });
        assert_eq!(results[at].decision, evidence[at].decision);
        assert_eq!(
            results[at].record.as_ref().map(|it| &it.data_key),
            evidence[at].data_key.as_ref()
        );
    }
    (0..results.len()).filter(|at| results[*at].decision == Decision::Permit).collect()
}

#[test]
fn each_record_gets_the_decision_the_evidence_and_the_entry_of_opening_it_alone() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author, doctor, other_doctor, insurer);
    let mut records = Vec::from_iter((0..6).map(|_| add_record(&mut town, &author, &patient.id)));
    records.push(random_id());
    grant_to(&mut town, &patient, &doctor.id, "TREAT");
    grant_to(&mut town, &patient, &insurer.id, "HPAYMT");
    appoint(&mut town, &other_patient, &patient);
    let denial = json!({"effect": "deny", "scope": {"records": [records[1]]}});
    let denial = terms(&town, &json!({"subject": doctor.id}), "TREAT", &denial);
    let _: Value = town.ok(&patient.identity, &["consent:Grant", &denial.to_string()]);
    let _: Value = town.ok(&patient.identity, &["records:Hide", &records[2]]);
    let _: Value = town.ok(&author.identity, &["records:Retract", &records[3]]);
    let _: Value = town.ok(&author.identity, &["records:Withdraw", &records[4]]);

    let chart = (&patient, &records[..]);
    for (reader, purpose, expected) in [
        (&patient, "PATRQT", &[0, 1, 2, 3, 5][..]),
        (&other_patient, "PATRQT", &[0, 1, 5]),
        (&doctor, "TREAT", &[0, 5]),
        (&doctor, "ETREAT", &[]),
        (&other_doctor, "TREAT", &[]),
        (&insurer, "HPAYMT", &[]),
    ] {
        assert_eq!(permitted(&mut town, reader, chart, purpose), expected, "{purpose}");
    }
    let _: Value = town.ok(&patient.identity, &["consent:EndAccess", &doctor.id]);
    assert!(permitted(&mut town, &doctor, chart, "TREAT").is_empty());
}

#[test]
fn a_record_of_another_patient_counts_as_absent_and_that_patient_is_not_named() {
    let mut town = Town::new();
    people!(town: patient, other_patient, doctor);
    let records = [&patient, &other_patient].map(|it| add_record(&mut town, it, &it.id));
    for owner in [&patient, &other_patient] {
        grant_to(&mut town, owner, &doctor.id, "TREAT");
    }
    assert_eq!(open(&mut town, &doctor, &records[1], "TREAT").decision, Decision::Permit);
    let (results, _, entries) = open_many(&mut town, &doctor, (&patient, &records), "TREAT");
    assert_eq!(results[0].decision, Decision::Permit);
    assert_eq!(
        (results[1].decision, &results[1].record, &entries[1].patient),
        (Decision::Deny, &None, &None)
    );
}

#[test]
fn the_result_tells_when_the_current_version_was_stored() {
    let mut town = Town::new();
    people!(town: patient);
    let records = [0, 1].map(|_| add_record(&mut town, &patient, &patient.id));
    town.ledger.now += 3_600;
    let changed = town.ledger.now;
    let version = json!({"id": records[1], "version": 2, "cid": random_cid(), "size": 9, "suite": 1,
                         "dataKey": random_id(), "commitment": "0".repeat(64)});
    let _: Value = town.ok(&patient.identity, &["records:AddVersion", &version.to_string()]);
    town.ledger.now += 3_600;
    let (results, ..) = open_many(&mut town, &patient, (&patient, &records), "PATRQT");
    assert_eq!(
        [results[0].stored, results[1].stored],
        [results[0].record.as_ref().unwrap().created, changed]
    );
}

#[test]
fn no_record_too_many_and_a_repeated_one_are_refused() {
    let mut town = Town::new();
    people!(town: patient);
    let ids = Vec::from_iter((0..=OPEN_MANY_MAX).map(|_| random_id()));
    for wrong in [json!([]), json!(ids), json!([ids[0], ids[1], ids[0]])] {
        let args = ["records:OpenMany", &patient.id, &wrong.to_string(), "PATRQT"];
        town.refused(&patient.identity, &args, carecord_chaincode::codes::VALUE.id);
    }
    assert_eq!(
        open_many(&mut town, &patient, (&patient, &ids[1..]), "PATRQT").0.len(),
        OPEN_MANY_MAX
    );
}
