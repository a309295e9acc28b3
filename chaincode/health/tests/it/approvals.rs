//! The one request behind two-party acts: queues, signatures that lapse, objections, secrecy, and what meets a guardianship.

use carecord_chaincode::{
    serde_json::{Value, json},
    test_util::TestIdentity,
};
use carecord_health::{approval::OBJECTION_SECONDS, ids::KeyHash, keys::registrar_id};

use crate::{
    office::{
        closure::{terms, twin},
        officers,
    },
    people,
    town::{Person, Town, add_record, appoint, grant_to, opens, random_id},
};

mod links;

const DAY: i64 = 86_400;

/// Leaves the state as 0.4.0 would have stored it.
pub(crate) fn forget_requests(town: &mut Town) {
    let keys = town.ledger.state().keys().map(|(_, key)| key.clone());
    for key in Vec::from_iter(keys.filter(|key| key.starts_with("\0approval"))) {
        town.ledger.forget("health", &key);
    }
}

fn queue(town: &mut Town, who: &TestIdentity) -> Vec<Value> {
    town.ok::<Value>(who, &["approvals:List", "", "100"])["items"].as_array().unwrap().clone()
}

/// The call of a function of `approvals` for the only request in a queue.
fn for_only(town: &mut Town, who: &TestIdentity, function: &str) -> Vec<String> {
    let [entry] = queue(town, who).try_into().unwrap();
    let ids = ["id", "patient"].map(|field| entry["request"][field].as_str().map(str::to_owned));
    std::iter::once(format!("approvals:{function}")).chain(ids.into_iter().flatten()).collect()
}

fn on_only(town: &mut Town, who: &TestIdentity, function: &str) -> Value {
    let call = for_only(town, who, function);
    town.ok(who, &Vec::from_iter(call.iter().map(String::as_str)))
}

fn refuses_only(town: &mut Town, who: &TestIdentity, function: &str, code: &str) {
    let call = for_only(town, who, function);
    town.refused(who, &Vec::from_iter(call.iter().map(String::as_str)), code);
}

fn with_notice(town: &mut Town, who: &TestIdentity, call: &[&str], notice: &Value) -> Value {
    town.ledger.transient.insert("notice".to_owned(), notice.to_string().into());
    let answer = town.ok(who, call);
    town.ledger.transient.clear();
    answer
}

fn proposal(town: &Town, ward: &Person, guardian: &Person) -> String {
    json!({"id": random_id(), "patient": ward.id, "guardian": guardian.id, "basis": "court", "evidence": "a".repeat(64),
        "untilDay": town.ledger.now / DAY + 300, "powers": ["records", "consent", "trail"]})
    .to_string()
}

fn id_of(registrar: &TestIdentity) -> String {
    registrar_id(&KeyHash::new(registrar.caller().key_hash.as_str()).unwrap()).to_string()
}

fn kinds_in_log(town: &mut Town, patient: &Person, order: &str) -> Vec<String> {
    let page: Value = town.ok(&patient.identity, &["audit:ListActions", order, "", "100"]);
    let actions = page["items"].as_array().unwrap().iter();
    actions.map(|action| action["kind"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn a_guardianship_leaves_a_block_in_force_until_two_organisations_lift_it() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let (own, other) = (town.admin_a.clone(), town.admin_b.clone());
    let diary = add_record(&mut town, &patient, &patient.id);
    let _: Value = town.ok(&patient.identity, &["consent:EndAccess", &other_patient.id]);
    let _: Value =
        town.ok(&own, &["identity:AddGuardian", &proposal(&town, &patient, &other_patient)]);
    let told = json!([{"kind": "blockStays", "count": 1}]);
    assert_eq!(on_only(&mut town, &other, "Get")["overrides"], told);
    assert_eq!(on_only(&mut town, &other_patient.identity, "Get")["overrides"], Value::Null);
    for signer in [&other, &other_patient.identity] {
        assert_eq!(queue(&mut town, signer)[0]["isYourTurn"], true);
        on_only(&mut town, signer, "Sign");
    }
    assert!(!opens(&mut town, &other_patient, &diary, "PATRQT"));
    let log = json!({"function": "audit:ListMine", "args": ["", "10"]}).to_string();
    town.refused(&other_patient.identity, &["identity:ActFor", &patient.id, &log], "CR-CC-029");

    let [officer, _] = officers(&mut town);
    let guardians = |town: &mut Town| {
        let account: Value = town.ok(&officer.identity, &["office:Account", &patient.id]);
        account["guardians"].as_array().unwrap().len()
    };
    assert_eq!(guardians(&mut town), 0);

    let lift = ["approvals:LiftBlock", &patient.id, &other_patient.id];
    town.refused(&other, &lift, "CR-CC-023");
    assert_eq!(town.ok::<String>(&own, &lift), "proposed");
    town.refused(&other, &lift, "CR-CC-050");
    town.ledger.now += OBJECTION_SECONDS;
    assert_eq!(on_only(&mut town, &other, "Sign"), "done");
    assert!(opens(&mut town, &other_patient, &diary, "PATRQT"));
    assert_eq!(guardians(&mut town), 1);
}

#[test]
fn an_objection_ends_a_request_and_the_signers_of_the_next_one_see_it() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let (own, other) = (town.admin_a.clone(), town.admin_b.clone());
    let propose = ["identity:AddGuardian", &proposal(&town, &patient, &other_patient)];
    let approve = ["identity:ApproveGuardian", &patient.id, &other_patient.id];
    with_notice(&mut town, &own, &propose, &json!({"waits": true}));
    town.refused(&other, &approve, "CR-CC-050");
    assert_eq!(queue(&mut town, &other)[0]["isYourTurn"], false);
    let id = for_only(&mut town, &patient.identity, "Object").remove(1);
    town.ok::<()>(&patient.identity, &["approvals:Object", &id]);
    town.ledger.now += OBJECTION_SECONDS;
    town.refused(&other, &approve, "CR-CC-030");
    assert_eq!(queue(&mut town, &own)[0]["request"]["status"], "objected");
    on_only(&mut town, &own, "Cancel");
    assert!(queue(&mut town, &own).is_empty());

    let _: Value =
        town.ok(&own, &["identity:AddGuardian", &proposal(&town, &patient, &other_patient)]);
    assert_eq!(on_only(&mut town, &other, "Get")["overrides"][0]["kind"], "objection");
    let _: Value = town.ok(&other, &approve);
}

#[test]
fn a_signature_counts_only_while_its_signer_and_their_organisation_are_valid() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let (own, other, insurer) = (town.admin_a.clone(), town.admin_b.clone(), town.admin_i.clone());
    let colleague = TestIdentity::new("HospitalAMSP", "hospital-admin");
    let approve = ["identity:ApproveGuardian", &patient.id, &other_patient.id];
    let accept = ["identity:AcceptGuardian", &patient.id];
    let _: Value =
        town.ok(&own, &["identity:AddGuardian", &proposal(&town, &patient, &other_patient)]);
    town.refused(&own, &["identity:Suspend", &id_of(&own)], "CR-CC-023");
    // Another organisation's suspension of the same id concerns only its own registrars.
    town.ok::<()>(&other, &["identity:Suspend", &id_of(&own)]);
    assert_eq!(queue(&mut town, &own)[0]["request"]["status"], "open");
    town.ok::<()>(&colleague, &["identity:Suspend", &id_of(&own)]);
    town.refused(&own, &["identity:Suspend", &patient.id], "CR-CC-021");
    town.refused(&other, &approve, "CR-CC-050");

    let _: Value =
        town.ok(&colleague, &["identity:AddGuardian", &proposal(&town, &patient, &other_patient)]);
    let _: Value = town.ok(&other, &approve);
    town.ledger.removed.insert("HospitalBMSP".to_owned());
    town.refused(&other_patient.identity, &accept, "CR-CC-050");
    let _: Value = town.ok(&insurer, &approve);
    let _: Value = town.ok(&other_patient.identity, &accept);
}

#[test]
fn a_hold_is_confirmed_and_released_from_the_queue_and_outlasts_no_member() {
    let mut town = Town::new();
    people!(town: patient, author);
    let (own, other, insurer) = (town.admin_a.clone(), town.admin_b.clone(), town.admin_i.clone());
    let order = "a".repeat(64);
    let records = Vec::from_iter((0..51).map(|_| add_record(&mut town, &author, &patient.id)));
    let for_each = |town: &mut Town, function: &str| {
        for record in &records {
            let _: Value = town.ok(&own, &[function, record, &order]);
        }
    };
    for_each(&mut town, "records:Hold");
    assert_eq!(on_only(&mut town, &other, "Get")["overrides"][0]["count"], 51);
    refuses_only(&mut town, &own, "Sign", "CR-CC-023");
    assert_eq!([(); 2].map(|()| on_only(&mut town, &other, "Sign")), ["unfinished", "done"]);
    assert!(queue(&mut town, &own).is_empty());
    town.ledger.now += 100 * DAY;

    for_each(&mut town, "records:ReleaseHold");
    assert_eq!(queue(&mut town, &insurer)[0]["isYourTurn"], false);
    refuses_only(&mut town, &insurer, "Sign", "CR-CC-023");
    town.refused(&patient.identity, &["records:Erase", &records[0]], "CR-CC-053");
    town.ledger.removed.insert("HospitalBMSP".to_owned());
    assert_eq!(queue(&mut town, &insurer)[0]["isYourTurn"], true);
    assert_eq!([(); 2].map(|()| on_only(&mut town, &insurer, "Sign")), ["unfinished", "done"]);
    let _: Value = town.ok(&patient.identity, &["records:Erase", &records[0]]);
}

#[test]
fn a_cancelled_request_leaves_nothing_to_approve() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author, auditor);
    let ([officer, second], kept) = (officers(&mut town), twin(&mut town));
    let (own, other) = (town.admin_a.clone(), town.admin_b.clone());
    let record = add_record(&mut town, &author, &patient.id);
    let guardian = proposal(&town, &patient, &other_patient);
    let copy = json!({"patient": patient.id, "ground": "subject-access", "reason": "a".repeat(64), "records": []});
    let seat = json!({"id": random_id(), "org": "HospitalAMSP", "jurisdiction": "DE"});
    let proposals = [
        (&own, vec!["identity:AddGuardian".to_owned(), guardian]),
        (&own, vec!["identity:NameEmergency".to_owned(), author.id.clone()]),
        (&own, vec!["office:Appoint".to_owned(), auditor.id]),
        (&own, vec!["governance:SetSeat".to_owned(), seat.to_string()]),
        (&own, vec!["records:Hold".to_owned(), record.clone(), "a".repeat(64)]),
        (&officer.identity, vec!["records:RequestWithdrawal".to_owned(), record.clone()]),
        (&officer.identity, vec!["office:Sign".to_owned(), copy.to_string()]),
        (&officer.identity, vec!["office:Close".to_owned(), terms(&patient, None)]),
        (&officer.identity, vec!["office:Close".to_owned(), terms(&patient, Some(&kept))]),
    ];
    // The second round shows that the first left no proposal behind, because each opens a request again.
    for (by, call) in proposals.iter().chain(&proposals[1..]) {
        let _: Value = town.ok(by, &Vec::from_iter(call.iter().map(String::as_str)));
        if !queue(&mut town, &other).is_empty() {
            refuses_only(&mut town, &other, "Cancel", "CR-CC-023");
        }
        assert_eq!(on_only(&mut town, by, "Cancel"), "done", "{call:?}");
        for signer in [&own, &other, &second.identity, &patient.identity] {
            assert!(queue(&mut town, signer).is_empty(), "{call:?}");
        }
    }
    town.refused(
        &other,
        &["identity:ApproveGuardian", &patient.id, &other_patient.id],
        "CR-CC-030",
    );
    // Cancelling ends the request for a confirmation. The provisional hold has to be released.
    town.refused(&patient.identity, &["records:Erase", &record], "CR-CC-053");
    let _: Value = town.ok(&own, &["records:ReleaseHold", &record, &"a".repeat(64)]);
    let _: Value = town.ok(&patient.identity, &["records:Erase", &record]);
}

#[test]
fn a_secret_court_order_reaches_the_patients_log_when_the_secrecy_ends() {
    let mut town = Town::new();
    people!(town: patient, author);
    let [one, two] = officers(&mut town);
    let record = add_record(&mut town, &author, &patient.id);
    let terms = |ground: &str| {
        json!({"patient": patient.id, "ground": ground, "reason": "a".repeat(64), "records": []})
            .to_string()
    };
    let secret = json!({"secretUntil": town.ledger.now + 30 * DAY});
    town.ledger.transient.insert("notice".to_owned(), secret.to_string().into());
    town.refused(&one.identity, &["office:Sign", &terms("subject-access")], "CR-CC-010");
    let order =
        with_notice(&mut town, &one.identity, &["office:Sign", &terms("court-order")], &secret);
    on_only(&mut town, &two.identity, "Sign");
    let _: Value = town.ok(&two.identity, &["office:Open", &record, order["id"].as_str().unwrap()]);
    assert!(queue(&mut town, &patient.identity).is_empty());
    for order in ["oldestFirst", "newestFirst"] {
        assert_eq!(kinds_in_log(&mut town, &patient, order), ["add"]);
    }
    town.ledger.now += 30 * DAY;
    let mut kinds = kinds_in_log(&mut town, &patient, "newestFirst");
    kinds.sort();
    assert_eq!(kinds, ["add", "open", "request", "request"]);
}

#[test]
fn a_ward_contests_a_guardian_and_a_registrar_decides() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let diary = add_record(&mut town, &patient, &patient.id);
    appoint(&mut town, &other_patient, &patient);
    for (registrar, decision, reads) in
        [(town.admin_a.clone(), "Cancel", true), (town.admin_b.clone(), "Sign", false)]
    {
        town.ok::<()>(&patient.identity, &["approvals:ContestGuardian", &other_patient.id]);
        assert!(queue(&mut town, &other_patient.identity).is_empty());
        refuses_only(&mut town, &patient.identity, "Sign", "CR-CC-023");
        on_only(&mut town, &registrar, decision);
        assert_eq!(opens(&mut town, &other_patient, &diary, "PATRQT"), reads);
    }
}

#[test]
fn a_guardian_takes_over_the_screening_but_not_of_hidden_records() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author, doctor);
    town.ok::<()>(&patient.identity, &["records:StartScreening"]);
    grant_to(&mut town, &patient, &doctor.id, "TREAT");
    let [report, hidden] = [(); 2].map(|()| add_record(&mut town, &author, &patient.id));
    let _: Value = town.ok(&patient.identity, &["records:Hide", &hidden]);
    appoint(&mut town, &other_patient, &patient);
    assert!(opens(&mut town, &other_patient, &report, "PATRQT"));
    assert!(!opens(&mut town, &doctor, &report, "TREAT"));
    let list = json!({"function": "records:ListUnscreened", "args": ["", "10"]}).to_string();
    let listed: Value = town.ok(&other_patient.identity, &["identity:ActFor", &patient.id, &list]);
    let listed = listed["answer"].as_str().unwrap();
    assert!(listed.contains(&report) && !listed.contains(&hidden));
    let versions = json!([{"id": report, "version": 1}]).to_string();
    crate::town::act_for(&mut town, &other_patient, &patient, "records:ReleaseScreened", &versions);
    assert!(opens(&mut town, &doctor, &report, "TREAT"));
}

#[test]
fn what_an_earlier_release_proposed_can_still_be_approved() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author, auditor);
    let ([one, two], kept) = (officers(&mut town), twin(&mut town));
    let (own, other) = (town.admin_a.clone(), town.admin_b.clone());
    let record = add_record(&mut town, &author, &patient.id);
    let copy = json!({"patient": patient.id, "ground": "court-order", "reason": "a".repeat(64), "records": []}).to_string();
    let (order, link) = ("a".repeat(64), terms(&patient, Some(&kept)));
    let _: Value =
        town.ok(&own, &["identity:AddGuardian", &proposal(&town, &patient, &other_patient)]);
    let _: Value = town.ok(&own, &["identity:NameEmergency", &author.id]);
    let by_two: [(_, _, &[&str]); 4] = [
        (&own, &other, &["office:Appoint", &auditor.id]),
        (&own, &other, &["records:Hold", &record, &order]),
        (&one.identity, &two.identity, &["office:Sign", &copy]),
        (&one.identity, &other, &["office:Close", &link]),
    ];
    for (first, _, call) in by_two {
        let _: Value = town.ok(first, call);
    }
    forget_requests(&mut town);
    town.refused(&own, &["identity:ApproveGuardian", &patient.id, &other_patient.id], "CR-CC-023");
    let _: Value = town.ok(&other, &["identity:ApproveGuardian", &patient.id, &other_patient.id]);
    let _: Value = town.ok(&other_patient.identity, &["identity:AcceptGuardian", &patient.id]);
    let _: Value = town.ok(&other, &["identity:ApproveEmergency", &author.id]);
    let [officer, hold, request, progress] =
        by_two.map(|(_, second, call)| town.ok::<Value>(second, call));
    assert_eq!(officer["approvedBy"], "HospitalBMSP");
    assert_eq!(hold["by"], json!(["HospitalAMSP", "HospitalBMSP"]));
    assert_eq!(request["signers"], json!([one.id, two.id]));
    assert_eq!(progress, "done");
}

fn propose_guardian(town: &mut Town, ward: &Person, guardian: &Person) -> String {
    let until_day = town.ledger.now / 86_400 + 30;
    let new = json!({"id": random_id(), "patient": ward.id, "guardian": guardian.id, "basis": "court",
                     "evidence": "a".repeat(64), "powers": ["records"], "untilDay": until_day});
    let _: Value = town.ok(&town.admin_a.clone(), &["identity:AddGuardian", &new.to_string()]);
    let listed: Value = town.ok(&ward.identity, &["approvals:ListMine", "", "10"]);
    listed["items"][0]["request"]["id"].as_str().unwrap().to_owned()
}

#[test]
fn a_signature_fits_only_the_request_that_was_shown_and_cancelling_forgets_no_objection() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let (proposer, approver) = (town.admin_a.clone(), town.admin_b.clone());
    let first = propose_guardian(&mut town, &patient, &other_patient);
    town.ok::<()>(&patient.identity, &["approvals:Object", &first]);
    let second = propose_guardian(&mut town, &patient, &other_patient);
    town.refused(&proposer, &["approvals:Sign", &second, &patient.id], "CR-CC-023");
    let _: Value = town.ok(&proposer, &["approvals:Cancel", &second, &patient.id]);
    let third = propose_guardian(&mut town, &patient, &other_patient);
    for earlier in [&first, &second] {
        town.refused(&approver, &["approvals:Sign", earlier, &patient.id], "CR-CC-030");
    }
    let shown: Value = town.ok(&approver, &["approvals:Get", &third, &patient.id]);
    assert_eq!(shown["overrides"][0]["kind"], "objection");
}

#[test]
fn cancelling_the_confirmation_of_a_hold_releases_nothing() {
    let mut town = Town::new();
    people!(town: patient);
    let registrar = town.admin_a.clone();
    let record = add_record(&mut town, &patient, &patient.id);
    for _ in 0..2 {
        let _: Value = town.ok(&registrar, &["records:Hold", &record, &"a".repeat(64)]);
        on_only(&mut town, &registrar, "Cancel");
        town.refused(&patient.identity, &["records:Erase", &record], "CR-CC-053");
    }
}

fn overrides_of_only(town: &mut Town, who: &TestIdentity) -> Vec<Value> {
    let shown = on_only(town, who, "Get");
    shown["overrides"].as_array().unwrap().iter().map(|one| one["kind"].clone()).collect()
}

#[test]
fn a_contest_is_remembered_however_the_guardianship_ends() {
    for is_declined in [false, true] {
        let mut town = Town::new();
        people!(town: patient, other_patient);
        let [own, other] = [town.admin_a.clone(), town.admin_b.clone()];
        appoint(&mut town, &other_patient, &patient);
        town.ok::<()>(&patient.identity, &["approvals:ContestGuardian", &other_patient.id]);
        if is_declined {
            on_only(&mut town, &own, "Cancel");
        }
        let _: Value = town.ok(&own, &["identity:EndGuardian", &patient.id, &other_patient.id]);
        propose_guardian(&mut town, &patient, &other_patient);
        assert_eq!(overrides_of_only(&mut town, &other), ["objection"]);
    }
}

#[test]
fn only_the_organisation_that_was_asked_can_sign_until_it_leaves() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let [own, insurer] = [town.admin_a.clone(), town.admin_i.clone()];
    let call = ["identity:AddGuardian", &proposal(&town, &patient, &other_patient)];
    with_notice(&mut town, &own, &call, &json!({"approver": "HospitalBMSP"}));
    let approve = ["identity:ApproveGuardian", &patient.id, &other_patient.id];
    town.refused(&insurer, &approve, "CR-CC-023");
    town.ledger.removed.insert("HospitalBMSP".to_owned());
    let _: Value = town.ok(&insurer, &approve);
}

#[test]
fn a_guardian_objects_for_a_ward_and_signs_nothing() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let [officer, second] = officers(&mut town);
    appoint(&mut town, &other_patient, &patient);
    let guardian = &other_patient.identity;
    let _: Value = town.ok(&officer.identity, &["office:Close", &terms(&patient, None)]);
    assert_eq!(queue(&mut town, guardian)[0]["isYourTurn"], false);
    for function in ["Sign", "Cancel"] {
        refuses_only(&mut town, guardian, function, "CR-CC-023");
    }
    on_only(&mut town, guardian, "Object");
    refuses_only(&mut town, &second.identity, "Sign", "CR-CC-050");
}

#[test]
fn a_blocked_guardian_has_no_ward_and_sees_no_request() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let [officer, _] = officers(&mut town);
    let _: Value = town.ok(&patient.identity, &["consent:EndAccess", &other_patient.id]);
    appoint(&mut town, &other_patient, &patient);
    let _: Value = town.ok(&officer.identity, &["office:Close", &terms(&patient, None)]);
    assert_eq!(town.ok::<Value>(&other_patient.identity, &["identity:Wards"]), json!([]));
    assert!(queue(&mut town, &other_patient.identity).is_empty());
}

#[test]
fn a_ward_sees_that_her_contest_was_declined_until_she_removes_it() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let registrar = town.admin_a.clone();
    appoint(&mut town, &other_patient, &patient);
    town.ok::<()>(&patient.identity, &["approvals:ContestGuardian", &other_patient.id]);
    on_only(&mut town, &registrar, "Cancel");
    assert!(queue(&mut town, &registrar).is_empty());
    assert_eq!(queue(&mut town, &patient.identity)[0]["request"]["status"], "declined");
    on_only(&mut town, &patient.identity, "Cancel");
    assert!(queue(&mut town, &patient.identity).is_empty());
}

#[test]
fn an_objection_counts_while_the_proposer_is_suspended() {
    let mut town = Town::new();
    people!(town: patient);
    let [officer, second] = officers(&mut town);
    let registrar = town.admin_a.clone();
    let _: Value = town.ok(&officer.identity, &["office:Close", &terms(&patient, None)]);
    let _: Value = town.ok(&registrar, &["identity:Suspend", &officer.id]);
    on_only(&mut town, &patient.identity, "Object");
    let _: Value = town.ok(&registrar, &["identity:Reinstate", &officer.id]);
    refuses_only(&mut town, &second.identity, "Sign", "CR-CC-050");
}

#[test]
fn a_contested_guardian_cannot_stop_a_successor() {
    let mut town = Town::new();
    people!(town: patient, other_patient);
    let successor = twin(&mut town);
    appoint(&mut town, &other_patient, &patient);
    let proposed = propose_guardian(&mut town, &patient, &successor);
    town.ok::<()>(&patient.identity, &["approvals:ContestGuardian", &other_patient.id]);
    let object = ["approvals:Object", &proposed, &patient.id];
    town.refused(&other_patient.identity, &object, "CR-CC-030");
}

#[test]
fn a_request_about_a_hold_gets_a_new_id_with_each_record() {
    let mut town = Town::new();
    people!(town: patient, author);
    let [own, other] = [town.admin_a.clone(), town.admin_b.clone()];
    let order = "a".repeat(64);
    let records = [(); 2].map(|()| add_record(&mut town, &author, &patient.id));
    for function in ["records:Hold", "records:ReleaseHold"] {
        let _: Value = town.ok(&own, &[function, &records[0], &order]);
        let reviewed = for_only(&mut town, &other, "Sign");
        let _: Value = town.ok(&own, &[function, &records[1], &order]);
        town.refused(&other, &[&reviewed[0], &reviewed[1], &reviewed[2]], "CR-CC-030");
        assert_eq!(on_only(&mut town, &other, "Sign"), "done");
    }
}

#[test]
fn an_erasure_ends_the_request_to_withdraw_the_record() {
    let mut town = Town::new();
    people!(town: patient, author);
    let record = add_record(&mut town, &author, &patient.id);
    town.ok::<()>(&author.identity, &["records:RequestWithdrawal", &record]);
    assert_eq!(queue(&mut town, &author.identity).len(), 1);
    let _: Value = town.ok(&patient.identity, &["records:Erase", &record]);
    assert!(queue(&mut town, &author.identity).is_empty());
}

#[test]
fn the_signer_of_a_patients_copy_learns_of_her_death() {
    let mut town = Town::new();
    people!(town: patient);
    let [one, two] = officers(&mut town);
    for officer in [&one, &two] {
        let _: Value = town.ok(&officer.identity, &["office:Close", &terms(&patient, None)]);
    }
    let _: Value = town.ok(&one.identity, &["office:Sign", &copy_for(&patient)]);
    assert_eq!(overrides_of_only(&mut town, &two.identity), ["death"]);
}

fn copy_for(patient: &Person) -> String {
    json!({"patient": patient.id, "ground": "subject-access", "reason": "a".repeat(64), "records": []})
        .to_string()
}
