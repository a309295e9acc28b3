//! Continuing without a node that accepts connections and does not answer (decision 25).

use std::sync::PoisonError;
use std::time::Duration;

use carecord_comm::{Introduction, Presence};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tonic::transport::Channel;

use super::Session;
use crate::error::Outcome;
use crate::state::NodeEntry;

/// How long the fastest of the other members may take to answer.
const REACH_TIMEOUT: Duration = Duration::from_secs(3);

impl Session {
    /// Whether `node` neither answers nor refuses for about two seconds.
    pub async fn is_silent(&self, node: &NodeEntry) -> bool {
        let Ok(connection) = self.connect_reader(node) else { return false };
        let probe = Box::pin(Introduction::of(connection));
        matches!(self.unless_silent(node, probe).await, Ok(None))
    }

    /// Whether this directory has nodes and there are other members, but none of their peers answers.
    pub async fn is_cut_off(&self) -> bool {
        let own = &self.file.nodes;
        let mut probes = FuturesUnordered::new();
        for peer in
            self.file.peers().filter(|peer| own.iter().all(|node| node.msp_id != peer.msp_id))
        {
            probes.extend(
                self.connect_reader(peer).map(|connection| Box::pin(Introduction::of(connection))),
            );
        }
        if own.is_empty() || probes.is_empty() {
            return false;
        }
        let first_answer = probes.any(|answer| std::future::ready(answer.is_ok()));
        !tokio::time::timeout(REACH_TIMEOUT, first_answer).await.unwrap_or(false)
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
