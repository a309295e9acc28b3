//! One member's year by command: corrections after payment, a second clerk, and changes of cover.

use serde_json::{Value, json};

use crate::support::Running;

const CLERK: &str = "--plan plan.json --as insurer-clerk";
const SUCCESSOR: &str = "--plan copy.json --as successor";
/// The hospital's copy of the plan file is older than the enrolment.
const BILLER: &str = "--plan copy.json --as doctor-a";

#[test]
fn payments_follow_every_correction_of_claims_and_cover() {
    let network = Running::with_people(&["alice", "doctor-a", "insurer-clerk"]);
    enrol(&network);
    correct_a_paid_claim(&network);
    pend_and_deny_after_a_renewal(&network);
    terminate_in_the_past(&network);
}

/// The plan pays 80 percent after a deductible of 100.00.
fn enrol(network: &Running) {
    let terms = "--currency USD --deductible 10000 --filing-days 20000";
    network.run(&format!(
        "claim plan --hospital HospitalA {terms} --out plan.json --as insurer-clerk"
    ));
    std::fs::copy(network.path("plan.json"), network.path("copy.json")).unwrap();
    network.run("identity register successor --organisation Insurer --role insurer");
    network.run("consent grant --to Insurer --purpose HPAYMT --as alice");

    let rows = "Members 2024\npatient;from;until\nnobody;01.01.2024;30.06.2024\nalice;01.01.2024;30.06.2024\n";
    network.write("members.csv", &rows);
    let error = network.attempt(&format!("claim import-members members.csv {CLERK}")).unwrap_err();
    let error: Value = serde_json::from_str(&error).unwrap();
    assert_eq!([&error["place"], &error["effect"]], ["row 3", "partial"]);
    let overlap = format!("claim enroll alice --from 2024-06-30 --until 2024-12-31 {SUCCESSOR}");
    assert!(network.attempt(&overlap).unwrap_err().contains("overlap"));
}

fn correct_a_paid_claim(network: &Running) {
    assert_eq!(submit(network, "=A1", "2024-03-05", 600), "created");
    let preview = network.run(&format!("claim adjudicate --dry-run {CLERK}"));
    assert_eq!(preview["decisions"][0]["totals"]["insurer"], 40_000);
    assert_eq!(deductible_left(network), 10_000);
    assert_eq!(settle(network, CLERK), json!({"total": "40000", "offset": 0, "owed": 0}));

    assert_eq!(submit(network, "=A1", "2024-03-05", 200), "replaced");
    assert_eq!(submit(network, "=A1", "2024-03-05", 600), "superseded");
    assert_eq!(settle(network, SUCCESSOR), json!({"total": "0", "offset": 0, "owed": 32_000}));
    let shown = &network.run("claim show =A1 --as alice")["explanation"];
    assert_eq!([&shown["totals"]["insurer"], &shown["totals"]["patient"]], [8_000, 12_000]);

    network.run(&format!("claim remittance --csv advice.csv {BILLER}"));
    let advice = std::fs::read_to_string(network.path("advice.csv")).unwrap();
    assert!(advice.contains("'=A1") && advice.contains("-320.00"), "{advice}");
}

fn pend_and_deny_after_a_renewal(network: &Running) {
    network.run(&format!("claim renew alice --until 2024-12-31 {CLERK}"));
    submit(network, "B", "2024-09-01", 500);
    network.run("consent grant --to insurer-clerk --purpose HPAYMT --as alice");
    network.run("consent revoke --from Insurer --as alice");
    let shown = network.run(&format!("claim show B {CLERK}"));
    assert_eq!(shown["services"], json!([]), "the clerk can no longer open the codes");
    network.run(&format!("claim pend B --reason report {CLERK}"));
    assert_eq!(network.run(&format!("claim adjudicate {CLERK}"))["decisions"], json!([]));
    network.run(&format!("claim reopen B {CLERK}"));
    assert_eq!(settle(network, SUCCESSOR), json!({"total": "8000", "offset": 32_000, "owed": 0}));

    assert_eq!(deductible_left(network), 0);
    network.run(&format!("claim deny =A1 --reason accident {CLERK}"));
    assert_eq!(deductible_left(network), 10_000);
    assert_eq!(overpayments(network)[0]["amount"], 8_000);
}

/// Nothing is due any more, so the hospital owes all 480.00 that it received.
fn terminate_in_the_past(network: &Running) {
    network.run(&format!("claim terminate alice --last-day 2024-08-31 {CLERK}"));
    assert_eq!(settle(network, CLERK), json!({"total": "0", "offset": 0, "owed": 48_000}));
    let shown = network.run(&format!("claim show B {BILLER}"));
    assert_eq!(shown["explanation"]["lines"][0]["reasons"], json!(["noCoverage"]));
    network.run(&format!("claim refund 48000 --payee doctor-a --reference R2 {CLERK}"));
    assert_eq!(overpayments(network), json!([]));
}

/// Returns the effect.
fn submit(network: &Running, number: &str, day: &str, dollars: u32) -> Value {
    let service = json!({"coding": [{"system": "s", "code": "visit"}]});
    let item = json!({"productOrService": service, "servicedDate": day, "net": {"value": dollars}});
    let claim = json!({"resourceType": "Claim", "identifier": [{"value": number}], "item": [item]});
    network.write("claim.json", &claim);
    let submitted = network.run(&format!("claim submit claim.json --patient alice {BILLER}"));
    submitted["claims"][0]["effect"].clone()
}

/// Decides and pays all claims, which must make one remittance.
fn settle(network: &Running, clerk: &str) -> Value {
    network.run(&format!("claim adjudicate {clerk}"));
    network.run(&format!("claim clear --all {clerk}"));
    let paid = network.run(&format!("claim remit --reference R1 {clerk}"));
    let [one] = &paid["payments"].as_array().unwrap()[..] else { panic!("{paid}") };
    json!({"total": one["total"], "offset": one["offset"], "owed": one["carriedForward"]})
}

fn deductible_left(network: &Running) -> Value {
    let answer = network.run(&format!("claim eligibility alice --on 2024-03-05 {BILLER}"));
    answer["eligibility"]["deductibleLeft"].clone()
}

fn overpayments(network: &Running) -> Value {
    network.run(&format!("claim overpayments {BILLER}"))["overpayments"].clone()
}
