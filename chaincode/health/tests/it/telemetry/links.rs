//! Which patient a device measures.

use carecord_chaincode::{
    serde_json::{self, Value, json},
    test_util::KeyKind,
};

use super::Ward;
use crate::town::{YEAR, new_record, nobody, random_id, register};

#[test]
fn a_device_measures_one_patient_at_a_time_and_nobody_else_speaks_for_it() {
    let mut ward = Ward::new();
    let admin = ward.town.admin_a.clone();
    let second = register(&mut ward.town.ledger, &admin, "patient", KeyKind::P256);
    let stranger = register(&mut ward.town.ledger, &admin, "device", KeyKind::P256);
    let link = |ward: &Ward, device: &str| json!({"id": random_id(), "device": device, "until": ward.town.ledger.now + YEAR});
    let wanted = link(&ward, &ward.device.id);
    let id = wanted["id"].as_str().unwrap();
    let _: Value = ward.town.ok(&second.identity, &["telemetry:LinkDevice", &wanted.to_string()]);
    ward.town.refused(&stranger.identity, &["telemetry:AcceptLink", id], "CR-CC-030");
    let device = ward.device.identity.clone();
    ward.town.refused(&device, &["telemetry:AcceptLink", id], "CR-CC-050");
    let samples = ward.samples(10);
    let one = ward.make(&samples);
    let batch = serde_json::to_string(&one.batch).unwrap();
    ward.town.refused(&stranger.identity, &["telemetry:Anchor", &batch], "CR-CC-030");
    // The patient of another hospital cannot take this device, and a doctor is no device.
    let other_patient = std::mem::replace(&mut ward.town.other_patient, nobody());
    let foreign = link(&ward, &ward.device.id).to_string();
    ward.town.refused(&other_patient.identity, &["telemetry:LinkDevice", &foreign], "CR-CC-030");
    let doctor = link(&ward, &ward.doctor.id).to_string();
    ward.town.refused(&second.identity, &["telemetry:LinkDevice", &doctor], "CR-CC-030");
    // Once the first patient ends the link, the device is free, and the old chain is over.
    let _: Value = ward
        .town
        .ok(&ward.patient.identity.clone(), &["telemetry:UnlinkDevice", &ward.link.clone()]);
    let _: Value = ward.town.ok(&device, &["telemetry:AcceptLink", id]);
    ward.refuse(&one.batch, "CR-CC-050");
}

#[test]
fn who_was_measured_before_cannot_free_the_device_from_its_present_patient() {
    let mut ward = Ward::new();
    let admin = ward.town.admin_a.clone();
    let device = ward.device.identity.clone();
    ward.town.ledger.now += YEAR;
    let links = [(); 2].map(|()| {
        let patient = register(&mut ward.town.ledger, &admin, "patient", KeyKind::P256);
        let until = ward.town.ledger.now + YEAR;
        let link = json!({"id": random_id(), "device": ward.device.id, "until": until});
        let args = ["telemetry:LinkDevice", &link.to_string()];
        let _: Value = ward.town.ok(&patient.identity, &args);
        link["id"].as_str().unwrap().to_owned()
    });
    let _: Value = ward.town.ok(&device, &["telemetry:AcceptLink", &links[0]]);
    let args = ["telemetry:UnlinkDevice", ward.link.as_str()];
    let _: Value = ward.town.ok(&ward.patient.identity, &args);
    ward.town.refused(&device, &["telemetry:AcceptLink", &links[1]], "CR-CC-050");
}

#[test]
fn erasing_batches_needs_their_patient_and_an_ended_link() {
    let Ward { mut town, patient, link, .. } = Ward::new();
    let admin = town.admin_a.clone();
    let other = register(&mut town.ledger, &admin, "patient", KeyKind::P256);
    let erase = ["telemetry:EraseBatches", link.as_str()];
    town.refused(&patient.identity, &erase, "CR-CC-050");
    let _: Value = town.ok(&patient.identity, &["telemetry:UnlinkDevice", &link]);
    town.refused(&other.identity, &erase, "CR-CC-030");
    // Erasing a record with the link's id would have the same effect.
    let mut record = new_record(&other.id);
    record["id"] = json!(link);
    town.refused(&other.identity, &["records:Add", &record.to_string()], "CR-CC-040");
    let _: Value = town.ok(&patient.identity, &erase);
}

#[test]
fn the_new_hospital_takes_over_a_link() {
    let Ward { mut town, patient, .. } = Ward::new();
    crate::governance::assert_taken_over(&mut town, &patient, &["tllink"]);
}
