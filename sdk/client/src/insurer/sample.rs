//! A small network for a program's tests.

use std::path::PathBuf;
use std::process::Command;

use serde::{Deserialize, Serialize};

use super::{Error, Options};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// A hospital, an insurer, a plan and claims that wait; it stops and is removed when it is dropped.
#[derive(Debug, Serialize, Deserialize)]
pub struct SampleNetwork {
    /// Its folder.
    pub network: PathBuf,
    /// The insurer's clerk.
    pub user: String,
    /// The plans' files.
    pub plans: Vec<PathBuf>,
}

/// Starts one with the program that `CARECORD_BIN` names, or with `carecord`.
pub fn start_network() -> Result<SampleNetwork, Error> {
    let said = carecord(&["network".as_ref(), "sample".as_ref()])?;
    Ok(carecord_health::parse_result(&said).map_err(|error| Failure::new(Code::Argument, error))?)
}

impl SampleNetwork {
    /// What [`super::connect`] takes.
    pub fn options(&self) -> Options {
        Options { plans: self.plans.clone(), ..Options::new(&self.network, &self.user, "") }
    }
}

impl Drop for SampleNetwork {
    fn drop(&mut self) {
        if carecord(&[
            "network".as_ref(),
            "down".as_ref(),
            "--dir".as_ref(),
            self.network.as_os_str(),
        ])
        .is_ok()
        {
            // What cannot be removed lies among the temporary files.
            let _ = std::fs::remove_dir_all(&self.network);
        }
    }
}

fn carecord(args: &[&std::ffi::OsStr]) -> Outcome<Vec<u8>> {
    let program =
        PathBuf::from(std::env::var_os("CARECORD_BIN").unwrap_or_else(|| "carecord".into()));
    let ended = Command::new(&program).args(args).args(["--output", "json", "--quiet"]).output();
    let ended = ended.map_err(|error| {
        Failure::file(&program, &error).hint("put carecord on the PATH, or set CARECORD_BIN")
    })?;
    let said = String::from_utf8_lossy(&ended.stderr);
    match ended.status.success() {
        true => Ok(ended.stdout),
        false => Err(Failure::read(&said).unwrap_or_else(|| Failure::new(Code::NodeStopped, said))),
    }
}
