//! Continuing without a node that accepts connections and does not answer (decision 25).

use std::sync::PoisonError;

use carecord_comm::{Introduction, Presence};
use tonic::transport::Channel;

use super::Session;
use crate::error::Outcome;
use crate::state::NodeEntry;

impl Session {
    /// Whether `node` neither answers nor refuses for about two seconds.
    pub async fn is_silent(&self, node: &NodeEntry) -> bool {
        let Ok(connection) = self.connect_reader(node) else { return false };
        let probe = Box::pin(Introduction::of(connection));
        matches!(self.unless_silent(node, probe).await, Ok(None))
    }

    /// The first of `nodes` that accepts a connection and is not unresponsive.
    pub async fn first_responsive<'a>(&self, nodes: Vec<&'a NodeEntry>) -> Option<&'a NodeEntry> {
        for node in nodes {
            if super::takes_connections(node) && !Box::pin(self.is_silent(node)).await {
                return Some(node);
            }
        }
        None
    }

    /// The result of `call`, or `None` if `node` is unresponsive. Later calls then skip it until it answers a probe.
    pub(crate) async fn unless_silent<T>(
        &self,
        node: &NodeEntry,
        call: impl Future<Output = T>,
    ) -> Outcome<Option<T>> {
        let silent = || self.silent.lock().unwrap_or_else(PoisonError::into_inner);
        if silent().get(&node.name).is_some_and(Presence::is_silent) {
            return Ok(None);
        }
        let presence = Presence::new(self.connect_reader(node)?);
        let answer = presence.unless_silent(call).await;
        if answer.is_none() {
            silent().insert(node.name.clone(), presence);
        }
        Ok(answer)
    }

    fn connect_reader(&self, node: &NodeEntry) -> Outcome<Channel> {
        self.connect(node, self.file.reader(&node.organisation)?)
    }
}
