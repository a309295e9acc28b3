//! Administrators over time: another one is made, the first one's certificate is taken back; and nodes that are away.

use std::path::Path;

use carecord::participation;
use carecord::session::Session;

use crate::support::{Running, failure, json, text};

const TOPOLOGY: &str = include_str!("../../topologies/bench.toml");

#[test]
fn an_administrator_is_revoked_by_another_and_commands_act_as_the_other_from_then_on() {
    let network = Running::of_text(&format!("ca = true\n{TOPOLOGY}"));
    let dir = network.dir();
    let revoke = ["cert", "revoke", "--dir", dir, "--user", "Admin@HospitalA"];
    let (_, said) = failure(&revoke);
    assert!(said.starts_with("error CR-CFG-004: ") && said.contains("--as NAME"), "{said}");
    let (_, said) = failure(&[&revoke[..], &["--as", "client-a"]].concat());
    assert!(said.contains("not an administrator of HospitalA"), "{said}");

    let secret = network.path("second.secret");
    let at = ["--dir", dir, "--ca", "HospitalA"];
    let register =
        ["identity", "register", "second", "--type", "admin", "--secret-out", text(&secret)];
    json(&[&register[..], &at].concat());
    let enroll =
        ["identity", "enroll", "second", "--secret-file", text(&secret), "--user", "second"];
    json(&[&enroll[..], &at].concat());
    json(&[&revoke[..], &["--as", "second"]].concat());
    changing_log_levels_gets(403, dir, "Admin@HospitalA");
    changing_log_levels_gets(204, dir, "second");

    let old = ["tx", "evaluate", "--dir", dir, "--as", "Admin@HospitalA", "bench", "get", "k"];
    let (_, said) = failure(&old);
    assert!(said.contains("access denied"), "{said}");
    let next = ["chaincode", "approve", "bench", "--version", "2.0", "--organisation", "HospitalA"];
    json(&[&next[..], &["--dir", dir]].concat());

    orderers_refuse_a_revoked_administrator(dir, text(&network.path("third.secret")));
    a_crl_file_locks_an_administrator_out(&network);
    what_is_away_is_not_passed_over(dir);
}

/// At every node of the user's organisation.
fn changing_log_levels_gets(status: u16, dir: &str, user: &str) {
    let session = Session::open(Path::new(dir)).unwrap();
    let user = session.file().user(user).unwrap();
    let shown = Some((user.tls_certificate_file.as_path(), user.tls_key_file.as_path()));
    let put = "PUT /logspec HTTP/1.0\r\nContent-Length: 15\r\n\r\n{\"spec\":\"info\"}";
    for node in session.file().nodes.iter().filter(|it| it.organisation == user.organisation) {
        let answer = crate::operations::request(node, shown, put).unwrap();
        assert_eq!(answer.0, status, "{}: {}", node.name, answer.1);
    }
}

fn a_crl_file_locks_an_administrator_out(network: &Running) {
    network.run("identity register fourth --ca Orderer --type admin --secret-out fourth.secret");
    network.run("identity enroll fourth --ca Orderer --secret-file fourth.secret --user fourth");
    changing_log_levels_gets(204, network.dir(), "fourth");
    network.run("identity revoke fourth --ca Orderer --crl fourth.crl");
    network.run("cert revoke --crl fourth.crl --org Orderer --as third");
    changing_log_levels_gets(403, network.dir(), "fourth");
}

/// With the current TLS certificate, and with one that was replaced before the revocation.
fn orderers_refuse_a_revoked_administrator(dir: &str, secret: &str) {
    let run = |line: &str| json(&Vec::from_iter(line.split(' ').chain(["--dir", dir])));
    let ask = |it: &Session| participation::answers(it, it.file().node("orderer1").unwrap());
    let before = Session::open(Path::new(dir)).unwrap();
    let admin = before.file().admin("Orderer").unwrap();
    let stolen = [&admin.tls_certificate_file, &admin.tls_key_file]
        .map(|it| (it, std::fs::read(it).unwrap()));
    run("cert renew --user Admin@Orderer");
    run(&format!("identity register third --ca Orderer --type admin --secret-out {secret}"));
    run(&format!("identity enroll third --ca Orderer --secret-file {secret} --user third"));
    ask(&before).unwrap();
    run("cert revoke --user Admin@Orderer --as third");
    let is_refused = || ask(&before).unwrap_err().to_string().contains("certificate is revoked");
    assert!(is_refused());
    for (file, content) in stolen {
        std::fs::write(file, content).unwrap();
    }
    assert!(is_refused());
    ask(&Session::open(Path::new(dir)).unwrap()).unwrap();
}

/// On the same network, to spare another: a CA that is down is not replaced by its keys, and the next peer is asked for one
/// that is down.
fn what_is_away_is_not_passed_over(dir: &str) {
    json(&["network", "down", "--dir", dir, "--node", "ca-hospital-a", "--node", "hospital-a"]);
    for whose in [["--node", "hospital-a"], ["--user", "client-a"]] {
        let (_, said) = failure(&[&["cert", "renew", "--dir", dir][..], &whose].concat());
        assert!(said.contains("error CR-CA-005: "), "{said}");
        assert!(said.contains("ca-hospital-a is not running"), "{said}");
    }
    let (_, said) = failure(&["cert", "revoke", "--dir", dir, "--user", "client-a"]);
    assert!(said.starts_with("error CR-CA-005: "), "{said}");
    let listed = json(&["chaincode", "list", "--dir", dir]);
    let bench = &listed["chaincodes"][0];
    assert_eq!(bench["policy"], "AND('HospitalAMSP.peer', 'HospitalBMSP.peer')", "{listed}");
}

#[test]
fn a_stopped_network_without_a_ca_renews_no_revoked_user() {
    let network = Running::of_text(TOPOLOGY);
    let dir = network.dir();
    json(&["cert", "revoke", "--dir", dir, "--user", "client-a"]);
    json(&["network", "down", "--dir", dir]);
    let (_, said) = failure(&["cert", "renew", "--dir", dir, "--user", "client-a"]);
    assert!(said.contains("certificate was revoked"), "{said}");
    json(&["cert", "renew", "--dir", dir, "--user", "Admin@HospitalA"]);
}
