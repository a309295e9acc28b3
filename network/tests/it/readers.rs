//! Who may read the ledger, and what patients and staff still do without blocks.

use std::path::Path;

use carecord::session::Session;

use crate::read_matrix;
use crate::support::Running;

#[tokio::test(flavor = "multi_thread")]
async fn each_kind_of_reader_gets_what_it_needs_and_no_more() {
    let network = Running::unmade();
    network.run("network up --demo --detach");
    let binary = carecord_harness::binary();
    let report =
        Box::pin(read_matrix::run(&binary, Path::new(network.dir()), &[], None)).await.unwrap();
    assert!(report.breaches.is_empty() && report.faults.is_empty(), "{report:#?}");
    assert!(report.readers >= 12 && report.permitted > 250 && report.refused > 250, "{report:?}");

    let own = network.run("tx submit --as doctor-a bench put k v");
    let own = own["tx_id"].as_str().unwrap();
    let shown = network.run(&format!("tx show {own}"));
    assert_eq!(network.run(&format!("tx show {own} --as doctor-a")), shown);
    let said = network.attempt(&format!("tx show {own} --as alice")).unwrap_err();
    assert!(said.contains("a patient may not read this transaction"), "{said}");
    assert_eq!(network.run("channel show --as alice"), network.run("channel show"));

    a_proof_holds_no_transaction(&network);

    // A patient gets no filtered blocks, so the SDK asks for each commit status instead.
    let session = Session::open(Path::new(network.dir())).unwrap();
    let gateway = session.gateway(session.file().user("alice").unwrap(), None).unwrap();
    let bench = gateway.network("care").follow().await.unwrap().contract("bench");
    bench.submit("put", ["followed", "yes"]).await.unwrap();
    assert_eq!(bench.evaluate("get", ["followed"]).await.unwrap(), "yes");
}

/// Every transaction holds its signer's certificate; a proof holds only those of the peers that attest it.
fn a_proof_holds_no_transaction(network: &Running) {
    let proven = network.run("audit prove --out entry.proof --as other-patient");
    assert_eq!(network.run("audit verify entry.proof")["entry"], proven["entry"]);
    let proof = std::fs::read(network.path("entry.proof")).unwrap();
    let certificates = String::from_utf8_lossy(&proof).matches("BEGIN CERTIFICATE").count();
    assert_eq!(certificates, proven["organisations"].as_array().unwrap().len());
}
