//! Invitations.

use super::{Hosts, in_one};

/// The command that accepts the invitation of `name`, without waiting for the registrar.
fn invite(hosts: &Hosts, name: &str, more: &str) -> String {
    let invited = hosts
        .run("A", &format!("identity invite {name} --role patient --out {name}.invite {more}"));
    format!("identity accept {name}.invite --timeout 0 --words {}", in_one(&invited["words"]))
}

#[test]
fn an_invitation_serves_once_and_tells_a_third_party_nothing() {
    let hosts = Hosts::founded(&["A"]);
    let (accept, other) = (invite(&hosts, "evelyn", ""), invite(&hosts, "mallory", ""));
    let file: serde_json::Value = serde_json::from_str(&hosts.read("evelyn.invite")).unwrap();
    assert_eq!(Vec::from_iter(file.as_object().unwrap().keys()), ["schema", "sealed"]);
    hosts.refuses(
        "third",
        &other.replace("mallory.invite", "evelyn.invite"),
        &["CR-JOI-001", "do not decrypt"],
    );
    assert!(!hosts.path("third").exists());

    hosts.refuses("laptop", &accept, &["CR-JOI-009", "register --enrolled"]);
    hosts.refuses("third", &accept, &["invitation was used", "tell the person who invited you"]);
    hosts.run("A", "identity register --enrolled");
    assert_eq!(hosts.run("laptop", &accept)["role"], "patient");
    hosts.write("result.txt", "as expected");
    hosts.run("laptop", "record add result.txt --as evelyn");
    hosts.write("long", "twelve or more letters");
    let backup = hosts.run("laptop", "backup create --to b --passphrase-file long");
    hosts.run(
        "",
        &format!(
            "backup restore --from {} --to new --passphrase-file long",
            backup["folder"].as_str().unwrap()
        ),
    );
    assert!(hosts.says("new", "record open --as evelyn").contains("as expected"));
}

#[test]
fn an_invitation_that_has_ended_or_meets_another_ca_enrols_nobody() {
    let hosts = Hosts::founded(&["A"]);
    let (late, misled) = (invite(&hosts, "late", "--hours 0"), invite(&hosts, "misled", ""));
    std::thread::sleep(std::time::Duration::from_secs(1));
    hosts.refuses("late", &late, &["invitation ended", "a new invitation"]);

    let network: serde_json::Value = serde_json::from_str(&hosts.read("A/network.json")).unwrap();
    let nodes = network["nodes"].as_array().unwrap();
    let orderer = nodes.iter().find(|node| node["name"] == "orderer").unwrap();
    let (_, port) = orderer["address"].as_str().unwrap().split_once(':').unwrap();
    hosts.run("A", "network down");
    hosts.run(
        "other",
        &format!("org new A --host 127.0.0.1 --one-machine --first-port {port} --out o.card"),
    );
    hosts.run("other", "network up --detach");
    hosts.refuses("misled", &misled, &["the CA presented a different certificate"]);
}

#[test]
fn a_second_invitation_withdraws_the_first_and_a_name_keeps_its_meaning() {
    let hosts = Hosts::founded(&["A"]);
    hosts.refuses("first", &invite(&hosts, "zed", ""), &["CR-JOI-009"]);
    let second = invite(&hosts, "zed", "");
    assert_eq!(hosts.run("A", "identity register --enrolled")["people"], serde_json::json!([]));
    hosts.refuses("second", &second, &["CR-JOI-009"]);
    assert_eq!(hosts.run("A", "identity register --enrolled")["people"][0]["user"], "zed");
    hosts.refuses("A", &format!("identity know zed {}", "a".repeat(32)), &["refers to"]);
    let early = hosts.run("A", &format!("identity know yan {}", "a".repeat(32)));
    assert_eq!(early["status"], "unregistered");
    hosts.refuses("A", "identity register zed --role patient", &["refers to"]);
}
