//! Embeds the pages and the JavaScript SDK, under the paths by which browsers ask for them.

use std::path::{Path, PathBuf};

const FOLDERS: [(&str, &str); 2] = [("web", ""), ("../sdk/javascript/src", "/sdk/javascript/src")];
/// What only Node and the type checker read.
const LEFT_OUT: [&str; 2] = ["node", "model.d.ts"];

fn main() {
    // Asked for now: a clone may run the script that another one has compiled.
    let sources = PathBuf::from(std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets it"));
    let mut rows = Vec::new();
    for (folder, path) in FOLDERS {
        println!("cargo::rerun-if-changed={folder}");
        collect(&sources.join(folder), path, &mut rows);
    }
    rows.sort();
    let target = PathBuf::from(std::env::var_os("OUT_DIR").expect("cargo sets OUT_DIR"));
    std::fs::write(target.join("files.rs"), format!("&[\n{}]", rows.concat()))
        .expect("OUT_DIR can be written");
}

fn collect(folder: &Path, path: &str, rows: &mut Vec<String>) {
    for entry in std::fs::read_dir(folder).expect("it is part of the sources").flatten() {
        let (name, file) = (entry.file_name().to_string_lossy().into_owned(), entry.path());
        let path = format!("{path}/{}", name.trim_end_matches("index.html"));
        if LEFT_OUT.contains(&name.as_str()) {
            continue;
        } else if file.is_dir() {
            collect(&file, &path, rows);
        } else {
            let text = std::fs::read_to_string(&file).expect("all of it is text");
            rows.push(format!("    ({path:?}, {text:?}),\n"));
        }
    }
}
