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
    hosts.run("B", "record add B.card --as bob");
    hosts.run("B", "org leave --out u.update");
    hosts.run("B", "org approve u.update --out early.B");
    hosts.refuses(
        "A",
        "org submit u.update early.B --force",
        &["CR-CFG-004", "move the patients of B"],
    );
    hosts.carry(&["A", "B"], "--force --allow-record-loss");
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
    hosts.refuses("A", "node restart --all", &["an orderer is already down", "orderer@C"]);
    hosts.refuses("A", "orderer recover orderer --out u.update", &["CR-JOI-011", "has a leader"]);
    hosts.run("B", "network down --node orderer");
    let missing = ["1 of 3 orderers answers, 2 are needed", "orderer@B", "orderer@C"];
    hosts.refuses("A", "identity register alice --role patient", &missing);
}

#[test]
fn a_host_that_comes_back_with_an_old_disk_catches_up_and_votes_only_after_its_readmission() {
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
    hosts.until(|| hosts.read("old/logs/orderer.log").contains("epoch=1"));
    hosts.run("B", "network down --node orderer");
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
    hosts.refuses("C", "chaincode approve d --version 7", &["cannot be approved with changes"]);
    assert_eq!(hosts.run("C", "chaincode approve d")["in_force"], true);
    assert_eq!(hosts.run("B", "chaincode approve d")["in_force"], true);
}

#[test]
fn a_latecomer_that_orders_is_told_from_the_others_on_its_machine() {
    let hosts = Hosts::founded(&["B"]);
    hosts.card("A", "A", "--orderer");
    let words = hosts.run("A", "org new A --out A.card")["words"].as_str().unwrap().to_owned();
    let said = hosts.says("B", "org invite A.card --out u.update");
    assert!(said.contains(&words) && !said.contains("another certificate"), "{said}");
}

#[test]
fn orderers_that_were_given_up_for_lost_do_not_order_on_when_they_come_back() {
    let hosts = Hosts::founded(&ALL);
    for host in ["B", "C"] {
        hosts.run(host, "network down --node orderer");
    }
    hosts.until(|| hosts.says("A", "orderer recover orderer --out u.update").contains("update in"));
    hosts.carry(&["A", "B"], "");
    for host in ["B", "C"] {
        hosts.until(|| hosts.says(host, "network show").contains("0 of 1 orderers"));
        hosts.run(host, "network up --detach");
        assert!(
            hosts.read(&format!("{host}/logs/orderer.log")).contains("its old log is put aside")
        );
        assert!(!hosts.path(&format!("{host}/nodes/orderer/data/care")).exists());
    }
    hosts.run("C", "identity register alice --role patient");
}

#[test]
fn a_hosts_backup_shows_no_key_and_a_repeated_restore_removes_nothing_of_others() {
    let hosts = Hosts::founded(&["A"]);
    hosts.write("short", "x");
    hosts.write("long", "twelve or more letters");
    hosts.refuses("A", "backup create --to b --passphrase-file short", &["fewer than 12"]);
    let backup = hosts.run("A", "backup create --to b --passphrase-file long");
    assert!(!backup["manifest"].to_string().contains(".key"), "{backup}");
    std::fs::create_dir_all(hosts.path("new/nodes")).unwrap();
    hosts.write("new/unfinished", "");
    hosts.write("new/notes.txt", "mine");
    hosts.run(
        "",
        &format!(
            "backup restore --from {} --to new --passphrase-file long",
            backup["folder"].as_str().unwrap()
        ),
    );
    let key =
        |host| std::fs::read(hosts.path(host).join("nodes/peer/data/vault/custodian.key")).unwrap();
    assert_eq!((key("new"), hosts.read("new/notes.txt")), (key("A"), "mine".to_owned()));
}

#[test]
fn a_circle_among_hosts_is_joined_by_its_two_members_and_learns_of_no_patient_unasked() {
    let hosts = Hosts::with_cards(&["A", "B"]);
    hosts.card("I", "I", "--kind insurer --user clerk:insurer");
    hosts.draft(&["A", "B", "I"], "--out n");
    hosts.join_all(&["A", "B", "I"], "n");
    let alice = hosts.run("A", "identity register alice --role patient")["subject"]
        .as_str()
        .unwrap()
        .to_owned();
    let plan = "claim plan --hospital A --out plan --as clerk";
    hosts.refuses("I", plan, &["CR-CIR-002", "circle create A"]);
    hosts.refuses("A", "circle create I --out c", &["needs an insurer and a hospital"]);
    hosts.refuses("I", "circle create A --out c --timeout 0", &["CR-JOI-009"]);
    hosts.refuses("B", "circle join c", &["this circle belongs to A and I"]);
    std::thread::scope(|scope| {
        scope.spawn(|| hosts.run("I", "circle create A --out again --timeout 120"));
        assert!(hosts.says("A", "circle join c --timeout 120").contains("this host has no backup"));
    });
    hosts.run("I", plan);
    let enroll = format!("claim enroll {alice} --plan plan --as clerk");
    hosts.refuses("I", &enroll, &["CR-CIR-003", "on the host of A"]);
    hosts.run("A", "circle enter alice --with I");
    hosts.run("I", &enroll);
}

#[test]
fn the_verdict_follows_the_peers_and_the_last_needed_one_is_not_restarted() {
    let hosts = Hosts::founded(&ALL);
    let verdict = || {
        let output = hosts.command("A", "network status -o json").output().unwrap();
        let status: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        ["available", "survives_failure"].map(|it| status["verdict"]["channels"][0][it] == true)
    };
    assert_eq!(verdict(), [true, true]);
    hosts.run("C", "network down --node peer");
    assert_eq!(verdict(), [true, false]);
    hosts.refuses("B", "node restart peer", &["records on care would stop opening", "peer@C"]);
    hosts.run("B", "network down --node peer");
    assert_eq!(verdict(), [false, false]);
    hosts.refuses("A", "network status", &["the key shares at B and C are needed"]);
    hosts.until(|| hosts.read("A/logs/peer.log").contains("records cannot be stored and opened"));
}

#[test]
fn an_orderer_that_a_supervisor_starts_without_its_data_continues_the_chain() {
    let hosts = Hosts::founded(&["A"]);
    hosts.run("A", "network down");
    std::fs::remove_dir_all(hosts.path("A/nodes/orderer/data")).unwrap();
    let line =
        format!("node run orderer --config {}", hosts.path("A/nodes/orderer/node.toml").display());
    let mut orderer = hosts.command("A", &line).spawn().unwrap();
    hosts.until(|| hosts.path("A/nodes/orderer/pid").exists());
    hosts.run("A", "network up --detach");
    hosts.run("A", "identity register alice --role patient");
    orderer.kill().unwrap();
    orderer.wait().unwrap();
}
