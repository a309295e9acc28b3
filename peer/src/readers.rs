//! A caller's column in the table of readers ([`carecord_channel::readers`]), from their certificate and their status.
//!
//! Place in the flow: every service that reads the ledger asks here once the channel's policy has admitted the caller and
//! their signature is checked. Streams ask again before each block.

use std::{cell::RefCell, sync::Arc};

use bytes::Bytes;
use carecord_chaincode::Caller;
use carecord_channel::readers::{Access, Denied, ReadPath, Reader};
use carecord_health::{
    NAME as HEALTH,
    audience::{self, Holder},
    home,
    ids::KeyHash,
    model::Subject,
};
use carecord_proto::{block, envelope, rwset::TxRwSet, transaction, wellformed::open_envelope};
use tonic::Status;

use crate::{channel::Channel, peer::Peer};

/// Stands for a transaction id in simulations that only read a status.
const STATUS_READ: &str = "reader-status";

/// A caller as the ledger knows them at one moment.
#[derive(Debug)]
pub(crate) struct Standing {
    reader: Reader,
    /// The hash of a person's public key.
    key: Option<String>,
    /// A registered person's entry on the main channel.
    person: Option<Box<Subject>>,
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
    let main = home::or_circle_parent(channel.id()).and_then(|name| peer.channel(name));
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
        Self { reader, key: None, person: None }
    }

    fn of_person(peer: &Peer, channel: &Channel, creator: &Bytes, reader: Reader) -> Option<Self> {
        let caller = Caller::from_creator(creator).ok()?;
        let holder = match (holder(channel, &caller)?, home::or_circle_parent(channel.id())) {
            (here, None) => here,
            (here, Some(parent)) => {
                in_circle(&here, holder(&*main_channel(peer, parent, creator)?, &caller)?)
            }
        };
        let (reader, person) = match holder {
            Holder::Unregistered => (reader, None),
            Holder::Person(person) if person.active => (reader, Some(person)),
            Holder::Person(person) => (Reader::Suspended, Some(person)),
            Holder::Outdated => (Reader::Unverified, None),
        };
        Some(Self { reader, key: Some(caller.key_hash), person })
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

    /// Whether the caller signed a health transaction, or is party to it in another way.
    pub(crate) fn is_party(&self, opened: &transaction::Opened, event: &str) -> bool {
        let is_named = |person: &Subject| {
            let Ok(set) = TxRwSet::from_bytes(&opened.action.results) else { return false };
            let health = set.namespaces.iter().filter(|it| it.namespace == HEALTH);
            let writes = health.flat_map(|namespace| &namespace.kv.writes);
            let written: Vec<&[u8]> =
                writes.flat_map(|write| [write.key.as_bytes(), &write.value[..]]).collect();
            audience::is_party(person, &opened.envelope.channel_header.channel_id, event, &written)
        };
        self.person.as_deref().is_some_and(is_named)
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

/// The main channel decides, but a suspension that an older version made inside a bilateral channel still holds there.
fn in_circle(here: &Holder, mut main: Holder) -> Holder {
    if let (Holder::Person(here), Holder::Person(main)) = (here, &mut main) {
        main.active &= here.active;
    }
    main
}

/// `None` if the state cannot be read.
fn holder(channel: &Channel, caller: &Caller) -> Option<Holder> {
    let key = KeyHash::new(caller.key_hash.clone())?;
    let simulator = RefCell::new(channel.ledger().simulator(STATUS_READ).ok()?);
    // A value that cannot be read must not look like one that is absent: an empty one matches no person.
    let state = |key: &str| match simulator.borrow_mut().get(HEALTH, key) {
        Ok(value) => value.map(|value| value.to_vec()),
        Err(_) => Some(Vec::new()),
    };
    Some(audience::holder(&state, &key, caller.role()?, &caller.msp_id))
}

/// Who signed a committed transaction.
fn creator_of(channel: &Channel, tx_id: &str) -> Option<Bytes> {
    let place = channel.ledger().tx_status(tx_id).ok()??;
    let found = channel.block(place.block).ok()??;
    let raw = block::envelopes(&found).get(usize::try_from(place.tx).ok()?)?;
    Some(envelope::Opened::open(&open_envelope(raw).ok()?).ok()?.signature_header.creator)
}
