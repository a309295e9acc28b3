//! Transient data, chosen endorsers, `--node` and transaction ids on the command line.

use serde_json::json;

use crate::support::Running;

fn transient_data_and_endorsers_reach_the_gateway(network: &Running) {
    let own = "_implicit_org_HospitalAMSP";
    network.write("secret.txt", &"a=b\n");
    let put = format!("chaincode invoke --as doctor-a bench putPrivate {own}");
    network.run(&format!("{put} --transient key=k=1 --transient-file value=secret.txt"));
    let get = format!("tx evaluate --as doctor-a bench getPrivate {own} k=1 --endorsers");
    assert_eq!(network.run(&format!("{get} HospitalA"))["result"], "a=b\n");
    assert!(network.attempt(&format!("{get} HospitalB")).is_err());

    for wrong in ["hush", "=hush", r#"{"key":"hush="}"#, "key=hush --transient key=hush"] {
        let refused = network.attempt(&format!("{put} --transient {wrong}")).unwrap_err();
        assert!(refused.contains("give each field once") && !refused.contains("hush"), "{refused}");
    }
    let put = "tx submit --as doctor-a bench put k v --endorsers";
    let done = network.run(&format!("{put} HospitalB,InsurerMSP,Research"));
    let shown = network.run(&format!("tx show {}", done["tx_id"].as_str().unwrap()));
    let mut endorsers = shown["endorser_msp_ids"].as_array().unwrap().clone();
    endorsers.sort_by_key(ToString::to_string);
    assert_eq!(endorsers, ["HospitalBMSP", "InsurerMSP", "ResearchMSP"]);
    assert!(network.attempt(&format!("{put} Nobody")).unwrap_err().contains("Nobody"));
}

fn health_commands_use_the_node_and_report_transactions(network: &Running) {
    let path = std::path::Path::new(network.dir()).join("network.json");
    let original = std::fs::read(&path).unwrap();
    let mut file: serde_json::Value = serde_json::from_slice(&original).unwrap();
    let mut nodes = file["nodes"].as_array_mut().unwrap().iter_mut();
    let peer = nodes.find(|it| it["role"] == "peer" && it["organisation"] == "HospitalB").unwrap();
    let name = peer["name"].as_str().unwrap().to_owned();

    network.write("note.txt", &"a note");
    let added = network.run(&format!("record add note.txt --as alice --node {name}"));
    let shown =
        network.run(&format!("tx show {} --node {name}", added["tx_ids"][0].as_str().unwrap()));
    assert_eq!([&shown["chaincode"], &shown["validation_code"]], ["health", "VALID"]);

    // With a wrong TLS name, that peer cannot be reached.
    peer["tls_server_name"] = json!("wrong.example");
    std::fs::write(&path, file.to_string()).unwrap();
    assert!(network.run("consent list --as alice").get("tx_ids").is_none());
    for node in [name.as_str(), "nowhere"] {
        assert!(network.attempt(&format!("consent list --as alice --node {node}")).is_err());
    }
    std::fs::write(&path, original).unwrap();
}

#[test]
fn calls_honour_their_options() {
    let network = Running::with_people(&["alice"]);
    transient_data_and_endorsers_reach_the_gateway(&network);
    health_commands_use_the_node_and_report_transactions(&network);
}
