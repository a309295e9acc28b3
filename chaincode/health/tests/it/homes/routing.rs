//! What clients need to find a channel, and to read a whole audit log there.

use carecord_chaincode::serde_json::{Value, json};
use carecord_health::{home, homes::Probe};

use super::{HOLDERS, Home, switch};
use crate::town::{Person, Town, new_record, random_id};

#[test]
fn a_probe_is_answered_only_for_the_whole_id_on_its_own_channel() {
    let Home { mut town, doctor, record, .. } = Home::new();
    let (channel, similar) = (home::name("care", HOLDERS[0]), format!("{}{:024}", &record[..8], 0));
    for (kind, probe, is_found) in [
        ("record", Probe::new(&channel, &record), true),
        ("grant", Probe::new(&channel, &record), false),
        ("record", Probe::new("care", &record), false),
        ("record", Probe::new(&channel, &similar), false),
    ] {
        let answer: Option<String> =
            town.ok(&doctor.identity, &["homes:Find", kind, &probe.prefix, &probe.digest]);
        assert_eq!(answer, is_found.then_some(probe.expected));
    }
    for (kind, prefix) in [("record", ""), ("subject", &record[..8])] {
        town.refused(
            &doctor.identity,
            &["homes:Find", kind, prefix, ""],
            carecord_chaincode::codes::VALUE.id,
        );
    }
}

/// The channel on which a peer of `endorser` finds a record for `caller`.
fn looked_up(town: &mut Town, endorser: &str, caller: &Person, record: &str) -> Value {
    town.ledger.endorser = Some(endorser.to_owned());
    let lookup: Value = town.ok(&caller.identity, &["homes:Lookup", &caller.id, record]);
    assert_eq!(lookup["caller"]["id"], caller.id.as_str());
    lookup["recordChannel"].clone()
}

#[test]
fn a_lookup_names_a_channel_only_if_no_other_could_be_meant() {
    let Home { mut town, patient, doctor, record } = Home::new();
    let channel = home::name("care", HOLDERS[0]);
    switch(&mut town);
    assert_eq!(looked_up(&mut town, HOLDERS[1], &doctor, &record), channel.as_str());
    assert_eq!(looked_up(&mut town, HOLDERS[1], &doctor, &random_id()), Value::Null);
    assert_eq!(looked_up(&mut town, "HospitalBMSP", &doctor, &record), Value::Null);

    // A patient on the main channel takes the same id.
    let other = town.other_patient.clone();
    let mut copy = new_record(&other.id);
    copy["id"] = record.clone().into();
    let _: Value = town.ok(&other.identity, &["records:Add", &copy.to_string()]);
    for endorser in [HOLDERS[0], "HospitalBMSP"] {
        assert_eq!(looked_up(&mut town, endorser, &doctor, &record), Value::Null);
        assert_eq!(looked_up(&mut town, endorser, &other, &record), "care");
    }
    assert_eq!(looked_up(&mut town, HOLDERS[0], &patient, &record), channel.as_str());
}

#[test]
fn the_audit_log_at_home_includes_entries_of_the_main_channel() {
    let Home { mut town, patient, record, .. } = Home::new();
    let grant = random_id();
    switch(&mut town);
    let _: Value = town.ok(&patient.identity, &["consent:RevokeInCircles", &grant]);
    switch(&mut town);
    let (mut objects, mut after) = (Vec::new(), String::new());
    for _ in 0..3 {
        let page: Value = town.ok(&patient.identity, &["audit:ListMine", &after, "1"]);
        objects.extend(page["items"].as_array().unwrap().iter().map(|it| it["object"].clone()));
        after = page["next"].as_str().unwrap().to_owned();
    }
    assert_eq!((objects.len(), after.as_str()), (2, ""));
    assert!(objects.contains(&json!(record)) && objects.contains(&json!(grant)));
}
