//! The index definitions that go into a package, checked by the rules that peers apply.

use std::collections::BTreeMap;
use std::path::Path;

use carecord_ledger::query::Indexes;

use crate::codes::Code;
use crate::error::{Failure, Outcome};

const FOLDER: &str = "statedb/couchdb";

/// Contents by their path in the package.
pub(super) type Files = BTreeMap<String, Vec<u8>>;

/// Reads and checks the index files of a `META-INF` directory.
pub(super) fn read(meta_inf: &Path) -> Outcome<Files> {
    let mut files = Files::new();
    add(&mut files, &meta_inf.join(FOLDER), &format!("META-INF/{FOLDER}"))?;
    check(&files)?;
    Ok(files)
}

/// Refuses a file that peers would skip.
pub(super) fn check(files: &Files) -> Outcome<()> {
    let indexes = Indexes::read(files);
    let Some((file, reason)) = indexes.rejected().first_key_value() else { return Ok(()) };
    Err(Failure::new(Code::ChaincodePackage, format!("invalid index definition: {reason}"))
        .at(file)
        .hint(r#"correct or remove the file. An example: {"index":{"fields":["ward"]},"ddoc":"visits","name":"byWard"}"#))
}

fn add(files: &mut Files, path: &Path, name: &str) -> Outcome<()> {
    let failed = |error: std::io::Error| Failure::file(path, &error);
    if !path.is_dir() {
        files.insert(name.to_owned(), std::fs::read(path).map_err(failed)?);
        return Ok(());
    }
    for entry in std::fs::read_dir(path).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        let child = entry.file_name().to_string_lossy().into_owned();
        if !child.starts_with('.') {
            add(files, &entry.path(), &format!("{name}/{child}"))?;
        }
    }
    Ok(())
}
