//! The second form of a proof: peers' statements about one transaction and one entry, and no transaction at all.

use std::collections::BTreeSet;

use carecord_channel::Bundle;
use carecord_health::audit::Entry;
use carecord_health::home;
use carecord_proto::carecord::attestation::{EntryProof, SignedStatement, TransactionStatement};
use carecord_proto::protos::TxValidationCode;
use prost::Message;

use super::{ENTRY_VERSION, Error, ORGANISATIONS_MIN, Proven};

pub(super) fn verify(proof: &EntryProof, bundle: &Bundle) -> Result<Proven, Error> {
    let first = read(proof.statements.first().ok_or(Error::Organisations(0))?)?;
    let signed = proof.statements.iter().map(|signed| attested(signed, &first, bundle));
    let organisations = signed.collect::<Result<BTreeSet<String>, Error>>()?;
    if organisations.len() < ORGANISATIONS_MIN {
        return Err(Error::Organisations(organisations.len()));
    }
    if first.validation_code != TxValidationCode::Valid as i32 {
        return Err(Error::Transaction(first.transaction_id));
    }
    let entry: Entry = carecord_health::parse_result(&first.entry)
        .map_err(|_| Error::Unreadable("its statements hold no audit entry".to_owned()))?;
    if entry.tx != first.transaction_id {
        return Err(Error::Entry(entry.object.to_string()));
    }
    Ok(Proven { entry, block: first.number, organisations })
}

/// The organisation whose peer signed a statement that says the same as `first`.
fn attested(
    signed: &SignedStatement,
    first: &TransactionStatement,
    bundle: &Bundle,
) -> Result<String, Error> {
    let statement = read(signed)?;
    let peer = bundle.witness(&statement.identity, &signed.statement, &signed.signature)?;
    // Only the holders have a home channel's configuration. Its members are those of the main channel.
    let channels = [Some(first.channel_id.as_str()), home::parent(&first.channel_id)];
    let same = [
        ("version", statement.version == ENTRY_VERSION),
        (
            "channel",
            statement.channel_id == first.channel_id
                && channels.contains(&Some(bundle.channel_id())),
        ),
        ("block number", statement.number == first.number),
        ("header", statement.header_hash == first.header_hash),
        ("transaction", statement.transaction_id == first.transaction_id),
        ("position", statement.position == first.position),
        ("validation code", statement.validation_code == first.validation_code),
        ("entry", statement.entry == first.entry),
    ];
    match same.into_iter().find(|(_, same)| !same) {
        Some((what, _)) => Err(Error::Attested { organisation: peer.msp_id().to_owned(), what }),
        None => Ok(peer.msp_id().to_owned()),
    }
}

fn read(signed: &SignedStatement) -> Result<TransactionStatement, Error> {
    TransactionStatement::decode(signed.statement.clone())
        .map_err(|error| Error::Unreadable(error.to_string()))
}
