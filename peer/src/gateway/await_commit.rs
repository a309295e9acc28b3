//! A `Submit` that also waits for the commit, which saves the client a call and a signature (decision 77).

use std::time::{Duration, Instant};

use carecord_channel::acl::GATEWAY_COMMIT_STATUS;
use carecord_proto::{common::Envelope, envelope::Opened, protos::TxValidationCode};

use crate::{acl, peer::Peer};

/// After this time the client learns that its transaction is ordered, and asks `CommitStatus`.
const WAIT_MAX: Duration = Duration::from_secs(2);

/// The block of an ordered transaction, if it commits as valid in time and its creator may ask for that.
///
/// The orderer has verified the creator's signature of `ordered`.
pub(super) async fn valid_in(
    peer: &Peer,
    ordered: &Envelope,
    deadline: Option<Instant>,
) -> Option<u64> {
    let Opened { channel_header, signature_header, .. } = Opened::open(ordered).ok()?;
    let channel = peer.channel(&channel_header.channel_id)?;
    let left = deadline.map(|it| it.saturating_duration_since(Instant::now()));
    let wait = left.map_or(WAIT_MAX, |left| WAIT_MAX.min(left / 2));
    let status = tokio::time::timeout(wait, channel.wait_for_status(&channel_header.tx_id)).await;
    let Ok(Ok(Some(status))) = status else { return None };
    let bundle = channel.bundle();
    let creator = bundle.msps().identity(&signature_header.creator).ok()?;
    acl::check_identity(&bundle, GATEWAY_COMMIT_STATUS, &creator).ok()?;
    (status.code == TxValidationCode::Valid).then_some(status.block)
}
