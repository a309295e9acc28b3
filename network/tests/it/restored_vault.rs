//! A vault whose data is older than a patient's move recovers that patient's records without a command.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use crate::support::Running;

#[test]
fn a_witness_that_starts_on_an_old_ledger_recovers_records_that_moved_in_since() {
    let network = Running::with_people(&["alice", "doctor-b", "researcher"]);
    let dir = Path::new(network.dir());
    let (data, snapshot) = (dir.join("nodes/insurer/data"), network.path("snapshot"));
    network.run("home create HospitalA --witness Insurer,Research");
    network.run("network down --node insurer");
    assert!(network.program("cp").arg("-a").args([&data, &snapshot]).status().unwrap().success());
    network.run("network up --detach");

    network.write("note.txt", &"a made-up finding");
    let added = network.run("record add note.txt --as alice");
    network.run("home move alice --to HospitalA");
    // Until they have finished their part of the move, the other holders would notice what is missing.
    std::thread::sleep(Duration::from_secs(15));

    // Without orderers, the vault's first check ends before any new block arrives.
    for node in ["insurer", "orderer1", "orderer2", "orderer3"] {
        network.run(&format!("network down --node {node}"));
    }
    fs::remove_dir_all(&data).unwrap();
    fs::rename(&snapshot, &data).unwrap();
    network.attempt("node restart insurer --force --timeout 6").unwrap_err();
    network.run("network up --detach");

    // A comparison fetches the ciphertexts after the key shares.
    let cid = added["record"]["cid"].as_str().unwrap();
    let ciphertext = data.join("vault/contents").join(&cid[cid.len() - 2..]).join(cid);
    let deadline = Instant::now() + Duration::from_secs(120);
    while !ciphertext.exists() {
        assert!(Instant::now() < deadline, "the vault has not recovered the record");
        std::thread::sleep(Duration::from_millis(200));
    }
    let repaired = network.run("home repair");
    assert_eq!([0, 1, 2].map(|at| repaired["vaults"][at]["recovered"].as_u64()), [Some(0); 3]);
}
