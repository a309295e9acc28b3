//! Consortium files that are refused before anything is created. The check `consortium-file` applies good ones.

use std::process::Command;

use crate::support::binary;

const TEMPLATE: &str = include_str!("../../src/consortium/management/template.toml");

/// What `consortium apply` prints for a file on an empty host, and whether it succeeds.
fn apply(text: &str, option: &str) -> (String, bool) {
    let root = tempfile::tempdir().unwrap();
    std::fs::write(root.path().join("c.toml"), text).unwrap();
    let line =
        ["consortium", "apply", "c.toml", "--dir=host", "--host=ledger.hospital-a.example", option];
    let done = Command::new(binary()).args(line).current_dir(&root).output().unwrap();
    assert!(!root.path().join("host").exists());
    (String::from_utf8([done.stdout, done.stderr].concat()).unwrap(), done.status.success())
}

#[test]
fn a_mistyped_or_contradictory_file_is_refused_with_its_line() {
    let witnesses = r#"witnesses = ["HospitalB", "HospitalC"]"#;
    for (right, wrong, line, cause) in [
        ("witnesses = [", "witneses = [", "witneses", "unknown field"),
        (r#"channel = "care""#, "channel = care", "channel =", "quoted"),
        (r#"kind = "insurer""#, r#"kind = "payer""#, "payer", ""),
        (r#"name = "HospitalC""#, r#"name = "hospitalb""#, "hospitalb", "two members"),
        ("ledger.insurer.example", "ledger.hospital-b.example:7055", ":7055", "overlap"),
        ("ledger.insurer.example", "https://ledger.example", "https://ledger", "DNS name"),
        ("ledger.insurer.example", "localhost", "localhost", "loopback"),
        (witnesses, r#"witnesses = ["HospitalB"]"#, "witnesses =", "exactly two"),
        (witnesses, r#"witnesses = ["HospitalA", "HospitalB"]"#, "witnesses =", "itself"),
        (
            witnesses,
            r#"witnesses = ["HospitalB", "Clinic"]"#,
            "witnesses =",
            "no member \"Clinic\"",
        ),
        (
            "witnesses = [",
            "home_channel = false\nwitnesses = [",
            "witnesses =",
            "only a hospital with",
        ),
        ("orderer = true", "orderer = false", "circles =", "must run an orderer"),
        ("years = 10", "years = 1000", "years =", "100 years"),
        ("12h", "daily", "every =", "duration"),
        ("options = []", r#"options = ["--evry", "5"]"#, "options =", "--evry"),
        ("/srv/ehr-export", "mllp://0.0.0.0:2575", "options =", "--time-zone"),
        ("/srv/ehr-export", "https://a:b@ehr.example", "source =", "password"),
        ("/srv/ehr-export", "/no/such/export", "source =", "no such directory"),
        ("/srv/carecord-backups", "/etc/passwd/backups", "/etc/passwd", "no directory"),
        (":8080", ":7051", "listen =", "own nine ports"),
    ] {
        let text = TEMPLATE.replacen(right, wrong, 1);
        let number = 1 + text.lines().position(|it| it.contains(line)).unwrap();
        let (said, _) = apply(&text, "--timeout=0");
        let expected = ["CR-JOI-012", &format!("c.toml:{number}:"), cause];
        assert!(expected.iter().all(|it| said.contains(it)), "{wrong}: {said}");
    }
}

#[test]
fn every_hospital_gets_a_home_channel_that_the_insurer_does_not_hold() {
    let from_windows = format!("\u{feff}{}", TEMPLATE.replace('\n', "\r\n"));
    let (plan, is_ok) = apply(&from_windows, "--dry-run");
    let homes = Vec::from_iter(plan.lines().filter(|it| it.contains("a home channel")));
    assert!(is_ok && homes.len() == 3 && !homes.concat().contains("Insurer"), "{plan}");
}
