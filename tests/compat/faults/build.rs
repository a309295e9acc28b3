//! Copies the sources of the health contracts and puts a switch at each fault: `(if switched on { wrong } else { right })`.

use std::path::{Path, PathBuf};

#[allow(dead_code, reason = "the names are for the tests")]
mod faults;

use faults::plant;

const SOURCES: &str = "../../../chaincode/health/src";

fn main() {
    println!("cargo::rerun-if-changed={SOURCES}");
    println!("cargo::rerun-if-changed=faults.rs");
    let copy = PathBuf::from(std::env::var("OUT_DIR").expect("cargo sets it")).join("health");
    let mut planted = 0;
    copy_folder(Path::new(SOURCES), &copy, "", &mut planted);
    assert_eq!(planted, faults::ALL.len(), "a fault names a file that is not there");
}

fn copy_folder(from: &Path, to: &Path, place: &str, planted: &mut usize) {
    std::fs::create_dir_all(to).expect("the build folder can be written");
    for entry in std::fs::read_dir(from).expect("the contracts have sources") {
        let entry = entry.expect("the sources can be read");
        let name = entry.file_name().into_string().expect("sources have plain names");
        if entry.path().is_dir() {
            copy_folder(&entry.path(), &to.join(&name), &format!("{place}{name}/"), planted);
            continue;
        }
        let mut text = std::fs::read_to_string(entry.path()).expect("sources are text");
        for (number, fault) in faults::ALL.iter().enumerate() {
            if fault.file == format!("{place}{name}") {
                text = plant(&text, number, fault);
                *planted += 1;
            }
        }
        if place.is_empty() && name == "lib.rs" {
            // It is included into another file, in whose middle it cannot document a crate.
            text =
                text.lines().filter(|line| !line.starts_with("//!")).collect::<Vec<_>>().join("\n");
        }
        std::fs::write(to.join(&name), text).expect("the build folder can be written");
    }
}
