//! The state of supervised chaincode, in files that `network status` reads without calling the chaincode.

use std::{fs, io, path::Path};

use serde::{Deserialize, Serialize};

use super::{DIRECTORY, TMP};

const FILE: &str = "status.json";

/// The state of one source package that a definition uses.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[non_exhaustive]
pub struct ChaincodeStatus {
    /// The package's id.
    pub package_id: String,
    /// `building`, `starting`, `running`, `failing`, or `external` if its builder released a service.
    pub state: String,
    /// Why it is failing.
    pub problem: Option<String>,
}

impl ChaincodeStatus {
    /// Reads the states in a peer's data directory. They are current only while that peer runs.
    pub fn read_all(data_dir: &Path) -> Vec<Self> {
        let entries = fs::read_dir(data_dir.join(DIRECTORY).join(TMP)).into_iter().flatten();
        let files = entries.flatten().filter_map(|entry| fs::read(entry.path().join(FILE)).ok());
        let mut all: Vec<Self> = files.filter_map(|it| serde_json::from_slice(&it).ok()).collect();
        all.sort_by(|a, b| a.package_id.cmp(&b.package_id));
        all
    }

    /// Replaces the state in a supervisor's scratch directory.
    pub(in crate::chaincode) fn write(&self, scratch: &Path) -> io::Result<()> {
        let draft = scratch.join("status.new");
        fs::write(&draft, serde_json::to_vec(self)?)?;
        fs::rename(draft, scratch.join(FILE))
    }
}
