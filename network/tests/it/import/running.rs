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
    member.run("network up --detach");
    daily_work(&hosts[0], member);
}

/// Adds a peer and a member, finds that member's outage, and removes it. The orderer's organisation has no peer.
fn daily_work(orderer: &Running, member: &Running) {
    let [second, clinic] = [Running::unmade(), Running::unmade()];
    let place =
        || format!("--host 127.0.0.1 --one-machine --first-port {}", crate::hosts::free_ports());
    let file = |name: &str| member.path(name).display().to_string();
    let words = |answer: serde_json::Value| answer["words"].as_str().unwrap().replace(' ', ",");
    let has_value = |host: &Running| {
        host.run("chaincode query --as Admin bench get key").to_string().contains("after")
    };

    let passphrase = words(member.run(&format!("peer export --out {}", file("second.peer"))));
    second.run(&format!("peer add {} --words {passphrase} {}", file("second.peer"), place()));
    assert!(has_value(&second));

    let (update, approval) = (file("u.update"), file("u.approval"));
    clinic.run(&format!("org new Clinic {} --out {}", place(), file("clinic.card")));
    member.run(&format!("org invite {} --out {update}", file("clinic.card")));
    member.run(&format!("org approve {update} --out {approval}"));
    member.run(&format!("org submit {update} {approval} --out {}", file("clinic.network")));
    clinic.run(&format!(
        "network join {} --words {}",
        file("clinic.network"),
        words(member.run("network show"))
    ));
    [orderer, member, &second, &clinic].into_iter().for_each(wait_until_healthy);

    member.run(&format!("org suspend Clinic --out {update}"));
    let consent = file("u.clinic");
    member.run(&format!("org approve {update} --out {approval}"));
    clinic.run(&format!("org approve {update} --out {consent}"));
    clinic.run("network down");
    let outage =
        member.program(crate::support::binary()).args(["network", "status"]).output().unwrap();
    let outage = String::from_utf8_lossy(&outage.stdout).into_owned();
    assert!(
        outage.lines().any(|line| line.contains("Clinic") && line.contains("refused")),
        "{outage}"
    );
    // A majority of two includes the member that goes, and an update that unseats a signer must be forced.
    member.run(&format!("org submit {update} {approval} {consent} --force"));
    assert!(!member.run("network show").to_string().contains("Clinic"));
    [orderer, member, &second].into_iter().for_each(wait_until_healthy);

    orderer.run("network down");
    eventually_blocking(|| member.attempt("network status").is_err());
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
