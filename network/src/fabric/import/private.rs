//! A Fabric peer's private data. It is in LevelDB, also if the peer keeps its state in CouchDB.

use std::collections::BTreeSet;
use std::path::Path;

use bytes::Bytes;
use carecord_ledger::definition::{LIFECYCLE, implicit_collection_msp_id};
use carecord_ledger::{ImportedSet, Ledger, Noted, Spot};
use carecord_proto::rwset::{CollectionPvtReadWriteSet, TxPvtRwSet};
use prost::Message;
use prost::encoding::decode_varint;
use serde::{Deserialize, Serialize};

use super::chain::Chain;
use super::failure::{self, damaged};
use super::leveldb::LevelDb;
use crate::error::{Failure, Outcome};

/// The write sets of committed transactions, below the peer's data directory.
pub(super) const STORE: &str = "ledgersData/pvtdataStore";
/// The write sets of transactions that the peer has not committed.
const TRANSIENT_STORE: &str = "transientstore";
/// Kinds of rows.
const LAST_BLOCK: u8 = 1;
const COMMITTED_SET: u8 = 2;
const PENDING_SET: u8 = b'P';
/// Missing sets that are counted at a time.
const PAGE: usize = 4096;

/// Numbers of private write sets.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct PrivateReport {
    pub(crate) imported: usize,
    /// Expired, or written by invalid transactions.
    obsolete: usize,
    /// Of transactions that the peer has not committed yet.
    pending: usize,
    /// The peer should have them and does not. It will ask the other members.
    pub(crate) missing: usize,
}

/// A value of the transient store, after its first byte.
#[derive(Message)]
struct PendingSet {
    #[prost(bytes = "bytes", tag = "2")]
    set: Bytes,
}

/// Fabric commits private data just before its block, so a crash leaves the store at most one block ahead.
/// It is further ahead after a rollback or a reset.
pub(super) fn check(data: &Path, chains: &[Chain]) -> Outcome<()> {
    let store = LevelDb::open(&data.join(STORE))?;
    for chain in chains {
        let last = store.get(&key(&chain.channel, &[LAST_BLOCK]))?;
        let last = last.and_then(|mut it| decode_varint(&mut it).ok()).unwrap_or_default();
        if !(chain.height - 1..=chain.height).contains(&last) {
            let cause = format!(
                "the private data of channel {} ends at block {last}, but its blocks end at block {}",
                chain.channel,
                chain.height - 1
            );
            return Err(damaged(store.dir(), cause));
        }
    }
    Ok(())
}

/// Adds the private data to a ledger that has all of the peer's blocks.
pub(super) fn import(data: &Path, msp_id: &str, ledger: &Ledger) -> Outcome<PrivateReport> {
    let (store, mut report) = (LevelDb::open(&data.join(STORE))?, PrivateReport::default());
    for number in 1..ledger.height() {
        let sets = sets_of(&store, ledger.channel_id(), number)?;
        if sets.is_empty() {
            continue;
        }
        sets.iter().try_for_each(|(spot, _)| check_owner(spot, msp_id, data))?;
        let results = ledger.import_private(number, &sets).map_err(failed)?;
        for ((Spot { tx, namespace, collection, .. }, _), result) in sets.iter().zip(results) {
            match result {
                ImportedSet::Stored => report.imported += 1,
                ImportedSet::Obsolete => report.obsolete += 1,
                ImportedSet::Mismatch => {
                    let cause = format!(
                        "the private data of {namespace}/{collection} does not match transaction {tx} of block {number}"
                    );
                    return Err(damaged(store.dir(), cause));
                }
            }
        }
    }
    report.pending = import_pending(&data.join(TRANSIENT_STORE), msp_id, ledger)?;
    report.missing = count_missing(ledger)?;
    Ok(report)
}

/// A peer holds the chaincode approvals of its own organisation only.
fn check_owner(spot: &Spot, msp_id: &str, data: &Path) -> Outcome<()> {
    match implicit_collection_msp_id(&spot.collection) {
        Some(owner) if spot.namespace == LIFECYCLE && owner != msp_id => {
            Err(failure::plan(format!("this peer belongs to {owner}, not to {msp_id}"))
                .at(data.display()))
        }
        _ => Ok(()),
    }
}

/// A key has the block number and the transaction number, and then the two names.
fn sets_of(store: &LevelDb, channel: &str, block: u64) -> Outcome<Vec<(Spot, Bytes)>> {
    let digits = Vec::from_iter(block.to_be_bytes().into_iter().skip_while(|byte| *byte == 0));
    let prefix = [key(channel, &[COMMITTED_SET, digits.len() as u8]), digits].concat();
    let parse = |(rest, value): (Vec<u8>, Bytes)| {
        let (tx, names) = split_number(&rest)?;
        let (namespace, collection) = std::str::from_utf8(names).ok()?.split_once('\0')?;
        let spot = Spot { block, tx, namespace: namespace.into(), collection: collection.into() };
        Some((spot, CollectionPvtReadWriteSet::decode(value).ok()?.rwset))
    };
    let sets: Option<_> = store.scan(&prefix)?.into_iter().map(parse).collect();
    sets.ok_or_else(|| damaged(store.dir(), format!("a write set of block {block} cannot be read")))
}

/// A peer that is behind can hold the only copy of a set whose transaction is already ordered.
fn import_pending(dir: &Path, msp_id: &str, ledger: &Ledger) -> Outcome<usize> {
    let Some(store) = LevelDb::open_if_present(dir)? else { return Ok(0) };
    let mut seen = BTreeSet::new();
    for (rest, value) in store.scan(&key(ledger.channel_id(), &[PENDING_SET, 0]))? {
        let (tx_id, height, bytes) = parse_pending(&rest, &value)
            .ok_or_else(|| damaged(dir, "an uncommitted write set cannot be read"))?;
        let mut set = TxPvtRwSet::from_bytes(&bytes).map_err(|error| damaged(dir, error))?;
        ledger.drop_purged(&mut set, height).map_err(failed)?;
        let is_obsolete = set.namespaces.is_empty() || ledger.is_spent(&tx_id).map_err(failed)?;
        if is_obsolete || !seen.insert((tx_id.clone(), bytes)) {
            continue;
        }
        let noted = Noted { tx_id, height: ledger.height(), source: msp_id.to_owned(), set };
        ledger.note_sets(&[noted]).map_err(failed)?.pop().transpose().map_err(failed)?;
    }
    Ok(seen.len())
}

/// A key has the transaction id, a random id and the height of the endorsement.
fn parse_pending(key: &[u8], value: &[u8]) -> Option<(String, u64, Bytes)> {
    let mut parts = key.splitn(3, |byte| *byte == 0);
    let tx_id = String::from_utf8_lossy(parts.next()?).into_owned();
    let (height, _) = split_number(parts.nth(1)?)?;
    Some((tx_id, height, PendingSet::decode(value.get(1..)?).ok()?.set))
}

/// A number in a key is its length and its big-endian bytes.
fn split_number(key: &[u8]) -> Option<(u64, &[u8])> {
    let (length, rest) = key.split_first()?;
    let (digits, rest) = rest.split_at_checked(usize::from(*length))?;
    Some((digits.iter().fold(0, |number, byte| (number << 8) | u64::from(*byte)), rest))
}

fn count_missing(ledger: &Ledger) -> Outcome<usize> {
    let (mut count, mut after) = (0, None);
    loop {
        let mut page = ledger.missing(after.as_ref(), PAGE).map_err(failed)?;
        count += page.len();
        let Some(last) = page.pop() else { return Ok(count) };
        after = Some(last.spot);
    }
}

/// All channels share one database.
fn key(channel: &str, rest: &[u8]) -> Vec<u8> {
    [channel.as_bytes(), &[0], rest].concat()
}

fn failed(error: impl std::error::Error + 'static) -> Failure {
    Failure::node("private data", &error)
}
