//! The claims of a duplicate account, in a circle that the kept account has never been in.

use serde_json::Value;

use super::{insured, refused, submit};
use crate::support::binary;

#[test]
fn a_list_has_a_duplicates_claims_or_warns_that_it_may_lack_them() {
    let network = insured("", "");
    network.run(&submit(&network, "a", "alice", "doctor-a"));
    network.run("identity register alice-2 --organisation HospitalA --role patient");
    network.run("identity register officer --organisation HospitalA --role auditor");
    network.run("office appoint officer --as registrar-a");
    network.run("office appoint officer --as registrar-b");
    network.write("proof.txt", &"identity check");
    let link = "office link alice --to alice-2 --evidence proof.txt";
    refused(&network, &format!("{link} --as officer"), "CR-CC-056");
    network.run(&format!("{link} --as registrar-b"));

    let path = std::path::Path::new(network.dir()).join("network.json");
    let whole = std::fs::read(&path).unwrap();
    let mut without_registrars: Value = serde_json::from_slice(&whole).unwrap();
    let users = without_registrars["users"].as_array_mut().unwrap();
    users.retain(|user| user["role"] != "hospital-admin");
    std::fs::write(&path, without_registrars.to_string()).unwrap();
    for command in ["claim list", "consent list", "audit list"] {
        let mut program = network.program(binary());
        let output = program.args(command.split(' ')).args(["--as", "alice-2"]).output().unwrap();
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{command}: {said}");
        assert!(said.contains("CR-CIR-003"), "{command}: {said}");
    }

    std::fs::write(&path, whole).unwrap();
    assert_eq!(network.run("claim list --as alice-2")["claims"].as_array().unwrap().len(), 1);
}
