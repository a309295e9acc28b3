//! Deaths and links between accounts.

use carecord_chaincode::serde_json::{Value, json};
use carecord_health::{
    access::{may_delete_wraps, still_granted},
    audit::{Entry, Step},
    closure::{FINAL_REPORT_SECONDS, REFILED_AT_ONCE},
    ids::Id,
    page::Page,
    vocabulary::Decision,
};

use super::*;

pub(crate) fn terms(patient: &Person, kept: Option<&Person>) -> String {
    json!({"patient": patient.id, "duplicateOf": kept.map(|it| &it.id), "evidence": "a".repeat(64)})
        .to_string()
}

pub(crate) fn twin(town: &mut Town) -> Person {
    register(&mut town.ledger, &town.admin_a, "patient", KeyKind::P256)
}

pub(crate) fn link(town: &mut Town, officer: &Person, duplicate: &Person, kept: &Person) -> String {
    let close = ["office:Close", &terms(duplicate, Some(kept))];
    assert_eq!(town.ok::<String>(&officer.identity, &close), "proposed");
    town.ok(&town.admin_b.clone(), &close)
}

fn unlink(town: &mut Town, officer: &Person, duplicate: &Person) -> String {
    let reopen = ["office:Reopen", &duplicate.id];
    town.refused(&town.admin_b.clone(), &reopen, "CR-CC-023");
    for _ in 0..2 {
        assert_eq!(town.ok::<String>(&officer.identity, &reopen), "proposed");
    }
    town.refused(&town.admin_a.clone(), &reopen, "CR-CC-023");
    town.ok(&town.admin_b.clone(), &reopen)
}

fn reads(town: &mut Town, who: &Person, record: &str, purpose: &str) -> bool {
    open(town, who, record, purpose).decision == Decision::Permit
}

fn log(town: &mut Town, patient: &Person) -> Vec<Entry> {
    town.ok::<Page<Entry>>(&patient.identity, &["audit:ListMine", "", "100"]).items
}

#[test]
fn a_death_ends_reading_and_the_patients_key_but_not_final_reports() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author, doctor, other_doctor);
    let [one, two] = officers(&mut town);
    let record = add_record(&mut town, &author, &patient.id);
    let grant = json!({"id": random_id(), "grantee": {"subject": doctor.id}, "verbs": ["read", "submit"], "purposes": ["TREAT"], "until": town.ledger.now + YEAR});
    let _: Value = town.ok(&patient.identity, &["consent:Grant", &grant.to_string()]);
    appoint(&mut town, &other_patient, &patient);
    let close = ["office:Close", &terms(&patient, None)];
    for _ in 0..2 {
        assert_eq!(town.ok::<String>(&one.identity, &close), "proposed");
    }
    town.refused(&town.admin_b.clone(), &close, "CR-CC-023");
    let own = open(&mut town, &patient, &record, "PATRQT");
    assert_eq!(town.ok::<String>(&two.identity, &close), "done");

    assert!(still_granted(&State(&town), &own).is_err());
    assert!(!may_delete_wraps(&State(&town), &Id::new(&record).unwrap(), &own.reader));
    town.refused(&patient.identity, &["records:Erase", &record], "CR-CC-022");
    assert!(
        !reads(&mut town, &doctor, &record, "TREAT")
            && !reads(&mut town, &other_patient, &record, "PATRQT")
    );
    assert_eq!(
        town.ok::<Value>(&doctor.identity, &["office:Account", &patient.id])["deceased"],
        true
    );
    town.refused(&other_doctor.identity, &["office:Account", &patient.id], "CR-CC-030");
    add_record(&mut town, &doctor, &patient.id);
    town.ledger.now += FINAL_REPORT_SECONDS;
    town.refused(&doctor.identity, &["consent:Recipients", &patient.id, "[]"], "CR-CC-030");
    let report = add_record(&mut town, &author, &patient.id);
    appoint(&mut town, &other_patient, &patient);
    assert!(reads(&mut town, &other_patient, &report, "PATRQT"));

    let _: Value = town.ok(&one.identity, &["office:Reopen", &patient.id]);
    assert!(
        reads(&mut town, &patient, &report, "PATRQT")
            && !reads(&mut town, &other_patient, &report, "PATRQT")
    );
    let steps = Vec::from_iter(log(&mut town, &patient).iter().filter_map(Entry::step));
    assert!(
        [Step::ReportDeath, Step::RecordDeath, Step::UndoDeath].iter().all(|it| steps.contains(it))
    );
}

#[test]
fn a_hospital_cannot_link_accounts_alone_or_on_a_lapsed_proposal() {
    let mut town = Town::new();
    people!(town: patient);
    let ([one, two], kept, [own, other]) =
        (officers(&mut town), twin(&mut town), [town.admin_a.clone(), town.admin_b.clone()]);
    let close = ["office:Close", &terms(&patient, Some(&kept))];
    town.refused(&other, &close, "CR-CC-023");
    for officer in [&one, &two] {
        assert_eq!(town.ok::<String>(&officer.identity, &close), "proposed");
    }
    town.refused(&own, &close, "CR-CC-023");
    town.refused(&other, &["office:Close", &terms(&kept, Some(&patient))], "CR-CC-023");
    town.ledger.now += 7 * 86_400 + 1;
    town.refused(&other, &close, "CR-CC-023");
    let _: Value = town.ok(&one.identity, &close);
    town.ok::<()>(&own, &["office:Dismiss", &one.id]);
    town.refused(&other, &close, "CR-CC-023");
    let _: Value =
        town.ok(&patient.identity, &["consent:SetEmergency", r#"{"mode":"forbid","summary":[]}"#]);
    town.refused(&two.identity, &close, "CR-CC-050");
}

#[test]
fn whoever_may_read_a_record_learns_that_the_patient_wrote_it_in_a_linked_account() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor);
    let [officer, _] = officers(&mut town);
    let kept = twin(&mut town);
    let [own, clinical] =
        [&patient, &author].map(|writer| add_record(&mut town, writer, &patient.id));
    grant_to(&mut town, &kept, &doctor.id, "TREAT");
    assert_eq!(link(&mut town, &officer, &patient, &kept), "done");
    let answers: [bool; 2] = [&own, &clinical]
        .map(|record| town.ok(&doctor.identity, &["records:IsByOwner", record, "1", "TREAT"]));
    assert_eq!(answers, [true, false]);
    town.refused(&other_doctor.identity, &["records:IsByOwner", &own, "1", "TREAT"], "CR-CC-030");
}

#[test]
fn a_link_keeps_blocks_and_its_undoing_shows_who_read_in_between() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor);
    let ([officer, _], kept) = (officers(&mut town), twin(&mut town));
    let [moved, stayed] = [&patient, &kept].map(|it| add_record(&mut town, &author, &it.id));
    let _: Value = town.ok(&patient.identity, &["consent:EndAccess", &other_doctor.id]);
    for reader in [&doctor, &other_doctor] {
        grant_to(&mut town, &kept, &reader.id, "TREAT");
    }
    assert_eq!(link(&mut town, &officer, &patient, &kept), "done");
    let access = open(&mut town, &doctor, &moved, "TREAT");
    assert!(still_granted(&State(&town), &access).is_ok());
    assert!(!reads(&mut town, &other_doctor, &moved, "TREAT"));
    town.refused(&patient.identity, &["audit:ListMine", "", "100"], "CR-CC-022");
    let is_earlier = |entry: &Entry| entry.is_ending() && entry.actor.as_str() == patient.id;
    assert!(log(&mut town, &kept).iter().any(is_earlier));
    town.refused(&author.identity, &["consent:Recipients", &patient.id, "[]"], "CR-CC-057");
    town.refused(&officer.identity, &["office:Close", &terms(&kept, Some(&patient))], "CR-CC-057");

    unlink(&mut town, &officer, &patient);
    assert!(still_granted(&State(&town), &access).is_err());
    assert!(log(&mut town, &patient).iter().any(|it| it.actor.as_str() == doctor.id));
    assert!(
        reads(&mut town, &patient, &moved, "PATRQT")
            && reads(&mut town, &other_doctor, &stayed, "TREAT")
    );
    assert!(
        !reads(&mut town, &kept, &moved, "PATRQT") && !reads(&mut town, &doctor, &moved, "TREAT")
    );
}

#[test]
fn a_large_chart_changes_accounts_in_several_transactions() {
    let mut town = Town::new();
    people!(town: patient, author);
    let ([officer, _], kept) = (officers(&mut town), twin(&mut town));
    for _ in 0..=REFILED_AT_ONCE {
        add_record(&mut town, &author, &patient.id);
    }
    let left = |town: &mut Town, who: &Person| {
        let owned = format!("\0owned\0{}\0", who.id);
        town.ledger.state().keys().filter(|(_, key)| key.starts_with(&owned)).count()
    };
    assert_eq!(
        (link(&mut town, &officer, &patient, &kept).as_str(), left(&mut town, &patient)),
        ("unfinished", 1)
    );
    assert_eq!(
        town.ok::<String>(&officer.identity, &["office:Close", &terms(&patient, Some(&kept))]),
        "done"
    );
    assert_eq!(left(&mut town, &patient), 0);
    assert_eq!(unlink(&mut town, &officer, &patient), "unfinished");
    assert_eq!(left(&mut town, &kept), 1);
    for _ in 0..2 {
        assert_eq!(town.ok::<String>(&officer.identity, &["office:Reopen", &patient.id]), "done");
        assert_eq!(left(&mut town, &kept), 0);
    }
}

#[test]
fn only_the_encryption_key_at_the_time_of_a_link_gets_emergency_shares() {
    let mut town = Town::new();
    people!(town: patient, author);
    let ([officer, _], kept) = (officers(&mut town), twin(&mut town));
    let record = add_record(&mut town, &author, &patient.id);
    link(&mut town, &officer, &patient, &kept);
    let gets = |town: &mut Town| {
        let evidence = open(town, &kept, &record, "PATRQT");
        reclaim_granted(&State(town), &evidence, town.ledger.now).is_some()
    };
    assert!(gets(&mut town));
    let next =
        key_registration(&kept.identity, &kept.id, "care", 2, kid_of(&mut town, &kept).as_str());
    town.ok::<()>(&kept.identity, &["identity:RotateKey", &next.to_string()]);
    assert!(!gets(&mut town));
}

#[test]
fn an_empty_duplicate_forms_no_chain_and_a_link_widens_no_emergency_summary() {
    let mut town = Town::new();
    let ([officer, _], [first, second, third]) =
        (officers(&mut town), [(); 3].map(|()| twin(&mut town)));
    link(&mut town, &officer, &first, &second);
    town.refused(&officer.identity, &["office:Close", &terms(&second, Some(&third))], "CR-CC-050");
    for who in [&second, &third] {
        let preset = json!({"mode": "summary", "summary": [random_id()]}).to_string();
        let _: Value = town.ok(&who.identity, &["consent:SetEmergency", &preset]);
    }
    town.refused(&officer.identity, &["office:Close", &terms(&third, Some(&second))], "CR-CC-050");
}

#[test]
fn a_copy_that_was_made_during_a_wrong_link_is_retracted_and_stays_with_its_patient() {
    let mut town = Town::new();
    people!(town: patient, author);
    let ([officer, _], kept) = (officers(&mut town), twin(&mut town));
    let [source, copy] = [&patient, &kept].map(|it| add_record(&mut town, &author, &it.id));
    link(&mut town, &officer, &patient, &kept);
    town.ok::<()>(&author.identity, &["records:Derive", &copy, &source]);
    unlink(&mut town, &officer, &patient);
    let _: Value = town.ok(&patient.identity, &["records:Erase", &source]);
    let left: Value = town.ok(&kept.identity, &["records:Get", &copy, "PATRQT"]);
    assert_eq!(left["status"], "retracted");
}

#[test]
fn the_wrong_person_neither_unhides_nor_retracts_for_good_and_a_duplicate_is_no_guardian() {
    let mut town = Town::new();
    people!(town: patient, author);
    let ([officer, _], [kept, ward]) = (officers(&mut town), [(); 2].map(|()| twin(&mut town)));
    let [record, wards] = [&patient, &ward].map(|it| add_record(&mut town, &author, &it.id));
    appoint(&mut town, &patient, &ward);
    let _: Value = town.ok(&patient.identity, &["records:Hide", &record]);
    link(&mut town, &officer, &patient, &kept);
    town.refused(&patient.identity, &["records:Open", &wards, "PATRQT"], "CR-CC-022");
    let _: Value = town.ok(&kept.identity, &["records:Unhide", &record]);
    let _: Value = town.ok(&kept.identity, &["records:Browse", &kept.id, "PATRQT"]);
    town.refused(&kept.identity, &["records:Retract", &record], "CR-CC-050");
    unlink(&mut town, &officer, &patient);
    assert_eq!(
        town.ok::<Value>(&patient.identity, &["records:Get", &record, "PATRQT"])["hidden"],
        true
    );
    assert!(log(&mut town, &patient).iter().any(Entry::is_of_list));

    let _: Value = town.ok(&officer.identity, &["office:Close", &terms(&patient, None)]);
    town.refused(&officer.identity, &["office:Close", &terms(&patient, Some(&kept))], "CR-CC-050");
}

#[test]
fn a_request_does_not_cover_an_account_that_is_linked_later() {
    let mut town = Town::new();
    people!(town: patient, author);
    let (both, kept) = (officers(&mut town), twin(&mut town));
    let record = add_record(&mut town, &author, &patient.id);
    let terms = json!({"patient": kept.id, "ground": "subject-access", "reason": "a".repeat(64), "records": []}).to_string();
    let sign = |town: &mut Town| {
        both.each_ref().map(|it| town.ok::<Value>(&it.identity, &["office:Sign", &terms]))
    };
    let [_, request] = sign(&mut town);
    let open = ["office:Open", &record, request["id"].as_str().unwrap()];
    link(&mut town, &both[0], &patient, &kept);
    town.refused(&both[0].identity, &open, "CR-CC-030");
    sign(&mut town);
    let _: Value = town.ok(&both[0].identity, &open);
}
