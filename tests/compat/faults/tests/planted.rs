//! Each planted bug is caught by the tests that are there for it, and without one they pass.

#[path = "../faults.rs"]
#[allow(dead_code, reason = "where a fault is planted is for the build script")]
mod faults;

use std::process::Command;

use carecord_health::switch::VARIABLE;

/// Runs tests of the health contracts; answers how many passed and how many failed.
fn run(names: &[&str], fault: Option<usize>) -> (u32, u32) {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.current_dir(env!("CARGO_MANIFEST_DIR")).args(["test", "--locked", "--test", "it", "--"]);
    cargo.args(names).env_remove(VARIABLE);
    if let Some(number) = fault {
        cargo.env(VARIABLE, number.to_string());
    }
    let output = cargo.output().unwrap();
    let said = String::from_utf8_lossy(&output.stdout);
    let result = said.lines().find_map(|line| line.strip_prefix("test result: "));
    let result = result.unwrap_or_else(|| panic!("{}", String::from_utf8_lossy(&output.stderr)));
    // "ok. 3 passed; 0 failed; …"
    let counts: Vec<u32> = result.split(' ').filter_map(|word| word.parse().ok()).collect();
    assert!(counts[0] + counts[1] > 0, "none of {names:?} is the name of a test any more");
    (counts[0], counts[1])
}

#[test]
fn each_planted_bug_is_caught_and_without_one_all_pass() {
    let planted = || faults::ALL.iter().enumerate().filter(|(_, fault)| !fault.tests.is_empty());
    let mut names: Vec<&str> = planted().flat_map(|(_, fault)| fault.tests).copied().collect();
    names.sort_unstable();
    names.dedup();
    let (passed, failed) = run(&names, None);
    assert_eq!(failed, 0, "tests fail without any planted bug");
    assert!(passed as usize >= names.len(), "a test has another name now");
    let missed: Vec<&str> = planted()
        .filter(|(number, fault)| run(fault.tests, Some(*number)).1 == 0)
        .map(|(_, fault)| fault.name)
        .collect();
    let count = planted().count();
    println!(
        "{} of {count} planted bugs caught, {passed} tests pass without one",
        count - missed.len()
    );
    assert!(missed.is_empty(), "not caught: {missed:?}");
}
