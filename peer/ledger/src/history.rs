//! The history of a key: which valid transactions wrote it, read back from the blocks.

use bytes::Bytes;
use carecord_proto::block;
use carecord_proto::rwset::write_is_delete;

use crate::error::Error;
use crate::ledger::Ledger;
use crate::simulator::Simulator;
use crate::state::{EngineError, Key, StateView, Version, damaged};
use crate::updates::Place;
use crate::validator::action_of;

pub use carecord_proto::queryresult::KeyModification;

/// Modifications given at most, as for any other query.
pub const MAX_MODIFICATIONS: usize = 100_000;

/// A position in the history of a key, which is read newest first.
pub struct History {
    namespace: String,
    key: String,
    /// What follows the key's prefix in the first index row that has not been read.
    resume: Vec<u8>,
}

impl History {
    /// Starts at the newest change of a key.
    pub fn of(namespace: &str, key: &str) -> Self {
        Self { namespace: namespace.to_owned(), key: key.to_owned(), resume: Vec::new() }
    }

    /// The next older change in the simulation's snapshot. It is not recorded as a read.
    pub fn next(
        &mut self,
        ledger: &Ledger,
        simulator: &Simulator<'_>,
    ) -> Result<Option<KeyModification>, Error> {
        self.next_in(ledger, simulator.state())
    }

    fn next_in(
        &mut self,
        ledger: &Ledger,
        state: StateView<'_>,
    ) -> Result<Option<KeyModification>, Error> {
        let index = Key::HistoryOf { namespace: &self.namespace, key: self.key.as_bytes() };
        let prefix = index.bytes();
        let end = [&prefix[..], &[u8::MAX; 17]].concat();
        loop {
            let from = [&prefix[..], &self.resume[..]].concat();
            let Some((row, _)) = state.reader().scan(index.column(), &from, &end, 1)?.pop() else {
                return Ok(None);
            };
            let suffix = &row[prefix.len()..];
            self.resume = [suffix, &[0]].concat();
            let (number, tx) = height(suffix).ok_or_else(|| damaged(&row))?;
            let Some(found) = ledger.block(number)? else { continue };
            let raw = usize::try_from(tx).ok().and_then(|tx| block::envelopes(&found).get(tx));
            let change = raw.and_then(|raw| modification(raw, &self.namespace, &self.key));
            return change.map(Some).ok_or_else(|| missing(number, tx));
        }
    }
}

pub(crate) fn of(
    ledger: &Ledger,
    namespace: &str,
    key: &str,
) -> Result<Vec<KeyModification>, Error> {
    let (snapshot, mut history) = (ledger.engine().snapshot(), History::of(namespace, key));
    let next = || history.next_in(ledger, StateView::new(&*snapshot)).transpose();
    std::iter::from_fn(next).take(MAX_MODIFICATIONS).collect()
}

/// The last transaction that wrote a public key, if the ledger keeps its history.
pub(crate) fn last(place: Place<'_>, state: StateView<'_>) -> Result<Option<Version>, EngineError> {
    let Place { namespace, collection: None, key } = place else { return Ok(None) };
    let prefix = Key::HistoryOf { namespace, key };
    let from = prefix.bytes();
    let end = [&from[..], &[u8::MAX; 17]].concat();
    let rows = state.reader().scan(prefix.column(), &from, &end, 1)?;
    let Some((row, _)) = rows.first() else { return Ok(None) };
    let (block, tx) = height(&row[from.len()..]).ok_or_else(|| damaged(row))?;
    Ok(Some(Version { block, tx }))
}

fn height(suffix: &[u8]) -> Option<(u64, u64)> {
    let (block, tx) = suffix.split_first_chunk::<8>()?;
    let number = |bytes: [u8; 8]| !u64::from_be_bytes(bytes);
    Some((number(*block), number(tx.try_into().ok()?)))
}

fn modification(raw: &Bytes, namespace: &str, key: &str) -> Option<KeyModification> {
    let (opened, rwset) = action_of(raw)?;
    let ns = rwset.namespaces.into_iter().find(|ns| ns.namespace == namespace)?;
    let write = ns.kv.writes.into_iter().find(|write| write.key == key)?;
    Some(KeyModification {
        is_delete: write_is_delete(&write),
        tx_id: opened.channel_header.tx_id,
        timestamp: opened.channel_header.timestamp,
        value: write.value,
    })
}

fn missing(number: u64, tx: u64) -> Error {
    EngineError::Damaged(format!("history of block {number}, transaction {tx}")).into()
}
