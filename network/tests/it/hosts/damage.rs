//! One damaged byte in a database's log neither stops a running node nor makes it forget a write. A block log is repaired.

use std::fs;
use std::os::unix::fs::FileExt;
use std::path::PathBuf;

use super::Hosts;

/// Flips a bit in the first record of the write-ahead log in `database`. A second call repairs it.
fn flip(hosts: &Hosts, database: &str) {
    flip_at(hosts, database, |_| 20);
}

/// Flips a bit in the newest log file of a directory, at the offset that `place` gives for the file's length.
fn flip_at(hosts: &Hosts, database: &str, place: fn(u64) -> u64) {
    let files = fs::read_dir(hosts.path(database)).unwrap().map(|it| it.unwrap().path());
    let is_log = |path: &PathBuf| path.extension().is_some_and(|it| it == "log");
    let log = files.filter(is_log).max().unwrap();
    let file = fs::File::options().read(true).write(true).open(log).unwrap();
    let (mut byte, offset) = ([0], place(file.metadata().unwrap().len()));
    file.read_exact_at(&mut byte, offset).unwrap();
    file.write_all_at(&[byte[0] ^ 1], offset).unwrap();
}

#[test]
fn a_node_with_a_damaged_database_log_is_not_restarted_backed_up_or_started() {
    let hosts = Hosts::founded(&["A"]);
    hosts.run("A", "identity register nora --role patient");
    hosts.write("note.txt", "a made-up finding");
    hosts.run("A", "record add note.txt --as nora");
    for (node, database) in [
        ("ca", "A/nodes/ca/data"),
        ("peer", "A/nodes/peer/data/vault/wraps"),
        ("peer", "A/nodes/peer/data/ledgers/care/private"),
    ] {
        let pid = || hosts.read(&format!("A/nodes/{node}/pid"));
        let (before, damaged) = (pid(), [database, "is damaged at byte 0"]);
        let is_report = |line: &str| damaged.iter().all(|it| line.contains(it));
        flip(&hosts, database);
        hosts.refuses("A", &format!("node restart {node}"), &damaged);
        hosts.refuses("A", &format!("backup create --node {node} --to backups"), &damaged);
        assert_eq!(pid(), before);
        hosts.until(|| hosts.read(&format!("A/logs/{node}.log")).lines().any(is_report));
        hosts.until(|| hosts.says("A", "network status").contains("that are not repaired"));
        flip(&hosts, database);
    }
    hosts.until(|| !hosts.says("A", "network status").contains("that are not repaired"));

    flip(&hosts, "A/nodes/ca/data");
    hosts.refuses("A", "node restart ca --force", &["CR-CA-002", "is damaged at byte 0"]);
    flip(&hosts, "A/nodes/ca/data");
    hosts.run("A", "network up --detach");
    hosts.run("A", "record open --as nora --out opened.txt");
    assert_eq!(hosts.read("opened.txt"), "a made-up finding");
}

#[test]
fn damaged_block_logs_are_repaired_from_other_hosts_while_running_and_at_a_start() {
    let hosts = Hosts::founded(&["A", "B"]);
    hosts.run("A", "identity register nora --role patient");
    let (pid, damage) = (
        || hosts.read("A/nodes/orderer/pid"),
        |place| {
            flip_at(&hosts, "A/nodes/peer/data/ledgers/care/blocks", place);
            flip_at(&hosts, "A/nodes/orderer/data/care", place);
        },
    );
    let repairs = |node| {
        hosts
            .read(&format!("A/logs/{node}.log"))
            .matches("a damaged block log was repaired")
            .count()
    };
    let await_repairs = |count, user: String| {
        hosts.until(|| [repairs("peer"), repairs("orderer")] == [count; 2]);
        hosts.until(|| {
            hosts
                .says("A", &format!("identity register {user} --role patient"))
                .contains("registered")
        });
    };
    let before = pid();
    damage(|length| length - 200);
    await_repairs(1, "olga".to_owned());
    assert_eq!(pid(), before);

    for (count, place) in [(2, (|length| length * 3 / 4) as fn(u64) -> u64), (3, |_| 100)] {
        hosts.run("A", "network down");
        damage(place);
        hosts.run("A", "network up --detach");
        await_repairs(count, format!("user{count}"));
    }
    fs::remove_file(hosts.path("A/nodes/orderer/data/care/00000000000000000000.log")).unwrap();
    hosts.until(|| repairs("orderer") == 4);
    hosts.until(|| hosts.says("A", "identity register last --role patient").contains("registered"));
    hosts.run("A", "network down");
    hosts.run("A", "ledger verify --node peer");
}

#[test]
fn a_damaged_vault_key_is_registered_anew_so_that_later_writes_stay_safe() {
    let hosts = Hosts::founded(&["A", "B", "C"]);
    ["B", "C", "A"]
        .iter()
        .for_each(|it| drop(hosts.run(it, &format!("identity register nora-{it} --role patient"))));
    hosts.run("C", "network down --node peer");
    hosts.write("C/nodes/peer/data/vault/custodian.key", [7; 32]);
    hosts.run("C", "network up --detach");
    hosts.until(|| hosts.read("C/logs/peer.log").contains("and is registered now"));
    hosts.refuses("C", "network status", &["a key has changed since the last backup"]);
    hosts.write("passphrase", "twelve or more letters");
    hosts.run("C", "backup create --to backups --passphrase-file passphrase");
    assert!(!hosts.says("C", "network status").contains("new key"));

    // While the peer runs, it still has the key.
    hosts.write("C/nodes/peer/data/vault/custodian.key", [8; 32]);
    hosts.until(|| {
        fs::read(hosts.path("C/nodes/peer/data/vault/custodian.key")).unwrap() == [7; 32]
    });

    hosts.run("C", "network down --node peer");
    hosts.write("note.txt", "a made-up finding");
    hosts.run("A", "record add note.txt --as nora-A");
    hosts.run("A", "network down --node peer");
    fs::remove_dir_all(hosts.path("A/nodes/peer/data/vault/wraps")).unwrap();
    ["C", "A"].iter().for_each(|it| drop(hosts.run(it, "network up --detach")));
    hosts.until(|| hosts.says("A", "record open --as nora-A").contains("a made-up finding"));
}

#[test]
fn a_peer_that_has_lost_a_segment_fails_the_verdict_and_is_not_restarted() {
    let hosts = Hosts::founded(&["A"]);
    let segment = "A/nodes/peer/data/ledgers/care/blocks/00000000000000000000.log";
    fs::remove_file(hosts.path(segment)).unwrap();
    hosts.refuses("A", "node restart peer", &["could not start again"]);
    hosts.until(|| hosts.says("A", "network status").contains("that are not repaired: 1, at peer"));
    fs::remove_dir_all(hosts.path("A/nodes/peer/data/vault/wraps")).unwrap();
    hosts.until(|| hosts.says("A", "network status").contains("that are not repaired: 2"));
    fs::remove_dir_all(hosts.path("A/nodes/peer/data/ledgers/care/private")).unwrap();
    hosts.until(|| hosts.says("A", "network status").contains("that are not repaired: 3"));
    fs::remove_dir_all(hosts.path("A/nodes/ca/data")).unwrap();
    hosts.refuses("A", "node restart ca", &["could not start again", "is missing"]);
}

#[test]
fn a_vault_whose_disk_is_gone_or_nearly_full_fails_the_verdict() {
    let hosts = Hosts::founded(&["A"]);
    let contents = hosts.path("A/nodes/peer/data/vault/contents");
    fs::rename(&contents, hosts.path("unmounted")).unwrap();
    fs::create_dir(&contents).unwrap();
    hosts.refuses("A", "network status", &["cannot be stored safely", "cannot write"]);
    assert_eq!(fs::read_dir(&contents).unwrap().count(), 0);
    fs::remove_dir_all(hosts.path("unmounted/incoming")).unwrap();
    fs::rename(hosts.path("unmounted"), &contents).unwrap();
    hosts.run("A", "network status");

    let config = hosts.read("A/nodes/peer/node.toml");
    hosts.write("A/nodes/peer/node.toml", format!("{config}\n[vault]\nfree_mib = 4000000000\n"));
    hosts.run("A", "node restart peer");
    hosts.refuses("A", "network status", &["cannot be stored safely", "disk is nearly full"]);
}

#[test]
fn orderers_that_have_lost_their_votes_are_no_quorum_for_another_host() {
    let hosts = Hosts::founded(&["A", "B", "C"]);
    hosts.run("A", "identity register nora --role patient");
    let pins = || hosts.read("C/nodes/orderer/data/care/pins.json");
    hosts.until(|| pins().matches("incarnation").count() == 2);
    for host in ["A", "B"] {
        hosts.run(host, "network down --node orderer");
        fs::remove_file(hosts.path(&format!("{host}/nodes/orderer/data/care/incarnation")))
            .unwrap();
    }
    for host in ["A", "B"] {
        hosts.run(host, "network up --detach");
        hosts.until(|| hosts.says(host, "network status").contains("without a vote"));
    }
    hosts.refuses(
        "C",
        "network status",
        &["records on care cannot be used", "too few of its orderers"],
    );
}
