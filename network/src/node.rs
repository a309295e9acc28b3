//! One node of the network, as a process: `carecord node run orderer|peer|ca --config FILE`.
//!
//! Place in the flow: bring-up writes the configuration and spawns the process; this module reads it, starts the
//! orderer or peer, and ends it gracefully on SIGTERM or Ctrl-C.

pub(crate) mod application;
mod backups;
pub mod ca;
mod channel_info;
mod configurations;
mod expiry;
pub(crate) mod failure;
mod files;
mod guard;
mod hsm_probe;
mod listener;
pub(crate) mod liveness;
mod log_repair;
mod lost;
mod operations;
mod orderer;
mod peer;
mod reach;
mod read_back;
mod reload;
mod revoked_clients;
mod run;
mod started;
mod vault;
mod vault_blocks;
mod vault_key;
mod watch;

pub use run::{run, run_with};

pub use crate::base::node_config as config;
pub use crate::base::node_config::Kind;
