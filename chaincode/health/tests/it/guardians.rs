//! Guardians: who becomes one, what they reach, and when it ends.

use carecord_chaincode::{
    serde_json::{self, Value, json},
    test_util::{KeyKind, TestIdentity},
};
use carecord_health::{
    access::{NotGranted, Request, access_granted, may_put_wraps_at},
    audit::Entry,
    consent::Recipient,
    events::RecordAccess,
    identity::{AGREE_SECONDS, Acted, Guardian},
    ids::{Id, KeyHash},
    vocabulary::Decision,
};

use crate::{
    people,
    town::{Person, Town, YEAR, add_record, new_record, open, random_bytes, random_id, register},
};

const DAY: i64 = 24 * 3600;
const ALL: [&str; 4] = ["records", "consent", "appointments", "trail"];

/// A child at hospital A, a parent registered at hospital B, and both administrators.
struct Family {
    town: Town,
    admin_a: TestIdentity,
    admin_b: TestIdentity,
    child: Person,
    parent: Person,
    doctor: Person,
    author: Person,
}

fn family() -> Family {
    let mut town = Town::new();
    people!(town: patient, other_patient, doctor, author);
    let admin_a = town.admin_a.clone();
    let admin_b = town.admin_b.clone();
    Family { town, admin_a, admin_b, child: patient, parent: other_patient, doctor, author }
}

impl Family {
    fn day(&self) -> i64 {
        self.town.ledger.now / DAY
    }

    /// The argument of `AddGuardian`: a parent with all powers for ten years.
    fn proposal(&self, guardian: &Person) -> Value {
        json!({"id": random_id(), "patient": self.child.id, "guardian": guardian.id,
               "basis": "parent", "evidence": hex::encode(random_bytes::<32>()),
               "powers": ALL, "untilDay": self.day() + 3650})
    }

    /// Proposed, approved and accepted.
    fn appoint(&mut self, proposal: &Value, guardian: &Person) -> Guardian {
        let Self { town, admin_a, admin_b, child, .. } = self;
        let _: Value = town.ok(admin_a, &["identity:AddGuardian", &proposal.to_string()]);
        let _: Value = town.ok(admin_b, &["identity:ApproveGuardian", &child.id, &guardian.id]);
        town.ok(&guardian.identity, &["identity:AcceptGuardian", &child.id])
    }

    /// The usual family: the parent is the child's guardian.
    fn with_parent() -> (Self, Guardian) {
        let mut family = family();
        let parent = family.parent.clone();
        let proposal = family.proposal(&parent);
        let guardian = family.appoint(&proposal, &parent);
        (family, guardian)
    }

    /// With a second guardian.
    fn with_parents() -> (Self, Person) {
        let (mut family, _) = Self::with_parent();
        let other = family.newcomer();
        let proposal = family.proposal(&other);
        family.appoint(&proposal, &other);
        (family, other)
    }

    /// Somebody whom hospital A has registered as a patient.
    fn newcomer(&mut self) -> Person {
        register(&mut self.town.ledger, &self.admin_a, "patient", KeyKind::P256)
    }

    fn grant(&self, more: Value) -> Value {
        let mut grant = json!({"id": random_id(), "grantee": {"subject": self.doctor.id},
            "verbs": ["read"], "purposes": ["TREAT"], "until": self.town.ledger.now + YEAR});
        grant.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        grant
    }

    fn act(&mut self, who: &TestIdentity, function: &str, args: &[&str]) -> Acted {
        self.town.ok(who, &["identity:ActFor", &self.child.id, &call(function, args)])
    }

    fn refused(&mut self, who: &TestIdentity, function: &str, args: &[&str], code: &str) {
        let call = call(function, args);
        self.town.refused(who, &["identity:ActFor", &self.child.id, &call], code);
    }
}

fn call(function: &str, args: &[&str]) -> String {
    json!({"function": function, "args": args}).to_string()
}

#[test]
fn a_guardian_reads_and_grants_for_the_ward_and_the_trail_names_both() {
    let (mut family, _) = Family::with_parent();
    let (parent, child) = (family.parent.clone(), family.child.id.clone());
    let author = family.author.clone();
    let doctor = family.doctor.clone();
    let record = add_record(&mut family.town, &author, &child);
    assert_eq!(open(&mut family.town, &parent, &record, "PATRQT").decision, Decision::Permit);
    assert_eq!(open(&mut family.town, &doctor, &record, "TREAT").decision, Decision::Deny);
    let grant = family.grant(json!({}));
    let acted = family.act(&parent.identity, "consent:Grant", &[&grant.to_string()]);
    assert!(acted.done);
    let answer: Value = serde_json::from_str(&acted.answer.unwrap()).unwrap();
    assert_eq!(answer["patient"], child.as_str());
    assert_eq!(open(&mut family.town, &doctor, &record, "TREAT").decision, Decision::Permit);
    let trail = family.act(&parent.identity, "audit:ListMine", &["", "100"]).answer.unwrap();
    let trail: Value = serde_json::from_str(&trail).unwrap();
    let entries: Vec<Entry> = serde_json::from_value(trail["items"].clone()).unwrap();
    let granted = entries.iter().find(|e| e.object.as_str() == grant["id"]).unwrap();
    assert_eq!(granted.actor.as_str(), parent.id);
    assert_eq!(granted.org.as_str(), "HospitalBMSP");
    assert_eq!(granted.on_behalf_of.as_ref().map(Id::as_str), Some(child.as_str()));
}

#[test]
fn on_the_eighteenth_birthday_a_guardian_is_a_stranger() {
    let (mut family, guardian) = Family::with_parent();
    let parent = family.parent.clone();
    let author = family.author.clone();
    let record = add_record(&mut family.town, &author, &family.child.id);
    let args = ["consent:Recipients", family.child.id.as_str(), "[]"].map(str::to_owned);
    let receives = |family: &mut Family| {
        let args = args.each_ref().map(String::as_str);
        let people: Vec<Recipient> = family.town.ok(&author.identity, &args);
        people.iter().any(|r| r.subject.as_str() == parent.id)
    };
    family.town.ledger.now = guardian.until - 1;
    let permitted: RecordAccess = open(&mut family.town, &parent, &record, "PATRQT");
    assert_eq!(permitted.decision, Decision::Permit);
    assert!(receives(&mut family));
    family.act(&parent.identity, "consent:ListMine", &["", "10"]);
    family.town.ledger.now = guardian.until;
    assert_eq!(open(&mut family.town, &parent, &record, "PATRQT").decision, Decision::Deny);
    assert!(!receives(&mut family));
    family.refused(&parent.identity, "consent:ListMine", &["", "10"], "CR-CC-030");
    // What was permitted a second before releases nothing any more.
    let event = serde_json::to_vec(&permitted).unwrap();
    let reader = KeyHash::new(parent.identity.caller().key_hash.clone()).unwrap();
    let recipient = permitted.recipient.clone().unwrap();
    let asked = |now| {
        let record = &permitted.record;
        let request = Request { record, reader: &reader, recipient: &recipient, now };
        access_granted(&event, &request).map(drop)
    };
    assert_eq!(asked(guardian.until - 1), Ok(()));
    assert_eq!(asked(guardian.until), Err(NotGranted::Expired));
    let may_put = |now| {
        let state = |key: &str| {
            family
                .town
                .ledger
                .state()
                .get(&("health".to_owned(), key.to_owned()))
                .map(|it| it.value.to_vec())
        };
        let data_key = permitted.data_key.as_ref().unwrap();
        may_put_wraps_at(&state, &permitted.record, data_key, &reader, now)
    };
    assert_eq!([guardian.until - 1, guardian.until].map(may_put), [true, false]);
    let wards: Vec<Guardian> = family.town.ok(&parent.identity, &["identity:Wards"]);
    assert!(wards.is_empty());
}

#[test]
fn an_administrator_cannot_make_themselves_a_guardian() {
    let mut family = family();
    // Whoever administers hospital A registers a patient whose key they hold.
    let thief = register(
        &mut family.town.ledger,
        &family.admin_a,
        "patient",
        carecord_chaincode::test_util::KeyKind::P256,
    );
    let proposal = family.proposal(&thief).to_string();
    let Family { town, admin_a, admin_b, child, .. } = &mut family;
    town.refused(admin_b, &["identity:AddGuardian", &proposal], "CR-CC-023");
    let _: Value = town.ok(admin_a, &["identity:AddGuardian", &proposal]);
    let approve = ["identity:ApproveGuardian", &child.id, &thief.id];
    town.refused(admin_a, &approve, "CR-CC-023");
    town.refused(&thief.identity, &approve, "CR-CC-030");
    // A child is not asked: only a power of attorney is the patient's to give.
    town.refused(&child.identity, &approve, "CR-CC-023");
    town.refused(&thief.identity, &["identity:AcceptGuardian", &child.id], "CR-CC-050");
    let list = call("consent:ListMine", &["", "10"]);
    town.refused(&thief.identity, &["identity:ActFor", &child.id, &list], "CR-CC-030");
}

#[test]
fn a_guardian_reaches_neither_left_out_records_nor_functions_off_the_list() {
    let mut family = family();
    let parent = family.parent.clone();
    let author = family.author.clone();
    let secret = random_id();
    let mut proposal = family.proposal(&parent);
    proposal["exceptTags"] = json!([secret]);
    proposal["powers"] = json!(["records", "consent"]);
    let guardian = family.appoint(&proposal, &parent);
    let mut record = new_record(&family.child.id);
    record["tags"] = json!([secret]);
    let _: Value = family.town.ok(&author.identity, &["records:Add", &record.to_string()]);
    let record = record["id"].as_str().unwrap().to_owned();
    assert_eq!(open(&mut family.town, &parent, &record, "PATRQT").decision, Decision::Deny);
    let own = &parent.identity;
    for (function, args) in [
        ("records:Hide", vec![record.as_str()]),
        ("records:Open", vec![record.as_str(), "PATRQT"]),
        ("consent:Link", vec![secret.as_str(), parent.id.as_str()]),
        ("identity:RevokeKey", vec![secret.as_str()]),
        ("identity:ActFor", vec![parent.id.as_str(), "{}"]),
        ("audit:ListMine", vec!["", "10"]),
        ("token:BalanceOf", vec![secret.as_str(), "CARE"]),
    ] {
        family.refused(own, function, &args, "CR-CC-029");
    }
    let left_out = json!({"exceptTags": [secret]});
    for beyond in [
        json!({}),
        json!({"scope": {"tags": [secret]}}),
        json!({"scope": left_out, "until": guardian.until + 1}),
        json!({"scope": left_out, "purposes": ["TREAT", "PATRQT"], "grantee": {"subject": parent.id}}),
    ] {
        let grant = family.grant(beyond).to_string();
        family.refused(own, "consent:Grant", &[&grant], "CR-CC-029");
    }
    let within = family.grant(json!({"scope": left_out}));
    assert!(family.act(own, "consent:Grant", &[&within.to_string()]).done);
    let wider = json!({"id": within["id"], "scope": {}}).to_string();
    family.refused(own, "consent:Amend", &[&wider], "CR-CC-029");
}

#[test]
fn neither_guardian_nor_ward_changes_what_the_guardianship_rests_on() {
    let (mut family, guardian) = Family::with_parent();
    let parent = family.parent.clone();
    let child = family.child.identity.clone();
    let id = guardian.id.as_str();
    let longer = json!({"id": id, "until": guardian.until + YEAR}).to_string();
    family.refused(&parent.identity, "consent:Amend", &[&longer], "CR-CC-050");
    family.refused(&parent.identity, "consent:Revoke", &[id], "CR-CC-050");
    family.town.refused(&child, &["consent:Revoke", id], "CR-CC-050");
    let end = ["identity:EndGuardian", &family.child.id, &parent.id];
    family.town.refused(&child, &end, "CR-CC-030");
    // What the ward forbids the guardian holds, and is not the guardian's to lift.
    let deny = family.grant(json!({"effect": "deny", "grantee": {"subject": parent.id},
                                   "verbs": [], "purposes": []}));
    let _: Value = family.town.ok(&child, &["consent:Grant", &deny.to_string()]);
    let denial = deny["id"].as_str().unwrap();
    family.refused(&parent.identity, "consent:Revoke", &[denial], "CR-CC-029");
    let _: Value = family.town.ok(&child, &["consent:Revoke", denial]);
}

#[test]
fn nobody_acts_for_a_stranger_by_naming_them() {
    let (mut family, _) = Family::with_parent();
    let stranger = register(
        &mut family.town.ledger,
        &family.admin_b,
        "patient",
        carecord_chaincode::test_util::KeyKind::P256,
    );
    let Family { town, child, parent, doctor, .. } = &mut family;
    let list = call("consent:ListMine", &["", "10"]);
    for ward in [child.id.as_str(), &parent.id, &stranger.id, &random_id()] {
        town.refused(&stranger.identity, &["identity:ActFor", ward, &list], "CR-CC-030");
    }
    town.refused(&child.identity, &["identity:ActFor", &parent.id, &list], "CR-CC-030");
    town.refused(&doctor.identity, &["identity:ActFor", &child.id, &list], "CR-CC-020");
    town.refused(&stranger.identity, &["identity:Guardians", &child.id], "CR-CC-030");
    town.refused(&stranger.identity, &["identity:AcceptGuardian", &child.id], "CR-CC-030");
    let end = ["identity:EndGuardian", &child.id, &parent.id];
    town.refused(&stranger.identity, &end, "CR-CC-030");
}

#[test]
fn a_guardianship_that_an_organisation_ends_stops_the_reading_at_once() {
    let (mut family, _) = Family::with_parent();
    let parent = family.parent.clone();
    let author = family.author.clone();
    let record = add_record(&mut family.town, &author, &family.child.id);
    let before = open(&mut family.town, &parent, &record, "PATRQT");
    let end = ["identity:EndGuardian", family.child.id.as_str(), &parent.id].map(str::to_owned);
    let _: Value = family.town.ok(&family.admin_b, &end.each_ref().map(String::as_str));
    let after = open(&mut family.town, &parent, &record, "PATRQT");
    assert_eq!((before.decision, after.decision), (Decision::Permit, Decision::Deny));
    let state = family.town.ledger.state();
    let state =
        |key: &str| state.get(&("health".to_owned(), key.to_owned())).map(|v| v.value.to_vec());
    let released = carecord_health::access::still_granted(&state, &before);
    assert_eq!(released, Err(NotGranted::Withdrawn));
    family.refused(&parent.identity, "consent:ListMine", &["", "10"], "CR-CC-030");
}

#[test]
fn of_joint_guardians_two_make_the_same_call_or_nothing_happens() {
    let mut family = family();
    let parent = family.parent.clone();
    let second = family.newcomer();
    for guardian in [&parent, &second] {
        let mut proposal = family.proposal(guardian);
        proposal["basis"] = json!("court");
        proposal["jointly"] = json!(true);
        family.appoint(&proposal, guardian);
    }
    let grant = family.grant(json!({})).to_string();
    let (one, other) = (&parent.identity, &second.identity);
    let free_text = family.grant(json!({"note": "diabetes"})).to_string();
    family.refused(one, "consent:Grant", &[&free_text], "CR-CC-003");
    assert!(!family.act(one, "consent:Grant", &[&grant]).done);
    assert!(
        !family.act(one, "consent:Grant", &[&grant]).done,
        "one guardian agreed with themselves"
    );
    let different = family.grant(json!({})).to_string();
    assert!(!family.act(other, "consent:Grant", &[&different]).done);
    let grants = |family: &mut Family| {
        let page = family.act(one, "consent:ListMine", &["", "100"]).answer.unwrap();
        let page: Value = serde_json::from_str(&page).unwrap();
        page["items"].as_array().unwrap().len()
    };
    // The two that the guardianships rest on.
    assert_eq!(grants(&mut family), 2);
    assert!(family.act(other, "consent:Grant", &[&grant]).done);
    assert_eq!(grants(&mut family), 3);
    family.town.ledger.now += AGREE_SECONDS;
    assert!(!family.act(one, "consent:Grant", &[&different]).done, "an old agreement counted");
}

#[test]
fn a_proposal_cannot_name_a_grant_of_the_patients() {
    let mut family = family();
    let grant = family.grant(json!({}));
    let Family { town, child, .. } = &mut family;
    let _: Value = town.ok(&child.identity, &["consent:Grant", &grant.to_string()]);
    let mut proposal = family.proposal(&family.parent);
    proposal["id"] = grant["id"].clone();
    let Family { town, admin_a, .. } = &mut family;
    town.refused(admin_a, &["identity:AddGuardian", &proposal.to_string()], "CR-CC-040");
}

#[test]
fn two_guardians_do_not_lift_for_each_other_what_the_ward_forbids_them() {
    let (mut family, other) = Family::with_parents();
    let child = family.child.identity.clone();
    for (forbidden, friend) in
        [(family.parent.clone(), other.clone()), (other, family.parent.clone())]
    {
        let deny = family.grant(json!({"effect": "deny", "grantee": {"subject": forbidden.id},
                                       "verbs": [], "purposes": []}));
        let _: Value = family.town.ok(&child, &["consent:Grant", &deny.to_string()]);
        let denial = deny["id"].as_str().unwrap();
        family.refused(&friend.identity, "consent:Revoke", &[denial], "CR-CC-029");
    }
}

#[test]
fn no_guardian_shuts_another_out() {
    let (mut family, other) = Family::with_parents();
    let parent = family.parent.id.clone();
    for grantee in [json!({"subject": parent}), json!({"org": "HospitalBMSP"})] {
        let denial = json!({"effect": "deny", "grantee": grantee, "verbs": [], "purposes": []});
        let denial = family.grant(denial).to_string();
        family.refused(&other.identity, "consent:Grant", &[&denial], "CR-CC-029");
    }
}

#[test]
fn a_patient_of_age_gives_and_ends_a_power_of_attorney() {
    let mut family = family();
    let mut proposal = family.proposal(&family.parent);
    proposal["basis"] = json!("poa");
    let Family { town, admin_a, admin_b, child, parent, .. } = &mut family;
    let _: Value = town.ok(admin_a, &["identity:AddGuardian", &proposal.to_string()]);
    // No second organisation in the patient's place.
    town.refused(admin_b, &["identity:ApproveGuardian", &child.id, &parent.id], "CR-CC-023");
    let _: Value = town.ok(&child.identity, &["identity:ApproveGuardian", &child.id, &parent.id]);
    let guardian: Guardian = town.ok(&parent.identity, &["identity:AcceptGuardian", &child.id]);
    assert!(guardian.holds(town.ledger.now) && guardian.approved_by.is_none());
    let wards: Vec<Guardian> = town.ok(&parent.identity, &["identity:Wards"]);
    assert_eq!(wards, [guardian]);
    let _: Value = town.ok(&child.identity, &["identity:EndGuardian", &child.id, &parent.id]);
    let list = call("consent:ListMine", &["", "10"]);
    town.refused(&parent.identity, &["identity:ActFor", &child.id, &list], "CR-CC-030");
}
