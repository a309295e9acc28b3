//! This peer's signed statement about one transaction, and about one audit entry that it wrote (decision 0043).

use carecord_channel::readers::ReadPath;
use carecord_proto::{
    block,
    carecord::attestation::{SignedStatement, TransactionRequest, TransactionStatement},
    transaction::Opened,
};
use prost::Message;
use tonic::Status;

use super::{failed, sign};
use crate::{
    channel::envelope_in,
    clock,
    peer::Peer,
    privdata::Caller,
    readers::{Standing, refusal},
};

/// The version of these statements. It differs from that of statements about blocks, so neither passes for the other.
const VERSION: u32 = 2;

pub(super) fn attest(
    peer: &Peer,
    Caller { channel, identity }: &Caller,
    TransactionRequest { transaction_id, entry, .. }: TransactionRequest,
) -> Result<SignedStatement, Status> {
    let standing = Standing::of(peer, channel, identity.serialized());
    let allowed = if entry.is_empty() {
        standing.check_transaction(channel, &transaction_id, ReadPath::Transaction)
    } else {
        standing.check(ReadPath::AuditProof).map(drop)
    };
    allowed.map_err(|why| refusal(peer, channel, why))?;
    let absent = || Status::not_found("this peer has no such transaction or audit entry to attest");
    let place = channel.ledger().tx_status(&transaction_id).map_err(failed)?.ok_or_else(absent)?;
    let committed = channel.block(place.block).map_err(failed)?.ok_or_else(absent)?;
    let written = || {
        let opened = Opened::open_payload(&envelope_in(&committed, place.tx)?.payload).ok()?;
        peer.application().attestable(&opened, &entry)
    };
    let entry = if entry.is_empty() { entry } else { written().ok_or_else(absent)?.into() };
    let statement = TransactionStatement {
        version: VERSION,
        channel_id: channel.id().to_owned(),
        number: place.block,
        header_hash: block::header_hash(committed.header.as_ref().ok_or_else(absent)?)
            .to_vec()
            .into(),
        transaction_id,
        position: place.tx,
        identity: peer.credentials().signer().serialized(),
        timestamp: clock::unix_s(),
        validation_code: place.code.into(),
        entry,
    };
    sign(peer, statement.encode_to_vec())
}
