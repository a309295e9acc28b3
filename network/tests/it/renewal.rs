//! Renewal and revocation with encrypted CA keys.

use carecord::clock::now_unix_s;
use carecord_wait::eventually_blocking;

use crate::support::{Running, binary};

const TOPOLOGY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/topologies/bench.toml");
const PASSPHRASE: &str = "a test's passphrase";
const DAY_S: u64 = 86_400;

fn up_with_passphrase(network: &Running, options: &[&str]) {
    let mut command = network.program(binary());
    command
        .args(["network", "up", "--detach", "--topology", TOPOLOGY])
        .args(options)
        .env("CARECORD_CA_PASSPHRASE", PASSPHRASE);
    let output = command.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn nodes_without_a_ca_node_renew_with_encrypted_ca_keys() {
    let (mut network, today) = (Running::unmade(), now_unix_s().cast_unsigned());
    network.set_clock(today - 300 * DAY_S);
    up_with_passphrase(&network, &[]);
    network.run("network down");
    network.set_clock(today);
    network.attempt("cert check --within 100d").unwrap_err();

    up_with_passphrase(&network, &[]);
    eventually_blocking(|| network.attempt("cert check --within 100d"));
}

#[test]
fn the_check_of_certificates_names_an_empty_or_missing_file() {
    let network = Running::unmade();
    network.run(&format!("network init --topology {TOPOLOGY}"));
    let checked = network.run("cert check");
    let mut files =
        checked["certificates"].as_array().unwrap().iter().filter_map(|it| it["file"].as_str());
    let file = files.find(|it| it.ends_with("tls/server.crt")).unwrap();
    let is_named = || network.attempt("cert check").unwrap_err().contains(file);
    std::fs::write(file, "").unwrap();
    assert!(is_named());
    std::fs::remove_file(file).unwrap();
    assert!(is_named());
}

#[test]
fn a_revocation_list_is_signed_with_the_passphrase_file_of_the_ca() {
    let network = Running::unmade();
    up_with_passphrase(&network, &["--ca"]);
    let refusal = network.attempt("cert revoke --user client-a").unwrap_err();
    assert!(refusal.contains("passphrase"), "{refusal}");

    network.write("passphrase", &PASSPHRASE);
    let session = carecord::session::Session::open(network.dir().as_ref()).unwrap();
    let config = &carecord::membership::ca_of(session.file(), "HospitalA").unwrap().config_file;
    let setting = format!("[[cas]]\npassphrase_file = '{}'", network.path("passphrase").display());
    let text = std::fs::read_to_string(config).unwrap();
    std::fs::write(config, text.replace("[[cas]]", &setting)).unwrap();
    network.run("cert revoke --user client-a");
    network.attempt("cert revoke --user client-b").unwrap_err();
}

#[test]
fn a_channel_without_orderers_does_not_keep_a_revocation_from_later_channels() {
    let network = Running::up("bench.toml");
    network.run("channel create stopped --orderer orderer3");
    network.run("channel create later");
    network.run("network down --node orderer3");
    let configuration = || network.run("channel config get -C later");
    let before = configuration();
    let failure = network.attempt("cert revoke --user client-a").unwrap_err();
    assert!(failure.contains("Repeat the command for stopped\""), "{failure}");
    assert_ne!(configuration(), before);

    let revoked = network.run("cert revoke --user client-b -C later");
    assert_eq!(revoked["stopped_nodes"], serde_json::json!(["orderer3"]));
}
