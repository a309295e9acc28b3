//! The one binary: brings a network up, runs its nodes, and is the client at the command line.
//!
//! ```text
//! topology.toml ─▶ topology ─▶ bringup ─▶ DIR/{network.json, organizations, channels, nodes, logs}
//!                                 └─▶ one process per node: `carecord node run` ─▶ node
//! on several hosts: card ─▶ founding ─▶ the same DIR, with one organisation; members: how the others fare
//! DIR ─▶ session (sdk/client) ─▶ cli/*, demo, bench
//! ```
//!
//! Place in the flow: the last room; it imports from all others and nobody imports from it.

mod background;
pub mod backup;
pub mod bench;
pub mod bringup;
mod ca_registrar;
mod catch_up;
pub mod certificates;
pub mod chaincodes;
pub mod circles;
pub mod cli;
pub mod configtx;
pub mod configuring;
mod connection_profile;
mod consortium;
pub mod demo;
mod demo_network;
mod detached;
mod documents;
pub mod founding;
mod further_host;
mod homes;
mod hsm;
mod import;
mod log_file;
pub mod members;
pub mod membership;
mod metrics_token;
pub mod new_channel;
pub mod node;
pub mod node_config;
mod node_data;
mod own_ledger;
mod ownership;
pub mod pairs;
pub mod participation;
pub mod people;
mod plural;
pub mod portals;
pub mod process;
mod project;
pub mod quorum_recovery;
mod readdressing;
pub mod receipts;
pub mod reconfiguration;
pub mod renewal;
mod roots;
pub mod scan;
mod sealed;
mod services;
mod shutdown;
pub mod snapshots;
mod supervisor;
pub mod support;
mod test_network;
pub mod topology;
mod trusted_roots;
mod vault_check;
mod vault_losses;
mod verdict;
pub mod version;
pub mod words;

pub use carecord_client::{chain, clock, codes, error, output, session, state, wallet};
