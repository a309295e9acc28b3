//! The proof of one entry of the audit trail: a file that holds without any network, years later.
//!
//! Peers of two organisations sign that a valid transaction wrote the entry, and in which block. Orderers do not sign
//! which transactions are valid, so their signatures could not prove that. [`crate::health::Person::prove`] collects a
//! proof. Proofs of the first form hold the whole block; they are still verified, and no longer issued (decision 0043).

mod statements;

use std::collections::BTreeSet;

use bytes::Bytes;
use carecord_channel::{Bundle, WitnessError};
use carecord_health::audit::Entry;
use carecord_proto::carecord::attestation::{EntryProof, Proof, SignedStatement, Statement};
use carecord_proto::common::BlockHeader;
use carecord_proto::protos::TxValidationCode;
use carecord_proto::rwset::{TxRwSet, write_is_delete};
use carecord_proto::{block, hash::sha256, transaction, wellformed};
use prost::Message;

/// The version of proofs that hold a whole block, and of the statements in them.
pub const VERSION: u32 = 1;
/// The version of proofs that hold only statements about their entry, and of those statements.
pub const ENTRY_VERSION: u32 = 2;
/// Organisations whose peers must have signed.
pub const ORGANISATIONS_MIN: usize = 2;

/// Why a proof does not hold.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// The bytes are no proof.
    #[error("the file is no proof: {0}")]
    Unreadable(String),
    /// Something was added, or written in another way than proofs are.
    #[error("the file has bytes that belong to no proof")]
    NotCanonical,
    /// A later form than this program knows.
    #[error("the proof has version {0}, not {VERSION} or {ENTRY_VERSION}")]
    Version(u32),
    /// The envelopes are not those of the header.
    #[error("the block's data does not match its header")]
    Data,
    /// The envelopes could be read in two ways.
    #[error("the block is malformed: {0}")]
    Malformed(#[from] wellformed::Error),
    /// Not one validation code for each transaction.
    #[error("the block has {transactions} transactions and {codes} validation codes")]
    Codes {
        /// How many transactions.
        transactions: usize,
        /// How many codes.
        codes: usize,
    },
    /// A statement that no peer of the channel signed.
    #[error("a statement does not hold: {0}")]
    Witness(#[from] WitnessError),
    /// A statement about something else.
    #[error("{organisation} attests another {what} than the file has")]
    Attested {
        /// Who signed it.
        organisation: String,
        /// What differs.
        what: &'static str,
    },
    /// One organisation alone could have made it up.
    #[error("peers of {0} organisations signed; it takes {ORGANISATIONS_MIN}")]
    Organisations(usize),
    /// The transaction is not there, or not valid.
    #[error("the block has no valid transaction {0}")]
    Transaction(String),
    /// The transaction did not write the entry.
    #[error("the transaction wrote no entry about {0}")]
    Entry(String),
}

/// What a proof shows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Proven {
    /// The entry, as the transaction wrote it.
    pub entry: Entry,
    /// The block's number.
    pub block: u64,
    /// The organisations whose peers signed.
    pub organisations: BTreeSet<String>,
}

/// Checks a proof against a configuration of its channel: that of the time, or any later one with the same organisations.
///
/// A proof from a home channel can also be checked against its main channel's configuration.
pub fn verify(bytes: &[u8], bundle: &Bundle) -> Result<Proven, Error> {
    match EntryProof::decode(bytes) {
        Ok(proof) if proof.version == ENTRY_VERSION && proof.encode_to_vec() != bytes => {
            Err(Error::NotCanonical)
        }
        Ok(proof) if proof.version == ENTRY_VERSION => statements::verify(&proof, bundle),
        _ => verify_block(bytes, bundle),
    }
}

/// Checks a proof of the first form.
fn verify_block(bytes: &[u8], bundle: &Bundle) -> Result<Proven, Error> {
    let proof = Proof::decode(bytes).map_err(|error| Error::Unreadable(error.to_string()))?;
    if proof.encode_to_vec() != bytes {
        return Err(Error::NotCanonical);
    }
    if proof.version != VERSION {
        return Err(Error::Version(proof.version));
    }
    let header = proof.header.clone().unwrap_or_default();
    let data = proof.data.as_ref().ok_or(Error::Data)?;
    if header.data_hash != block::data_hash(data)[..] {
        return Err(Error::Data);
    }
    // The hash covers the envelopes' concatenation: only their form says where one ends.
    wellformed::check_data(data)?;
    let (transactions, codes) = (data.data.len(), proof.flags.len());
    if transactions != codes {
        return Err(Error::Codes { transactions, codes });
    }
    let signed =
        proof.statements.iter().map(|statement| attested(statement, &proof, &header, bundle));
    let organisations = signed.collect::<Result<BTreeSet<String>, Error>>()?;
    if organisations.len() < ORGANISATIONS_MIN {
        return Err(Error::Organisations(organisations.len()));
    }
    let entry = entry(&proof, &data.data)?;
    Ok(Proven { entry, block: header.number, organisations })
}

/// The organisation whose peer signed a statement about the block of `proof`.
fn attested(
    signed: &SignedStatement,
    proof: &Proof,
    header: &BlockHeader,
    bundle: &Bundle,
) -> Result<String, Error> {
    let statement = Statement::decode(signed.statement.clone())
        .map_err(|error| Error::Unreadable(error.to_string()))?;
    let peer = bundle.witness(&statement.identity, &signed.statement, &signed.signature)?;
    let same = [
        ("version", statement.version == VERSION),
        ("channel", statement.channel_id == bundle.channel_id()),
        ("block number", statement.number == header.number),
        ("header", statement.header_hash == block::header_hash(header)[..]),
        ("set of valid transactions", statement.flags_hash == sha256(&[&proof.flags])[..]),
        ("state", !proof.commit_hash.is_empty() && statement.commit_hash == proof.commit_hash),
    ];
    match same.into_iter().find(|(_, same)| !same) {
        Some((what, _)) => Err(Error::Attested { organisation: peer.msp_id().to_owned(), what }),
        None => Ok(peer.msp_id().to_owned()),
    }
}

/// The entry that the proof names, out of the write set of its transaction.
fn entry(proof: &Proof, envelopes: &[Bytes]) -> Result<Entry, Error> {
    let absent = || Error::Transaction(proof.transaction_id.clone());
    let valid = |code: &u8| *code == TxValidationCode::Valid as u8;
    let transactions = envelopes.iter().zip(&proof.flags).filter(|(_, code)| valid(code));
    let opened = transactions
        .filter_map(|(raw, _)| wellformed::open_envelope(raw).ok())
        .filter_map(|envelope| transaction::Opened::open_payload(&envelope.payload).ok())
        .find(|opened| opened.envelope.channel_header.tx_id == proof.transaction_id)
        .ok_or_else(absent)?;
    let set = TxRwSet::from_bytes(&opened.action.results).map_err(|_| absent())?;
    let health = set.namespaces.into_iter().filter(|it| it.namespace == carecord_health::NAME);
    let writes = health.flat_map(|namespace| namespace.kv.writes);
    writes
        .filter(|write| !write_is_delete(write))
        .filter_map(|write| {
            Some((write.key, carecord_health::parse_result::<Entry>(&write.value).ok()?))
        })
        .find(|(key, entry)| {
            entry.object.as_str() == proof.object
                && entry.tx == proof.transaction_id
                && entry.key() == *key
        })
        .map(|(_, entry)| entry)
        .ok_or_else(|| Error::Entry(proof.object.clone()))
}
