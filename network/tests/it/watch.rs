//! What operators and support learn from a running network.

use std::io::Read;
use std::process::Command;

use carecord::bringup::http_get;
use carecord::session::Session;
use carecord::state::{NetworkDir, NetworkFile};
use carecord_monitoring::metrics::{FeedMetrics, Registry};
use serde_json::Value;

use crate::support::Running;

const ALERTS: &str = include_str!("../../../monitoring/prometheus/alerts.yml");

fn file(network: &Running) -> NetworkFile {
    NetworkDir::new(network.dir().as_ref()).unwrap().read().unwrap()
}

fn column<'a>(rows: &'a Value, fields: [&str; 2]) -> Vec<[&'a str; 2]> {
    let rows = rows.as_array().unwrap().iter();
    rows.map(|row| fields.map(|field| row[field].as_str().unwrap())).collect()
}

#[test]
fn every_counter_that_an_alert_reads_is_there_before_its_first_event() {
    let network = Running::up("bench.toml");
    network.run("network down");
    network.run("network up --detach");
    let mut metrics = String::from_iter(
        file(&network).nodes.iter().map(|it| http_get(it, "/metrics").unwrap().1),
    );
    // An HL7 v2 feed is no node, and has a registry of its own.
    let feed = Registry::new();
    FeedMetrics::new(&feed);
    metrics.push_str(&String::from_utf8(feed.render()).unwrap());
    let counted = ["rate(", "increase("].iter().flat_map(|word| ALERTS.split(word).skip(1));
    // This network has no chaincode service and no portal. The check `supervised-restart` reads the portal's counter.
    let absent = ["chaincode_launch_failures", "carecord_portal_requests_total"];
    for rest in counted.filter(|rest| !absent.iter().any(|it| rest.starts_with(it))) {
        let name = rest.split(['[', '{']).next().unwrap();
        assert!(metrics.contains(&format!("\n{name}")), "{name} has no series");
    }
    for series in
        ["outcome=\"conflict\"} 0", "calls_total{outcome=\"refused\"} 0", "outcome=\"refused\"} 0"]
    {
        assert!(metrics.contains(series), "{series}");
    }
}

#[tokio::test]
async fn a_conflict_is_explained_with_its_key_its_winner_and_its_stages() {
    let network = Running::up("bench.toml");
    let session = Session::open(network.dir().as_ref()).unwrap();
    let gateway = session.gateway(session.file().user("client-a").unwrap(), None).unwrap();
    let bench = gateway.network("care").contract("bench");
    bench.submit("put", ["n", "100"]).await.unwrap();
    bench.submit("put", ["m", "100"]).await.unwrap();
    let endorsed =
        || bench.proposal("transfer").arguments(["n", "m", "1"]).build().unwrap().endorse();
    let (winner, loser) = (endorsed().await.unwrap(), endorsed().await.unwrap());
    let (won, lost) = (winner.tx_id().to_owned(), loser.tx_id().to_owned());
    let said = network.attempt(&format!("tx explain {lost}")).unwrap_err();
    assert!(
        said.contains("was last seen at hospital-a, where the stage endorse ended well"),
        "{said}"
    );
    for transaction in [winner, loser] {
        transaction.submit().await.unwrap().status().await.unwrap();
    }

    let story = network.run(&format!("tx explain {lost}"));
    assert_eq!(story["function"], "transfer");
    assert_eq!(story["validation_code"], "MVCC_READ_CONFLICT");
    assert!(story["cause"].as_str().unwrap().contains(&won), "{story:#}");
    assert!(story["policy"].as_str().unwrap().contains("'HospitalBMSP.peer'"), "{story:#}");
    assert_eq!(column(&story["endorsers"], ["msp_id", "name"]).len(), 2);
    let (touched, stages) =
        (column(&story["touched"], ["how", "key"]), column(&story["stages"], ["stage", "node"]));
    assert!(touched.contains(&["read", "n"]) && touched.contains(&["write", "n"]), "{touched:?}");
    for stage in [
        ["endorse", "hospital-a"],
        ["simulate", "hospital-b"],
        ["submit", "hospital-a"],
        ["commit", "hospital-a"],
    ] {
        assert!(stages.contains(&stage), "{stages:?}");
    }
}

#[test]
fn a_bundle_has_no_name_and_is_not_written_with_a_key_or_a_patient_in_it() {
    let network = Running::up("bench.toml");
    network.run("network down --node orderer3");
    let log = file(&network).node("orderer3").unwrap().log_file.clone();
    let before = std::fs::read_to_string(&log).unwrap();
    assert!(before.ends_with("as it was told to\n"), "{before}");
    assert!(before.contains("told to end signal=\"SIGTERM\""), "{before}");
    let logs = |line: &str| std::fs::write(&log, format!("{before}{line}\n")).unwrap();
    logs("refused client-a, and CN=erika@hospital-a.carecord.test");
    network.run("debug bundle");
    let (archive, mut all) = (network.path("carecord-bundle.tar.gz"), Vec::new());
    flate2::read::GzDecoder::new(&std::fs::read(archive).unwrap()[..])
        .read_to_end(&mut all)
        .unwrap();
    let all = String::from_utf8_lossy(&all);
    for part in [
        "refused [person], and CN=[person]@",
        "carecord_build_info",
        "msp_dir",
        "orderer3/metrics.txt.missing",
    ] {
        assert!(all.contains(part), "{part}");
    }
    assert!(!all.contains("client-a") && !all.contains("erika"));

    network.write("terms.txt", &"street: 12 Harbour Lane");
    for line in ["-----BEGIN PRIVATE KEY-----", "lives at MTIgSGFyYm91ciBMYW5lLCBmaXJzdCBmbG9vcg=="]
    {
        logs(line);
        let said = network.attempt("debug bundle --terms terms.txt --out other.tgz").unwrap_err();
        assert!(said.contains("orderer3/node.log holds"), "{said}");
        assert!(!network.path("other.tgz").exists());
    }
}

#[test]
fn a_foreign_certificate_is_renewed_with_the_nodes_names_and_keeps_no_other_node_down() {
    let network = Running::up("bench.toml");
    network.run("network down");
    let (file, organizations) =
        (file(&network), format!("{}/organizations/peerOrganizations", network.dir()));
    let stranger = file.admin("HospitalB").unwrap();
    let tls = format!(
        "{organizations}/hospital-a.carecord.test/peers/hospital-a.hospital-a.carecord.test/tls"
    );
    std::fs::copy(&stranger.tls_certificate_file, format!("{tls}/server.crt")).unwrap();
    std::fs::copy(&stranger.tls_key_file, format!("{tls}/server.key")).unwrap();
    let said = network.attempt("network up --detach").unwrap_err();
    assert!(
        said.contains("tlsca.hospital-b") && said.contains("4 of 5 nodes are still running"),
        "{said}"
    );
    std::fs::write(format!("{tls}/../msp/keystore/priv_sk"), "").unwrap();
    network.run("cert renew --node hospital-a");
    network.run("network up --detach");
    network.run("tx submit --as client-a bench put k v");
}

#[test]
fn an_alert_is_explained_by_its_section_of_the_runbook() {
    let explain =
        Command::new(carecord_harness::binary()).args(["explain", "CarecordDiskLow"]).output();
    let page = String::from_utf8(explain.unwrap().stdout).unwrap();
    assert!(page.contains("Enlarge the disk") && !page.contains("##"), "{page}");
}
