//! Members come, leave, are away and come back.

use std::process::Command;

use super::Hosts;

const ALL: [&str; 3] = ["A", "B", "C"];

#[test]
fn a_latecomer_joins_with_a_file_older_than_the_configuration_and_its_card_is_refused_once_it_has_left()
 {
    let hosts = Hosts::founded(&["A"]);
    hosts.card("B", "B", "");
    let words = hosts.run("B", "org new B --out B.card")["words"].as_str().unwrap().to_owned();
    assert!(hosts.says("A", "org invite B.card --out u.update").contains(&words));
    hosts.carry(&["A"], "");
    hosts.join_all(&["B"], "care.network");
    hosts.run("B", "identity register bob --role patient");
    hosts.run("B", "org leave --out u.update");
    hosts.carry(&["A", "B"], "--force");
    hosts.refuses(
        "A",
        "org invite B.card --out u.update",
        &["CR-JOI-008", "B has left", "--again"],
    );
    hosts.run("A", "org invite B.card --again --out u.update");
}

#[test]
fn without_most_orderers_a_call_says_who_is_missing_and_no_orderer_is_restarted() {
    let hosts = Hosts::founded(&ALL);
    hosts.run("C", "network down --node orderer");
    hosts.refuses("A", "node restart --all", &["an orderer is missing already", "orderer@C"]);
    hosts.refuses("A", "orderer recover orderer --out u.update", &["CR-JOI-011", "has a leader"]);
    hosts.run("B", "network down --node orderer");
    let missing = ["1 of 3 orderers answers, 2 are needed", "orderer@B", "orderer@C"];
    hosts.refuses("A", "identity register alice --role patient", &missing);
}

#[test]
fn a_host_that_comes_back_with_an_old_disk_catches_up_and_does_not_vote() {
    let hosts = Hosts::founded(&ALL);
    hosts.run("C", "network down");
    assert!(
        Command::new("cp")
            .arg("-a")
            .args(["C", "old"].map(|it| hosts.path(it)))
            .status()
            .unwrap()
            .success()
    );
    hosts.run("C", "network up --detach");
    hosts.run("A", "identity register alice --role patient");
    let height = |host| hosts.run(host, "orderer status")["orderers"][0]["height"].clone();
    hosts.until(|| height("C") == height("A"));
    hosts.run("C", "network down");
    hosts.run("old", "network up --detach");
    hosts.until(|| hosts.read("old/logs/orderer.log").contains("must not vote"));
    hosts.run("old", "identity register bob --role patient");
    hosts.until(|| height("old") == height("A"));
}

#[test]
fn an_orderers_certificate_is_renewed_with_the_members_signatures() {
    let hosts = Hosts::founded(&ALL);
    hosts.refuses("C", "cert renew --node orderer", &["--out"]);
    hosts.run("C", "cert renew --node orderer --out u.update");
    hosts.carry(&["C", "A"], "");
    hosts.run("C", "cert renew --node orderer");
    hosts.run("B", "network down");
    hosts
        .until(|| hosts.says("A", "identity register alice --role patient").contains("registered"));
}

#[test]
fn a_chaincode_is_in_force_when_most_members_have_approved_each_for_itself() {
    let hosts = Hosts::founded(&ALL);
    assert_eq!(
        hosts.run("A", "chaincode deploy bench --out d")["missing"],
        serde_json::json!(["B", "C"])
    );
    assert_eq!(hosts.run("C", "chaincode approve d")["in_force"], true);
    assert_eq!(hosts.run("B", "chaincode approve d")["in_force"], true);
}
