//! A node makes itself known to the commands of its host, and to its supervisor.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use crate::base::node_config::NodeConfig;
use crate::base::process::Process;
use crate::base::supervisor;

static PID_FILE: OnceLock<PathBuf> = OnceLock::new();

/// Opening the data can take long. A supervised node is recorded before that, so that no command starts a second process.
pub(super) fn begin(config: &NodeConfig, config_file: &Path) {
    if config.root.is_none() && !supervisor::is_present() {
        return;
    }
    let pid_file = PID_FILE.get_or_init(|| config_file.with_file_name("pid"));
    if supervisor::is_present() && Process::of_file(pid_file).is_none() {
        supervisor::record(pid_file);
    }
}

/// The node holds its data and its ports.
pub(super) fn tell() {
    if let Some(pid_file) = PID_FILE.get() {
        supervisor::record(pid_file);
    }
    supervisor::notify_ready();
}
