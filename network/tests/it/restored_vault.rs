//! A vault whose data is older than a patient's move recovers that patient's records without a command.

use std::fs;
use std::path::Path;
use std::time::Duration;

use carecord::bringup::http_get;
use carecord::state::NetworkDir;
use carecord_wait::eventually_blocking;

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

    // Without orderers, the peer has only its old ledger, which lists nothing that the vault lacks.
    for node in ["insurer", "orderer1", "orderer2", "orderer3"] {
        network.run(&format!("network down --node {node}"));
    }
    fs::remove_dir_all(&data).unwrap();
    fs::rename(&snapshot, &data).unwrap();
    network.attempt("node restart insurer --force --timeout 6").unwrap_err();
    let file = NetworkDir::new(dir).unwrap().read().unwrap();
    let scrape = || http_get(file.node("insurer").unwrap(), "/metrics").map(|it| it.1);
    eventually_blocking(|| {
        scrape().is_ok_and(|it| it.contains("\ncarecord_vault_unchecked_channels 2\n"))
    });
    // Every start shows that count for a moment. It must stay while the ledger is old.
    std::thread::sleep(Duration::from_secs(5));
    assert!(scrape().unwrap().contains("\ncarecord_vault_unchecked_channels 2\n"));
    network.run("network up --detach");

    // A comparison fetches the ciphertexts after the key shares.
    let cid = added["record"]["cid"].as_str().unwrap();
    let ciphertext = data.join("vault/contents").join(&cid[cid.len() - 2..]).join(cid);
    eventually_blocking(|| ciphertext.exists());
    let repaired = network.run("home repair");
    assert_eq!([0, 1, 2].map(|at| repaired["vaults"][at]["recovered"].as_u64()), [Some(0); 3]);
}
