//! Each organisation's guaranteed share of an overloaded gateway (decision 26).

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use carecord_comm::{Connection, Reservations};
use carecord_msp::Identity;
use carecord_proto::gateway::{EndorseRequest, EvaluateRequest};
use carecord_proto::proposal::Headers;
use carecord_proto::protos::SignedProposal;
use parking_lot::Mutex;
use prost::Message;

use crate::{homes, peer::Peer};

/// An organisation may start one call a second for so many of the gateway's slots.
const SLOTS_PER_RESERVED_CALL: usize = 40;
const WINDOW: Duration = Duration::from_secs(1);

/// The calls that were admitted in the current window, by MSP id.
struct Shares {
    calls_max: usize,
    begun: Instant,
    used: BTreeMap<String, usize>,
}

/// Admits a proposal if a member has signed it, and that organisation's share is not used up.
pub(crate) fn reservations(peer: &Arc<Peer>) -> Reservations {
    let limit = peer.config().limits.calls_per_service.iter().find(|it| it.0 == "gateway.Gateway");
    let calls_max = limit.map_or(0, |it| it.1 / SLOTS_PER_RESERVED_CALL);
    let shares = Mutex::new(Shares { calls_max, begun: Instant::now(), used: BTreeMap::new() });
    let peer = Arc::clone(peer);
    Arc::new(move |path, message| {
        proposal(path, message).and_then(|it| admit(&peer, &shares, &it)).is_some()
    })
}

fn proposal(path: &str, message: &Bytes) -> Option<SignedProposal> {
    match path.strip_prefix("/gateway.Gateway/")? {
        "Endorse" => EndorseRequest::decode(message.clone()).ok()?.proposed_transaction,
        "Evaluate" => EvaluateRequest::decode(message.clone()).ok()?.proposed_transaction,
        _ => None,
    }
}

/// The signature is verified last, so that most refusals cost no verification.
fn admit(peer: &Peer, shares: &Mutex<Shares>, signed: &SignedProposal) -> Option<()> {
    let identity = creator(peer, signed)?;
    shares.lock().left(identity.msp_id(), Instant::now())?;
    is_signed_by(signed, &identity).then_some(())?;
    shares.lock().left(identity.msp_id(), Instant::now()).map(|used| *used += 1)
}

/// Counts a connection for the organisation that has signed its first valid proposal.
pub(super) fn attribute(
    peer: &Peer,
    connection: Option<Connection>,
    signed: Option<&SignedProposal>,
) {
    if let (Some(connection), Some(signed)) = (connection.filter(|it| !it.is_attributed()), signed)
        && let Some(identity) = creator(peer, signed).filter(|it| is_signed_by(signed, it))
    {
        connection.attribute(identity.msp_id());
    }
}

fn creator(peer: &Peer, signed: &SignedProposal) -> Option<Arc<Identity>> {
    let opened = Headers::open(signed).ok()?;
    let (name, creator) =
        (opened.channel_header.channel_id.as_str(), &opened.signature_header.creator);
    let channel = peer.channel(homes::parent(peer, name).unwrap_or(name))?;
    channel.bundle().msps().identity(creator).ok()
}

fn is_signed_by(signed: &SignedProposal, identity: &Identity) -> bool {
    identity.validate().is_ok()
        && identity.verify_strict(&signed.proposal_bytes, &signed.signature).is_ok()
}

impl Shares {
    /// An organisation's counter, unless its share is used up.
    fn left(&mut self, msp_id: &str, now: Instant) -> Option<&mut usize> {
        if now >= self.begun + WINDOW {
            (self.begun, self.used) = (now, BTreeMap::new());
        }
        Some(self.used.entry(msp_id.to_owned()).or_default()).filter(|it| **it < self.calls_max)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_organisation_cannot_use_the_share_of_another() {
        let begun = Instant::now();
        let mut shares = Shares { calls_max: 3, begun, used: BTreeMap::new() };
        let mut admitted =
            |org, now| (0..10).filter_map(|_| shares.left(org, now).map(|it| *it += 1)).count();
        assert_eq!([admitted("A", begun), admitted("A", begun), admitted("B", begun)], [3, 0, 3]);
        assert_eq!(admitted("A", begun + WINDOW), 3);
    }
}
