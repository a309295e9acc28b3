//! The ordering service, administered while it runs.

use carecord_wait::eventually_blocking;

use crate::support::{Running, binary, carecord, failure, json};

fn leaders(dir: &str) -> Vec<String> {
    let status = json(&["orderer", "status", "--dir", dir]);
    let orderers = status["orderers"].as_array().unwrap().clone();
    orderers.iter().map(|one| one["leader"].as_str().unwrap_or_default().to_owned()).collect()
}

#[test]
fn leadership_is_shown_and_moves_where_it_is_sent() {
    let network = Running::up("bench.toml");
    let dir = network.dir();
    for wanted in ["orderer1", "orderer2", "orderer3"] {
        let moved = json(&["orderer", "transfer-leader", "--dir", dir, "--to", wanted]);
        assert_eq!(moved["leader"], wanted);
        let agreed = (0..100).any(|_| {
            std::thread::sleep(std::time::Duration::from_millis(50));
            leaders(dir) == [wanted; 3]
        });
        assert!(agreed, "{wanted} leads, but {:?} is said", leaders(dir));
    }
    let (code, said) = failure(&["orderer", "transfer-leader", "--dir", dir, "--to", "hospital-a"]);
    assert_eq!(code, 2, "{said}");
    assert!(said.contains("the node is not an orderer"), "{said}");
}

#[test]
fn a_channel_that_could_not_be_made_is_made_by_the_same_command_later() {
    let network = Running::up("bench.toml");
    let dir = network.dir();
    let create = ["channel", "create", "--dir", dir, "second"];
    for node in ["orderer3", "hospital-b"] {
        json(&["network", "down", "--dir", dir, "--node", node]);
        let (_, said) = failure(&create);
        assert!(said.contains(node), "{said}");
        json(&["network", "up", "--dir", dir, "--detach"]);
    }
    let (_, said) = failure(&[&create[..], &["--member", "HospitalA"]].concat());
    assert!(said.contains("with other members or orderers"), "{said}");
    assert_eq!(json(&create)["peers"], 2);
    let (code, said) = failure(&create);
    assert_eq!(code, 2, "{said}");
    assert!(said.starts_with("error CR-CFG-010: "), "{said}");
}

/// What `channel show` says of one line.
fn shown(dir: &str, channel: &str, line: &str) -> String {
    let said = carecord(&["channel", "show", "--dir", dir, "-C", channel]);
    let said = String::from_utf8(said.stdout).unwrap();
    said.lines().map(str::trim).find(|said| said.starts_with(line)).unwrap_or_default().to_owned()
}

#[test]
fn a_later_channel_cuts_blocks_as_the_first_one_does() {
    let network = Running::up("bench.toml");
    let dir = network.dir();
    json(&["channel", "create", "--dir", dir, "second", "--orderer", "orderer1"]);
    let first = shown(dir, "care", "block at most");
    assert!(first.ends_with("100 ms"), "{first}");
    assert_eq!(shown(dir, "second", "block at most"), first);
}

/// Relation and status of `node` on the channel, by its own word.
fn standing(dir: &str, node: &str) -> (String, String) {
    let status = json(&["orderer", "status", "--dir", dir]);
    let all = status["orderers"].as_array().unwrap().clone();
    let own = all.iter().find(|one| one["node"] == node).expect("the node is in the network");
    let word = |key: &str| own[key].as_str().unwrap_or_default().to_owned();
    (word("relation"), word("status"))
}

fn becomes(dir: &str, node: &str, wanted: (&str, &str)) {
    eventually_blocking(|| {
        let now = standing(dir, node);
        if (&*now.0, &*now.1) == wanted { Ok(()) } else { Err(format!("{node} is {now:?}")) }
    });
}

fn nodes(dir: &str) -> Vec<serde_json::Value> {
    let file = std::fs::read(std::path::Path::new(dir).join("network.json")).unwrap();
    let file: serde_json::Value = serde_json::from_slice(&file).unwrap();
    file["nodes"].as_array().unwrap().clone()
}

#[test]
fn who_was_replaced_is_gone_and_who_came_instead_may_lose_its_data() {
    let network = Running::up("bench.toml");
    let dir = network.dir();
    let old = nodes(dir).into_iter().find(|node| node["name"] == "orderer3").unwrap();
    let pid_file = old["pid_file"].as_str().unwrap();
    json(&["orderer", "replace", "--dir", dir, "orderer3", "--with", "orderer4"]);
    assert!(!std::path::Path::new(pid_file).exists(), "its process has ended");
    assert!(nodes(dir).iter().all(|node| node["name"] != "orderer3"));
    assert_eq!(json(&["network", "status", "--dir", dir])["healthy"], true);

    // No first block stands in its configuration, so after this it knows nothing of the channel.
    let new = nodes(dir).into_iter().find(|node| node["name"] == "orderer4").unwrap();
    json(&["network", "down", "--dir", dir, "--node", "orderer4"]);
    std::fs::remove_dir_all(new["data_dir"].as_str().unwrap()).unwrap();
    json(&["network", "up", "--dir", dir, "--detach"]);
    becomes(dir, "orderer4", ("follower", "active"));
    let (_, said) = failure(&["network", "status", "--dir", dir]);
    assert!(said.contains("follows channel care without a vote"), "{said}");
    for step in ["remove", "add"] {
        json(&["orderer", step, "--dir", dir, "orderer4"]);
    }
    becomes(dir, "orderer4", ("consenter", "active"));
}

#[test]
fn an_orderer_that_left_joins_by_the_configuration_in_force_and_not_by_the_first_block() {
    let network = Running::up("bench.toml");
    let dir = network.dir();
    json(&["orderer", "replace", "--dir", dir, "orderer3", "--with", "orderer4"]);
    let leave = ["channel", "leave", "--dir", dir, "-C", "care", "--node", "orderer2"];
    let (code, said) = failure(&leave);
    assert_eq!(code, 2, "{said}");
    assert!(said.starts_with("error CR-CFG-004: orderer2: the orderer is a consenter"), "{said}");
    json(&[&leave[..], &["--force"]].concat());
    let listed = || {
        let file = std::fs::read(std::path::Path::new(dir).join("network.json")).unwrap();
        let file: serde_json::Value = serde_json::from_slice(&file).unwrap();
        file["channels"][0]["orderers"].to_string().contains("orderer2")
    };
    assert!(!listed(), "nobody waits for it at the next start");
    // By the first block, which names it, it would say that it is a consenter with one block.
    let joined = json(&["channel", "join", "--dir", dir, "-C", "care", "--node", "orderer2"]);
    assert_eq!(joined["relation"], "follower", "{joined}");
    assert!(listed(), "the configuration names it");
    becomes(dir, "orderer2", ("follower", "active"));
}

/// Nodes that run without `network up`, until this is dropped.
struct Supervised(Vec<std::process::Child>);

impl Supervised {
    /// Returns when they order transactions.
    fn start_orderers(&mut self, network: &Running) {
        for name in ["orderer1", "orderer2", "orderer3"] {
            let config = format!("{}/nodes/{name}/node.toml", network.dir());
            let mut command = network.program(binary());
            self.0.push(
                command.args(["node", "run", "orderer", "--config", &config]).spawn().unwrap(),
            );
        }
        eventually_blocking(|| network.attempt("chaincode invoke --as client-a bench put ready 1"));
    }
}

impl Drop for Supervised {
    fn drop(&mut self) {
        for node in &mut self.0 {
            let _ = node.kill().and_then(|()| node.wait());
        }
    }
}

#[test]
fn orderers_that_all_lost_their_data_go_on_after_the_last_block_of_the_peers() {
    let network = Running::up("bench.toml");
    let blocks = |node: &str| {
        let listed = network.run(&format!("block list -n 100 --node {node}"));
        (listed["height"].as_u64().unwrap(), listed["blocks"].as_array().unwrap().clone())
    };
    let hashes = |blocks: &[serde_json::Value]| {
        Vec::from_iter(blocks.iter().map(|block| block["header_hash"].as_str().unwrap().to_owned()))
    };
    // While the peers keep running, with the whole network down, and started one by one as a supervisor does.
    let orderers = ["--node orderer1", "--node orderer2", "--node orderer3"].as_slice();
    let rounds = [(orderers, false), ([""].as_slice(), false), (orderers, true)];
    let mut supervised = Supervised(Vec::new());
    for (round, (downs, is_supervised)) in rounds.into_iter().enumerate() {
        network.run(&format!("chaincode invoke --as client-a bench put before {round}"));
        let (height, before) = blocks("orderer1");
        for down in downs {
            network.run(&format!("network down {down}"));
        }
        for node in nodes(network.dir()).iter().filter(|node| node["role"] == "orderer") {
            std::fs::remove_dir_all(node["data_dir"].as_str().unwrap()).unwrap();
        }
        if is_supervised {
            supervised.start_orderers(&network);
        } else {
            network.run("network up --detach");
        }
        network.run(&format!("chaincode invoke --as client-a bench put after {round}"));
        let (new_height, after) = blocks("orderer1");
        assert!(new_height > height);
        assert!(hashes(&before).iter().all(|hash| hashes(&after).contains(hash)), "{after:?}");
    }
}
