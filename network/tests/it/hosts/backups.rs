//! What a host's backup contains, what it refuses, and what a restored host waits for.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Stdio;

use carecord::certificates::Certificate;
use carecord::clock::now_unix_s;
use carecord_harness::clock;
use rustix::process::{Pid, Signal, kill_process};

use super::Hosts;

const CREATE: &str = "backup create --to backups --passphrase-file passphrase";
const VAULT: &str = "A/nodes/peer/data/vault";
/// The beginnings of the paths that a restore does not bring back. Add to it only what is safe to lose.
const NOT_RESTORED: [&str; 6] = [
    "logs/",
    // It is written after the backup, and anew by the restore.
    "last-backup",
    "nodes/peer/data/ledgers/care/state/",
    // With these, a restored orderer would pass for one that remembers its votes.
    "nodes/orderer/data/care/incarnation",
    "nodes/orderer/data/care/pins.json",
    "nodes/orderer/data/care/new-data",
];
/// The databases that are copied row by row. One outside a node's data would be copied inconsistently.
const DATABASES: [&str; 3] =
    ["nodes/ca/data/", "nodes/peer/data/ledgers/care/private/", "nodes/peer/data/vault/wraps/"];

fn files(root: &Path) -> BTreeSet<String> {
    let (mut found, mut open) = (BTreeSet::new(), vec![root.to_owned()]);
    while let Some(path) = open.pop() {
        match fs::read_dir(&path) {
            Ok(entries) => open.extend(entries.map(|it| it.unwrap().path())),
            Err(_) => found.extend([path.strip_prefix(root).unwrap().display().to_string()]),
        }
    }
    found
}

/// Backs A up, and returns the command that restores it to `to`.
fn back_up(hosts: &Hosts, to: &str) -> String {
    hosts.write("passphrase", "twelve or more characters");
    let backup = hosts.run("A", CREATE);
    format!(
        "backup restore --from {} --to {to} --passphrase-file passphrase",
        backup["folder"].as_str().unwrap()
    )
}

/// A stopped host that has used each of its components.
fn used_host() -> Hosts {
    let hosts = Hosts::founded(&["A"]);
    fs::create_dir(hosts.path("ehr")).unwrap();
    hosts.write("ehr/all.ndjson", r#"{"resourceType": "Patient", "id": "7"}"#);
    hosts.write("patients.csv", "nora,Patient/7");
    for line in [
        "identity register nora --role patient",
        "identity register bridge --role practitioner",
        "consent allow-writing A --as nora",
        "portal add A",
        "sync ehr --patients patients.csv --once --as bridge",
        "network down",
    ] {
        hosts.run("A", line);
    }
    hosts
}

#[test]
fn every_file_that_a_host_writes_is_restored_or_known_to_be_disposable() {
    let hosts = used_host();
    fs::create_dir(hosts.path("A/new-component")).unwrap();
    // Large enough for a second encrypted file.
    hosts.write("A/new-component/.data", vec![7; 33 << 20]);
    fs::rename(hosts.path(VAULT), hosts.path("volume")).unwrap();
    symlink(hosts.path("volume"), hosts.path(VAULT)).unwrap();
    hosts.run("", &back_up(&hosts, "new"));

    let (old, new) = (hosts.path("A"), hosts.path("new"));
    let mut unknown = files(&old);
    unknown.retain(|name| {
        let is_listed = NOT_RESTORED.iter().chain(&DATABASES).any(|it| name.starts_with(it));
        let (before, after) = (fs::read(old.join(name)).unwrap(), fs::read(new.join(name)));
        // A log is cut at its last synced record.
        let is_kept = after.is_ok_and(|after| {
            after == before
                || (name.ends_with(".log") && !after.is_empty() && before.starts_with(&after))
        });
        let is_recreated = name.ends_with("/LOCK") || name.ends_with("/synced");
        !is_listed && !is_recreated && (name.ends_with("/CURRENT") || !is_kept)
    });
    assert!(unknown.is_empty(), "the backup does not know these files: {unknown:#?}");
    assert!(DATABASES.iter().all(|it| new.join(it).join("CURRENT").exists()));
}

#[test]
fn missing_or_damaged_data_is_refused_and_a_node_backup_has_no_key_unasked() {
    let hosts = used_host();
    hosts.write("passphrase", "twelve or more characters");
    let contents = format!("{VAULT}/contents");
    let nodes = ["A/nodes/peer/data", "A/nodes/orderer/data", "A/nodes/ca/data"];
    for volume in nodes.into_iter().chain([
        "A/nodes/peer/data/ledgers",
        VAULT,
        &contents,
        "A/portals",
        "A/sync/EHR",
    ]) {
        let (path, away) = (hosts.path(volume), hosts.path("away"));
        fs::rename(&path, &away).unwrap();
        symlink(hosts.path("unmounted"), &path).unwrap();
        hosts.refuses("A", CREATE, &["CR-SNP-009", volume, "is missing"]);
        fs::remove_file(&path).unwrap();
        fs::create_dir(&path).unwrap();
        hosts.refuses("A", CREATE, &["CR-SNP-009", volume, "is missing"]);
        fs::rename(&away, &path).unwrap();
    }

    let has_key = |options: &str| {
        let backup = hosts.run("A", &format!("backup create --node peer {options}"));
        backup.to_string().contains("custodian.key")
    };
    assert!(!has_key("--to without") && has_key("--to with --with-keys"));

    let record =
        files(&hosts.path(&contents)).into_iter().find(|it| !it.ends_with(".tree")).unwrap();
    hosts.write(&format!("{contents}/{record}"), "damaged");
    hosts.refuses("A", CREATE, &["incomplete", "damaged or missing: 1"]);
    let kept = files(&hosts.path("backups"));
    assert!(!kept.is_empty() && !kept.iter().any(|it| it.ends_with(&record)), "{kept:?}");
}

#[test]
fn an_interrupted_backup_leaves_nothing_and_the_next_removes_a_killed_one() {
    let hosts = Hosts::founded(&["A"]);
    hosts.write("passphrase", "twelve or more characters");
    // The file is sparse, and takes far longer to encrypt than a signal takes to arrive.
    fs::File::create(hosts.path("A/large")).unwrap().set_len(64 << 30).unwrap();
    let entries = || fs::read_dir(hosts.path("backups")).map_or(0, Iterator::count);
    for (signal, left) in [(Signal::TERM, 0), (Signal::KILL, 1)] {
        let mut backup = hosts.command("A", CREATE).stderr(Stdio::null()).spawn().unwrap();
        hosts.until(|| entries() == 1);
        kill_process(Pid::from_child(&backup), signal).unwrap();
        assert!(!backup.wait().unwrap().success());
        assert_eq!(entries(), left, "after {signal:?}");
    }
    assert!(hosts.says("", "backup list --in backups").contains("an interrupted backup"));

    fs::remove_file(hosts.path("A/large")).unwrap();
    let backup = hosts.run("A", CREATE);
    assert!(entries() == 1 && Path::new(backup["folder"].as_str().unwrap()).is_dir());
}

#[test]
fn a_backup_that_lacks_a_record_fails_and_can_still_be_restored() {
    let hosts = Hosts::founded(&["A"]);
    hosts.write("passphrase", "twelve or more characters");
    hosts.run("A", "identity register nora --role patient");
    hosts.write("note.txt", "a made-up finding");
    let added = hosts.run("A", "record add note.txt --as nora");
    let (contents, cid) = (hosts.path(VAULT).join("contents"), &added["record"]["cid"]);
    let record = files(&contents).into_iter().find(|it| it.ends_with(cid.as_str().unwrap()));
    fs::remove_file(contents.join(record.unwrap())).unwrap();

    let incomplete = ["CR-SNP-007", "this backup is incomplete", "damaged or missing: 1"];
    hosts.refuses("A", CREATE, &incomplete);
    let listed = hosts.run("", "backup list --in backups");
    let folder = listed["backups"][0]["folder"].as_str().unwrap();
    hosts.refuses("", &format!("backup verify {folder}"), &incomplete);
    hosts.run("", &format!("backup restore --from {folder} --to new --passphrase-file passphrase"));
    assert!(!hosts.path("new/last-backup").exists());

    // A stopped vault's own database lists the record. After the loss of that database, only the ledger does.
    hosts.run("A", "network down");
    hosts.refuses("A", &CREATE.replace("backups", "stopped"), &incomplete);
    fs::remove_dir_all(hosts.path(VAULT).join("wraps")).unwrap();
    hosts.run("A", "network up --detach");
    hosts.refuses("A", &CREATE.replace("backups", "lost"), &incomplete);
    hosts.refuses("A", "vault verify", &["missing"]);
}

#[test]
fn a_restored_host_with_the_only_orderer_waits_for_the_others_and_continues_their_chain() {
    let hosts = Hosts::with_cards(&["A"]);
    hosts.card("B", "B", "");
    hosts.draft(&["A", "B"], "--out care.network");
    hosts.join_all(&["A", "B"], "care.network");
    hosts.run("A", "identity register nora --role patient");
    let restore = back_up(&hosts, "A");
    hosts.run("B", "identity register bea --role patient");
    let restore_alone = || {
        hosts.run("A", "network down");
        hosts.run("B", "network down");
        fs::remove_dir_all(hosts.path("A")).unwrap();
        hosts.run("", &restore);
    };

    restore_alone();
    hosts.refuses("A", "network up --detach --timeout 0", &["not healthy"]);
    hosts.until(|| hosts.read("A/logs/peer.log").contains("peer@B does not answer"));
    hosts.refuses("A", "chaincode query health identity:Me --as nora", &["catching up"]);
    hosts.refuses("A", "identity list --ca A", &["CR-CA-"]);
    hosts.run("B", "network up --detach");
    hosts.until(|| !hosts.path("A/nodes/ca/restored.json").exists());
    hosts.run("B", "record add passphrase --as bea");

    restore_alone();
    hosts.run("A", "backup resume");
    hosts.run("A", "network up --detach");
    hosts.run("A", "chaincode query health identity:Me --as nora");

    // A orders a block in the place of one that only B has. B's chain stays the longer one.
    hosts.run("A", "cert revoke --user nora");
    hosts.run("B", "network up --detach");
    hosts.refuses("A", "network status", &["peer@B: its block", "a fork"]);
}

#[test]
fn every_network_up_warns_until_the_restored_vault_is_complete() {
    let hosts = Hosts::with_cards(&["A"]);
    hosts.card("B", "B", "");
    hosts.draft(&["A", "B"], "--out care.network");
    hosts.join_all(&["A", "B"], "care.network");
    hosts.run("A", "identity register nora --role patient");
    hosts.run("A", "record add A.card --as nora");
    let restore = back_up(&hosts, "A");
    hosts.run("A", "network down");
    hosts.run("B", "network down");
    fs::remove_dir_all(hosts.path("A")).unwrap();
    hosts.run("", &restore);
    hosts.run("A", "backup resume");

    hosts.refuses("A", "network up --detach --timeout 0", &["not healthy"]);
    hosts.until(|| !files(&hosts.path("A/nodes")).iter().any(|it| it.ends_with("restored.json")));
    hosts.until(|| {
        hosts.says("A", "network up --detach --timeout 3").contains("the restore is not finished")
    });
    hosts.run("B", "network up --detach");
    hosts.until(|| hosts.read("A/logs/peer.log").contains("the restore is finished"));
    assert!(!hosts.says("A", "network up --detach").contains("restore"));
}

#[test]
fn a_schedule_keeps_its_newest_backups_and_is_overdue_when_its_volume_is_gone() {
    let hosts = Hosts::founded(&["A"]);
    hosts.run("A", "identity register nora --role patient");
    hosts.write("note.txt", "a made-up finding");
    hosts.write("passphrase", "twelve or more letters");
    let schedule = "backup schedule --to b --passphrase-file passphrase --keep 1 --every";
    hosts.refuses("A", &format!("{schedule} 1d"), &["units h, m or s"]);
    let manual =
        hosts.run("A", "backup create --to b --passphrase-file passphrase")["manifest"].clone();
    hosts.run("A", "record add note.txt --as nora");
    std::thread::sleep(std::time::Duration::from_secs(1)); // a backup is named after its second
    let first = hosts.run("A", &format!("{schedule} 10s"))["first"].clone();
    let listed = || hosts.run("A", "backup list --in b")["backups"].as_array().unwrap().clone();
    hosts.until(|| !std::path::Path::new(first.as_str().unwrap()).exists());
    assert_eq!((listed().len(), listed()[0]["manifest"].clone()), (2, manual));

    std::fs::rename(hosts.path("b"), hosts.path("unmounted")).unwrap();
    std::fs::create_dir(hosts.path("b")).unwrap(); // its mount point
    hosts.until(|| hosts.says("A", "network status").contains("backup is overdue"));
    hosts.refuses("A", "network status", &["backup is overdue"]);
    hosts.run("A", "backup schedule --off");
    hosts.run("A", "network status");

    hosts.run("A", "network down");
    let newest = hosts.run("A", "backup list --in unmounted")["backups"][1]["folder"].clone();
    hosts.run(
        "new",
        &format!(
            "backup restore --from {} --to new --passphrase-file passphrase",
            newest.as_str().unwrap()
        ),
    );
    hosts.run("new", "network up --detach");
    hosts.run("new", "record open --as nora --out opened.txt");
    assert_eq!(hosts.read("opened.txt"), "a made-up finding");
}

#[test]
fn backups_and_certificates_recover_by_themselves_from_a_clock_that_was_ahead() {
    const AHEAD_S: i64 = 300 * 86_400;
    let hosts = Hosts::founded(&["A"]);
    hosts.write("passphrase", "twelve or more letters");
    hosts.run("A", "backup schedule --to b --passphrase-file passphrase --keep 1 --every 12h");
    hosts.run("A", "network down");
    let environment = clock::install(&hosts.path(""), 0).unwrap();
    let set_clock = |offset_s| clock::set(&hosts.path("clock"), offset_s).unwrap();
    let up = hosts.command("A", "network up --detach").envs(environment).output().unwrap();
    assert!(up.status.success(), "{}", super::said(&up));

    let only_backup = || {
        let listed = hosts.command("A", "backup list --in b -o json").output().unwrap();
        let listed: serde_json::Value = serde_json::from_slice(&listed.stdout).ok()?;
        let [backup] = listed["backups"].as_array()?.as_slice() else { return None };
        let is_ahead = backup["manifest"]["created_unix_s"].as_i64()? > now_unix_s();
        Some((backup["folder"].as_str()?.to_owned(), is_ahead))
    };
    let early_certificates = || {
        let all = carecord::certificates::below(&hosts.path("A/organizations")).unwrap_or_default();
        let is_early = |certificate: &Certificate| certificate.not_before_unix_s > now_unix_s();
        all.iter().filter(|(_, certificate)| is_early(certificate)).count()
    };
    set_clock(AHEAD_S);
    hosts.until(|| only_backup().is_some_and(|(_, is_ahead)| is_ahead));
    let has_renewed =
        |node| hosts.read(&format!("A/logs/{node}.log")).contains("certificates renewed");
    hosts.until(|| ["peer", "orderer", "ca"].into_iter().any(has_renewed));
    assert!(early_certificates() > 0);

    set_clock(0);
    hosts.until(|| only_backup().is_some_and(|(_, is_ahead)| !is_ahead));
    let works = |line: &str| hosts.command("A", line).output().unwrap().status.success();
    hosts.until(|| works("identity register nora --role patient"));
    hosts.until(|| works("network status"));

    let (deleted, _) = only_backup().unwrap();
    fs::remove_dir_all(hosts.path(&deleted)).unwrap();
    hosts.until(|| only_backup().is_some());
}

#[test]
fn a_rotated_key_is_backed_up_at_once_and_a_restore_without_it_says_so() {
    let hosts = Hosts::founded(&["A"]);
    hosts.run("A", "identity register nora --role patient");
    let schedule = "backup schedule --to b --passphrase-file passphrase --every 12h";
    hosts.refuses("A", schedule, &["passphrase"]);
    assert!(!hosts.path("A/backup.toml").exists());
    hosts.write("passphrase", "twelve or more letters");
    let first = hosts.run("A", schedule)["first"].clone();
    std::thread::sleep(std::time::Duration::from_secs(1)); // a backup is named after its second
    hosts.run("A", "key rotate --as nora");
    hosts.until(|| !hosts.path("A/backup-lacks-key").exists());
    // One before the key is used, and one of the finished rotation.
    assert_eq!(hosts.run("A", "backup list --in b")["backups"].as_array().unwrap().len(), 3);

    let first = first.as_str().unwrap();
    hosts.run("", &format!("backup restore --from {first} --to old --passphrase-file passphrase"));
    assert_eq!(hosts.read("old/backup.toml"), hosts.read("A/backup.toml"));
    let warns = || hosts.says("A", "record add A.card --as nora").contains("lacks your current");
    assert!(!warns());
    for key in files(&hosts.path("old")).iter().filter(|it| it.ends_with("encryption.key")) {
        fs::copy(hosts.path("old").join(key), hosts.path("A").join(key)).unwrap();
    }
    assert!(warns());
}

#[test]
fn a_hospital_learns_that_both_other_holders_have_lost_their_key_shares() {
    let hosts = Hosts::founded(&["A", "B", "C"]);
    hosts.run("A", "identity register nora --role patient");
    hosts.run("A", "record add A.card --as nora");
    hosts.until(|| hosts.says("A", "network status").contains("key shares: 0"));
    for host in ["B", "C"] {
        hosts.run(host, "network down --node peer");
        fs::remove_dir_all(hosts.path(host).join("nodes/peer/data/vault/wraps")).unwrap();
    }
    for host in ["B", "C"] {
        hosts.run(host, "network up --detach");
    }
    hosts.until(|| hosts.says("A", "network status").contains("no vault can complete: 1"));
    hosts.refuses("A", "network status", &["yes*", "may not open"]);
}
