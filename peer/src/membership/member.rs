//! What a peer has said of itself, read and checked.

use std::{collections::BTreeMap, sync::Arc};

use carecord_channel::Bundle;
use carecord_msp::Identity;
use carecord_proto::{
    discovery,
    gossip::{AliveMessage, Envelope, GossipMessage, StateInfo, gossip_message::Content},
    hash::sha256,
    msp::SerializedIdentity,
};
use prost::Message;

/// A peer of a channel.
#[derive(Clone, Debug)]
pub(crate) struct Member {
    /// Who it is, by the channel's configuration.
    pub(crate) identity: Arc<Identity>,
    /// Its name among peers.
    pub(crate) pki_id: [u8; 32],
    /// The chaincodes that it runs, with the sequence numbers of their definitions.
    pub(crate) chaincodes: BTreeMap<String, String>,
    /// The height of its ledger.
    pub(crate) height: u64,
    /// Its own words, for clients.
    pub(crate) introduction: discovery::Peer,
}

// === impl Member ===

impl Member {
    /// Reads an introduction; refuses one that is not about its signer and this channel.
    pub(super) fn read(bundle: &Bundle, introduction: discovery::Peer) -> Result<Self, String> {
        let identity = bundle.msps().identity(&introduction.identity);
        let identity = identity.map_err(|error| error.to_string())?;
        identity.validate().map_err(|error| error.to_string())?;
        let pki_id = pki_id(&introduction.identity)?;
        let alive = opened(&identity, introduction.membership_info.as_ref())?;
        let Some(Content::AliveMsg(AliveMessage { membership: Some(member), .. })) = alive else {
            return Err("it does not say where it is".to_owned());
        };
        let state = opened(&identity, introduction.state_info.as_ref())?;
        let Some(Content::StateInfo(StateInfo {
            pki_id: stated_id,
            channel_mac: mac,
            properties: Some(properties),
            ..
        })) = state
        else {
            return Err("it does not say how far it is".to_owned());
        };
        if member.endpoint.is_empty() {
            return Err("it has no address for clients".to_owned());
        }
        if member.pki_id != pki_id[..] || stated_id != pki_id[..] {
            return Err("it speaks of another peer".to_owned());
        }
        if mac != channel_mac(&pki_id, bundle.channel_id())[..] {
            return Err("it speaks of another channel".to_owned());
        }
        let chaincodes = properties.chaincodes.into_iter();
        let chaincodes = chaincodes.map(|chaincode| (chaincode.name, chaincode.version)).collect();
        Ok(Self { identity, pki_id, chaincodes, height: properties.ledger_height, introduction })
    }
}

/// The name of a peer among peers: the hash of organisation and certificate.
pub(super) fn pki_id(identity: &[u8]) -> Result<[u8; 32], String> {
    let identity = SerializedIdentity::decode(identity).map_err(|error| error.to_string())?;
    Ok(sha256(&[identity.mspid.as_bytes(), &identity.id_bytes]))
}

/// Says which channel is meant to those who know its name.
pub(super) fn channel_mac(pki_id: &[u8], channel: &str) -> [u8; 32] {
    sha256(&[pki_id, channel.as_bytes()])
}

fn opened(identity: &Identity, envelope: Option<&Envelope>) -> Result<Option<Content>, String> {
    let envelope = envelope.ok_or("a message is missing")?;
    let verified = identity.verify_strict(&envelope.payload, &envelope.signature);
    verified.map_err(|error| error.to_string())?;
    let message = GossipMessage::decode(envelope.payload.clone());
    Ok(message.map_err(|error| error.to_string())?.content)
}
