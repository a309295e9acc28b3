//! What a link between two accounts does to the requests about them.

use carecord_chaincode::{
    serde_json::{Value, json},
    test_util::TestIdentity,
};

use super::{
    DAY, copy_for, for_only, on_only, overrides_of_only, propose_guardian, queue, with_notice,
};
use crate::{
    office::{
        closure::{link, terms, twin},
        officers,
    },
    people,
    town::{Person, Town, add_record, appoint, grant_to, opens},
};

#[test]
fn the_kept_account_lists_and_revokes_what_a_duplicate_permits_for_payment() {
    let mut town = Town::new();
    people!(town: patient, insurer);
    let [officer, _] = officers(&mut town);
    let kept = twin(&mut town);
    let permit = grant_to(&mut town, &patient, &insurer.id, "HPAYMT");
    let _: Value = town.ok(&officer.identity, &["office:Close", &terms(&patient, Some(&kept))]);
    let other = town.admin_b.clone();
    assert_eq!(on_only(&mut town, &other, "Get")["overrides"][0]["kind"], "key");
    on_only(&mut town, &other, "Sign");
    let first: Value = town.ok(&kept.identity, &["consent:ListMine", "", "10"]);
    let next = ["consent:ListMine", first["next"].as_str().unwrap(), "10"];
    assert_eq!(town.ok::<Value>(&kept.identity, &next)["items"][0]["id"], permit);
    town.ok::<()>(&kept.identity, &["consent:Revoke", &permit]);
    assert_eq!(town.ok::<Value>(&kept.identity, &next)["items"], json!([]));
}

#[test]
fn a_link_leaves_disclosures_lapsed_and_an_order_keeps_its_secrecy() {
    let mut town = Town::new();
    people!(town: patient, author);
    let [one, two] = officers(&mut town);
    let kept = twin(&mut town);
    let record = add_record(&mut town, &author, &kept.id);
    let order = |person: &Person, records: &[&String]| {
        json!({"patient": person.id, "ground": "court-order", "reason": "a".repeat(64), "records": records})
            .to_string()
    };
    let until = town.ledger.now + 30 * DAY;
    for person in [&patient, &kept] {
        let call = ["office:Sign", &order(person, &[])];
        with_notice(&mut town, &one.identity, &call, &json!({"secretUntil": until}));
    }
    let longer = json!({"secretUntil": until + DAY}).to_string();
    town.ledger.transient.insert("notice".to_owned(), longer.into());
    town.refused(&two.identity, &["office:Sign", &order(&kept, &[])], "CR-CC-050");
    town.ledger.transient.clear();

    link(&mut town, &one, &patient, &kept);
    let listed = queue(&mut town, &two.identity);
    let statuses = Vec::from_iter(listed.iter().map(|entry| entry["request"]["status"].clone()));
    assert_eq!(statuses, ["lapsed", "lapsed"]);
    for entry in &listed {
        let [id, patient] =
            ["id", "patient"].map(|field| entry["request"][field].as_str().unwrap());
        let _: Value = town.ok(&one.identity, &["approvals:Cancel", id, patient]);
    }
    let _: Value = town.ok(&one.identity, &["office:Sign", &order(&kept, &[&record])]);
    assert_eq!(on_only(&mut town, &two.identity, "Get")["request"]["secretUntil"], until);
    assert!(queue(&mut town, &kept.identity).is_empty());
}

#[test]
fn signers_of_a_link_see_a_guardianship_between_the_accounts_and_an_objection_to_its_reverse() {
    let mut town = Town::new();
    people!(town: patient);
    let [officer, _] = officers(&mut town);
    let mother = twin(&mut town);
    appoint(&mut town, &mother, &patient);
    let _: Value = town.ok(&officer.identity, &["office:Close", &terms(&patient, Some(&mother))]);
    on_only(&mut town, &mother.identity, "Object");
    on_only(&mut town, &officer.identity, "Cancel");
    let _: Value = town.ok(&officer.identity, &["office:Close", &terms(&mother, Some(&patient))]);
    let other = town.admin_b.clone();
    assert_eq!(overrides_of_only(&mut town, &other), ["objection", "key", "wards", "twoPeople"]);
}

/// For each request in a queue: its patient, and how many records it is about.
fn holds_in_queue(town: &mut Town, who: &TestIdentity) -> Vec<(String, u64)> {
    let mut found = Vec::new();
    for entry in queue(town, who) {
        let [id, patient] =
            ["id", "patient"].map(|field| entry["request"][field].as_str().unwrap());
        let shown: Value = town.ok(who, &["approvals:Get", id, patient]);
        found.push((patient.to_owned(), shown["overrides"][0]["count"].as_u64().unwrap()));
    }
    found.sort();
    found
}

#[test]
fn a_hold_request_names_the_account_that_has_its_records_after_a_link_and_its_undoing() {
    let mut town = Town::new();
    people!(town: patient, author);
    let [officer, _] = officers(&mut town);
    let kept = twin(&mut town);
    let [own, other] = [town.admin_a.clone(), town.admin_b.clone()];
    let order = "a".repeat(64);
    let of_duplicate = add_record(&mut town, &author, &patient.id);
    let of_kept = add_record(&mut town, &author, &kept.id);
    let _: Value = town.ok(&own, &["records:Hold", &of_duplicate, &order]);
    link(&mut town, &officer, &patient, &kept);
    assert_eq!(holds_in_queue(&mut town, &other), [(kept.id.clone(), 1)]);
    let _: Value = town.ok(&own, &["records:Hold", &of_kept, &order]);
    on_only(&mut town, &other, "Sign");

    for record in [&of_duplicate, &of_kept] {
        let _: Value = town.ok(&own, &["records:ReleaseHold", record, &order]);
    }
    assert_eq!(overrides_of_only(&mut town, &other), ["hold"]);
    for signer in [&officer.identity, &other] {
        let _: Value = town.ok(signer, &["office:Reopen", &patient.id]);
    }
    let mut expected = [(patient.id.clone(), 1), (kept.id.clone(), 1)];
    expected.sort();
    assert_eq!(holds_in_queue(&mut town, &other), expected);
    let id = for_only(&mut town, &kept.identity, "Get").remove(1);
    let _: Value = town.ok(&other, &["approvals:Sign", &id, &kept.id]);
    let _: Value = town.ok(&kept.identity, &["records:Erase", &of_kept]);
    town.refused(&patient.identity, &["records:Erase", &of_duplicate], "CR-CC-053");
}

#[test]
fn a_duplicates_block_stops_the_kept_accounts_guardian_until_it_is_lifted() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let [officer, _] = officers(&mut town);
    let kept = twin(&mut town);
    let diary = add_record(&mut town, &kept, &kept.id);
    appoint(&mut town, &other_patient, &kept);
    let _: Value = town.ok(&patient.identity, &["consent:EndAccess", &other_patient.id]);
    link(&mut town, &officer, &patient, &kept);
    let log = json!({"function": "audit:ListMine", "args": ["", "10"]}).to_string();
    town.refused(&other_patient.identity, &["identity:ActFor", &kept.id, &log], "CR-CC-029");

    let lift = ["approvals:LiftBlock", &kept.id, &other_patient.id];
    let [own, other] = [town.admin_a.clone(), town.admin_b.clone()];
    with_notice(&mut town, &own, &lift, &json!({"waits": false}));
    assert_eq!(town.ok::<String>(&other, &lift), "done");
    assert!(opens(&mut town, &other_patient, &diary, "PATRQT"));
}

#[test]
fn a_waiting_withdrawal_follows_its_record_and_keeps_it_from_the_patients_copy() {
    let mut town = Town::new();
    people!(town: patient, author);
    let [one, two] = officers(&mut town);
    let kept = twin(&mut town);
    let misfiled = add_record(&mut town, &author, &patient.id);
    town.ok::<()>(&author.identity, &["records:RequestWithdrawal", &misfiled]);
    link(&mut town, &one, &patient, &kept);
    let sign = for_only(&mut town, &two.identity, "Sign");
    assert_eq!(sign[2], kept.id);

    let copy = copy_for(&kept);
    let _: Value = town.ok(&one.identity, &["office:Sign", &copy]);
    let request: Value = town.ok(&two.identity, &["office:Sign", &copy]);
    let open = ["office:Open", &misfiled, request["id"].as_str().unwrap()];
    town.refused(&two.identity, &open, "CR-CC-050");
    let _: Value = town.ok(&two.identity, &[&sign[0], &sign[1], &sign[2]]);
    assert!(!opens(&mut town, &kept, &misfiled, "PATRQT"));
}

#[test]
fn signers_see_a_duplicates_proposed_guardian_and_then_its_objection() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let [officer, _] = officers(&mut town);
    let kept = twin(&mut town);
    let other = town.admin_b.clone();
    let objected = propose_guardian(&mut town, &patient, &other_patient);
    town.ok::<()>(&patient.identity, &["approvals:Object", &objected]);
    let second_guardian = twin(&mut town);
    propose_guardian(&mut town, &patient, &second_guardian);

    let _: Value = town.ok(&officer.identity, &["office:Close", &terms(&patient, Some(&kept))]);
    let listed = queue(&mut town, &other);
    let link = listed.iter().find(|entry| entry["request"]["kind"] == "link").unwrap();
    let id = link["request"]["id"].as_str().unwrap();
    let shown: Value = town.ok(&other, &["approvals:Get", id, &patient.id]);
    assert_eq!(shown["overrides"][1], json!({"kind": "guardianships", "count": 1}));
    let _: Value = town.ok(&other, &["approvals:Sign", id, &patient.id]);

    let again = propose_guardian(&mut town, &kept, &other_patient);
    let shown: Value = town.ok(&other, &["approvals:Get", &again, &kept.id]);
    assert_eq!(shown["overrides"][0]["kind"], "objection");
}

#[test]
fn a_block_and_an_objection_follow_the_blocked_persons_link() {
    let mut town = Town::new();
    people!(town: patient);
    let [officer, _] = officers(&mut town);
    let [former, kept] = [(); 2].map(|()| twin(&mut town));
    let [own, other] = [town.admin_a.clone(), town.admin_b.clone()];
    let diary = add_record(&mut town, &patient, &patient.id);
    let objected = propose_guardian(&mut town, &patient, &former);
    town.ok::<()>(&patient.identity, &["approvals:Object", &objected]);
    on_only(&mut town, &own, "Cancel");
    let _: Value = town.ok(&patient.identity, &["consent:EndAccess", &former.id]);
    link(&mut town, &officer, &former, &kept);

    propose_guardian(&mut town, &patient, &kept);
    assert_eq!(overrides_of_only(&mut town, &other), ["objection", "blockStays"]);
    on_only(&mut town, &other, "Sign");
    on_only(&mut town, &kept.identity, "Sign");
    assert!(!opens(&mut town, &kept, &diary, "PATRQT"));

    let lift = ["approvals:LiftBlock", &patient.id, &kept.id];
    with_notice(&mut town, &own, &lift, &json!({"waits": false}));
    assert_eq!(town.ok::<String>(&other, &lift), "done");
    assert!(opens(&mut town, &kept, &diary, "PATRQT"));
}

#[test]
fn a_permit_to_the_kept_account_lifts_the_block_on_its_duplicate() {
    let mut town = Town::new();
    people!(town: patient);
    let [officer, _] = officers(&mut town);
    let [former, kept] = [(); 2].map(|()| twin(&mut town));
    let diary = add_record(&mut town, &patient, &patient.id);
    grant_to(&mut town, &patient, &kept.id, "PATRQT");
    let _: Value = town.ok(&patient.identity, &["consent:EndAccess", &former.id]);
    assert!(opens(&mut town, &kept, &diary, "PATRQT"));
    link(&mut town, &officer, &former, &kept);
    assert!(!opens(&mut town, &kept, &diary, "PATRQT"));
    grant_to(&mut town, &patient, &kept.id, "PATRQT");
    assert!(opens(&mut town, &kept, &diary, "PATRQT"));
}

#[test]
fn a_waiting_undo_keeps_the_duplicates_records_from_erasure_and_from_the_patients_copy() {
    let mut town = Town::new();
    people!(town: patient, author);
    let [one, two] = officers(&mut town);
    let kept = twin(&mut town);
    let theirs = add_record(&mut town, &author, &patient.id);
    let own = add_record(&mut town, &author, &kept.id);
    link(&mut town, &one, &patient, &kept);
    let _: Value = town.ok(&one.identity, &["office:Reopen", &patient.id]);

    let _: Value = town.ok(&one.identity, &["office:Sign", &copy_for(&kept)]);
    let request: Value = town.ok(&two.identity, &["office:Sign", &copy_for(&kept)]);
    let request = request["id"].as_str().unwrap();
    town.refused(&two.identity, &["office:Open", &theirs, request], "CR-CC-050");
    town.refused(&kept.identity, &["records:Erase", &theirs], "CR-CC-050");
    let _: Value = town.ok(&two.identity, &["office:Open", &own, request]);
    let _: Value = town.ok(&kept.identity, &["records:Erase", &own]);
}

#[test]
fn a_link_says_that_the_kept_account_is_reported_dead_and_lapses_if_that_becomes_a_duplicate() {
    let mut town = Town::new();
    people!(town: patient);
    let [officer, _] = officers(&mut town);
    let [kept, third] = [(); 2].map(|()| twin(&mut town));
    let other = town.admin_b.clone();
    let _: Value = town.ok(&officer.identity, &["office:Close", &terms(&patient, Some(&kept))]);
    let _: Value = town.ok(&officer.identity, &["office:Close", &terms(&kept, None)]);
    assert_eq!(overrides_of_only(&mut town, &other), ["key", "keptIsDead"]);
    let _: Value = town.ok(&officer.identity, &["office:Reopen", &kept.id]);
    link(&mut town, &officer, &kept, &third);
    assert_eq!(queue(&mut town, &other)[0]["request"]["status"], "lapsed");
}
