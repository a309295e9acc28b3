//! Compressed records read back byte for byte, in any order, after a crash, a cut and an upgrade.

use std::ops::Range;
use std::sync::Arc;

use carecord_blocks::record_log::{Options, read_expanded};
use carecord_blocks::storage::{Disk, Simulated, Storage};
use carecord_blocks::{Error, RecordLog};
use carecord_proto::hash::sha256;

pub(crate) const FIRST: &str = "00000000000000000000.log";
pub(crate) const OPTIONS: Options = Options::new(*b"TEST");

fn noise(seed: u64, bytes: u64) -> Vec<u8> {
    (0..bytes / 32).flat_map(|it| sha256(&[&seed.to_be_bytes(), &it.to_be_bytes()])).collect()
}

/// Like a block with one transaction: two of five certificates, and signatures that never repeat.
pub(crate) fn block(number: u64) -> Vec<u8> {
    [noise(number % 3, 1024), noise(100 + number, 256), noise(3 + number % 2, 1024)].concat()
}

pub(crate) fn fill(log: &mut RecordLog, numbers: Range<u64>) -> Vec<u64> {
    let positions = numbers.map(|it| log.append(1, it, 0, &block(it)).unwrap()).collect();
    log.sync().unwrap();
    positions
}

/// The numbers of all records, each compared with what was written.
pub(crate) fn numbers(log: &RecordLog) -> Vec<u64> {
    let records = log.scan(0).records().map(Result::unwrap);
    records.inspect(|it| assert!(it.bytes == block(it.index))).map(|it| it.index).collect()
}

fn open(storage: &Arc<Simulated>) -> RecordLog {
    RecordLog::open(storage.clone(), OPTIONS).unwrap()
}

#[test]
fn small_records_share_a_dictionary_and_are_read_in_any_order() {
    let storage = Simulated::new();
    let positions = fill(&mut open(&storage), 0..2_000);
    let log = open(&storage);
    assert!(log.end() < 2_000 * block(0).len() as u64 / 5, "{} bytes", log.end());
    for number in (0..2_000).map(|it| it * 771 % 2_000) {
        assert!(log.read(positions[number]).unwrap().bytes == block(number as u64));
    }
    assert!(log.scan(0).all(|head| head.unwrap().len() as usize == block(0).len()));
}

#[test]
fn records_of_every_size_and_content_read_back() {
    let mut log = open(&Simulated::new());
    let dictionary_magic = [0x37, 0xa4, 0x30, 0xec];
    for size in [0, 255, 256, 20_000, 32 << 10, (32 << 10) + 1, (1 << 24) - 1, 1 << 24] {
        let random = noise(7, (size as u64).min(1 << 17));
        for body in [dictionary_magic.repeat(size / 4), random, vec![7; size]] {
            let position = log.append(1, 0, 0, &body).unwrap();
            assert!(log.read(position).unwrap().bytes == body, "{size} bytes");
        }
    }
}

#[test]
fn after_a_cut_no_record_refers_to_a_removed_dictionary() {
    let storage = Simulated::new();
    let mut log = open(&storage);
    let positions = fill(&mut log, 0..40);
    numbers(&log);
    log.cut(positions[0]).unwrap();
    fill(&mut log, 1_000..1_040);
    assert_eq!(numbers(&log), Vec::from_iter(1_000..1_040));
    assert_eq!(numbers(&open(&storage)), Vec::from_iter(1_000..1_040));
}

#[test]
fn a_tail_that_is_torn_anywhere_is_cut_and_the_log_continues() {
    let storage = Simulated::new();
    let mut log = open(&storage);
    fill(&mut log, 0..5);
    let (mark, synced) = (storage.content("synced"), log.end() as usize);
    fill(&mut log, 5..20);
    let whole = storage.content(FIRST);
    for length in (synced..whole.len()).step_by(97) {
        storage.set_content(FIRST, whole[..length].to_vec());
        storage.set_content("synced", mark.clone());
        let mut log = open(&storage);
        let kept = numbers(&log).len() as u64;
        assert!(kept >= 5);
        fill(&mut log, kept..30);
        assert_eq!(numbers(&open(&storage)), Vec::from_iter(0..30));
    }
}

#[test]
fn a_changed_byte_is_reported_and_never_decompressed() {
    let storage = Simulated::new();
    let positions = fill(&mut open(&storage), 0..20);
    for at in (32..storage.content(FIRST).len()).step_by(61) {
        let (log, mut reported) = (open(&storage), 0);
        storage.rot(FIRST, at, 4);
        for (number, position) in (0..).zip(&positions) {
            match log.read(*position) {
                Err(Error::Corrupt { .. }) => reported += 1,
                read => assert!(read.unwrap().bytes == block(number)),
            }
        }
        assert!(reported > 0 && RecordLog::open(storage.clone(), OPTIONS).is_err(), "byte {at}");
        storage.rot(FIRST, at, 4);
    }
}

#[test]
fn a_segment_of_version_1_gets_no_compressed_record() {
    let storage = Simulated::new();
    drop(open(&storage));
    let mut head = storage.content(FIRST);
    head[11] = 1;
    let checksum = crc32fast::hash(&head[..28]);
    head[28..].copy_from_slice(&checksum.to_be_bytes());
    storage.set_content(FIRST, head);
    let mut log = open(&storage);
    log.append(1, 0, 0, &[7; 1_000]).and_then(|_| log.sync()).unwrap();
    let old = storage.content(FIRST);
    assert!(old.ends_with(&[7; 1_000]));
    fill(&mut open(&storage), 1..30);
    assert_eq!(storage.content(FIRST), old);
    assert_eq!(storage.content(&storage.list().unwrap()[1])[11], 2);
    assert_eq!(open(&storage).scan(0).records().flatten().count(), 30);
}

#[test]
fn a_search_of_the_files_sees_compressed_text() {
    let (dir, text) = (tempfile::tempdir().unwrap(), "allergic to penicillin ".repeat(50));
    let mut log = RecordLog::open(Disk::open(dir.path()).unwrap(), OPTIONS).unwrap();
    log.append(1, 0, 0, text.as_bytes()).unwrap();
    let has_text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).contains(&text);
    assert!(!has_text(std::fs::read(dir.path().join(FIRST)).unwrap()));
    assert!(has_text(read_expanded(&dir.path().join(FIRST)).unwrap()));
}
