//! Nodes renew their certificates in a directory that has encrypted CA keys and no CA node, as a second host has.

use std::time::{Duration, Instant};

use carecord::clock::now_unix_s;

use crate::support::{Running, binary};

const TOPOLOGY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/topologies/bench.toml");
const DAY_S: u64 = 86_400;

fn up_with_passphrase(network: &Running) {
    let mut command = network.program(binary());
    command
        .args(["network", "up", "--detach", "--topology", TOPOLOGY])
        .env("CARECORD_CA_PASSPHRASE", "a test's passphrase");
    let output = command.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn nodes_without_a_ca_node_renew_with_encrypted_ca_keys() {
    let (mut network, today) = (Running::unmade(), now_unix_s().cast_unsigned());
    network.set_clock(today - 300 * DAY_S);
    up_with_passphrase(&network);
    network.run("network down");
    network.set_clock(today);
    network.attempt("cert check --within 100d").unwrap_err();

    up_with_passphrase(&network);
    let deadline = Instant::now() + Duration::from_secs(120);
    while let Err(said) = network.attempt("cert check --within 100d") {
        assert!(Instant::now() < deadline, "{said}");
        std::thread::sleep(Duration::from_secs(1));
    }
}
