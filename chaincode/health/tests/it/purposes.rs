//! Consent to a purpose opens what the purpose needs: for payment what is claimed, for research what is named.

use carecord_chaincode::serde_json::{Value, json};
use carecord_health::{
    claims::record_tag,
    consent::Recipient,
    ids::{Id, MspId},
    model::Record,
    page::Page,
    vocabulary::Decision,
};

use crate::{
    cover::{Held, cover, id, lines, terms},
    people,
    town::{
        Person, Town, YEAR, add_record, assert_valid, grant, grant_to, new_record, open, random_id,
    },
};

const INSURER: &str = "InsurerMSP";

fn tag_of(insurer: &str) -> Id {
    record_tag(&MspId::new(insurer).unwrap())
}

/// Adds a record with tags; answers its id.
fn add_tagged(town: &mut Town, author: &Person, patient: &Person, tags: &[Id]) -> String {
    let mut record = new_record(&patient.id);
    record["tags"] = json!(tags);
    let _: Value = town.ok(&author.identity, &["records:Add", &record.to_string()]);
    record["id"].as_str().unwrap().to_owned()
}

fn opens(town: &mut Town, reader: &Person, record: &str, purpose: &str) -> bool {
    open(town, reader, record, purpose).decision == Decision::Permit
}

#[test]
fn consent_to_payment_opens_what_is_sealed_as_a_claim_for_that_insurer_and_nothing_else() {
    for grantee in ["person", "organisation", "role"] {
        let mut town = Town::new();
        people!(town: patient, author, insurer);
        let finding = add_record(&mut town, &author, &patient.id);
        let claim = add_tagged(&mut town, &author, &patient, &[tag_of(INSURER)]);
        let of_another = add_tagged(&mut town, &author, &patient, &[tag_of("OtherInsurerMSP")]);
        let grantee = match grantee {
            "person" => json!({"subject": insurer.id}),
            "organisation" => json!({"org": INSURER}),
            _ => json!({"role": "insurer", "org": INSURER}),
        };
        grant(&mut town, &patient, &grantee, "HPAYMT");
        let opened =
            [&claim, &finding, &of_another].map(|r| opens(&mut town, &insurer, r, "HPAYMT"));
        assert_eq!(opened, [true, false, false], "{grantee}");
        let args = ["records:ListForMe", "HPAYMT", "", "10"];
        let listed: Page<Record> = town.ok(&insurer.identity, &args);
        assert_eq!(listed.items.iter().map(|r| r.id.as_str()).collect::<Vec<_>>(), [claim]);
    }
}

#[test]
fn a_claim_opens_the_record_that_it_names_however_that_was_sealed() {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    let cover = cover(&mut town, &insurer, &patient, terms(), vec![]);
    let finding = add_record(&mut town, &author, &patient.id);
    let (new, held): (Value, Held) =
        cover.draft(&mut town, &author, &patient, lines(&[(&id(), 100)]));
    let billed = new["record"].as_str().unwrap();
    assert!(!opens(&mut town, &insurer, billed, "HPAYMT"), "nothing is claimed yet");
    let args = ["claims:Submit", &new.to_string()];
    assert_valid(&town.submit_with(&author.identity, &args, &cover.submission(&held.bytes)));
    assert!(opens(&mut town, &insurer, billed, "HPAYMT"));
    assert!(!opens(&mut town, &insurer, &finding, "HPAYMT"));
    let args = ["records:ListForMe", "HPAYMT", "", "10"];
    let listed: Page<Record> = town.ok(&insurer.identity, &args);
    assert_eq!(listed.items.iter().map(|r| r.id.as_str()).collect::<Vec<_>>(), [billed]);
    let readers: Vec<Recipient> = town.ok(&patient.identity, &["consent:RecipientsOf", billed]);
    assert!(readers.iter().any(|reader| reader.subject.as_str() == insurer.id));
    let readers: Vec<Recipient> = town.ok(&patient.identity, &["consent:RecipientsOf", &finding]);
    assert!(readers.iter().all(|reader| reader.subject.as_str() != insurer.id));
}

#[test]
fn a_patient_can_name_more_than_is_claimed() {
    let mut town = Town::new();
    people!(town: patient, author, insurer, researcher);
    let tag = id();
    let [named, other] = [(); 2].map(|()| add_record(&mut town, &author, &patient.id));
    let tagged = add_tagged(&mut town, &author, &patient, std::slice::from_ref(&tag));
    let until = town.ledger.now + YEAR;
    for (reader, purpose) in [(&insurer, "HPAYMT"), (&researcher, "HRESCH")] {
        for scope in [json!({"records": [named]}), json!({"tags": [tag]})] {
            let new = json!({"id": random_id(), "grantee": {"subject": reader.id}, "verbs": ["read"],
                             "purposes": [purpose], "until": until, "scope": scope});
            let _: Value = town.ok(&patient.identity, &["consent:Grant", &new.to_string()]);
        }
        let opened = [&named, &tagged, &other].map(|r| opens(&mut town, reader, r, purpose));
        assert_eq!(opened, [true, true, false], "{purpose}");
    }
}

#[test]
fn a_grant_for_research_that_names_nothing_is_refused_and_one_for_more_purposes_opens_nothing_for_it()
 {
    let mut town = Town::new();
    people!(town: patient, author, researcher, doctor);
    let record = add_record(&mut town, &author, &patient.id);
    let until = town.ledger.now + YEAR;
    let new = |grantee: Value, purposes: &[&str], scope: Value| {
        json!({"id": random_id(), "grantee": grantee, "verbs": ["read"], "purposes": purposes,
               "until": until, "scope": scope})
        .to_string()
    };
    let to = json!({"subject": researcher.id});
    // Neither a period nor an exception says which records are meant.
    for scope in [json!({}), json!({"createdFrom": 1}), json!({"exceptRecords": [random_id()]})] {
        let new = new(to.clone(), &["HRESCH"], scope);
        let args = ["consent:Grant", &new];
        town.refused(&patient.identity, &args, "CR-CC-010 INVALID_ARGUMENT at /grant/scope");
    }
    let all = new(to, &["TREAT", "HRESCH"], json!({}));
    let _: Value = town.ok(&patient.identity, &["consent:Grant", &all]);
    assert!(!opens(&mut town, &researcher, &record, "HRESCH"));
    grant_to(&mut town, &patient, &doctor.id, "TREAT");
    assert!(opens(&mut town, &doctor, &record, "TREAT"), "a doctor needs the chart");
}

#[test]
fn keys_to_what_a_hospital_may_yet_claim_are_wrapped_to_the_insurer_and_those_of_other_records_are_not()
 {
    let mut town = Town::new();
    people!(town: patient, author, insurer);
    grant_to(&mut town, &patient, &insurer.id, "HPAYMT");
    for (writer, tags, expected) in [
        (&author, json!([]), true),
        (&author, json!([tag_of(INSURER)]), true),
        (&author, json!([id()]), false),
        (&patient, json!([]), false),
    ] {
        let args = ["consent:Recipients", &patient.id, &tags.to_string()];
        let readers: Vec<Recipient> = town.ok(&writer.identity, &args);
        let found = readers.iter().any(|reader| reader.subject.as_str() == insurer.id);
        assert_eq!(found, expected, "{tags}");
    }
}

#[test]
fn a_record_has_own_rules_if_it_is_claimed_or_a_denial_singles_it_out() {
    let mut town = Town::new();
    people!(town: patient, author, insurer, doctor);
    let [plain, denied] = [(); 2].map(|()| add_record(&mut town, &author, &patient.id));
    let claimed = add_tagged(&mut town, &author, &patient, &[tag_of(INSURER)]);
    grant(&mut town, &patient, &json!({"subject": insurer.id}), "HPAYMT");
    // The doctor has no permit, so the denial changes nobody's access today.
    let denial = json!({"id": random_id(), "effect": "deny", "grantee": {"subject": doctor.id}, "verbs": ["read"],
                        "purposes": ["TREAT"], "until": town.ledger.now + YEAR, "scope": {"records": [denied]}});
    let _: Value = town.ok(&patient.identity, &["consent:Grant", &denial.to_string()]);
    let answers: [bool; 3] = [&plain, &denied, &claimed]
        .map(|record| town.ok(&author.identity, &["consent:HasOwnRules", record]));
    assert_eq!(answers, [false, true, true]);
}
