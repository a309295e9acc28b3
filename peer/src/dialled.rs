//! Shares one connection to a node among the channels that name it.

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;

use crate::config::RemoteNode;

/// The nodes that are in use.
///
/// Invariant: this keeps no node alive. A node that has moved or left would otherwise keep its connection, and if it is silent,
/// be probed for as long as the peer runs.
#[derive(Debug)]
pub(crate) struct Dialled<T> {
    nodes: Mutex<HashMap<RemoteNode, Weak<T>>>,
}

impl<T> Default for Dialled<T> {
    fn default() -> Self {
        Self { nodes: Mutex::default() }
    }
}

impl<T> Dialled<T> {
    /// The one that somebody holds for `node`, or else the result of `dial`.
    pub(crate) fn get(
        &self,
        node: RemoteNode,
        dial: impl FnOnce(&RemoteNode) -> Option<T>,
    ) -> Option<Arc<T>> {
        let mut nodes = self.nodes.lock();
        if let Some(known) = nodes.get(&node).and_then(Weak::upgrade) {
            return Some(known);
        }
        let dialled = Arc::new(dial(&node)?);
        nodes.retain(|_, known| known.strong_count() > 0);
        nodes.insert(node, Arc::downgrade(&dialled));
        Some(dialled)
    }

    /// Has every node dialled again, although it is held.
    pub(crate) fn forget(&self) {
        self.nodes.lock().clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(port: u16) -> RemoteNode {
        RemoteNode {
            msp_id: "AMSP".to_owned(),
            address: format!("peer:{port}"),
            tls_roots: Vec::new(),
            server_name: None,
        }
    }

    #[test]
    fn a_node_is_shared_while_it_is_held_and_closed_when_nobody_holds_it() {
        let dialled = Dialled::default();
        let held = dialled.get(node(0), |_| Some("first")).unwrap();
        for port in 1..100 {
            let moved = Arc::downgrade(&dialled.get(node(port), |_| Some("moved")).unwrap());
            assert!(moved.upgrade().is_none());
        }
        assert_eq!(dialled.get(node(0), |_| Some("second")), Some(held));
        assert_eq!(dialled.nodes.lock().len(), 2);
    }
}
