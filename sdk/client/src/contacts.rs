//! Names for people whose keys are on other machines: the ledger knows them by their ids alone.

use std::collections::BTreeMap;
use std::path::PathBuf;

use carecord_health::ids::Id;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkDir, alone, read_text, replace_secret};

/// The contacts of a folder.
pub fn read(dir: &NetworkDir) -> Outcome<BTreeMap<String, Id>> {
    let path = file(dir);
    if !path.exists() {
        return Ok(BTreeMap::new());
    }
    serde_json::from_str(&read_text(&path)?)
        .map_err(|error| Failure::new(Code::NetworkFile, error).at(path.display()))
}

/// Lets `name` stand for `id` from now on.
pub fn add(dir: &NetworkDir, name: &str, id: &Id) -> Outcome<()> {
    let _alone = alone(&file(dir))?;
    let mut contacts = read(dir)?;
    contacts.insert(name.to_owned(), id.clone());
    replace_secret(
        &file(dir),
        &serde_json::to_vec_pretty(&contacts).expect("texts have a JSON form"),
    )
}

/// Fails if `name` stands for somebody already, other than `id`: lists and grants would quietly mean another person.
pub fn refuse_taken(dir: &NetworkDir, name: &str, id: Option<&Id>) -> Outcome<()> {
    match read(dir)?.get(name).filter(|known| Some(*known) != id) {
        Some(known) => Err(Failure::new(
            Code::Argument,
            format!("{name:?} already refers to {known} in this network directory"),
        )
        .hint(
            "choose another name, or correct the contact with `carecord identity know --instead`",
        )),
        None => Ok(()),
    }
}

fn file(dir: &NetworkDir) -> PathBuf {
    dir.root().join("contacts.json")
}
