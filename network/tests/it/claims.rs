//! Files of claims, from the hospital's command to the insurer's decision.

use carecord_proto::testdata;
use serde_json::{Value, json};

use crate::support::Running;

mod desk;
mod family;
mod life_cycle;
mod lists;

const HOSPITAL: &str = "--patient alice --plan plan.json --as doctor-a";
const INSURER: &str = "--plan plan.json --books books.json --as insurer-clerk";

fn network() -> Running {
    let network = Running::with_people(&["alice", "doctor-a", "insurer-clerk"]);
    network.run("consent grant --to insurer-clerk --purpose HPAYMT --as alice");
    network
}

/// A new plan that pays all, and has covered `member` for decades.
fn plan(network: &Running, member: &str, rules: &str) {
    let terms = "--hospital HospitalA --share 0 --filing-days 20000";
    network.run(&format!("claim plan {terms} {rules} --out plan.json --as insurer-clerk"));
    network.run(&format!("claim enroll {member} --back 20000 {INSURER}"));
}

/// What the insurer pays of each claim that waits.
fn paid(network: &Running) -> Vec<u64> {
    let decided = network.run(&format!("claim adjudicate {INSURER}"));
    let decisions = decided["decisions"].as_array().unwrap();
    decisions.iter().map(|it| it["totals"]["insurer"].as_u64().unwrap()).collect()
}

fn claim(id: &str, patient: &str, codes: &[&str]) -> Value {
    let codings: Value = codes.iter().map(|code| json!({"system": "s", "code": code})).collect();
    json!({"resourceType": "Claim", "id": id, "patient": {"reference": patient}, "item": [{
        "productOrService": {"coding": codings}, "servicedDate": "2024-03-05",
        "quantity": {"value": 2}, "unitPrice": {"value": 10},
    }]})
}

#[test]
fn of_a_wards_file_a_patient_gets_her_own_sound_claims_once() {
    let network = network();
    plan(&network, "alice", "");
    let (bad, good) = (claim("bad", "Patient/1", &[]), claim("good", "Patient/1", &["a"]));
    network.write(
        "ward.ndjson",
        &format!("\u{feff}{bad}\r\n{good}\r\n{}", claim("his", "Patient/2", &["b"])),
    );
    let submit = format!("claim submit ward.ndjson {HOSPITAL}");
    let said = network.attempt(&submit).unwrap_err();
    assert!(said.contains("claim his in line 3 are of different patients"), "{said}");
    for expected in [vec![2_000], vec![]] {
        let said = network.attempt(&format!("{submit} --only Patient/1")).unwrap_err();
        assert!(said.contains("line 1: claim bad: Claim.item[0] has no code"), "{said}");
        assert_eq!(paid(&network), expected);
    }
}

#[test]
fn a_preauthorization_asks_for_each_code_that_needs_it_and_the_lowest_allowance_is_paid() {
    let network = network();
    plan(&network, "alice", "--authorise s|a=900 --authorise s|b=700");
    let mut file = claim("c", "Patient/1", &["own", "a", "b"]);
    network.write("given.json", &file);
    file["use"] = "preauthorization".into();
    network.write("planned.json", &file);
    network.run(&format!("claim ask planned.json --out asked.json {HOSPITAL}"));
    let answered = network.run(&format!("claim authorise asked.json {INSURER}"));
    assert_eq!(answered["authorisations"].as_array().unwrap().len(), 2);
    network.run(&format!("claim submit given.json --authorised asked.json {HOSPITAL}"));
    assert_eq!(paid(&network), [1_400]);
}

#[test]
fn hl7s_example_claims_are_paid_or_refused_by_the_name_of_a_field() {
    let Some(folder) = testdata::path("fhir-r4-examples") else {
        return testdata::skipped("HL7's example claims");
    };
    let (network, mut taken, mut refused) = (network(), Vec::new(), Vec::new());
    let files = std::fs::read_dir(folder).unwrap().map(Result::unwrap);
    for file in files.filter(|file| file.file_name().as_encoded_bytes().starts_with(b"Claim-")) {
        network.write("claim.json", &std::fs::read_to_string(file.path()).unwrap());
        // Several share a claim number, or a service and its day, so each needs its own member and plan.
        let member = format!("member-{}", taken.len() + refused.len());
        network.run(&format!("identity register {member} --organisation HospitalA --role patient"));
        network.run(&format!("consent grant --to Insurer --purpose HPAYMT --as {member}"));
        plan(&network, &member, "");
        let hospital = HOSPITAL.replace("alice", &member);
        match network.attempt(&format!("claim submit claim.json {hospital}")) {
            Ok(_) => taken.extend(paid(&network)),
            Err(said) => refused.push(said),
        }
    }
    for cause in ["its use is preauthorization", "Claim.payee", "Claim.insurance"] {
        assert!(refused.iter().any(|said| said.contains(cause)), "{cause}: {refused:?}");
    }
    assert_eq!((refused.len(), taken.len(), taken.iter().sum()), (3, 14, 1_530_685), "{refused:?}");
}
