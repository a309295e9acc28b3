//! The SDK's checked-in bindings match the contracts' declarations.

use std::fs;
use std::path::Path;
use std::process::Command;

fn run(command: &str, directory: &Path) -> Result<(), String> {
    let output = Command::new(env!("CARGO_BIN_EXE_carecord-bindings"))
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."))
        .arg(command)
        .arg(directory)
        .output()
        .expect("the generator starts");
    if output.status.success() {
        Ok(())
    } else {
        Err(String::from_utf8_lossy(&output.stderr).into())
    }
}

#[test]
fn the_checked_in_bindings_are_current() {
    run("check", Path::new("sdk/rust/src/health")).unwrap();
}

#[test]
fn edited_missing_and_obsolete_files_are_reported_and_repaired() {
    let directory = tempfile::tempdir().unwrap();
    let root = directory.path();
    run("write", root).unwrap();
    let token = fs::read_to_string(root.join("calls/token.rs")).unwrap();
    fs::write(root.join("calls/token.rs"), token.replace("submit", "evaluate")).unwrap();
    fs::rename(root.join("methods/audit.rs"), root.join("methods/obsolete.rs")).unwrap();
    fs::write(root.join("calls/handwritten.rs"), "").unwrap();

    let error = run("check", root).unwrap_err();
    let expected = r#"["calls/token.rs", "methods/audit.rs", "methods/obsolete.rs"]"#;
    assert!(error.contains(expected), "{error}");

    run("write", root).unwrap();
    run("check", root).unwrap();
    assert!(root.join("calls/handwritten.rs").exists());
}
