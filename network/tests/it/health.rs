//! The main job by hand, as the people would do it, and by `carecord demo`.

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};

use carecord::process::Process;
use carecord_wait::eventually_blocking;
use rustix::process::{Pid, Signal, kill_process};

use crate::growth::{Frozen, session};
use crate::support::{Running, binary, carecord, failure, json, text};

const CONTENT: &str = r#"{"resourceType":"Observation","valueQuantity":{"value":1.10}}"#;

#[test]
fn a_record_opens_with_consent_and_not_without() {
    let network = Running::up("demo.toml");
    let dir = network.dir();
    let file = network.path("note.json");
    std::fs::write(&file, CONTENT).unwrap();
    let add = ["record", "add", "--dir", dir, "--as", "alice", text(&file)];
    let (code, said) = failure(&add);
    assert_eq!(code, 4, "{said}");
    assert!(said.starts_with("error CR-CC-022: alice: "), "{said}");
    assert!(said.contains(&format!("`carecord identity register --dir {dir} alice`")), "{said}");
    for user in ["alice", "doctor-a", "doctor-b"] {
        json(&["identity", "register", "--dir", dir, user]);
    }
    let (code, said) = failure(&["record", "add", "--dir", dir, "--as", "doctor-a", text(&file)]);
    assert_eq!(code, 2, "{said}");
    assert!(said.contains("--patient NAME"), "{said}");
    let stored = json(&add);
    let record = stored["record"]["id"].as_str().unwrap().to_owned();

    assert_denied(dir, &record, "doctor-a");
    let given = json(&["consent", "grant", "--dir", dir, "--as", "alice", "--to", "doctor-a"]);
    let grant = given["grant"]["id"].as_str().unwrap();
    let out = network.path("opened.json");
    json(&["record", "open", "--dir", dir, "--as", "doctor-a", &record, "--out", text(&out)]);
    assert_eq!(std::fs::read_to_string(&out).unwrap(), CONTENT);
    assert_denied(dir, &record, "doctor-b");

    json(&["consent", "revoke", "--dir", dir, "--as", "alice", grant]);
    assert_denied(dir, &record, "doctor-a");
    let grants = json(&["consent", "list", "--dir", dir, "--as", "alice"]);
    assert!(grants["grants"][0]["revoked"].is_i64(), "{grants}");
    let records = json(&["record", "list", "--dir", dir, "--as", "alice"]);
    assert_eq!(records["records"].as_array().unwrap().len(), 1);
    let audit = json(&["audit", "list", "--dir", dir, "--as", "alice"]);
    let denials = audit["entries"].as_array().unwrap();
    let denials = denials.iter().filter(|entry| entry["decision"] == "deny").count();
    assert_eq!(denials, 3, "{audit}");

    let proof = network.path("access.proof");
    json(&["audit", "prove", "--dir", dir, "--as", "alice", "--out", text(&proof)]);
    let shown = json(&["audit", "verify", "--dir", dir, text(&proof)]);
    assert!(shown["organisations"].as_array().unwrap().len() >= 2, "{shown}");
    let mut bytes = std::fs::read(&proof).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    std::fs::write(&proof, bytes).unwrap();
    let (code, said) = failure(&["audit", "verify", "--dir", dir, text(&proof)]);
    assert_eq!(code, 1, "{said}");
    assert!(said.starts_with("error CR-AUD-001: "), "{said}");
}

#[test]
fn somebody_new_gets_a_certificate_and_is_registered() {
    let network = Running::up("demo.toml");
    let dir = network.dir();
    let (code, said) = failure(&["identity", "register", "--dir", dir, "zoe"]);
    assert_eq!(code, 2, "{said}");
    let arguments = ["--organisation", "HospitalB", "--role", "practitioner", "--key", "ed25519"];
    json(&[&["identity", "register", "--dir", dir, "zoe"][..], &arguments].concat());
    let shown = json(&["identity", "show", "--dir", dir, "zoe"]);
    assert_eq!(shown["user"]["key_kind"], "ed25519");
    assert!(Path::new(shown["user"]["certificate_file"].as_str().unwrap()).is_file());
    let again = json(&["identity", "register", "--dir", dir, "zoe"]);
    assert_eq!(again["role"], "practitioner", "to register twice changes nothing");
    assert_commands_skip_a_paused_first_peer(&network);
}

fn assert_commands_skip_a_paused_first_peer(network: &Running) {
    let _paused = Frozen::node(&session(network), "hospital-a");
    std::thread::scope(|threads| {
        for line in ["identity register doctor-b", "chaincode list", "ledger export --out chain"] {
            threads.spawn(move || network.run(line));
        }
        let said = network.attempt("network status").unwrap_err();
        assert!(said.contains("does not answer: it may be paused"), "{said}");
    });
}

#[test]
fn the_demonstration_ends_with_equal_chains() {
    let root = tempfile::tempdir().unwrap();
    let dir = root.path().join("net");
    let report =
        json(&["demo", "--dir", text(&dir), "--patients", "2", "--seed", "5", "--home-channels"]);
    assert!(report.to_string().contains("absent from Insurer's ledger"), "{report}");
    assert_eq!((&report["ok"], &report["patients"]), (&true.into(), &2.into()), "{report}");
    let peers: Vec<_> = report["nodes"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|node| node["role"] == "peer")
        .map(|node| (node["height"].as_u64().unwrap(), node["commit_hash"].as_str().unwrap()))
        .collect();
    assert_eq!(peers.len(), 4);
    assert!(peers.iter().all(|peer| *peer == peers[0]), "{peers:?}");
    let status = carecord(&["network", "status", "--dir", text(&dir)]);
    assert_eq!(status.status.code(), Some(1), "without --keep the network is stopped");
}

#[test]
fn an_interrupted_demonstration_leaves_no_node_and_no_directory() {
    assert_clean_end_after(Signal::INT);
    assert_clean_end_after(Signal::HUP);
}

fn assert_clean_end_after(signal: Signal) {
    let cache = tempfile::tempdir().unwrap();
    // The tests themselves may run under nohup.
    let mut demo = Command::new("env")
        .arg("--default-signal=HUP")
        .arg(binary())
        .args(["demo", "--patients", "20"])
        .env("CARECORD_CACHE", cache.path())
        .env_remove("CARECORD_DIR")
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let lines = BufReader::new(demo.stderr.take().unwrap()).lines().map(Result::unwrap);
    let dir = cache.path().join(format!("demo-{}", demo.id()));
    // The demo then runs commands on other threads, which write to its directory.
    let journal = dir.join("demo/progress.json");
    eventually_blocking(|| {
        let has_users =
            std::fs::read_to_string(&journal).is_ok_and(|steps| steps.contains("users"));
        assert!(has_users || demo.try_wait().unwrap().is_none());
        has_users
    });
    let file = carecord::state::NetworkDir::new(&dir).unwrap().read().unwrap();
    let nodes = Vec::from_iter(file.nodes.iter().filter_map(|it| Process::of_file(&it.pid_file)));
    assert_eq!(nodes.len(), 7);

    kill_process(Pid::from_child(&demo), signal).unwrap();
    let said = Vec::from_iter(lines).join("\n");
    assert!(!demo.wait().unwrap().success() && said.contains("the demo was interrupted"), "{said}");
    assert!(!nodes.iter().any(|it| it.is_alive()) && !dir.exists());
}

/// The attempt is refused with the exit code for that, and named by its transaction.
fn assert_denied(dir: &str, record: &str, user: &str) {
    let (code, said) = failure(&["record", "open", "--dir", dir, "--as", user, record]);
    assert_eq!(code, 4, "{said}");
    assert!(said.starts_with("error CR-VLT-031: "), "{said}");
    let (_, tx_id) = said.split_once("(transaction ").expect("it is named");
    let tx_id = &tx_id[..tx_id.find(')').expect("closed")];
    let shown = json(&["tx", "show", "--dir", dir, tx_id]);
    assert_eq!(shown["validation_code"], "VALID", "{shown}");
    assert!(shown["block"].is_u64() && shown["position"].is_u64(), "{shown}");
}

#[test]
fn a_full_disk_is_a_failure_and_a_revocation_names_the_grant_that_is_left() {
    let network = Running::with_people(&["alice", "doctor-b"]);
    let command = |line: &str| {
        let mut command = network.program(carecord_harness::binary());
        command.args(line.split(' '));
        command
    };
    network.write("note.txt", &"a note");
    network.run("record add note.txt --as alice");
    for line in ["record open --as alice", "audit export --as alice"] {
        let full = std::fs::File::create("/dev/full").unwrap();
        let said = command(line).stdout(full).output().unwrap().stderr;
        assert!(String::from_utf8_lossy(&said).contains("CR-NET-013"), "{line}");
    }
    let unknown = format!("consent grant --to doctor-b --as alice --record {}", "0".repeat(32));
    assert!(network.attempt(&unknown).unwrap_err().contains("no such record"));
    // The same terms twice would be one grant.
    let grants = [30, 10]
        .map(|days| network.run(&format!("consent grant --to doctor-b --days {days} --as alice")));
    let [left, ended] = grants.each_ref().map(|it| it["grant"]["id"].as_str().unwrap());
    let refer = format!("consent refer {left} --to doctor-a --as doctor-b");
    assert!(network.attempt(&refer).unwrap_err().contains("--may-refer"));
    let said = command(&format!("consent revoke {ended} --as alice")).output().unwrap().stderr;
    assert!(String::from_utf8_lossy(&said).contains(left));
}
