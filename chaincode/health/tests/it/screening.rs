//! While a patient screens, what others write waits until the patient releases it.

use carecord_chaincode::serde_json::{Value, json};
use carecord_health::{model::Record, page::Page, records::Screening};

use crate::{
    people,
    town::{Person, Town, add_record, grant, grant_to, new_record, nobody, opens, random_id},
};

fn start(town: &mut Town, patient: &Person) {
    let _: Value = town.ok(&patient.identity, &["records:StartScreening"]);
}

fn release(town: &mut Town, patient: &Person, id: &str, version: u64) {
    let versions = json!([{"id": id, "version": version}]).to_string();
    let _: Value = town.ok(&patient.identity, &["records:ReleaseScreened", &versions]);
}

/// Whether the record opens and is listed, and whether the reader is told that one is withheld.
fn seen(town: &mut Town, reader: &Person, patient: &Person, id: &str) -> (bool, bool) {
    let listed: Page<Record> = town.ok(&reader.identity, &["records:ListForMe", "TREAT", "", "10"]);
    let is_open = opens(town, reader, id, "TREAT");
    assert_eq!(listed.items.iter().any(|it| it.id.as_str() == id), is_open);
    let told: Screening =
        town.ok(&reader.identity, &["records:GetScreening", &patient.id, "TREAT"]);
    assert!(!told.enabled || !listed.items.is_empty(), "a stranger learns of the screening");
    assert_eq!(withholding(town, reader).contains(&patient.id), told.withheld);
    (is_open, told.withheld)
}

fn withholding(town: &mut Town, reader: &Person) -> Vec<String> {
    let page: Page<String> =
        town.ok(&reader.identity, &["records:ListWithholding", "TREAT", "", "10"]);
    page.items
}

#[test]
fn a_reader_without_a_personal_grant_is_told_that_all_records_wait() {
    let mut town = Town::new();
    people!(town: patient, author, doctor);
    let known: Value = town.ok(&doctor.identity, &["identity:Get", &doctor.id]);
    grant(&mut town, &patient, &json!({"org": known["msp"]}), "TREAT");
    start(&mut town, &patient);
    let id = add_record(&mut town, &author, &patient.id);
    assert_eq!(withholding(&mut town, &doctor), [patient.id.as_str()]);
    release(&mut town, &patient, &id, 1);
    assert!(withholding(&mut town, &doctor).is_empty());
}

#[test]
fn each_new_version_waits_and_only_its_readers_are_told() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor);
    let town = &mut town;
    grant_to(town, &patient, &doctor.id, "TREAT");
    grant_to(town, &patient, &author.id, "TREAT");
    start(town, &patient);
    let own = add_record(town, &patient, &patient.id);
    assert_eq!(seen(town, &doctor, &patient, &own), (true, false));

    let id = add_record(town, &author, &patient.id);
    assert_eq!(seen(town, &doctor, &patient, &id), (false, true));
    assert_eq!(seen(town, &author, &patient, &id), (true, false));
    assert_eq!(seen(town, &other_doctor, &patient, &id), (false, false));
    release(town, &patient, &id, 1);
    release(town, &patient, &id, 2);
    assert_eq!(seen(town, &doctor, &patient, &id), (true, false));

    let new = new_record(&patient.id);
    let version = json!({"id": id, "version": 2, "cid": new["cid"], "size": 1, "suite": 1,
                         "dataKey": new["dataKey"], "commitment": new["commitment"]});
    let _: Value = town.ok(&author.identity, &["records:AddVersion", &version.to_string()]);
    release(town, &patient, &id, 1);
    assert_eq!(seen(town, &doctor, &patient, &id), (false, true));
    let _: Value = town.ok(&patient.identity, &["records:Hide", &id]);
    assert_eq!(seen(town, &doctor, &patient, &id), (false, false));
    let _: Value = town.ok(&patient.identity, &["records:Unhide", &id]);
    let _: Value = town.ok(&patient.identity, &["records:StopScreening"]);
    assert_eq!(seen(town, &doctor, &patient, &id), (true, false));
}

#[test]
fn break_glass_access_does_not_wait_but_its_purpose_alone_does() {
    let mut town = Town::new();
    people!(town: patient, author, doctor);
    let admin_a = std::mem::replace(&mut town.admin_a, nobody().identity);
    let admin_b = std::mem::replace(&mut town.admin_b, nobody().identity);
    start(&mut town, &patient);
    let id = add_record(&mut town, &author, &patient.id);
    grant_to(&mut town, &patient, &doctor.id, "ETREAT");
    assert!(!opens(&mut town, &doctor, &id, "ETREAT"));

    let _: Value = town.ok(&admin_b, &["identity:NameEmergency", &doctor.id]);
    let _: Value = town.ok(&admin_a, &["identity:ApproveEmergency", &doctor.id]);
    let stated =
        json!({"id": random_id(), "patient": patient.id, "reason": "a".repeat(64), "full": true});
    let _: Value = town.ok(&doctor.identity, &["consent:BreakGlass", &stated.to_string()]);
    assert!(opens(&mut town, &doctor, &id, "ETREAT"));
}
