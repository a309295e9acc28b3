//! The trail.

use carecord_chaincode::serde_json::{Value, json};
use carecord_health::{
    audit::{Act, Entry, Mandate},
    page::Page,
    vocabulary::Decision,
};

use crate::{
    people,
    town::{Person, Town, add_record, grant_to, open, random_id, register},
};

const DAY: i64 = 24 * 3600;

fn trail(town: &mut Town, who: &Person, function: &str) -> Vec<Entry> {
    let page: Page<Entry> = town.ok(&who.identity, &[function, "", "100"]);
    page.items
}

#[test]
fn each_act_and_each_attempt_is_on_the_patients_trail_in_order() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor);
    let tick = |town: &mut Town| town.ledger.now += 1;
    let record = add_record(&mut town, &author, &patient.id);
    tick(&mut town);
    let grant = grant_to(&mut town, &patient, &doctor.id, "TREAT");
    tick(&mut town);
    open(&mut town, &doctor, &record, "TREAT");
    tick(&mut town);
    open(&mut town, &other_doctor, &record, "TREAT");
    tick(&mut town);
    let _: Value = town.ok(&patient.identity, &["consent:Revoke", &grant]);
    tick(&mut town);
    open(&mut town, &doctor, &record, "TREAT");
    let entries = trail(&mut town, &patient, "audit:ListMine");
    let told: Vec<_> = entries.iter().map(|e| (e.act, e.actor.as_str(), e.decision)).collect();
    let (permit, deny) = (Decision::Permit, Decision::Deny);
    assert_eq!(
        told,
        [
            (Act::Add, author.id.as_str(), permit),
            (Act::Grant, patient.id.as_str(), permit),
            (Act::Open, doctor.id.as_str(), permit),
            (Act::Open, other_doctor.id.as_str(), deny),
            (Act::Revoke, patient.id.as_str(), permit),
            (Act::Open, doctor.id.as_str(), deny),
        ]
    );
    assert_eq!(entries[2].grants.iter().map(|g| g.as_str()).collect::<Vec<_>>(), [grant]);
}

#[test]
fn what_is_read_while_a_patient_is_suspended_is_in_that_patients_audit_log() {
    let mut town = Town::new();
    people!(town: patient, author, doctor);
    let record = add_record(&mut town, &author, &patient.id);
    grant_to(&mut town, &patient, &doctor.id, "TREAT");
    let admin = std::mem::replace(&mut town.admin_a, crate::town::nobody().identity);
    let _: Value = town.ok(&admin, &["identity:Suspend", &patient.id]);
    town.ledger.now += 1;
    let _: Value = town.ok(&doctor.identity, &["records:Browse", &patient.id, "TREAT"]);
    town.ledger.now += 1;
    open(&mut town, &doctor, &record, "TREAT");
    let _: Value = town.ok(&admin, &["identity:Reinstate", &patient.id]);
    let entries = trail(&mut town, &patient, "audit:ListMine");
    let reads = entries.iter().filter(|entry| entry.act == Act::Open);
    let reads: Vec<_> = reads.map(|entry| (entry.object.as_str(), entry.decision)).collect();
    let permit = Decision::Permit;
    assert_eq!(reads, [(patient.id.as_str(), permit), (record.as_str(), permit)]);
}

#[test]
fn a_patient_sees_their_own_trail_only() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author);
    add_record(&mut town, &author, &patient.id);
    assert_eq!(trail(&mut town, &other_patient, "audit:ListMine"), []);
    assert_eq!(trail(&mut town, &patient, "audit:ListMine").len(), 1);
}

/// A mandate as it is asked for, from now on for a year at most.
fn new_mandate(town: &Town, auditor: &Person, org: Option<&str>) -> Value {
    let now = town.ledger.now;
    json!({"id": random_id(), "auditor": auditor.id, "org": org, "purpose": "HOPERAT",
           "since": now, "until": now + 30 * DAY})
}

/// Gives it; answers its id.
fn mandate(town: &mut Town, giver: &Person, new: &Value) -> String {
    let given: Mandate = town.ok(&giver.identity, &["audit:Mandate", &new.to_string()]);
    given.id.to_string()
}

fn read(town: &mut Town, auditor: &Person, mandate: &str) -> Vec<Entry> {
    let args = ["audit:ListForAuditor", mandate, "", "100"];
    town.ok::<Page<Entry>>(&auditor.identity, &args).items
}

#[test]
fn an_auditor_sees_a_patients_trail_by_the_patients_mandate_and_only_while_it_holds() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author, auditor);
    let old = add_record(&mut town, &author, &patient.id);
    town.ledger.now += 10;
    let new = new_mandate(&town, &auditor, None);
    let id = mandate(&mut town, &patient, &new);
    town.ledger.now += 10;
    let record = add_record(&mut town, &author, &patient.id);
    add_record(&mut town, &other_patient, &other_patient.id);
    let seen = read(&mut town, &auditor, &id);
    assert_eq!(seen.iter().map(|e| e.act).collect::<Vec<_>>(), [Act::Mandate, Act::Add]);
    assert_eq!(seen[1].object.as_str(), record);
    // No bookmark leads to what was before the mandate's first act.
    for bookmark in ["0", "~", "0~", "000000000~0"] {
        let args = ["audit:ListForAuditor", &id, bookmark, "100"];
        let page: Page<Entry> = town.ok(&auditor.identity, &args);
        assert!(page.items.iter().all(|entry| entry.object.as_str() != old), "{bookmark}");
    }

    let admin = std::mem::replace(&mut town.admin_a, crate::town::nobody().identity);
    let kind = carecord_chaincode::test_util::KeyKind::P256;
    let other = register(&mut town.ledger, &admin, "auditor", kind);
    let list = ["audit:ListForAuditor", &id, "", "100"];
    town.refused(&other.identity, &list, "CR-CC-030");
    town.refused(&other_patient.identity, &["audit:EndMandate", &id], "CR-CC-030");
    let _: Value = town.ok(&patient.identity, &["audit:EndMandate", &id]);
    town.refused(&auditor.identity, &list, "CR-CC-030");
    town.refused(&patient.identity, &["audit:EndMandate", &id], "CR-CC-050");

    let new = new_mandate(&town, &auditor, None);
    let id = mandate(&mut town, &patient, &new);
    town.ledger.now += 30 * DAY;
    town.refused(&auditor.identity, &["audit:ListForAuditor", &id, "", "100"], "CR-CC-030");
}

#[test]
fn an_organisations_trail_needs_a_regulator_and_a_second_organisation() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, auditor);
    let admin_a = std::mem::replace(&mut town.admin_a, crate::town::nobody().identity);
    let admin_b = std::mem::replace(&mut town.admin_b, crate::town::nobody().identity);
    let kind = carecord_chaincode::test_util::KeyKind::P256;
    let regulator = register(&mut town.ledger, &admin_a, "regulator", kind);
    let record = add_record(&mut town, &author, &patient.id);
    // A doctor of hospital B tries a patient of hospital A, and an id that is nobody's.
    open(&mut town, &doctor, &record, "TREAT");
    open(&mut town, &doctor, &random_id(), "TREAT");
    let new = new_mandate(&town, &auditor, Some("HospitalBMSP"));
    let id = mandate(&mut town, &regulator, &new);
    let list = ["audit:ListForAuditor", &id, "", "100"];
    town.refused(&auditor.identity, &list, "CR-CC-030");
    town.refused(&admin_a, &["audit:ApproveMandate", &id], "CR-CC-023");
    let _: Mandate = town.ok(&admin_b, &["audit:ApproveMandate", &id]);
    town.refused(&admin_b, &["audit:ApproveMandate", &id], "CR-CC-050");
    let seen = read(&mut town, &auditor, &id);
    assert_eq!(seen.iter().filter(|e| e.act == Act::Open).count(), 2);
    assert!(seen.iter().all(|e| e.act != Act::Add), "hospital A's own acts are not B's trail");
    let mandates: Page<Mandate> = town.ok(&auditor.identity, &["audit:ListMandates", "", "10"]);
    assert_eq!(mandates.items.len(), 1);
    assert!(mandates.items[0].holds(town.ledger.now));
}

#[test]
fn a_mandate_that_names_too_much_or_nobody_is_refused() {
    let mut town = Town::new();
    people!(town: patient, doctor, auditor);
    let good = new_mandate(&town, &auditor, None);
    let now = town.ledger.now;
    for (field, value, code) in [
        ("org", json!("HospitalBMSP"), "CR-CC-010"),
        ("until", json!(now), "CR-CC-010"),
        ("until", json!(now + 400 * DAY), "CR-CC-010"),
        ("auditor", json!(doctor.id), "CR-CC-030"),
        ("auditor", json!(random_id()), "CR-CC-030"),
    ] {
        let mut new = good.clone();
        new[field] = value;
        town.refused(&patient.identity, &["audit:Mandate", &new.to_string()], code);
    }
    mandate(&mut town, &patient, &good);
    town.refused(&patient.identity, &["audit:Mandate", &good.to_string()], "CR-CC-040");
    town.refused(&auditor.identity, &["audit:Mandate", &good.to_string()], "CR-CC-020");
}

#[test]
fn who_acts_on_others_records_sees_these_acts_and_no_other_ones() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor);
    let record = add_record(&mut town, &author, &patient.id);
    open(&mut town, &doctor, &record, "TREAT");
    let own = trail(&mut town, &doctor, "audit:ListMyActs");
    assert_eq!(own.iter().map(|e| e.act).collect::<Vec<_>>(), [Act::Open]);
    assert_eq!(trail(&mut town, &author, "audit:ListMyActs").len(), 1);
    assert_eq!(trail(&mut town, &other_doctor, "audit:ListMyActs"), []);
}

#[test]
fn one_entry_can_be_fetched_by_those_it_concerns() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor, insurer, auditor);
    let record = add_record(&mut town, &author, &patient.id);
    let args = ["records:Open", &record, "TREAT"];
    let tx = town.ledger.submit("health", &doctor.identity, &args).tx_id;
    let args = ["audit:Get", &tx, &record];
    for who in [&patient, &doctor] {
        let entry: Entry = town.ok(&who.identity, &args);
        assert_eq!(entry.tx, tx);
    }
    for who in [&other_doctor, &insurer, &author, &auditor] {
        town.refused(&who.identity, &args, "CR-CC-030");
    }
    town.refused(&patient.identity, &["audit:Get", "last week", &record], "CR-CC-003");
}

#[test]
fn who_was_denied_a_record_does_not_learn_from_the_entry_whether_there_is_one() {
    let mut town = Town::new();
    people!(town: patient, author, doctor);
    let record = add_record(&mut town, &author, &patient.id);
    let mut seen = Vec::new();
    for object in [record, random_id()] {
        let args = ["records:Open", &object, "TREAT"];
        let tx = town.ledger.submit("health", &doctor.identity, &args).tx_id;
        let entry: Entry = town.ok(&doctor.identity, &["audit:Get", &tx, &object]);
        let listed = trail(&mut town, &doctor, "audit:ListMyActs");
        assert!(listed.contains(&entry));
        seen.push((entry.patient, entry.grants, entry.decision));
    }
    assert_eq!(seen[0], (None, vec![], Decision::Deny));
    assert_eq!(seen[0], seen[1]);
    assert!(trail(&mut town, &patient, "audit:ListMine").iter().all(|it| it.patient.is_some()));
}

#[test]
fn every_open_leaves_exactly_one_entry() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor);
    let record = add_record(&mut town, &author, &patient.id);
    grant_to(&mut town, &patient, &doctor.id, "TREAT");
    for i in 0..30 {
        let reader = if i % 3 == 0 { &doctor } else { &other_doctor };
        open(&mut town, reader, &record, "TREAT");
    }
    let opens: Vec<_> = trail(&mut town, &patient, "audit:ListMine")
        .into_iter()
        .filter(|e| e.act == Act::Open)
        .collect();
    assert_eq!(opens.len(), 30);
    assert_eq!(opens.iter().filter(|e| e.decision == Decision::Permit).count(), 10);
}
