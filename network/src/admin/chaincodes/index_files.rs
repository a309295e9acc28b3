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
    let Some((file, reason)) = indexes.rejected().first_key_value() else {
        return check_names(files);
    };
    Err(Failure::new(Code::ChaincodePackage, format!("invalid index definition: {reason}"))
        .at(file)
        .hint(r#"correct or remove the file. An example: {"index":{"fields":["ward"]},"ddoc":"visits","name":"byWard"}"#))
}

/// Refuses different indexes with one name, because peers would keep only the last.
fn check_names(files: &Files) -> Outcome<()> {
    let mut seen = BTreeMap::new();
    for (file, bytes) in files {
        let json: serde_json::Value = serde_json::from_slice(bytes).unwrap_or_default();
        for index in Indexes::read(&[(file.clone(), bytes.clone())].into()).all() {
            let name = [&index.collection, &index.design, &index.name].map(String::clone);
            if let Some((other, definition)) = seen.insert(name, (file, json["index"].clone()))
                && definition != json["index"]
            {
                let cause =
                    format!("{other} defines a different index with the same ddoc and name");
                return Err(Failure::new(Code::ChaincodePackage, cause)
                    .at(file)
                    .hint("rename one of the indexes, or remove its file"));
            }
        }
    }
    Ok(())
}

fn add(files: &mut Files, path: &Path, name: &str) -> Outcome<()> {
    let failed = |error: std::io::Error| Failure::file(path, &error);
    if !path.is_dir() {
        files.insert(name.to_owned(), crate::state::read_file(path)?);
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn different_indexes_cannot_share_a_name() {
        let file = |path: &str, field: &str| {
            let index = serde_json::json!({"index": {"fields": [field]}, "ddoc": "d", "name": "n"});
            (format!("META-INF/{FOLDER}/{path}.json"), index.to_string().into_bytes())
        };
        let beside = |path, field| check(&[file("indexes/a", "ward"), file(path, field)].into());
        beside("indexes/b", "ward").unwrap();
        beside("collections/c/indexes/b", "bed").unwrap();
        assert_eq!(beside("indexes/b", "bed").unwrap_err().code(), "CR-LC-001");
    }
}
