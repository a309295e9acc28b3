//! A definition keeps its package, even under the name of a built-in chaincode.

use serde_json::json;

use crate::support::Running;

const TOPOLOGY: &str = r#"
name = "own"
organisations = [
    { name = "Orderer", msp_id = "OrdererMSP", domain = "example.test", role = "orderer" },
    { name = "A", msp_id = "AMSP", domain = "a.example.test", role = "peer" },
]
nodes = [{ name = "orderer", organisation = "Orderer" }, { name = "a", organisation = "A" }]
channels = [{ name = "care", organisations = ["A"], orderers = ["orderer"] }]
"#;

/// A network whose chaincode `health` is a key-value store, and the id of that package.
fn with_own_health() -> (Running, String) {
    let network = Running::of_text(TOPOLOGY);
    let made = network.run("chaincode package bench --label own --to own.tar.gz");
    network.run("chaincode deploy health --package own.tar.gz --init-required");
    network.run("chaincode invoke --init --as Admin@A health put k v");
    (network, made["package_id"].as_str().unwrap().to_owned())
}

fn assert_runs(network: &Running, organisation: &str) {
    let query = format!(
        "chaincode query --as Admin@{organisation} --endorsers {organisation} health get k"
    );
    assert_eq!(network.run(&query)["result"], "v");
}

#[test]
fn a_package_stays_until_another_replaces_it() {
    let (network, id) = with_own_health();
    network.run("chaincode deploy health --policy OR('AMSP.peer')");
    assert_runs(&network, "A");
    network.run("chaincode approve health");
    network.run("chaincode commit health");
    assert_runs(&network, "A");
    let uninstall = format!("chaincode uninstall {id}");
    assert!(network.attempt(&uninstall).unwrap_err().contains("in use by care/health"));

    // The approved package is kept even while it is not installed.
    let next = network.run("chaincode package bench --label next --to next.tar.gz");
    network.run(&format!(
        "chaincode approve health --package-id {}",
        next["package_id"].as_str().unwrap()
    ));
    network.run("chaincode commit health");
    network.run("chaincode deploy health --version 2");
    network.run("chaincode install next.tar.gz");
    assert_eq!(network.run(&uninstall)["peers"], json!(["a"]));
    assert!(network.attempt(&uninstall).unwrap_err().contains("not installed"));
    assert_runs(&network, "A");
}

#[test]
fn a_new_member_that_joins_from_a_snapshot_is_listed_on_the_channel() {
    let network = Running::of_text(TOPOLOGY);
    network.run("org new B --domain b.example.test --peer b --out B.json");
    network.run("org invite B.json --as Admin@A --out b.update");
    network.run("org submit b.update --as Admin@A");
    let made = network.run("snapshot create --node a");
    network.run(&format!("snapshot join --node b --from {}", made["folder"].as_str().unwrap()));
    let session = crate::growth::session(&network);
    assert_eq!(session.file().channel(Some("care")).unwrap().organisations, ["A", "B"]);
}

#[test]
fn a_new_member_runs_the_channels_package_and_not_its_namesake() {
    let (network, _) = with_own_health();
    network.run("org new B --domain b.example.test --peer b --out B.json");
    network.run("org invite B.json --as Admin@A --out b.update");
    network.run("org submit b.update --as Admin@A");
    network.run("channel join --channel care --node b");
    let adopted = network.run("org adopt --as Admin@B");
    assert_eq!(
        (&adopted["chaincodes"], &adopted["without_package"]),
        (&json!([]), &json!(["health"]))
    );
    let refusal = network.attempt("chaincode deploy health --version 2").unwrap_err();
    assert!(refusal.contains("org adopt --package"), "{refusal}");
    let adopted = network.run("org adopt --as Admin@B --package health=own.tar.gz");
    assert_eq!(adopted["without_package"], json!([]));
    assert_runs(&network, "B");
}
