//! Long price lists, and member lists without pseudonyms.

use serde_json::json;

use super::{HOSPITAL, network};
use crate::support::Running;

const CODES: u64 = 50_000;

fn submit(network: &Running, number: u64, day: &str) {
    let service =
        json!({"coding": [{"system": "https://codes.example", "code": format!("X{number}")}]});
    let item = json!({"productOrService": service, "servicedDate": day, "net": {"value": 900}});
    let claim = json!({"resourceType": "Claim", "id": format!("{number}-{day}"), "item": [item]});
    network.write("claim.json", &claim.to_string());
    network.run(&format!("claim submit claim.json {HOSPITAL}"));
}

#[test]
fn a_price_list_has_50_000_codes_with_their_dates() {
    let network = network();
    let mut prices = String::from("system,code,allowed,from,until\n");
    for number in 1..=CODES {
        prices += &format!(
            "https://codes.example,X{number},{}.{:02},2024-01-01,2024-12-31\n",
            number / 100,
            number % 100
        );
    }
    network.write("prices.csv", &prices);
    super::plan(&network, "alice", "--fee-schedule prices.csv --unscheduled none");
    network.write("new.csv", &"system,code,allowed\nhttps://codes.example,X7,8.00\n");
    network.run("claim prices new.csv --from 2024-07-01 --plan plan.json --as insurer-clerk");
    for (number, day) in [
        (7, "2024-03-05"),
        (7, "2024-08-05"),
        (CODES, "2024-03-05"),
        (CODES + 1, "2024-03-05"),
        (9, "2025-03-05"),
    ] {
        submit(&network, number, day);
    }
    // The unlisted code is not covered, and the one whose price has ended is held.
    assert_eq!(super::paid(&network), [7, 800, CODES, 0]);
}

#[test]
fn a_listed_member_is_enrolled_after_showing_their_card() {
    let network = network();
    network.run("claim plan --hospital HospitalA --out plan.json --as insurer-clerk");
    let import = |periods: &[&str]| {
        let rows = periods.iter().map(|period| format!("M-1,Alice Example,1961-04-12,{period}\n"));
        network.write(
            "members.csv",
            &format!("member id,name,date of birth,from,until\n{}", String::from_iter(rows)),
        );
        network.run("claim import-members members.csv --plan plan.json --as insurer-clerk")["rowsWithoutAccount"].take()
    };
    let covered = |options: &str| {
        network.run(&format!("claim eligibility alice {options} --plan plan.json --as doctor-a"))["eligibility"]
            ["covered"]
            == true
    };
    assert_eq!(import(&["2024-01-01,2024-12-31"]), json!([2]));
    assert!(!covered("--on 2024-05-01 --member-number M-1 --born 1961-04-12"));
    assert_eq!(import(&["2024-01-01,2024-12-31"]), json!([]));
    assert!(covered("--on 2024-05-01"));
    assert_eq!(import(&["2024-01-01,2024-03-31", "2024-06-01,2024-12-31"]), json!([]));
    assert_eq!(
        ["02", "05", "07"].map(|month| covered(&format!("--on 2024-{month}-01"))),
        [true, false, true]
    );
}
