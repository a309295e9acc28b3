//! A caller's column in the table of readers ([`carecord_channel::readers`]), from their certificate and their status.
//!
//! Place in the flow: every service that reads the ledger asks here once the channel's policy has admitted the caller and
//! their signature is checked. Streams ask again before each block.

use std::sync::Arc;

use bytes::Bytes;
use carecord_chaincode::Caller;
use carecord_channel::readers::{Access, Denied, ReadPath, Reader};
use carecord_proto::{envelope, transaction};
use tonic::Status;

use crate::{IsParty, Registration, channel::Channel, peer::Peer};

/// A caller as the ledger knows them at one moment.
pub(crate) struct Standing {
    reader: Reader,
    /// The hash of a person's public key.
    key: Option<String>,
    /// Set for a registered person.
    is_party: Option<IsParty>,
}

/// What `creator` may have of `path` on `channel` now; the error is a text for the caller.
pub(crate) fn check(
    peer: &Peer,
    channel: &Channel,
    creator: &Bytes,
    path: ReadPath,
) -> Result<Access, String> {
    Standing::of(peer, channel, creator).check(path)
}

/// Whether `channel` is a bilateral or home channel whose main channel this peer has no current copy of. A person who is refused
/// meanwhile should try again, or ask another peer.
pub(crate) fn is_status_stale(peer: &Peer, channel: &Channel) -> bool {
    let main = peer.application().kind(channel.id()).parent().and_then(|name| peer.channel(name));
    main.is_some_and(|main| !main.serves_circles())
}

/// The gRPC form of a refusal by the table.
pub(crate) fn refusal(peer: &Peer, channel: &Channel, reason: String) -> Status {
    if is_status_stale(peer, channel) {
        Status::unavailable(reason)
    } else {
        Status::permission_denied(reason)
    }
}

// === impl Standing ===

impl Standing {
    /// The standing of a serialized identity. Whatever cannot be read makes it [`Reader::Unverified`].
    pub(crate) fn of(peer: &Peer, channel: &Channel, creator: &Bytes) -> Self {
        let reader = channel.bundle().msps().identity(creator).map(|it| Reader::of(&it));
        match reader {
            Ok(reader) if !reader.is_person() => Self::without_person(reader),
            Ok(reader) => Self::of_person(peer, channel, creator, reader)
                .unwrap_or_else(|| Self::without_person(Reader::Unverified)),
            Err(_) => Self::without_person(Reader::Unverified),
        }
    }

    fn without_person(reader: Reader) -> Self {
        Self { reader, key: None, is_party: None }
    }

    fn of_person(peer: &Peer, channel: &Channel, creator: &Bytes, reader: Reader) -> Option<Self> {
        let caller = Caller::from_creator(creator).ok()?;
        // Without a current copy of the main channel, a suspension could go unnoticed.
        let main = match peer.application().kind(channel.id()).parent() {
            Some(parent) => Some(main_channel(peer, parent, creator)?),
            None => None,
        };
        let registration = peer.application().registration(&caller, channel, main.as_deref())?;
        let (reader, is_party) = match registration {
            Registration::Unregistered => (reader, None),
            Registration::Active(is_party) => (reader, Some(is_party)),
            Registration::Suspended(is_party) => (Reader::Suspended, Some(is_party)),
        };
        Some(Self { reader, key: Some(caller.key_hash), is_party })
    }

    /// The column in the table.
    pub(crate) fn reader(&self) -> Reader {
        self.reader
    }

    /// The cell in the table; the error is a text for the caller.
    pub(crate) fn check(&self, path: ReadPath) -> Result<Access, String> {
        self.reader.check(path).map_err(|denied| denied.to_string())
    }

    /// Refuses a transaction that the caller may not have on `path`. To a caller with limited access, a transaction
    /// that does not exist looks like somebody else's.
    pub(crate) fn check_transaction(
        &self,
        channel: &Channel,
        tx_id: &str,
        path: ReadPath,
    ) -> Result<(), String> {
        if self.check(path)? == Access::Full
            || creator_of(channel, tx_id).is_some_and(|creator| self.is(&creator))
        {
            return Ok(());
        }
        Err(Denied { reader: self.reader, path }.to_string())
    }

    /// Whether the caller signed a transaction, or is party to it in another way.
    pub(crate) fn is_party(&self, opened: &transaction::Opened, event: &str) -> bool {
        self.is_party.as_ref().is_some_and(|is_party| is_party(opened, event))
            || self.is(&opened.envelope.signature_header.creator)
    }

    /// Whether `creator` has the caller's key; a renewed certificate keeps it.
    fn is(&self, creator: &[u8]) -> bool {
        Caller::from_creator(creator).is_ok_and(|it| self.key.as_ref() == Some(&it.key_hash))
    }
}

/// The main channel of a bilateral one, if this peer's copy of it is current and accepts the caller's certificate.
fn main_channel(peer: &Peer, name: &str, creator: &Bytes) -> Option<Arc<Channel>> {
    let channel = peer.channel(name)?;
    let identity = channel.bundle().msps().identity(creator).ok()?;
    let is_accepted = identity.validate().is_ok()
        && channel.has_member(identity.msp_id(), peer.signer().msp_id());
    (is_accepted && channel.serves_circles()).then_some(channel)
}

/// Who signed a committed transaction.
fn creator_of(channel: &Channel, tx_id: &str) -> Option<Bytes> {
    let place = channel.ledger().tx_status(tx_id).ok()??;
    let found = channel.envelope_at(place.block, place.tx).ok()??;
    Some(envelope::Opened::open(&found).ok()?.signature_header.creator)
}
