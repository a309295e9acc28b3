//! An import with keys, and the network that it gives. The golden ledgers come without keys, so this chain is Carecord's own.

use std::path::Path;

use carecord::node::config::NodeConfig;
use carecord::state::{NetworkDir, NetworkFile};
use carecord_ca::service::Limits;
use carecord_wait::eventually_blocking;

use super::fabric::{self, Fabric};
use crate::support::Running;

const TOPOLOGY: &str = r#"
name = "old"
organisations = [
    { name = "Orderer", msp_id = "OrdererMSP", domain = "example.test", role = "orderer" },
    { name = "Org1", msp_id = "Org1MSP", domain = "org1.example.test", role = "peer" },
]
nodes = [{ name = "orderer", organisation = "Orderer" }, { name = "peer0", organisation = "Org1" }]
[[channels]]
name = "care"
organisations = ["Org1"]
orderers = ["orderer"]
chaincodes = [{ name = "bench", version = "1.0", endorsement = "OR('Org1MSP.peer')" }]
"#;

#[test]
fn imported_hosts_continue_at_the_next_block() {
    let old = Running::of_text(TOPOLOGY);
    old.run("chaincode invoke --as Admin@Org1 bench put key before");
    old.run("network down");
    let file = NetworkDir::new(Path::new(old.dir())).unwrap().read().unwrap();
    let hosts = [Running::unmade(), Running::unmade()];
    let fabric = as_fabric(&file, &hosts);
    std::fs::remove_file(file.organisations[0].msp_dir.with_file_name("ca/priv_sk")).unwrap();

    let plan = std::fs::read_to_string(fabric.path("plan.toml")).unwrap();
    for (address, cause) in
        [("127.0.0.1:1", "endpoint of a consenter"), ("other.test:1", "TLS certificate")]
    {
        fabric.write("plan.toml", plan.replacen(&file.nodes[0].address, address, 1));
        let error = fabric.import(&["--check"]).unwrap_err();
        assert!(error.contains("CR-IMP-001") && error.contains(cause), "{error}");
    }
    fabric.write("plan.toml", &plan);

    (1..=3).for_each(|steps| fabric.kill_after(steps, &[]));
    let report = fabric.import(&[]).unwrap();
    assert!(report["notices"].to_string().contains("OrdererMSP: no root CA keys"), "{report}");
    let key = Path::new(hosts[1].dir()).join("nodes/peer0/data/vault/custodian.key");
    assert!(key.exists(), "without it, an organisation's second peer refuses to start");
    hosts.iter().for_each(|host| _ = host.run("network up --detach"));
    let member = &hosts[1];
    let read = member.run("chaincode query --as Admin bench get key");
    assert!(read.to_string().contains("before"), "{read}");
    member.run("cert renew --node peer0");
    wait_until_healthy(member);
    let written = member.run("chaincode invoke --as Admin bench put key after");
    assert_eq!(written["block"], report["hosts"][1]["ledgers"][0]["height"], "{written}");
    hosts.iter().for_each(wait_until_healthy);
    assert_eq!(
        fabric.import(&[]).unwrap(),
        report,
        "a repeated import leaves finished hosts alone"
    );
    fabric.write(
        "plan.toml",
        plan.replace("listen =", "require_client_certificate = true, listen ="),
    );
    let error = fabric.import(&[]).unwrap_err();
    assert!(error.contains("already imported with another plan"), "{error}");

    member.run("ca add --organisation Org1");
    let ca = NodeConfig::load(&Path::new(member.dir()).join("nodes/ca-org1/node.toml")).unwrap();
    assert_eq!(ca.cas[0].limits, Limits::of_fabric_ca());
}

/// The orderer adopts the chain a few seconds after its start.
fn wait_until_healthy(host: &Running) {
    eventually_blocking(|| host.attempt("network status"));
}

fn as_fabric(file: &NetworkFile, hosts: &[Running]) -> Fabric {
    let data = &file.node("peer0").unwrap().data_dir;
    let ledger = fabric::open(&data.join("ledgers/care"), "Org1MSP");
    let blocks = Vec::from_iter((0..ledger.height()).map(|it| ledger.block(it).unwrap().unwrap()));
    let sets = (0..ledger.height()).flat_map(|it| ledger.private_of_block(it, usize::MAX).unwrap());
    let fabric = Fabric::of(&blocks, &blocks, &Vec::from_iter(sets.map(|it| (it.spot, it.bytes))));
    for package in data.join("chaincodes").read_dir().unwrap().map(Result::unwrap) {
        let name = format!("peer/lifecycle/chaincodes/{}", package.file_name().display());
        fabric.write(&name, std::fs::read(package.path()).unwrap());
    }
    let plans = file.nodes.iter().zip(hosts).map(|(node, host)| {
        let crypto = file.organisation(&node.organisation).unwrap().msp_dir.parent().unwrap().display();
        let (dir, msp_id, role, name, address) = (host.dir(), &node.msp_id, &node.role, &node.name, &node.address);
        format!(
            "[[hosts]]\ndir = '{dir}'\nmsp_id = '{msp_id}'\ncrypto = '{crypto}'\n\
             {role}s = [{{ name = '{name}', data = '{role}', address = '{address}', listen = '{address}' }}]\n"
        )
    });
    fabric.write("plan.toml", Vec::from_iter(plans).concat());
    fabric
}
