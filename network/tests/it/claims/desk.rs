//! What the commands tell a front desk, and a payment run that is repeated.

use serde_json::json;

use super::{HOSPITAL, INSURER, claim, network, paid, plan};

#[test]
fn the_desk_learns_the_copay_of_a_service_and_whether_it_may_claim() {
    let network = network();
    let benefits = "currency = 'USD'\n[in_network]\ncoinsurance = '20%'\n[[category]]\nname = 'Visit'\ncodes = ['cpt|99202-99215']\ncopay = 37\n";
    network.write("benefits.toml", &benefits);
    network.run("claim plan --hospital HospitalA --benefits benefits.toml --out plan.json --as insurer-clerk");
    network.run(&format!("claim enroll alice {INSURER}"));
    let ask = |code: &str| {
        let line =
            format!("claim eligibility alice --service cpt|{code} --plan plan.json --as doctor-a");
        let desk = network.run(&line)["eligibility"]["desk"].take();
        json!([desk["benefits"]["services"][0]["sharing"]["copay"], desk["hasConsent"]])
    };
    assert_eq!([ask("99213"), ask("70551")], [json!([3_700, true]), json!([0, true])]);
    network.run("consent revoke --as alice");
    assert_eq!(ask("99213"), json!([3_700, false]));
}

#[test]
fn a_repeated_payment_run_lists_the_earlier_payment_apart_and_in_its_own_currency() {
    let network = network();
    plan(&network, "alice", "--currency CHF");
    network.write("claim.json", &claim("visit", "Patient/1", &["a"]));
    network.run(&format!("claim submit claim.json {HOSPITAL}"));
    assert_eq!(paid(&network), [2_000]);
    network.run("claim clear --all --as insurer-clerk");
    let [first, again] = [(); 2]
        .map(|()| network.run("claim remit --reference R1 --plan plan.json --as insurer-clerk"));
    assert_eq!(
        [&first["payments"][0]["total"], &first["payments"][0]["currency"]],
        ["2000", "CHF"]
    );
    assert_eq!([&again["payments"], &again["recordedEarlier"]], [&json!([]), &first["payments"]]);
}
