//! What a patient has given out, who may write, who pays for goals, and another home.

use base64::{Engine, engine::general_purpose::STANDARD};
use carecord_chaincode::{
    key::split,
    serde_json::{Value, json},
    test_util::{KeyKind, TestIdentity},
};
use carecord_health::{
    governance::{Attestation, Campaign, Origin, Permissions},
    ids::MspId,
    model::Record,
    page::Page,
    policy::home_and_one_other,
    records::{Custody, Move},
    vocabulary::Decision,
};
use carecord_proto::msp::SerializedIdentity;
use prost::Message;

use crate::{
    money::{Bank, assert_conserved},
    people,
    town::{
        Person, Town, YEAR, add_record, appoint, grant_to, new_record, open, random_bytes,
        random_id, register,
    },
};

fn permissions(town: &mut Town, patient: &Person) -> Permissions {
    town.ok(&patient.identity, &["governance:Permissions", "", "100"])
}

#[test]
fn the_permissions_page_names_all_that_holds_and_nothing_that_ended() {
    let mut town = Town::new();
    people!(town: patient, doctor, other_doctor, insurer);
    let kept = grant_to(&mut town, &patient, &doctor.id, "TREAT");
    let ended = grant_to(&mut town, &patient, &insurer.id, "HPAYMT");
    let _: Value = town.ok(&patient.identity, &["consent:Revoke", &ended]);
    let group = random_id();
    let _: Value = town.ok(&patient.identity, &["consent:Link", &group, &other_doctor.id]);
    let team = crate::town::grant(&mut town, &patient, &json!({"group": group}), "TREAT");
    let write = random_id();
    let _: Value = town.ok(&patient.identity, &["records:GrantWrite", &write, "HospitalBMSP"]);
    let page = permissions(&mut town, &patient);
    let mut ids: Vec<&str> = page.items.iter().map(|item| item.grant.id.as_str()).collect();
    let mut expected = vec![kept.as_str(), team.as_str(), write.as_str()];
    ids.sort_unstable();
    expected.sort_unstable();
    assert_eq!(ids, expected);
    assert!(page.items.iter().all(|item| item.origin == Origin::Given));
    let members: Vec<_> = page.items.iter().flat_map(|item| &item.members).collect();
    assert_eq!(
        members.iter().map(|id| id.as_str()).collect::<Vec<_>>(),
        [other_doctor.id.as_str()]
    );
    town.ledger.now += YEAR;
    let left = permissions(&mut town, &patient);
    assert_eq!(left.items.len(), 1);
    town.refused(&doctor.identity, &["governance:Permissions", "", "100"], "CR-CC-020");
}

#[test]
fn an_organisation_writes_from_the_patients_word_on_until_it_is_taken_back() {
    let mut town = Town::new();
    people!(town: patient, doctor, other_patient);
    let record = new_record(&patient.id).to_string();
    town.refused(&doctor.identity, &["records:Add", &record], "CR-CC-030");
    let grant = |id: &str, org: &'static str| {
        ["records:GrantWrite".to_owned(), id.to_owned(), org.to_owned()]
    };
    let args = grant(&random_id(), "NowhereMSP");
    town.refused(&patient.identity, &args.each_ref().map(String::as_str), "CR-CC-030");
    let args = grant(&random_id(), "HospitalBMSP");
    let _: Value = town.ok(&patient.identity, &args.each_ref().map(String::as_str));
    let added = add_record(&mut town, &doctor, &patient.id);
    // Writing is not reading.
    assert_eq!(open(&mut town, &doctor, &added, "TREAT").decision, Decision::Deny);
    let revoke = ["records:RevokeWrite", "HospitalBMSP"];
    town.refused(&other_patient.identity, &revoke, "CR-CC-030");
    let _: Value = town.ok(&patient.identity, &revoke);
    town.refused(&doctor.identity, &["records:Add", &record], "CR-CC-030");
    town.refused(&patient.identity, &revoke, "CR-CC-030");
}

#[test]
fn custody_is_told_to_whoever_could_open_the_record() {
    let mut town = Town::new();
    people!(town: patient, author, doctor);
    let record = add_record(&mut town, &author, &patient.id);
    let prove = ["records:ProveCustody", &record, "1", "PATRQT"];
    let custody: Custody = town.ok(&patient.identity, &prove);
    assert_eq!(
        (custody.author.as_str(), custody.org.as_str()),
        (author.id.as_str(), "HospitalAMSP")
    );
    assert_eq!((custody.version, custody.size, custody.at), (1, 1000, town.ledger.now));
    town.refused(&patient.identity, &["records:ProveCustody", &record, "2", "PATRQT"], "CR-CC-030");
    let prove = ["records:ProveCustody", &record, "1", "TREAT"];
    town.refused(&doctor.identity, &prove, "CR-CC-030");
    grant_to(&mut town, &patient, &doctor.id, "TREAT");
    let told: Custody = town.ok(&doctor.identity, &prove);
    assert_eq!(told, custody);
}

/// The same key under a certificate of another organisation.
fn certified_by(msp: &str, identity: &TestIdentity) -> TestIdentity {
    let mut creator = SerializedIdentity::decode(identity.creator().clone()).unwrap();
    creator.mspid = msp.to_owned();
    let key = STANDARD.encode(identity.private_key());
    let pem = format!("-----BEGIN PRIVATE KEY-----\n{key}\n-----END PRIVATE KEY-----\n");
    TestIdentity::issued(creator.encode_to_vec().into(), &pem)
}

#[test]
fn a_patient_moves_with_records_grants_and_the_policies_of_their_keys() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor);
    let (admin_a, admin_b) = (town.admin_a.clone(), town.admin_b.clone());
    let records: Vec<String> =
        (0..5).map(|_| add_record(&mut town, &author, &patient.id)).collect();
    grant_to(&mut town, &patient, &doctor.id, "TREAT");
    let _: Value = town.ok(&patient.identity, &["consent:Link", &random_id(), &doctor.id]);
    let revoked = grant_to(&mut town, &patient, &other_doctor.id, "TREAT");
    let _: Value = town.ok(&patient.identity, &["consent:RevokeWithoutHome", &revoked]);
    town.refused(&patient.identity, &["records:Transfer", "InsurerMSP"], "CR-CC-030");
    town.refused(&patient.identity, &["records:Transfer", "HospitalAMSP"], "CR-CC-050");
    let accept = ["records:AcceptTransfer", &patient.id];
    town.refused(&admin_b, &accept, "CR-CC-030");
    let _: Value = town.ok(&patient.identity, &["records:Transfer", "HospitalBMSP"]);
    town.refused(&admin_a, &accept, "CR-CC-030");
    let _: Value = town.ok(&admin_b, &accept);
    town.refused(&admin_b, &accept, "CR-CC-030");
    let move_on = ["records:MoveOn", &patient.id, "2"];
    town.refused(&admin_a, &move_on, "CR-CC-030");
    let moved = certified_by("HospitalBMSP", &patient.identity);
    let mut steps = 0;
    while !town.ok::<Move>(&admin_b, &move_on).is_done() {
        steps += 1;
        assert!(steps < 60, "the move does not end");
    }
    town.refused(&admin_b, &move_on, "CR-CC-050");
    let orgs = ["HospitalAMSP", "HospitalBMSP", "InsurerMSP", "ResearchMSP"];
    let orgs = orgs.map(|msp| MspId::new(msp).unwrap());
    let policy = home_and_one_other(&orgs[1], &orgs).unwrap();
    let mut seen = 0;
    for ((_, key), value) in town.ledger.state() {
        let (kind, attributes) = split(key).unwrap();
        let whose = attributes.first().copied().unwrap_or_default();
        let moves = (kind == "record" && records.iter().any(|id| id == whose))
            || ["revokedwithouthome", "extraepoch"].contains(&kind)
            || (["subject", "epoch", "grant", "linked"].contains(&kind) && whose == patient.id);
        if moves {
            assert_eq!(value.policy.as_ref(), Some(&policy), "{kind}");
            seen += 1;
        }
    }
    assert_eq!(seen, records.len() + 7);
    // The patient signs with the new home's certificate, and with no other.
    town.refused(&patient.identity, &["records:ListMine", "", "9"], "CR-CC-022");
    let mine: Page<Record> = town.ok(&moved, &["records:ListMine", "", "9"]);
    assert_eq!(mine.items.len(), records.len());
    // The new home's practitioners write, the old one's do not any more; who could read still can.
    add_record(&mut town, &other_doctor, &patient.id);
    let record = new_record(&patient.id).to_string();
    town.refused(&author.identity, &["records:Add", &record], "CR-CC-030");
    assert_eq!(open(&mut town, &doctor, &records[0], "TREAT").decision, Decision::Permit);
}

#[test]
fn guardians_contacts_and_ended_access_move_to_the_new_hospital() {
    let orgs = ["HospitalAMSP", "HospitalBMSP", "InsurerMSP", "ResearchMSP"];
    let orgs = orgs.map(|msp| MspId::new(msp).unwrap());
    for limit in ["1", "2", "50"] {
        let mut town = Town::new();
        people!(town: patient, other_patient, author, doctor);
        let admin_b = town.admin_b.clone();
        let contacts = json!({"contacts": [doctor.id, author.id], "needed": 2}).to_string();
        let _: Value = town.ok(&patient.identity, &["identity:SetRecovery", &contacts]);
        for reader in [&doctor, &author] {
            grant_to(&mut town, &patient, &reader.id, "TREAT");
            let _: Value = town.ok(&patient.identity, &["consent:EndAccess", &reader.id]);
        }
        appoint(&mut town, &other_patient, &patient);
        let tables_under = |town: &Town, org: &MspId| {
            let policy = home_and_one_other(org, &orgs);
            let rows = town.ledger.state().iter().filter(|(_, value)| value.policy == policy);
            let keys =
                rows.map(|((_, key), _)| key).filter(|key| key.contains(patient.id.as_str()));
            Vec::from_iter(keys.map(|key| split(key).unwrap().0.to_owned()))
        };
        let _: Value = town.ok(&patient.identity, &["records:Transfer", "HospitalBMSP"]);
        let _: Value = town.ok(&admin_b, &["records:AcceptTransfer", &patient.id]);
        let move_on = ["records:MoveOn", &patient.id, limit];
        assert!((0..60).any(|_| town.ok::<Move>(&admin_b, &move_on).is_done()));
        assert_eq!(tables_under(&town, &orgs[0]), Vec::<String>::new());
        let moved = tables_under(&town, &orgs[1]);
        for table in ["guardian", "ward", "contacts", "accessend"] {
            assert!(moved.iter().any(|it| it == table), "{table}");
        }
    }
}

/// Moves a patient to hospital B, which must then endorse all their rows in `tables`.
pub(crate) fn assert_taken_over(town: &mut Town, patient: &Person, tables: &[&str]) {
    let _: Value = town.ok(&patient.identity, &["records:Transfer", "HospitalBMSP"]);
    take_over(town, patient);
    assert_under_hospital_b(town, patient, tables);
}

pub(crate) fn take_over(town: &mut Town, patient: &Person) {
    let admin = TestIdentity::new("HospitalBMSP", "hospital-admin");
    let _: Value = town.ok(&admin, &["records:AcceptTransfer", &patient.id]);
    assert!(
        (0..99).any(|_| town.ok::<Move>(&admin, &["records:MoveOn", &patient.id, "1"]).is_done())
    );
}

pub(crate) fn assert_under_hospital_b(town: &Town, patient: &Person, tables: &[&str]) {
    let orgs = ["HospitalAMSP", "HospitalBMSP", "InsurerMSP", "ResearchMSP"];
    let orgs = orgs.map(|msp| MspId::new(msp).unwrap());
    let (policy, id) = (home_and_one_other(&orgs[1], &orgs), patient.id.as_str());
    for table in tables {
        let rows = Vec::from_iter(town.ledger.state().iter().filter(|((_, key), row)| {
            key.starts_with(&format!("\0{table}\0"))
                && (key.contains(id) || String::from_utf8_lossy(&row.value).contains(id))
        }));
        assert!(!rows.is_empty() && rows.iter().all(|(_, row)| row.policy == policy), "{table}");
    }
}

#[test]
fn the_new_hospital_takes_over_money_and_can_repeat_the_move() {
    let mut bank = Bank::with(2_000);
    let [running, closing] = [100, 200].map(|it| crate::visits::open(&mut bank, "uni", it, 0));
    let last = crate::visits::state(&closing, 1, 60);
    let last = bank.signed_final(&closing.id, &last).to_string();
    let Bank { town, patient, doctor, .. } = &mut bank;
    let hold = json!({"id": random_id(), "beneficiary": doctor.id, "currency": "CARE",
                      "amount": "5", "until": town.ledger.now + YEAR});
    let _: Value = town.ok(&patient.identity, &["token:Hold", &hold.to_string()]);
    let _: Value =
        town.ok(&patient.identity, &["channels:CloseUnilateral", closing.id.as_str(), "{}"]);
    assert_taken_over(town, patient, &["acct", "hold"]);
    let _: Value =
        town.ok(&doctor.identity, &["channels:CloseUnilateral", running.id.as_str(), "{}"]);
    assert_under_hospital_b(town, patient, &["acctin"]);
    // This refund still goes under the former hospital.
    let _: Value =
        town.ok(&doctor.identity, &["channels:CloseCooperative", closing.id.as_str(), &last]);
    take_over(town, patient);
    assert_under_hospital_b(town, patient, &["acctin"]);
    assert_conserved(&bank.town.ledger);
}

#[test]
fn a_wish_to_move_is_taken_back_by_naming_the_home() {
    let mut town = Town::new();
    people!(town: patient);
    let admin_b = town.admin_b.clone();
    for home in ["HospitalBMSP", "HospitalAMSP"] {
        let _: Value = town.ok(&patient.identity, &["records:Transfer", home]);
    }
    town.refused(&admin_b, &["records:AcceptTransfer", &patient.id], "CR-CC-030");
}

#[test]
fn a_hospital_that_never_finishes_a_move_does_not_keep_the_patient() {
    let mut town = Town::new();
    people!(town: patient, author);
    let (admin_a, admin_b) = (town.admin_a.clone(), town.admin_b.clone());
    for _ in 0..3 {
        add_record(&mut town, &author, &patient.id);
    }
    let (accept, move_on) =
        (["records:AcceptTransfer", &patient.id], ["records:MoveOn", &patient.id, "1"]);
    let [to_a, to_b] = ["HospitalAMSP", "HospitalBMSP"].map(|it| ["records:Transfer", it]);
    let _: Value = town.ok(&patient.identity, &to_b);
    let _: Value = town.ok(&admin_b, &accept);
    let moved = certified_by("HospitalBMSP", &patient.identity);
    // Cancelling the next move resumes the unfinished one.
    for call in [to_a, to_a, to_b] {
        let _: Value = town.ok(&moved, &call);
    }
    assert!(!town.ok::<Move>(&admin_b, &move_on).is_done());

    let _: Value = town.ok(&moved, &to_a);
    let _: Value = town.ok(&admin_a, &accept);
    town.refused(&admin_b, &move_on, "CR-CC-030");
    assert!((0..60).any(|_| town.ok::<Move>(&admin_a, &move_on).is_done()));
    let mine: Page<Record> = town.ok(&patient.identity, &["records:ListMine", "", "9"]);
    assert_eq!(Vec::from_iter(mine.items.iter().map(|it| it.home.as_str())), ["HospitalAMSP"; 3]);
}

struct Drive {
    bank: Bank,
    author: Person,
    campaign: String,
    until: i64,
}

const REWARD: u128 = 40;

fn drive() -> Drive {
    let mut bank = Bank::with(1_000);
    let author = std::mem::replace(&mut bank.town.author, crate::town::nobody());
    let (campaign, until) = (random_id(), bank.town.ledger.now + YEAR);
    let new = json!({"id": campaign, "terms": "d".repeat(64), "attesters": ["HospitalAMSP"],
        "currency": "CARE", "reward": REWARD.to_string(), "rewards": 3, "until": until});
    let args = ["governance:StartCampaign", &new.to_string()];
    let _: Campaign = bank.town.ok(&bank.insurer.identity, &args);
    assert_eq!(bank.balance(&bank.insurer.id.clone()), 1_000 - 3 * REWARD);
    Drive { bank, author, campaign, until }
}

impl Drive {
    fn goal(&self, number: u32) -> String {
        json!({"campaign": self.campaign, "patient": self.bank.patient.id, "number": number,
               "evidence": hex::encode(random_bytes::<32>())})
        .to_string()
    }
}

#[test]
fn a_goal_is_paid_once_and_only_if_somebody_attested_it() {
    let mut drive = drive();
    let claim = ["governance:ClaimReward", &drive.campaign];
    let (goal, beyond) = (drive.goal(1), drive.goal(3));
    let bank = &mut drive.bank;
    bank.town.refused(&bank.patient.identity, &claim, "CR-CC-054 PROOF_INVALID");
    let attest = ["governance:AttestGoal", &goal];
    // The doctor's organisation does not attest for this campaign, and nobody attests for themselves.
    bank.town.refused(&bank.doctor.identity, &attest, "CR-CC-030");
    bank.town.refused(&bank.patient.identity, &attest, "CR-CC-020");
    bank.town.refused(&drive.author.identity, &["governance:AttestGoal", &beyond], "CR-CC-040");
    let _: Attestation = bank.town.ok(&drive.author.identity, &attest);
    bank.town.refused(&drive.author.identity, &attest, "CR-CC-040");
    let paid: Attestation = bank.town.ok(&bank.patient.identity, &claim);
    assert!(paid.paid.is_some());
    bank.town.refused(&bank.patient.identity, &claim, "CR-CC-040");
    let patient = bank.patient.id.clone();
    assert_eq!(bank.balance(&patient), 1_000 + REWARD);
    assert_conserved(&bank.town.ledger);
}

#[test]
fn a_device_attests_for_whom_it_measures() {
    let mut drive = drive();
    let goal = drive.goal(0);
    let attest = ["governance:AttestGoal", &goal];
    let bank = &mut drive.bank;
    let device = register(&mut bank.town.ledger, &bank.admin_a, "device", KeyKind::P256);
    bank.town.refused(&device.identity, &attest, "CR-CC-030");
    let link = random_id();
    let new = json!({"id": link, "device": device.id, "until": drive.until}).to_string();
    let _: Value = bank.town.ok(&bank.patient.identity, &["telemetry:LinkDevice", &new]);
    bank.town.refused(&device.identity, &attest, "CR-CC-030");
    let _: Value = bank.town.ok(&device.identity, &["telemetry:AcceptLink", &link]);
    let _: Attestation = bank.town.ok(&device.identity, &attest);
}

#[test]
fn the_rest_goes_back_when_the_campaign_is_over_and_not_before() {
    let mut drive = drive();
    let goal = drive.goal(2);
    let _: Attestation =
        drive.bank.town.ok(&drive.author.identity, &["governance:AttestGoal", &goal]);
    let claim = ["governance:ClaimReward", &drive.campaign];
    let end = ["governance:EndCampaign", &drive.campaign];
    let bank = &mut drive.bank;
    let _: Attestation = bank.town.ok(&bank.patient.identity, &claim);
    bank.town.refused(&bank.insurer.identity, &end, "CR-CC-050");
    bank.town.ledger.now = drive.until;
    bank.town.refused(&bank.patient.identity, &claim, "CR-CC-050");
    let _: Campaign = bank.town.ok(&bank.insurer.identity, &end);
    bank.town.refused(&bank.insurer.identity, &end, "CR-CC-050");
    let insurer = bank.insurer.id.clone();
    assert_eq!(bank.balance(&insurer), 1_000 - REWARD);
    assert_conserved(&bank.town.ledger);
}
