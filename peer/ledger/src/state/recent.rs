//! What was read lately, in front of an engine.
//!
//! Place in the flow: a ledger's state is read through it. The committer checks what an endorser has just read, and the
//! same people, consents and records come again and again: a look into this map costs a tenth of one into RocksDB.
//!
//! *Invariant:* an answer is kept from the moment of its reading until a row that belongs to it is written, so it holds
//! for every view between the two. Writes count the moments; an odd one is a write under way, and then nothing is kept.

use std::collections::HashMap;
use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use parking_lot::Mutex;

use super::{Column, Engine, EngineError, Entry, Range, Read, WriteBatch};
use super::{is_cut, size, split_name, take_within};

/// Most bytes that are kept; then what was not asked for again goes. It is enough for the transactions on their way.
const BYTES_MAX: usize = 8 << 20;
/// Longer answers are read anew each time.
const ANSWER_BYTES_MAX: usize = 64 << 10;
/// What the map needs for an answer beside its bytes, about.
const OVERHEAD: usize = 128;
/// Behind the last key that begins with the parts of a composite key (`carecord_chaincode::key`).
const LAST: &[u8] = "\u{10ffff}".as_bytes();

/// An engine that remembers answers about rows of [`Column::State`] and [`Column::Index`], whose keys differ in their
/// first byte.
pub(crate) struct Recent<E> {
    engine: E,
    memory: Memory,
    /// Held while something is written.
    writing: Mutex<()>,
}

/// A view of the engine, with what is known about it.
struct View<'a, R> {
    source: R,
    memory: &'a Memory,
    /// None if a write was under way when it was opened.
    moment: Option<u64>,
}

#[derive(Default)]
struct Memory {
    moment: AtomicU64,
    answers: Mutex<Answers>,
}

#[derive(Default)]
struct Answers {
    /// By the key that was asked for; for a scan, by its end.
    known: HashMap<Vec<u8>, Answer>,
    bytes: usize,
}

struct Answer {
    since: u64,
    found: Found,
    /// Whether it was asked for since room was last made.
    is_used: bool,
}

#[derive(Clone)]
enum Found {
    Row(Option<Bytes>),
    /// All rows whose keys begin with the same parts.
    Rows(Arc<[Entry]>),
}

// === impl Recent ===

impl<E: Engine> Recent<E> {
    pub(crate) fn new(engine: E) -> Self {
        Recent { engine, memory: Memory::default(), writing: Mutex::default() }
    }

    fn now(&self) -> View<'_, &E> {
        View { source: &self.engine, memory: &self.memory, moment: self.memory.moment() }
    }

    /// Forgets what `batch` changes, then has it written.
    fn change(
        &self,
        batch: WriteBatch,
        write: impl FnOnce(&E, WriteBatch) -> Result<(), EngineError>,
    ) -> Result<(), EngineError> {
        let _alone = self.writing.lock();
        self.memory.moment.fetch_add(1, Ordering::SeqCst);
        batch.writes.iter().for_each(|(column, key, _)| self.memory.forget(*column, key));
        let written = write(&self.engine, batch);
        self.memory.moment.fetch_add(1, Ordering::SeqCst);
        written
    }
}

impl<E: Engine> Read for Recent<E> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        self.now().get(column, key)
    }

    fn scan_within(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        limit: usize,
        bytes: usize,
    ) -> Result<Vec<Entry>, EngineError> {
        self.now().scan_within(column, from, to, limit, bytes)
    }
}

impl<E: Engine> Engine for Recent<E> {
    fn snapshot(&self) -> Box<dyn Read + '_> {
        let before = self.memory.moment();
        let source = self.engine.snapshot();
        let moment = before.filter(|_| self.memory.moment() == before);
        Box::new(View { source, memory: &self.memory, moment })
    }

    fn write(&self, batch: WriteBatch) -> Result<(), EngineError> {
        self.change(batch, E::write)
    }

    fn write_unsynced(&self, batch: WriteBatch) -> Result<(), EngineError> {
        self.change(batch, E::write_unsynced)
    }

    fn forget(&self) {
        *self.memory.answers.lock() = Answers::default();
    }

    fn flush(&self) -> Result<(), EngineError> {
        self.engine.flush()
    }

    fn rewrite(&self, ranges: &[Range]) -> Result<bool, EngineError> {
        self.engine.rewrite(ranges)
    }
}

// === impl View ===

impl<R: Deref<Target: Read> + Send + Sync> Read for View<'_, R> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        let moment = self.moment.filter(|_| is_remembered(column));
        let Some(moment) = moment else { return self.source.get(column, key) };
        if let Some(Found::Row(row)) = self.memory.recall(key, moment) {
            return Ok(row);
        }
        let row = self.source.get(column, key)?;
        self.memory.learn(key, moment, Found::Row(row.clone()));
        Ok(row)
    }

    fn scan_within(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        limit: usize,
        bytes: usize,
    ) -> Result<Vec<Entry>, EngineError> {
        let is_composite = from.ends_with(&[0]) && to.strip_prefix(from) == Some(LAST);
        let moment = self.moment.filter(|_| column == Column::State && is_composite);
        let Some(moment) = moment else {
            return self.source.scan_within(column, from, to, limit, bytes);
        };
        if let Some(Found::Rows(rows)) = self.memory.recall(to, moment) {
            return take_within(rows.iter().cloned().map(Ok), limit, bytes);
        }
        let rows = self.source.scan_within(column, from, to, limit, bytes)?;
        if !is_cut(&rows, limit, bytes) {
            self.memory.learn(to, moment, Found::Rows(rows.clone().into()));
        }
        Ok(rows)
    }

    fn scan_backwards(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        limit: usize,
        bytes: usize,
    ) -> Result<Vec<Entry>, EngineError> {
        self.source.scan_backwards(column, from, to, limit, bytes)
    }
}

/// Whether answers about a column are kept at all.
fn is_remembered(column: Column) -> bool {
    matches!(column, Column::State | Column::Index)
}

// === impl Memory ===

impl Memory {
    /// Now; none while something is written.
    fn moment(&self) -> Option<u64> {
        Some(self.moment.load(Ordering::SeqCst)).filter(|moment| moment % 2 == 0)
    }

    /// What held at `moment`, if it is known.
    fn recall(&self, question: &[u8], moment: u64) -> Option<Found> {
        let mut answers = self.answers.lock();
        let answer = answers.known.get_mut(question).filter(|answer| answer.since <= moment)?;
        answer.is_used = true;
        Some(answer.found.clone())
    }

    /// Keeps what was read at `moment`, unless something was written since.
    fn learn(&self, question: &[u8], moment: u64, found: Found) {
        let bytes = found.bytes(question);
        if bytes > ANSWER_BYTES_MAX {
            return;
        }
        let mut answers = self.answers.lock();
        // Under the lock: who writes takes the question out afterwards.
        if self.moment() != Some(moment) {
            return;
        }
        answers.remove(question);
        answers.bytes += bytes;
        answers.known.insert(question.to_vec(), Answer { since: moment, found, is_used: false });
        if answers.bytes > BYTES_MAX {
            answers.make_room();
        }
    }

    /// Forgets a row, and all scans in which it is or would be.
    fn forget(&self, column: Column, key: &[u8]) {
        if !is_remembered(column) {
            return;
        }
        let mut answers = self.answers.lock();
        answers.remove(key);
        let named = key.split_first().and_then(|(_, rest)| split_name(rest));
        let Some((_, name)) = named.filter(|_| column == Column::State) else { return };
        let before = key.len() - name.len();
        let mut end = Vec::with_capacity(key.len() + LAST.len());
        for part in (0..name.len()).filter(|at| name[*at] == 0) {
            end.clear();
            end.extend_from_slice(&key[..=before + part]);
            end.extend_from_slice(LAST);
            answers.remove(&end);
        }
    }
}

// === impl Answers ===

impl Answers {
    fn remove(&mut self, question: &[u8]) {
        if let Some((question, answer)) = self.known.remove_entry(question) {
            self.bytes -= answer.found.bytes(&question);
        }
    }

    /// Keeps what was asked for again since the last time, or nothing if that is too much.
    fn make_room(&mut self) {
        let mut bytes = 0;
        self.known.retain(|question, answer| {
            let is_kept = std::mem::take(&mut answer.is_used);
            bytes += if is_kept { answer.found.bytes(question) } else { 0 };
            is_kept
        });
        self.bytes = bytes;
        if bytes > BYTES_MAX / 4 * 3 {
            *self = Answers::default();
        }
    }
}

// === impl Found ===

impl Found {
    fn bytes(&self, question: &[u8]) -> usize {
        let found = match self {
            Found::Row(row) => row.as_ref().map_or(0, Bytes::len),
            Found::Rows(rows) => size(rows) + rows.len() * OVERHEAD,
        };
        question.len() + found + OVERHEAD
    }
}

#[cfg(test)]
mod tests {
    use rand::rngs::StdRng;
    use rand::{RngExt, SeedableRng};

    use super::*;
    use crate::state::{Key, MemoryEngine};

    /// One of few keys, composite or simple.
    fn key(rng: &mut StdRng) -> Vec<u8> {
        let mut part = || ["a", "b", ""][rng.random_range(0..3)];
        let name = match part() {
            "" => part().to_owned(),
            kind => format!("\0{kind}\0{}\0{}\0", part(), part()),
        };
        Key::Public { namespace: "ns", key: name.as_bytes() }.bytes()
    }

    /// The bounds of a scan over the first parts of a composite key.
    fn bounds(rng: &mut StdRng) -> (Vec<u8>, Vec<u8>) {
        let from = ["\0a\0", "\0a\0b\0", "\0b\0a\0a\0", "\0"][rng.random_range(0..4)];
        let raw = |key: &str| Key::Public { namespace: "ns", key: key.as_bytes() }.bytes();
        (raw(from), raw(&format!("{from}\u{10ffff}")))
    }

    /// Asks both for the same, again and again, while rows are written.
    #[test]
    fn every_view_answers_as_the_engine_alone_would() {
        for seed in 0..200 {
            let mut rng = StdRng::seed_from_u64(seed);
            let (plain, recent) = (MemoryEngine::default(), Recent::new(MemoryEngine::default()));
            let mut views = vec![(plain.snapshot(), recent.snapshot())];
            for step in 0..200 {
                if rng.random_bool(0.2) {
                    let mut batch = WriteBatch::default();
                    for _ in 0..rng.random_range(1..4) {
                        match rng.random_bool(0.7) {
                            true => batch.put(Column::State, key(&mut rng), step.to_string()),
                            false => batch.delete(Column::State, key(&mut rng)),
                        }
                    }
                    plain.write(batch.clone()).unwrap();
                    recent.write(batch).unwrap();
                }
                if rng.random_bool(0.1) {
                    views.push((plain.snapshot(), recent.snapshot()));
                }
                let (expected, found): (&dyn Read, &dyn Read) = match rng.random_bool(0.5) {
                    true => (&plain, &recent),
                    false => {
                        let (expected, found) = &views[rng.random_range(0..views.len())];
                        (&**expected, &**found)
                    }
                };
                let (asked, (from, to)) = (key(&mut rng), bounds(&mut rng));
                let get = |reader: &dyn Read| reader.get(Column::State, &asked).unwrap();
                assert_eq!(get(found), get(expected), "seed {seed}, step {step}");
                let limit = rng.random_range(1..9);
                let scan =
                    |reader: &dyn Read| reader.scan(Column::State, &from, &to, limit).unwrap();
                assert_eq!(scan(found), scan(expected), "seed {seed}, step {step}");
            }
        }
    }

    #[test]
    fn what_is_kept_has_an_end() {
        let recent = Recent::new(MemoryEngine::default());
        for number in 0..(2 * BYTES_MAX / OVERHEAD) {
            let key = Key::TxId(&number.to_string()).bytes();
            assert_eq!(recent.get(Column::Index, &key).unwrap(), None);
        }
        let answers = recent.memory.answers.lock();
        assert!(answers.bytes <= BYTES_MAX && !answers.known.is_empty());
        let bytes = answers.known.iter().map(|(question, answer)| answer.found.bytes(question));
        assert_eq!(answers.bytes, bytes.sum::<usize>());
    }
}
