//! The state and output of source chaincode, read from the data directories of local peers.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::PathBuf;

use carecord_peer::ChaincodeStatus;
use serde::Serialize;

use crate::base::node_config::NodeConfig;
use crate::error::Outcome;
use crate::state::NodeEntry;

/// The output of one package on one peer.
#[derive(Debug)]
pub struct Log {
    /// The peer's name.
    pub peer: String,
    /// The file.
    pub path: PathBuf,
    offset: u64,
}

impl Log {
    /// The log of a package on a local peer. The file need not exist yet.
    pub fn of(peer: &NodeEntry, package_id: &str) -> Outcome<Self> {
        let data = NodeConfig::load(&peer.config_file)?.data_dir;
        let path = carecord_peer::chaincode_log(&data, package_id);
        Ok(Self { peer: peer.name.clone(), path, offset: 0 })
    }

    /// The complete lines that were added since the last call.
    pub fn new_lines(&mut self) -> io::Result<Vec<String>> {
        let (mut file, mut bytes) = (File::open(&self.path)?, Vec::new());
        if file.metadata()?.len() < self.offset {
            // The log was rotated.
            self.offset = 0;
        }
        file.seek(SeekFrom::Start(self.offset))?;
        file.read_to_end(&mut bytes)?;
        bytes.truncate(bytes.iter().rposition(|byte| *byte == b'\n').map_or(0, |last| last + 1));
        self.offset += bytes.len() as u64;
        Ok(String::from_utf8_lossy(&bytes).lines().map(str::to_owned).collect())
    }
}

/// The state of one source package on one peer.
#[derive(Debug, Serialize)]
pub(crate) struct Supervised {
    pub(crate) peer: String,
    #[serde(flatten)]
    pub(crate) status: ChaincodeStatus,
    log: PathBuf,
}

impl Supervised {
    /// The packages that a running local peer supervises.
    pub(crate) fn on(peer: &NodeEntry) -> Vec<Self> {
        let Ok(config) = NodeConfig::load(&peer.config_file) else { return Vec::new() };
        let with_log = |status: ChaincodeStatus| {
            let log = carecord_peer::chaincode_log(&config.data_dir, &status.package_id);
            Self { peer: peer.name.clone(), status, log }
        };
        ChaincodeStatus::read_all(&config.data_dir).into_iter().map(with_log).collect()
    }

    pub(crate) fn problem(&self) -> Option<String> {
        let (reason, log) = (self.status.problem.as_ref()?, self.log.display());
        Some(format!("{}: chaincode does not start: {reason}. See {log}", self.peer))
    }
}
