//! `carecord bench`.

use crate::support::Running;

#[test]
fn a_gateway_is_measured_from_its_connection_profile() {
    let network = Running::up("bench.toml");
    let own = format!("{}/organizations/peerOrganizations/hospital-a.carecord.test", network.dir());
    let user = format!("{own}/users/client-a@hospital-a.carecord.test");
    let gateway = format!(
        "--profile {own}/connection-hospitala.json --msp {user}/msp --client-tls {user}/tls -C care --seconds 1 --in-flight 1"
    );
    let reads = "evaluate --keys 3 --chaincode bench --function get --write-function put";
    for load in ["submit", reads] {
        let report = network.run(&format!("bench {load} {gateway}"));
        assert!(report["committed"].as_u64() > Some(0) && report["errors"] == 0, "{report}");
        assert_eq!(report["cpu_seconds"].as_object().unwrap().len(), 1, "only the client's");
        assert_eq!(report.get("cpu_ms_per_tx").or_else(|| report.get("disk_bytes_per_tx")), None);
    }
    let said = network.attempt(&format!("bench {reads} --arguments KEY {gateway}")).unwrap_err();
    assert!(said.contains("3 of 3 writes of keys failed"), "{said}");
    let profile = format!("{own}/connection-hospitala.json");
    let plain = format!("{own}/plain.json");
    std::fs::write(&plain, std::fs::read_to_string(&profile).unwrap().replace("grpcs:", "grpc:"))
        .unwrap();
    let said = network
        .attempt(&format!("bench {reads} {}", gateway.replace(&profile, &plain)))
        .unwrap_err();
    assert!(said.contains("turns TLS off"), "{said}");
}

#[test]
fn every_operation_of_the_care_workload_succeeds_on_a_home_channel() {
    let network = Running::up("demo.toml");
    network.run("home create HospitalA --witness HospitalB,Research");
    // With 20 callers, every operation of the mix begins at once.
    let report = network.run("bench care --patients 40 --in-flight 20 --seconds 1");
    assert!(report["committed"].as_u64() >= Some(20) && report["errors"] == 0, "{report}");
}
