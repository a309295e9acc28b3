//! Exit codes and messages of commands that cannot do what they are asked.

use crate::support::{binary, carecord, failure, json, text};

#[test]
fn a_wrong_command_line_ends_with_2() {
    assert_eq!(carecord(&["netwrok"]).status.code(), Some(2));
    assert_eq!(carecord(&["bench", "submit", "--in-flight", "many"]).status.code(), Some(2));
}

#[test]
fn without_arguments_the_help_is_printed_by_group() {
    let said = carecord(&[]);
    assert_eq!(said.status.code(), Some(0));
    let help = String::from_utf8(said.stdout).unwrap();
    let at = |heading: &str| help.find(heading).expect(heading);
    assert!(at("Start:") < at("Everyday:") && at("Everyday:") < at("More:"));
    assert_eq!(carecord(&["-h"]).stdout, help.as_bytes());
}

#[test]
fn help_and_version_end_with_0() {
    assert_eq!(carecord(&["--help"]).status.code(), Some(0));
    assert_eq!(carecord(&["network", "up", "--help"]).status.code(), Some(0));
    assert_eq!(carecord(&["--version"]).status.code(), Some(0));
}

#[test]
fn a_folder_without_a_network_ends_with_3() {
    let root = tempfile::tempdir().unwrap();
    let dir = text(root.path());
    for command in [["network", "status"], ["network", "down"], ["block", "list"]] {
        let (code, said) = failure(&[&command[..], &["--dir", dir]].concat());
        assert_eq!(code, 3, "{command:?}");
        assert!(said.starts_with(&format!("error CR-NET-018: {dir}: ")), "{said}");
        assert!(said.contains("\n  hint: "), "{said}");
    }
}

#[test]
fn a_failure_can_be_read_by_programs() {
    let root = tempfile::tempdir().unwrap();
    let (code, said) = failure(&["network", "status", "--dir", text(root.path()), "-o", "json"]);
    let value: serde_json::Value = serde_json::from_str(&said).unwrap();
    assert_eq!(code, 3);
    assert_eq!(value["schema"], "carecord.error/v1");
    assert_eq!((&value["code"], &value["exit"]), (&"CR-NET-018".into(), &3.into()));
}

#[test]
fn a_wrong_topology_is_shown_with_file_and_line() {
    let root = tempfile::tempdir().unwrap();
    let path = root.path().join("net.toml");
    std::fs::write(&path, "name = \"x\"\n\ncolour = 3\n").unwrap();
    let dir = root.path().join("dir");
    let (code, said) =
        failure(&["network", "init", "--topology", text(&path), "--dir", text(&dir)]);
    assert_eq!(code, 2);
    assert!(
        said.starts_with(&format!("error CR-NET-002: {}:3:1: unknown field", text(&path))),
        "{said}"
    );
    assert!(!dir.exists(), "nothing is written before the topology is right");
}

#[test]
fn a_missing_topology_and_a_missing_node_configuration_end_with_2() {
    let (code, said) = failure(&["network", "init", "--topology", "/nowhere.toml"]);
    assert_eq!(code, 2);
    assert!(said.starts_with("error CR-NET-001: /nowhere.toml: "), "{said}");
    let (code, said) = failure(&["node", "run", "peer", "--config", "/nowhere.toml"]);
    assert_eq!(code, 2);
    assert!(said.starts_with("error CR-NET-020: /nowhere.toml: "), "{said}");
}

#[test]
fn a_missing_certificate_is_named_before_anything_starts() {
    let root = tempfile::tempdir().unwrap();
    let dir = root.path().join("net");
    json(&["network", "init", "--dir", text(&dir)]);
    let network: serde_json::Value =
        serde_json::from_slice(&std::fs::read(dir.join("network.json")).unwrap()).unwrap();
    let ca = network["nodes"][0]["tls_ca_file"].as_str().unwrap();
    std::fs::remove_file(ca).unwrap();
    let (code, said) = failure(&["network", "up", "--dir", text(&dir), "--detach", "--quiet"]);
    assert_eq!(code, 1);
    assert!(said.starts_with(&format!("error CR-NET-011: {ca}: ")), "{said}");
}

#[test]
fn a_name_that_several_users_have_is_refused_with_the_full_names() {
    let root = tempfile::tempdir().unwrap();
    let dir = root.path().join("net");
    json(&["network", "init", "--dir", text(&dir)]);
    let (code, said) = failure(&["identity", "show", "--dir", text(&dir), "Admin"]);
    assert_eq!(code, 2, "{said}");
    assert!(said.contains("Admin@HospitalA, Admin@"), "{said}");
    let shown = json(&["identity", "show", "--dir", text(&dir), "Admin@HospitalA"]);
    assert_eq!(shown["user"]["organisation"], "HospitalA");
    let offline = json(&["identity", "know", "--dir", text(&dir), "zed", &"a".repeat(32)]);
    assert_eq!(offline["status"], "unknown");
}

#[test]
fn a_missing_object_keeps_the_general_code_and_names_a_specific_one() {
    let root = tempfile::tempdir().unwrap();
    let dir = root.path().join("net");
    json(&["network", "init", "--dir", text(&dir)]);
    let line = ["identity", "show", "--dir", text(&dir), "nobody"];
    let (status, said) = failure(&line);
    assert_eq!(status, 3);
    assert!(said.starts_with("error CR-CLI-002: "), "{said}");
    assert!(said.contains("\n  details: `carecord explain CR-NF-001`"), "{said}");
    let (status, said) = failure(&[&line[..], &["-o", "json"]].concat());
    let error: serde_json::Value = serde_json::from_str(&said).unwrap();
    assert_eq!((status, &error["code"]), (3, &"CR-CLI-002".into()));
    assert_eq!(error["specific_code"], "CR-NF-001");
}

#[test]
fn a_network_of_another_version_is_refused() {
    let root = tempfile::tempdir().unwrap();
    std::fs::write(root.path().join("network.json"), r#"{"schema":"carecord.network/v9"}"#)
        .unwrap();
    let (code, said) = failure(&["network", "status", "--dir", text(root.path())]);
    assert_eq!(code, 1);
    assert!(said.contains("CR-NET-019") && said.contains("carecord.network/v9"), "{said}");
}

#[test]
fn every_code_is_explained_and_an_unknown_one_ends_with_3() {
    let all = json(&["explain"]);
    let codes = all["codes"].as_array().unwrap();
    assert!(codes.len() > 40);
    for code in codes {
        let page = json(&["explain", code["code"].as_str().unwrap()]);
        assert!(page["page"].as_str().unwrap().starts_with("# CR-"), "{code}");
    }
    let (code, said) = failure(&["explain", "CR-XXX-999"]);
    assert_eq!(code, 3);
    assert!(said.starts_with("error CR-CLI-003: "), "{said}");
}

#[test]
fn a_copy_of_a_network_directory_is_refused_but_a_link_is_not() {
    let root = tempfile::tempdir().unwrap();
    let [original, copy, link] = ["original", "copy", "link"].map(|it| root.path().join(it));
    json(&["network", "init", "--dir", text(&original)]);
    assert!(
        std::process::Command::new("cp")
            .arg("-a")
            .args([&original, &copy])
            .status()
            .unwrap()
            .success()
    );
    let (_, said) = failure(&["network", "down", "--dir", text(&copy)]);
    assert!(said.contains("CR-NET-020") && said.contains("this is a copy of"), "{said}");
    std::os::unix::fs::symlink(&original, &link).unwrap();
    json(&["network", "down", "--dir", text(&link)]);
}

#[test]
fn a_node_that_has_replaced_its_process_writes_its_pid_file_before_anything_else() {
    let root = tempfile::tempdir().unwrap();
    let pid_file = root.path().join("pid");
    let mut node = std::process::Command::new(binary())
        .args(["node", "run", "peer", "--config", text(&root.path().join("missing.toml"))])
        .env("CARECORD_STARTED_PID_FILE", &pid_file)
        .stdin(std::process::Stdio::null())
        .spawn()
        .unwrap();
    node.wait().unwrap();
    assert_eq!(std::fs::read_to_string(pid_file).unwrap().trim(), node.id().to_string());
}
