//! All vaults of an organisation need the same custodian key, because they replicate the shares that are encrypted to it.

use std::path::Path;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::node::config::NodeConfig;

/// Gives a peer from another system its first key. No shares exist yet, so it may differ from those of the other hosts.
pub(crate) fn create_first_key(data_dir: &Path) -> Outcome<()> {
    let path = data_dir.join(super::CUSTODIAN_KEY);
    let vault = path.with_file_name("");
    std::fs::create_dir_all(&vault).map_err(|error| Failure::file(&vault, &error))?;
    let created = carecord_vault::custodian_key(&path);
    created.map(drop).map_err(|error| Failure::new(Code::Vault, error).at(path.display()))
}

/// Keeps a vault that has lost its key from generating another one while the organisation has further hosts.
pub(crate) fn require_shared_key(config: &NodeConfig, key_file: &Path) -> Outcome<()> {
    if key_file.exists() {
        return Ok(());
    }
    let Some(dir) = config.network_dir() else { return Ok(()) };
    let file = dir.read()?;
    let Some(other) = file.peers().find(|it| it.msp_id == config.msp_id && !it.is_here()) else {
        return Ok(());
    };
    let cause = "the vault's key for break-glass access is missing, and a new one would differ from that of the organisation's other hosts";
    Err(Failure::new(Code::Vault, cause).at(key_file.display()).hint(format!(
        "copy this file from the host of {}. If all hosts have lost it, see \"Lost vault\" in the recovery guide",
        other.address
    )))
}
