//! A log with good checksums around any numbers, which is then damaged.

use std::sync::Arc;

use bytes::Bytes;
use carecord_blocks::block_log::{KIND_BLOCK, LABEL};
use carecord_blocks::record_log::Options;
use carecord_blocks::storage::{Simulated, Storage};
use carecord_blocks::{BlockLog, RecordLog};
use prost::Message;

use crate::world::{decoded, encoded, taken};

/// Segments so small that a few records fill several.
const OPTIONS: Options = Options { segment_bytes: 256, ..Options::new(LABEL) };
const RECORDS_MAX: usize = 40;
const MARK: &str = "synced";

#[derive(Message)]
struct Log {
    #[prost(uint64, tag = "1")]
    first: u64,
    #[prost(bytes = "bytes", repeated, tag = "2")]
    records: Vec<Bytes>,
    /// Position and turn of a mark that replaces the log's own.
    #[prost(uint64, repeated, packed = "false", tag = "3")]
    mark: Vec<u64>,
    #[prost(message, repeated, tag = "4")]
    damages: Vec<Damage>,
}

#[derive(Message)]
struct Damage {
    #[prost(uint32, tag = "1")]
    file: u32,
    #[prost(uint32, tag = "2")]
    offset: u32,
    /// Written there; none cuts the file there, or at 0 removes it.
    #[prost(bytes = "vec", tag = "3")]
    bytes: Vec<u8>,
}

pub(super) fn read(input: &Bytes) -> Option<()> {
    let written = decoded::<Log>(input).filter(|log| log.records.len() <= RECORDS_MAX)?;
    let storage = written.store();
    let mut log = taken(BlockLog::open(storage.clone(), OPTIONS))?;
    let (reader, height) = (log.reader(), log.height());
    for (number, record) in (written.first..height).zip(&written.records) {
        let read = taken(reader.read(number)).flatten();
        assert!(read.is_none_or(|read| read == record), "block {number} was never written");
    }
    reader.blocks_from(reader.first()).map_while(taken).for_each(drop);
    taken(log.append(height, b"next").and_then(|()| log.sync()))?;
    let again = BlockLog::open(storage, OPTIONS).expect("a log that opened opens again");
    assert_eq!(again.height(), log.height());
    Some(())
}

impl Log {
    fn store(&self) -> Arc<Simulated> {
        let storage = Simulated::new();
        let mut log = RecordLog::open(storage.clone(), OPTIONS).expect("an empty log");
        for (place, record) in (0..).zip(&self.records) {
            let appended = log.append(KIND_BLOCK, self.first.wrapping_add(place), 0, record);
            appended.and_then(|_| log.sync()).expect("writing to memory");
        }
        if let [position, turn] = self.mark[..] {
            let mut mark = [position, turn].map(u64::to_be_bytes).concat();
            mark.extend(crc32fast::hash(&mark).to_be_bytes());
            storage.set_content(MARK, mark);
        }
        self.damages.iter().for_each(|damage| damage.apply(&storage));
        storage
    }
}

impl Damage {
    fn apply(&self, storage: &Simulated) {
        let names = storage.list().expect("reading memory");
        let Some(name) = names.get(self.file as usize) else { return };
        let mut content = storage.content(name);
        let from = content.len().min(self.offset as usize);
        let until = match self.bytes.len() {
            0 if from == 0 => return storage.remove(name),
            0 => content.len(),
            length => content.len().min(from + length),
        };
        content.splice(from..until, self.bytes.iter().copied());
        storage.set_content(name, content);
    }
}

pub(super) fn seeds() -> Vec<Bytes> {
    let records: Vec<Bytes> = (1..5).map(|number| encoded(&super::small_block(number))).collect();
    let damages = vec![Damage { file: 1, offset: 100, bytes: vec![1] }];
    let torn = Log { first: 1, records: records.clone(), mark: vec![32, 1], damages };
    vec![encoded(&Log { first: 1, records, ..Log::default() }), encoded(&torn)]
}
