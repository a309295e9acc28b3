//! The file that marks a component as restored from a backup, until it has caught up from the channel (decision 57).

use std::collections::BTreeMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{read_text, replace_file};

const FILE: &str = "restored.json";

/// What a restored node, portal or journal needs in order to catch up.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Marker {
    /// For each channel, the first block that the backup does not have.
    pub heights: BTreeMap<String, u64>,
    /// Whether the operator has decided not to wait for members that do not answer.
    pub is_resumed: bool,
}

impl Marker {
    /// Whether the component in `directory` has still to catch up. An unreadable directory counts as marked.
    pub fn is_in(directory: &Path) -> bool {
        directory.join(FILE).try_exists().unwrap_or(true)
    }

    /// The marker of the component in `directory`, if it has one.
    pub fn read(directory: &Path) -> Outcome<Option<Self>> {
        if !Self::is_in(directory) {
            return Ok(None);
        }
        let path = directory.join(FILE);
        serde_json::from_str(&read_text(&path)?).map(Some).map_err(|error| {
            Failure::new(Code::File, error).at(path.display()).hint("restore the backup again")
        })
    }

    /// Marks the component in `directory`.
    pub fn write(&self, directory: &Path) -> Outcome<()> {
        replace_file(&directory.join(FILE), &serde_json::to_vec(self).expect("it is plain data"))
    }

    /// Records that the component in `directory` has caught up.
    pub fn remove(directory: &Path) -> Outcome<()> {
        let path = directory.join(FILE);
        std::fs::remove_file(&path)
            .and_then(|()| std::fs::File::open(directory)?.sync_all())
            .map_err(|error| Failure::file(&path, &error))
    }
}
