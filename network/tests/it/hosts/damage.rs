//! One damaged byte in a database's log neither stops a running node nor makes it forget a write.

use std::fs;
use std::os::unix::fs::FileExt;
use std::path::PathBuf;

use super::Hosts;

/// Flips a bit in the first record of the write-ahead log in `database`. A second call repairs it.
fn flip(hosts: &Hosts, database: &str) {
    let files = fs::read_dir(hosts.path(database)).unwrap().map(|it| it.unwrap().path());
    let is_log = |path: &PathBuf| path.extension().is_some_and(|it| it == "log");
    let log = files.filter(is_log).max().unwrap();
    let file = fs::File::options().read(true).write(true).open(log).unwrap();
    let mut byte = [0];
    file.read_exact_at(&mut byte, 20).unwrap();
    file.write_all_at(&[byte[0] ^ 1], 20).unwrap();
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
        flip(&hosts, database);
        hosts.refuses("A", &format!("node restart {node}"), &damaged);
        hosts.refuses("A", &format!("backup create --node {node} --to backups"), &damaged);
        assert_eq!(pid(), before);
        flip(&hosts, database);
    }

    flip(&hosts, "A/nodes/ca/data");
    hosts.refuses("A", "node restart ca --force", &["CR-CA-002", "is damaged at byte 0"]);
    flip(&hosts, "A/nodes/ca/data");
    hosts.run("A", "network up --detach");
    hosts.run("A", "record open --as nora --out opened.txt");
    assert_eq!(hosts.read("opened.txt"), "a made-up finding");
}
