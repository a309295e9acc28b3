//! The end of a record: who may want it, what may delay it, and what is left.

mod holds;
mod retained;

use carecord_chaincode::{
    serde_json::{Value, json},
    test_util::{KeyKind, TestIdentity, Verdict},
};
use carecord_health::{
    access::{
        current_content, home, is_erased, may_delete_wraps, may_put_wraps, names_content,
        still_granted,
    },
    events::RecordAccess,
    governance::{NewRetentionPolicy, OF_AGE, RetentionPolicy},
    ids::{Id, KeyHash},
    model::{Record, RecordStatus, Tombstone},
    page::Page,
    records::{Kept, LegalHold, Retention},
    vocabulary::Decision,
};

use crate::{
    people,
    town::{
        Person, Town, YEAR, add_record, grant_to, new_record, nobody, open, random_bytes,
        random_cid, random_id, register,
    },
};

/// The town with its two hospital administrators taken out.
struct House {
    town: Town,
    admin_a: TestIdentity,
    admin_b: TestIdentity,
    patient: Person,
    author: Person,
    doctor: Person,
}

impl House {
    fn new() -> Self {
        let mut town = Town::new();
        people!(town: patient, author, doctor);
        let (admin_a, admin_b) = (town.admin_a.clone(), town.admin_b.clone());
        Self { town, admin_a, admin_b, patient, author, doctor }
    }

    fn record(&mut self) -> String {
        add_record(&mut self.town, &self.author, &self.patient.id)
    }

    /// Both administrators ask for the same.
    fn agree(&mut self, function: &str, what: &Value) {
        let args = [function, &what.to_string()];
        let first: Value = self.town.ok(&self.admin_a, &args);
        let second: Value = self.town.ok(&self.admin_b, &args);
        assert_eq!((&first["done"], &second["done"]), (&json!(false), &json!(true)));
    }

    /// Hospital A keeps records of this kind for some years.
    fn law(&mut self, kind: &str, years: u32, minors_until_age: u32) {
        let seat = json!({"id": random_id(), "org": "HospitalAMSP", "jurisdiction": "DE"});
        self.agree("governance:SetSeat", &seat);
        let policy = json!({"id": random_id(), "jurisdiction": "DE", "kind": kind,
                            "years": years, "minorsUntilAge": minors_until_age});
        self.agree("governance:SetRetentionPolicy", &policy);
    }

    fn erase(&mut self, record: &str) -> Tombstone {
        self.town.ok(&self.patient.identity, &["records:Erase", record])
    }

    fn not_erased(&mut self, record: &str, code: &str) {
        self.town.refused(&self.patient.identity, &["records:Erase", record], code);
    }

    fn kept(&mut self, record: &str) -> Kept {
        self.town.ok(&self.patient.identity, &["records:Kept", record])
    }

    fn state(&self) -> impl Fn(&str) -> Option<Vec<u8>> + '_ {
        |key| {
            let key = ("health".to_owned(), key.to_owned());
            self.town.ledger.state().get(&key).map(|v| v.value.to_vec())
        }
    }
}

fn version(record: &str, number: u64) -> String {
    json!({"id": record, "version": number, "cid": random_cid(), "size": 5, "suite": 1,
           "dataKey": random_id(), "commitment": hex::encode(random_bytes::<32>())})
    .to_string()
}

fn hash(person: &Person) -> KeyHash {
    KeyHash::new(person.identity.caller().key_hash.clone()).unwrap()
}

fn order() -> String {
    hex::encode(random_bytes::<32>())
}

#[test]
fn an_erased_record_leaves_a_tombstone_and_no_tag_content_or_commitment_in_the_state() {
    let mut house = House::new();
    let mut new = new_record(&house.patient.id);
    new["tags"] = json!([random_id()]);
    let _: Value = house.town.ok(&house.author.identity, &["records:Add", &new.to_string()]);
    let record = new["id"].as_str().unwrap().to_owned();
    let second = version(&record, 2);
    let _: Value = house.town.ok(&house.author.identity, &["records:AddVersion", &second]);
    let second: Value = carecord_chaincode::serde_json::from_str(&second).unwrap();
    let left = |house: &House, text: &Value| {
        let text = text.as_str().unwrap().as_bytes();
        let holds = |value: &[u8]| value.windows(text.len()).any(|window| window == text);
        house.town.ledger.state().values().any(|value| holds(&value.value))
    };
    let gone = [&new["tags"][0], &new["cid"], &new["commitment"], &second["cid"]];
    assert!(gone.iter().all(|text| left(&house, text)));
    let tombstone = house.erase(&record);
    assert_eq!((tombstone.status, tombstone.versions), (RecordStatus::Erased, 2));
    assert!(gone.iter().all(|text| !left(&house, text)));
    let public: Tombstone = house.town.ok(&house.doctor.identity, &["records:Tombstone", &record]);
    assert_eq!(public, tombstone);
    let mine: Page<Record> = house.town.ok(&house.patient.identity, &["records:ListMine", "", "9"]);
    assert_eq!(mine.items, []);
}

#[test]
fn nobody_opens_writes_or_revives_an_erased_record() {
    let mut house = House::new();
    let record = house.record();
    grant_to(&mut house.town, &house.patient, &house.doctor.id, "TREAT");
    let opened = open(&mut house.town, &house.doctor, &record, "TREAT");
    let data_key = opened.data_key.unwrap();
    house.erase(&record);
    for (who, purpose) in [(&house.doctor, "TREAT"), (&house.patient, "PATRQT")] {
        assert_eq!(open(&mut house.town, who, &record, purpose).decision, Decision::Deny);
    }
    let (author, patient) = (&house.author.identity, &house.patient.identity);
    house.town.refused(author, &["records:AddVersion", &version(&record, 2)], "CR-CC-030");
    for function in ["records:Erase", "records:Hide", "records:Retract", "records:Kept"] {
        house.town.refused(patient, &[function, &record], "CR-CC-030");
    }
    let mut again = new_record(&house.patient.id);
    again["id"] = json!(record);
    house.town.refused(author, &["records:Add", &again.to_string()], "CR-CC-040");
    again["id"] = json!(random_id());
    again["dataKey"] = json!(data_key);
    house.town.refused(author, &["records:Add", &again.to_string()], "CR-CC-040");
}

#[test]
fn a_vault_lets_go_of_what_is_erased_and_of_nothing_else() {
    let mut house = House::new();
    let (record, other) = (house.record(), house.record());
    let evidence: RecordAccess = open(&mut house.town, &house.patient, &record, "PATRQT");
    let (id, other) = (Id::new(record.clone()).unwrap(), Id::new(other).unwrap());
    let data_key = evidence.data_key.clone().unwrap();
    let cid = current_content(&house.state(), &id).unwrap();
    let (patient, author) = (hash(&house.patient), hash(&house.author));
    assert!(!is_erased(&house.state(), &id));
    assert!(may_put_wraps(&house.state(), &id, &data_key, &author));
    house.erase(&record);
    let state = house.state();
    assert!(is_erased(&state, &id));
    assert!(!is_erased(&state, &other) && !is_erased(&state, &Id::new(random_id()).unwrap()));
    assert!(still_granted(&state, &evidence).is_err());
    assert!(!names_content(&state, &id, 1, &cid));
    assert_eq!((current_content(&state, &id), home(&state, &id)), (None, None));
    for who in [&patient, &author] {
        assert!(!may_put_wraps(&state, &id, &data_key, who));
    }
    // The patient still asks a vault to delete, for its receipt.
    assert!(may_delete_wraps(&state, &id, &patient) && !may_delete_wraps(&state, &id, &author));
    // A tombstone beside a living record, as one organisation alone could write it, ends nothing.
    let forged = |key: &str| state(key).or_else(|| key.contains("erased").then(|| b"{}".to_vec()));
    assert!(!is_erased(&forged, &other));
}

#[test]
fn only_the_patient_erases_and_the_others_cannot_tell_that_there_is_a_record() {
    let mut house = House::new();
    let record = house.record();
    house.town.refused(&house.author.identity, &["records:Erase", &record], "CR-CC-020");
    house.town.refused(&house.admin_a, &["records:Erase", &record], "CR-CC-030");
    let other = std::mem::replace(&mut house.town.other_patient, nobody());
    let answers = [record, random_id()].map(|id| {
        house.town.refused(&other.identity, &["records:Erase", &id], "CR-CC-030");
        house.town.ledger.evaluate("health", &other.identity, &["records:Erase", &id])
    });
    assert_eq!(answers[0], answers[1]);
}

#[test]
fn the_law_does_not_keep_what_another_patient_wrote() {
    let mut house = House::new();
    house.law("clinical", 10, 0);
    let guardian = house.town.other_patient.clone();
    crate::town::appoint(&mut house.town, &guardian, &house.patient);
    let record = crate::town::add_record(&mut house.town, &guardian, &house.patient.id);
    assert_eq!(house.erase(&record).status, RecordStatus::Erased);
}

#[test]
fn the_law_keeps_what_others_wrote_from_the_latest_entry_on() {
    let mut house = House::new();
    let record = house.record();
    let own = add_record(&mut house.town, &house.patient, &house.patient.id);
    house.town.ledger.now += 3 * YEAR;
    let args = ["records:AddVersion", &version(&record, 2)];
    let _: Value = house.town.ok(&house.author.identity, &args);
    let policy = policy(10, 0);
    let until = policy.until(house.town.ledger.now, None);
    // A later entry of the patient's own counts for nothing.
    house.town.ledger.now += YEAR;
    let args = ["records:AddVersion", &version(&record, 3)];
    let _: Value = house.town.ok(&house.patient.identity, &args);
    house.law("clinical", 10, 0);
    house.erase(&own);
    assert_eq!(house.kept(&record).until, Some(until));
    house.town.ledger.now = until - 1;
    house.not_erased(&record, "CR-CC-052");
    assert_eq!(open(&mut house.town, &house.patient, &record, "PATRQT").decision, Decision::Permit);
    house.town.ledger.now = until;
    assert_eq!(house.kept(&record), Kept { until: None, holds: vec![] });
    house.erase(&record);
}

#[test]
fn a_later_policy_changes_nothing_for_earlier_records() {
    let mut house = House::new();
    house.law("clinical", 10, 0);
    let record = house.record();
    let until = policy(10, 0).until(house.town.ledger.now, None);
    house.town.ledger.now += 10;
    for years in [1, 30] {
        house.town.ledger.now += 1;
        let policy = json!({"id": random_id(), "jurisdiction": "DE", "kind": "clinical",
                            "years": years, "minorsUntilAge": 0});
        house.agree("governance:SetRetentionPolicy", &policy);
        assert_eq!(house.kept(&record).until, Some(until));
    }
    let policies: Page<RetentionPolicy> =
        house.town.ok(&house.patient.identity, &["governance:GetPolicies", "", "10"]);
    let years: Vec<u32> = policies.items.iter().map(|policy| policy.years).collect();
    assert_eq!(years, [10, 1, 30]);
}

#[test]
fn an_administrator_states_what_the_law_can_mean_and_never_shortens_it() {
    let mut house = House::new();
    let record = house.record();
    let set = |kind: &str, until: Option<i64>| {
        json!({"record": record, "kind": kind, "until": until}).to_string()
    };
    house.town.refused(
        &house.admin_a,
        &["records:SetRetention", &set("clinical", None)],
        "CR-CC-050",
    );
    house.law("clinical", 10, 28);
    let now = house.town.ledger.now;
    let (least, most) = (policy(10, 28).until(now, None), policy(10, 28).at_most(now));
    house.town.refused(
        &house.admin_b,
        &["records:SetRetention", &set("clinical", None)],
        "CR-CC-030",
    );
    for until in [least - 1, most + 1, i64::MAX, i64::MIN] {
        let args = ["records:SetRetention", &set("clinical", Some(until))];
        house.town.refused(&house.admin_a, &args, "CR-CC-010");
    }
    let args = ["records:SetRetention", &set("clinical", Some(least + YEAR))];
    let retention: Retention = house.town.ok(&house.admin_a, &args);
    assert_eq!(house.kept(&record).until, Some(retention.until));
    let args = ["records:SetRetention", &set("clinical", None)];
    house.town.refused(&house.admin_a, &args, "CR-CC-010");
    house.town.ledger.now = retention.until - 1;
    house.not_erased(&record, "CR-CC-052");
    house.town.ledger.now = retention.until;
    house.erase(&record);
}

#[test]
fn a_policy_needs_the_same_words_of_two_organisations() {
    let mut house = House::new();
    let id = random_id();
    let policy = |years: u32| {
        json!({"id": id, "jurisdiction": "US-CA", "kind": "imaging", "years": years,
               "minorsUntilAge": 21})
        .to_string()
    };
    let function = "governance:SetRetentionPolicy";
    let _: Value = house.town.ok(&house.admin_a, &[function, &policy(7)]);
    house.town.refused(&house.admin_a, &[function, &policy(7)], "CR-CC-050");
    house.town.refused(&house.admin_b, &[function, &policy(6)], "CR-CC-040");
    house.town.refused(&house.author.identity, &[function, &policy(7)], "CR-CC-020");
    let list = ["governance:GetPolicies", "", "10"];
    let policies: Page<RetentionPolicy> = house.town.ok(&house.admin_a, &list);
    assert_eq!(policies.items, []);
    let _: Value = house.town.ok(&house.admin_b, &[function, &policy(7)]);
    let policies: Page<RetentionPolicy> = house.town.ok(&house.admin_a, &list);
    assert_eq!(policies.items.len(), 1);
    for (field, bad, code) in [
        ("jurisdiction", json!("Bavaria"), "CR-CC-003"),
        ("kind", json!("oncology"), "CR-CC-003"),
        ("years", json!(101), "CR-CC-010"),
        ("years", json!(-1), "CR-CC-003"),
        ("minorsUntilAge", json!(101), "CR-CC-010"),
    ] {
        let mut policy: Value = carecord_chaincode::serde_json::from_str(&policy(7)).unwrap();
        policy["id"] = json!(random_id());
        policy[field] = bad;
        house.town.refused(&house.admin_a, &[function, &policy.to_string()], code);
    }
}

#[test]
fn a_confirmed_hold_lasts_until_both_organisations_released_it() {
    let mut house = House::new();
    let (record, order) = (house.record(), order());
    let hold = ["records:Hold", &record, &order];
    let release = ["records:ReleaseHold", &record, &order];
    // Another hospital confirms, it does not begin.
    house.town.refused(&house.admin_b, &hold, "CR-CC-030");
    house.town.refused(&house.author.identity, &hold, "CR-CC-020");
    let _: LegalHold = house.town.ok(&house.admin_a, &hold);
    house.town.refused(&house.admin_b, &release, "CR-CC-030");
    let _: LegalHold = house.town.ok(&house.admin_b, &hold);
    house.town.ledger.now += 5 * YEAR;
    house.not_erased(&record, "CR-CC-053");
    let _: LegalHold = house.town.ok(&house.admin_a, &release);
    house.town.refused(&house.admin_a, &release, "CR-CC-050");
    house.not_erased(&record, "CR-CC-053");
    let _: LegalHold = house.town.ok(&house.admin_b, &release);
    house.erase(&record);
}

#[test]
fn a_regulator_of_any_organisation_begins_a_hold() {
    let mut house = House::new();
    let record = house.record();
    let regulator = register(&mut house.town.ledger, &house.admin_b, "regulator", KeyKind::P256);
    let _: LegalHold = house.town.ok(&regulator.identity, &["records:Hold", &record, &order()]);
    house.not_erased(&record, "CR-CC-053");
}

#[test]
fn a_hold_and_an_erasure_in_one_block_do_not_both_take_effect() {
    let mut house = House::new();
    let record = house.record();
    let erase = ["records:Erase", &record];
    let erasing = house.town.ledger.simulate("health", &house.patient.identity, &erase);
    let _: LegalHold = house.town.ok(&house.admin_a, &["records:Hold", &record, &order()]);
    assert_eq!(house.town.ledger.commit(erasing).verdict, Verdict::PhantomRead);
    assert_eq!(open(&mut house.town, &house.patient, &record, "PATRQT").decision, Decision::Permit);
}

fn policy(years: u32, minors_until_age: u32) -> RetentionPolicy {
    let new = json!({"id": random_id(), "jurisdiction": "DE", "kind": "clinical", "years": years,
                     "minorsUntilAge": minors_until_age});
    let new: NewRetentionPolicy = carecord_chaincode::serde_json::from_value(new).unwrap();
    let NewRetentionPolicy { jurisdiction, kind, years, minors_until_age, .. } = new;
    RetentionPolicy { jurisdiction, kind, years, minors_until_age, since: 0 }
}

/// 100,000 random policies, entries and birthdays.
#[test]
fn retention_is_never_shorter_than_its_years_and_never_longer_than_for_a_newborn() {
    let seed = u64::from_le_bytes(random_bytes());
    println!("seed {seed}");
    let mut state = seed;
    let mut next = |below: i64| {
        // SplitMix64.
        state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = state;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        i64::try_from((z ^ (z >> 31)) % u64::try_from(below).unwrap()).unwrap()
    };
    const DAY: i64 = 86_400;
    for _ in 0..100_000 {
        let (years, age) = (next(101), next(101));
        let policy = policy(u32::try_from(years).unwrap(), u32::try_from(age).unwrap());
        let entered = next(4_000_000_000);
        let born = entered - next(100 * YEAR);
        let until = policy.until(entered, Some(born));
        let regular = policy.until(entered, None);
        // A year has 365 or 366 days, and the last day counts whole.
        assert!((365 * years * DAY..=(366 * years + 1) * DAY).contains(&(regular - entered)));
        assert_eq!(regular % DAY, 0);
        assert!(
            regular <= until && until <= policy.at_most(entered),
            "{years} {age} {entered} {born}"
        );
        let was_minor = entered - born < i64::from(OF_AGE) * 365 * DAY;
        if was_minor {
            assert!(until - born >= age * 365 * DAY);
        }
        if entered - born > i64::from(OF_AGE) * 366 * DAY {
            assert_eq!(until, regular);
        }
    }
}
