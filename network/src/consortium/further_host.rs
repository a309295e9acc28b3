//! An organisation's further hosts. Each runs one more peer, whose vault is a replica (decision 60).
//!
//! ```text
//! export (any host of the organisation) ─▶ encrypted file ─▶ add: certificates, ledger, anchor peer, vault in sync
//! ```

mod add;
mod anchors;
mod custodian;
mod export;
mod relist;
mod status;

pub(crate) use add::{Addition, add, catch_up};
pub(crate) use anchors::remove;
pub(crate) use custodian::{create_first_key, refuse_other_key, require_shared_key};
pub(crate) use export::Export;
pub(crate) use relist::relist_if_restored;
pub(crate) use status::{problems, replicas};

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkFile, NodeEntry};

/// Whether this host was the organisation's first. Only that one runs the CA service.
pub(crate) fn is_original(file: &NetworkFile) -> bool {
    file.nodes_of("ca").next().is_some()
}

/// The peer of this host.
pub(crate) fn own_peer(file: &NetworkFile) -> Outcome<&NodeEntry> {
    file.nodes_of("peer").next().filter(|_| file.is_host()).ok_or_else(|| {
        Failure::new(Code::OtherForm, "this directory is not a host with a peer of its own")
            .hint("run this on one of your organisation's hosts. In a single-directory network, the topology lists the peers")
    })
}
