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
    refund_once(&network);
    change_ended_cover(&network);
    explain_refused_and_ignored_claims(&network);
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

    let listed = network.run("record list --as insurer-clerk");
    let original = listed["records"][0]["id"].as_str().unwrap();
    assert_eq!(submit(network, "=A1", "2024-03-05", 200), "replaced");
    network.run(&format!("record open {original} --out original --as insurer-clerk"));
    assert_eq!(submit(network, "=A1", "2024-03-05", 600), "superseded");
    assert_says(network, &submit_for("alice"), "--replaces");
    assert_eq!(settle(network, SUCCESSOR), json!({"total": "0", "offset": 0, "owed": 32_000}));
    let shown = &network.run("claim show =A1 --as alice")["explanation"];
    assert_eq!([&shown["totals"]["insurer"], &shown["totals"]["patient"]], [8_000, 12_000]);
    assert_eq!(network.run("claim list --as doctor-a")["claims"][0]["payment"], "remitted");
    assert_says(network, &format!("claim show =A1 {BILLER}"), "still owed");
    assert_says(network, "claim overpayments --as doctor-a", "320.00 USD");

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
}

fn refund_once(network: &Running) {
    let refund = format!("claim refund 24000 --payee doctor-a {CLERK}");
    assert_refused(network, &refund, "--reference");
    network.run(&format!("{refund} --reference R2"));
    assert_refused(network, &format!("{refund} --reference R2"), "already recorded");
    let left = &overpayments(network)[0];
    assert_eq!(json!([left["amount"], left["currency"]]), json!([24_000, "USD"]));
    network.run(&format!("{refund} --reference R3"));
    assert_eq!(overpayments(network), json!([]));
}

fn change_ended_cover(network: &Running) {
    let terminate = format!("claim terminate alice --last-day 2024-10-31 {CLERK}");
    assert_says(network, &terminate, "no cover after 2024-08-31");
    let adjust = format!("claim adjust alice --deductible 2500 --out-of-pocket 2500 {CLERK}");
    assert_refused(network, &adjust, "--on");
    assert_says(network, &format!("{adjust} --on 2024-12-01"), "the adjustment is saved");
    assert_eq!(deductible_left(network), 7_500);
}

fn explain_refused_and_ignored_claims(network: &Running) {
    network.run("consent grant --to Insurer --purpose HPAYMT --as alice");
    let (alice, mut wrong) = (submit_for("alice"), claim("C", "2024-04-01", 50));
    wrong["total"] = json!({"value": 70});
    network.write("claim.json", &wrong);
    assert_refused(network, &alice, "claim C");
    assert_refused(network, &alice, "total of 70.00, but the sum of its items is 50.00");

    network.write("claim.json", &claim("C", "2024-04-01", 50));
    let filed = network.run(&alice);
    let id = filed["claims"][0]["id"].as_str().unwrap();
    network.write("claim.json", &claim("D", "2024-04-01", 50));
    assert_refused(network, &alice, &format!("line 1 on claim {id}"));

    network.run(&format!("claim void C --reason mistake {BILLER}"));
    assert_eq!(submit(network, "C", "2024-04-01", 50), "voided");
    assert_says(network, &alice, "use a new claim number");
    assert_eq!(submit(network, "D", "2024-04-01", 50), "created");

    network.run("identity register other --organisation HospitalA --role patient");
    network.run("consent grant --to Insurer --purpose HPAYMT --as other");
    network.run(&format!("claim enroll other --from 2024-01-01 {CLERK}"));
    assert_says(network, &submit_for("other"), "has the number of another member's claim");
    let ask = format!("claim ask s|scan --patient other --out request.json {BILLER}");
    assert_says(network, &ask, "any number of units");
}

/// The command succeeds, and prints `expected` as text or as a warning.
fn assert_says(network: &Running, line: &str, expected: &str) {
    let mut command = network.program(carecord_harness::binary());
    let output = command.args(line.split_whitespace()).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(output.status.success() && text.contains(expected), "{line}: {text}");
}

fn assert_refused(network: &Running, line: &str, expected: &str) {
    let error = network.attempt(line).unwrap_err();
    assert!(error.contains(expected), "{line}: {error}");
}

fn submit_for(patient: &str) -> String {
    format!("claim submit claim.json --patient {patient} {BILLER}")
}

fn claim(number: &str, day: &str, dollars: u32) -> Value {
    let service = json!({"coding": [{"system": "s", "code": "visit"}]});
    let item = json!({"productOrService": service, "servicedDate": day, "net": {"value": dollars}});
    json!({"resourceType": "Claim", "identifier": [{"value": number}], "item": [item]})
}

/// Returns the effect.
fn submit(network: &Running, number: &str, day: &str, dollars: u32) -> Value {
    network.write("claim.json", &claim(number, day, dollars));
    network.run(&submit_for("alice"))["claims"][0]["effect"].clone()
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
