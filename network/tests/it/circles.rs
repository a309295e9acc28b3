//! Claims in the circle of insurer and hospital, and on a channel of all.

use serde_json::{Value, json};

use crate::support::Running;

mod linked;
mod status;

const CLERK: &str = "--plan plan.json --books books.json --as insurer-clerk";

/// Alice of HospitalA is a member of a plan with these terms, and consents; `place` says where.
fn insured(terms: &str, place: &str) -> Running {
    let network = Running::with_people(&["alice", "doctor-a", "doctor-b", "insurer-clerk"]);
    for line in [
        "money begin --out m --as registrar-a",
        "money agree m --as registrar-b",
        "money issue 100000 --to insurer-clerk --out m --as registrar-a",
        "money agree m --as registrar-b",
        &format!(
            "claim plan --hospital HospitalA --share 0 --filing-days 20000 {terms} {place} --out plan.json --as insurer-clerk"
        ),
    ] {
        network.run(line);
    }
    enrol(&network, "alice", place);
    network
}

fn enrol(network: &Running, patient: &str, place: &str) {
    network
        .run(&format!("claim enroll {patient} --back 20000 --plan plan.json --as insurer-clerk"));
    network
        .run(&format!("consent grant --to insurer-clerk --purpose HPAYMT {place} --as {patient}"));
}

/// The command that hands in a claim for 30.00.
fn submit(network: &Running, code: &str, patient: &str, doctor: &str) -> String {
    let service = json!({"coding": [{"system": "s", "code": code}]});
    let item =
        json!({"productOrService": service, "servicedDate": "2024-03-05", "net": {"value": 30}});
    network.write("claim.json", &json!({"resourceType": "Claim", "id": code, "item": [item]}));
    format!("claim submit claim.json --patient {patient} --plan plan.json --as {doctor}")
}

fn decided(network: &Running, more: &str) -> Value {
    network.run(&format!("claim adjudicate {CLERK} {more}"))["decisions"][0]["totals"]["insurer"]
        .clone()
}

fn circle(network: &Running) -> String {
    network.run("circle list")["circles"][0]["channel"].as_str().unwrap().to_owned()
}

fn height(network: &Running) -> Value {
    let status = network.run("network status");
    let peer =
        status["nodes"].as_array().unwrap().iter().find(|node| node["name"] == "research").unwrap();
    assert_eq!(Vec::from_iter(peer["channels"].as_object().unwrap().keys()), ["care"]);
    peer["channels"]["care"]["height"].clone()
}

#[track_caller]
fn refused(network: &Running, line: &str, expected: &str) {
    let said = network.attempt(line).unwrap_err();
    assert!(said.contains(expected), "{line}: {said}");
}

#[test]
fn a_claim_in_a_circle_leaves_no_block_on_the_channel_and_lists_have_it_all_the_same() {
    let network = insured("", "");
    network.run("money move 5000 --with HospitalA --as insurer-clerk");
    let before = height(&network);
    let record =
        network.run(&submit(&network, "a", "alice", "doctor-a"))["claims"][0]["record"].clone();
    assert_eq!(decided(&network, ""), 3_000);
    network.run("claim clear --as insurer-clerk");
    network.run(&format!("claim remit {CLERK}"));
    assert_eq!(height(&network), before);

    let balance = |who| network.run(&format!("money balance --as {who}"))["balance"].clone();
    assert_eq!(
        balance("doctor-a"),
        json!({"currency": "CARE", "amount": "3000", "inCircles": "3000"})
    );
    assert_eq!(balance("insurer-clerk")["amount"], "97000");
    assert_eq!(network.run("claim list --as alice")["claims"][0]["record"], record);
    assert_eq!(network.run("record list --as alice")["records"][0]["id"], record);
    assert!(network.run("audit list --as alice").to_string().contains("HPAYMT"));

    network.run("audit prove --out proof --as alice");
    network.run("audit verify proof");
    assert_eq!(network.run("consent export --as alice")["entry"].as_array().unwrap().len(), 1);

    let record = record.as_str().unwrap();
    for line in
        ["key rotate", "key rotate", &format!("record open {record} --out r"), "consent revoke"]
    {
        network.run(&format!("{line} --as alice"));
    }
    refused(&network, &format!("record open {record} --as insurer-clerk"), "CR-VLT-031");
    assert_eq!(
        network.run(&format!("record erase {record} --as alice"))["receipts"]
            .as_array()
            .unwrap()
            .len(),
        2
    );

    // No claim leads to this record once it is erased.
    let added = network.run(&format!("record add claim.json -C {} --as alice", circle(&network)));
    let erase = format!("record erase {} --as alice", added["record"]["id"].as_str().unwrap());
    assert_eq!(network.run(&erase)["tombstone"], network.run(&erase)["tombstone"]);
}

#[test]
fn outside_a_circle_a_claim_goes_to_no_third_unless_one_is_named() {
    let network = insured("", "--no-circle");
    let line = submit(&network, "a", "alice", "doctor-a");
    refused(&network, &line, "CR-CIR-001");
    network.run(&format!("{line} --witness Research"));
    let before = height(&network);
    refused(&network, &format!("claim adjudicate {CLERK}"), "--witness");
    // The claim was opened; nothing invalid has followed that.
    assert_eq!(height(&network), before.as_u64().unwrap() + 1);
    assert_eq!(decided(&network, "--witness Research"), 3_000);
    network.run("claim clear --as insurer-clerk");
    assert_eq!(
        network.run(&format!("claim remit {CLERK} --witness Research"))["payments"][0]["total"],
        "3000"
    );
    assert_eq!(network.run("circle list")["circles"], json!([]));

    network.run("network down --node insurer");
    network.run(&format!(
        "{} --witness Research,HospitalB",
        submit(&network, "b", "alice", "doctor-a")
    ));
}

#[test]
fn what_a_member_has_paid_at_another_hospital_is_not_counted_twice_when_she_signs_it() {
    let network = insured("--hospital HospitalB --deductible 7000", "");
    network.run("identity register alice-b --organisation HospitalB --role patient");
    enrol(&network, "alice-b", "");
    network.run(&submit(&network, "a", "alice", "doctor-a"));
    assert_eq!(decided(&network, ""), 0);
    network.run(&format!("claim carry alice alice-b --year 2024 --out sums.json {CLERK}"));
    network.run(&submit(&network, "b", "alice-b", "doctor-b"));
    assert_eq!(decided(&network, ""), 0);

    let sums = std::fs::read_to_string(network.path("sums.json")).unwrap();
    network.write("more.json", &sums.replace("3000", "7000"));
    refused(&network, "claim sign more.json --as alice-b", "other sums");
    network.run("claim sign sums.json --as alice-b");
    network.run(&submit(&network, "c", "alice-b", "doctor-b"));
    assert_eq!(decided(&network, ""), 2_000);

    std::fs::remove_file(network.path("books.json")).unwrap();
    network.run("claim clear --all --as insurer-clerk");
    network.run(&format!("claim remit {CLERK}"));
    assert_eq!(network.run("money balance --as doctor-b")["balance"]["amount"], "2000");
}

#[test]
fn a_claim_on_the_wrong_channel_at_a_hospital_without_a_circle_or_with_a_member_away_leaves_nothing()
 {
    let network = insured("", "");
    refused(
        &network,
        &submit(&network, "a", "alice", "doctor-b"),
        "has no circle with HospitalBMSP",
    );
    let other = network.run("circle create HospitalB")["circles"][0]["channel"]
        .as_str()
        .unwrap()
        .to_owned();
    network.run("circle enter insurer-clerk --with HospitalB");
    refused(&network, &format!("claim adjudicate {CLERK} -C {other}"), "is not on channel");
    let line = submit(&network, "a", "alice", "doctor-a");
    network.run("network down --node insurer");
    refused(&network, &line, "insurer");
    assert_eq!(network.run("record list --as alice")["records"], json!([]));
    network.run("network up --detach");
    assert!((0..20).any(|_| network.attempt(&line).is_ok()));
}

#[test]
fn two_that_make_a_circle_at_once_make_one_which_outsiders_neither_guess_nor_read() {
    let network = Running::with_people(&["researcher"]);
    let made = std::thread::scope(|scope| {
        [(); 2]
            .map(|()| scope.spawn(|| network.run("circle create HospitalA")))
            .map(|it| it.join().unwrap())
    });
    assert_eq!((&made[0], &made[1]), (&network.run("circle list"), &made[0]));
    let name = circle(&network);
    assert_eq!(name.strip_prefix("care-circle-").unwrap().len(), 32);
    refused(
        &network,
        &format!("tx evaluate health identity:Me -C {name} --node insurer --as researcher"),
        "access denied",
    );
    refused(&network, "circle create Research", "needs an insurer and a hospital");
}

#[test]
fn there_is_no_circle_with_an_organisation_that_has_left() {
    let network = Running::up("demo.toml");
    network.run("org suspend HospitalB --as Admin@HospitalA --out u");
    for member in ["Insurer", "Research"] {
        network.run(&format!("org approve u --as Admin@{member} --out {member}"));
    }
    network.run("org submit u Insurer Research --as Admin@HospitalA");
    refused(
        &network,
        "circle create HospitalB",
        "HospitalB is not a member of channel care, or has left it",
    );
}

#[test]
fn a_note_that_was_written_and_not_taken_in_counts_in_the_balance_and_is_good_once() {
    let network = insured("", "");
    let circle = circle(&network);
    let call = |verb, channel: &str, call: &str| {
        format!("tx {verb} health {call} -C {channel} --as insurer-clerk")
    };
    let next = network.run(&call("evaluate", &circle, "token:NextNote")).to_string();
    let id = next
        .split(|it: char| !it.is_ascii_hexdigit())
        .find(|it| it.len() == 32 && !circle.contains(it))
        .unwrap();
    network.run(&call("submit", "care", &format!("token:WriteNote {id} 700")));
    refused(&network, &call("submit", "care", "token:RedeemNote"), "no such note");
    assert_eq!(network.run("money balance --as insurer-clerk")["balance"]["amount"], "100000");
    for amount in [700, 50] {
        network.run(&format!("money move {amount} --with HospitalA --as insurer-clerk"));
    }
    refused(&network, &call("submit", &circle, "token:RedeemNote"), "no such note");
    let balance = network.run("money balance --as insurer-clerk");
    assert_eq!(
        balance["balance"],
        json!({"currency": "CARE", "amount": "100000", "inCircles": "750"})
    );
}

#[test]
fn a_deductible_that_two_circles_have_taken_is_given_back_in_one() {
    let network = insured("--hospital HospitalB --deductible 1000", "");
    network.run("identity register alice-b --organisation HospitalB --role patient");
    enrol(&network, "alice-b", "");
    let visits = [("alice", "doctor-a", 2_000), ("alice-b", "doctor-b", 3_000)];
    for (patient, doctor, _) in visits {
        network.run(&submit(&network, patient, patient, doctor));
        assert_eq!(decided(&network, ""), 2_000);
    }
    network.run(&format!("claim carry alice alice-b --year 2024 --out sums.json {CLERK}"));
    // The claim that is decided again first gets the deductible back.
    for (patient, _, paid) in visits.into_iter().rev() {
        network.run(&format!("claim sign sums.json --as {patient}"));
        network.run(&format!("claim appeal --because sums.json --as {patient}"));
        assert_eq!(decided(&network, ""), paid);
    }
}

#[test]
fn a_circle_knows_of_earlier_revocations_takes_requests_for_consent_and_follows_the_channels_orderers()
 {
    let network = Running::with_people(&["alice", "doctor-a", "insurer-clerk"]);
    network.run("cert revoke --user doctor-a");
    let before = height(&network);
    network.run("consent request --of alice --as insurer-clerk");
    network.run("consent approve --as alice");
    assert_eq!(height(&network), before);
    let circle = circle(&network);
    refused(
        &network,
        &format!("tx evaluate health identity:Me -C {circle} --as doctor-a"),
        "access denied",
    );
    network.run("orderer replace orderer1 --with orderer4");
    assert_eq!(
        network.run("circle list")["circles"][0]["orderers"],
        json!(["orderer2", "orderer3", "orderer4"])
    );
}
