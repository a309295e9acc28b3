//! Acting through the peer that `--node` names.

use super::Session;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NodeEntry;

impl Session {
    /// Reads the network directory again, for the same keys and the same named peer.
    pub(crate) fn reopen(&self) -> Outcome<Self> {
        let (held, node) = (self.held.clone(), self.node.clone());
        Ok(Self { held, node, ..Self::open(self.dir.root())? })
    }

    /// The peer that was named as the gateway. A circle of other organisations is reached as if none was named.
    pub(crate) fn named_peer(&self, channel: &str) -> Outcome<Option<&NodeEntry>> {
        let Some(name) = &self.node else { return Ok(None) };
        let node = self.file.node(name)?;
        let peers = Vec::from_iter(self.file.peers_on(self.file.channel(Some(channel))?));
        if peers.iter().any(|peer| peer.name == node.name) {
            return Ok(Some(node));
        }
        if carecord_health::circle::parent(channel).is_some() {
            return Ok(None);
        }
        let names = Vec::from_iter(peers.iter().map(|peer| peer.name.as_str()));
        Err(Failure::new(Code::Argument, format!("{name} is not a peer of channel {channel}"))
            .at("--node")
            .hint(format!("use one of {}", names.join(", "))))
    }
}
