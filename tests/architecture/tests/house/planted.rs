//! The checks that plant faults compile for minutes, so the quick tier notices when the code has moved away from one.

#[path = "../../../compat/faults/faults.rs"]
#[allow(dead_code, unreachable_pub, reason = "the file belongs to another workspace")]
mod faults;

#[test]
fn every_fault_can_still_be_planted_in_the_health_contracts() {
    let sources = concat!(env!("CARGO_MANIFEST_DIR"), "/../../chaincode/health/src");
    for (number, fault) in faults::ALL.iter().enumerate() {
        let text = std::fs::read_to_string(format!("{sources}/{}", fault.file)).expect(fault.file);
        assert!(faults::plant(&text, number, fault).contains("switch::is_on"), "{}", fault.name);
    }
}
