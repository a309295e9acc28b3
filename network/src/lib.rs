//! The one binary: brings a network up, runs its nodes, and is the client at the command line.
//!
//! ```text
//! base ─▶ admin ─▶ host ─▶ consortium ─▶ node ─▶ fabric ─▶ tools ─▶ cli
//! ```
//!
//! A part imports only from the parts to its left. `ARCHITECTURE.md` says what each one does.

mod admin;
mod base;
pub mod cli;
mod consortium;
mod fabric;
mod host;
pub mod node;
mod tools;

pub use carecord_client::{chain, clock, codes, error, output, session, state, wallet};

// The public paths, which were released before the modules were grouped. Code in this crate names the part.
pub use admin::{
    ca_client as membership, chaincodes, configtx, member_status as members, participation,
    receipts, snapshots,
};
pub use base::{certificates, process, tls_pairs as pairs, topology, version};
pub use consortium::{circles, enrolment as people, founding, portals, renewal};
pub use host::{backup, bringup};
pub use tools::{bench, demo, scan, support};

/// Changing a channel's configuration: read it, edit it, have it signed, submit it, and see it on every node.
pub mod configuring {
    pub use crate::admin::configuring::*;
    pub use crate::consortium::new_channel::create_channel;
    pub use crate::consortium::reconfiguration::change;
    pub use crate::host::quorum_recovery as recovery;
}
