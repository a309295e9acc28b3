//! A block log opens from its checkpoint, and no damaged or outdated checkpoint changes what it returns.

use std::fs::File;
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::Arc;

use carecord_blocks::BlockLog;
use carecord_blocks::block_log::LABEL;
use carecord_blocks::record_log::{Check, Options, archive, check, remove_checkpoints};
use carecord_blocks::storage::{Disk, Simulated, Storage};
use carecord_proto::hash::sha256;

use crate::compression::FIRST;

const OPTIONS: Options = Options { label: LABEL, segment_bytes: 500, check: Check::Heads };
const DERIVED: [&str; 3] = ["checkpoint-0", "checkpoint-1", "index"];

fn open(storage: &Arc<Simulated>) -> BlockLog {
    BlockLog::open(storage.clone(), OPTIONS).unwrap()
}

fn fill(log: &mut BlockLog, numbers: Range<u64>, text: &str) {
    for number in numbers {
        log.append(number, format!("{text} {number}").as_bytes()).unwrap();
        log.sync().unwrap();
    }
}

fn filled() -> Arc<Simulated> {
    let storage = Simulated::new();
    fill(&mut open(&storage), 0..60, "block");
    storage
}

fn assert_holds(log: &BlockLog, numbers: Range<u64>, text: &str) {
    for number in numbers.clone() {
        assert_eq!(log.read(number).unwrap().unwrap(), format!("{text} {number}"));
    }
    assert_eq!((log.height(), log.read(numbers.end).unwrap()), (numbers.end, None));
}

#[test]
fn a_start_reads_no_old_record_unless_it_checks_everything() {
    let storage = filled();
    let mut first = storage.content(FIRST);
    first[32..].fill(0);
    storage.set_content(FIRST, first);
    let log = open(&storage);
    assert_holds(&log, 20..60, "block");
    assert!(log.read(1).unwrap_err().to_string().contains("is corrupt at byte"));
    BlockLog::open(storage, Options { check: Check::Everything, ..OPTIONS }).unwrap_err();
}

#[test]
fn a_missing_old_segment_is_still_refused() {
    let storage = filled();
    Simulated::remove(&storage, &storage.list().unwrap()[1]);
    assert!(BlockLog::open(storage, OPTIONS).unwrap_err().to_string().contains("is missing"));
}

#[test]
fn no_damage_to_a_derived_file_makes_a_block_unreadable() {
    for name in DERIVED {
        for at in 0..filled().content(name).len() {
            let (flipped, shortened) = (filled(), filled());
            shortened.set_content(name, shortened.content(name)[..at].to_vec());
            assert_holds(&open(&shortened), 0..60, "block");

            flipped.rot(name, at, 1);
            let mut log = open(&flipped);
            assert_holds(&log, 0..60, "block");
            fill(&mut log, 60..80, "block");
            assert_holds(&open(&flipped), 0..80, "block");
        }
    }
}

#[test]
fn one_read_rebuilds_a_damaged_index() {
    let storage = filled();
    let (log, intact) = (open(&storage), storage.content("index"));
    (100..400).for_each(|at| storage.rot("index", at, 1));
    assert_eq!(log.read(20).unwrap().unwrap(), "block 20");
    assert_eq!(storage.content("index"), intact);
}

/// An earlier release can roll a log back, and knows nothing of its checkpoints.
#[test]
fn the_checkpoints_of_a_log_that_was_cut_are_not_used() {
    for (text, height) in [("other", 40), ("other", 70), ("a longer one", 70)] {
        let storage = filled();
        let outdated = DERIVED.map(|name| (name, storage.content(name)));
        let mut log = open(&storage);
        log.cut(10).unwrap();
        fill(&mut log, 10..height, text);
        assert_holds(&log, 10..height, text);
        assert_holds(&open(&storage), 10..height, text);
        outdated.into_iter().for_each(|(name, bytes)| storage.set_content(name, bytes));
        assert_holds(&open(&storage), 10..height, text);
    }
}

#[test]
fn a_power_cut_after_any_block_leaves_a_usable_checkpoint() {
    let storage = filled();
    storage.rot(FIRST, 40, 1);
    for number in 60..100 {
        fill(&mut open(&storage), number..number + 1, "block");
        storage.crash(|_| 0);
        assert_holds(&open(&storage), 20..number + 1, "block");
    }
}

#[test]
fn the_first_and_the_last_block_need_no_archive() {
    let (folder, cold) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let open = || BlockLog::open(Disk::open(folder.path()).unwrap(), OPTIONS).unwrap();
    fill(&mut open(), 0..60, "block");
    archive(folder.path(), cold.path().to_str().unwrap(), 0).unwrap();
    drop(cold);
    check(folder.path(), Check::Everything).unwrap();
    fill(&mut open(), 60..100, "block");
    let log = open();
    assert_holds(&log, 59..100, "block");
    assert_eq!(log.read(0).unwrap().unwrap(), "block 0");
    log.read(1).unwrap_err();
}

/// A log of 6 MiB in one segment, as an earlier release or a restore leaves it. Its blocks share dictionaries.
fn without_checkpoints(folder: &Path) {
    let mut log = BlockLog::open_dir(folder).unwrap();
    for number in 0..3_000_u64 {
        let noise = (0..64).flat_map(|it| sha256(&[&number.to_be_bytes(), &[it]]));
        log.append(number, &Vec::from_iter(noise.chain([0; 500]))).unwrap();
    }
    log.sync().unwrap();
    remove_checkpoints(folder).unwrap();
}

#[test]
fn an_older_log_is_read_once_and_its_check_then_covers_all_that_a_start_reads() {
    let folder = tempfile::tempdir().unwrap();
    without_checkpoints(folder.path());
    let start = || BlockLog::open_dir(folder.path())?.read(2_999);
    let last = start().unwrap();
    let segment = File::options().write(true).open(folder.path().join(FIRST)).unwrap();
    segment.write_all_at(&vec![0; 1 << 20], 32).unwrap();
    check(folder.path(), Check::Heads).unwrap();
    assert_eq!(start().unwrap(), last);

    // This spares the last block, but not its dictionary.
    let length = usize::try_from(segment.metadata().unwrap().len()).unwrap();
    segment.write_all_at(&vec![0; length - 3_000], 32).unwrap();
    start().unwrap_err();
    check(folder.path(), Check::Heads).unwrap_err();
}

#[test]
fn the_index_of_another_log_is_rebuilt() {
    let (storage, other) = (filled(), Simulated::new());
    // Each of these records is as long as two of the first log.
    fill(&mut open(&other), 0..60, &"x".repeat(44));
    let foreign = other.content("index");
    storage.set_content("index", foreign.clone());
    assert_holds(&open(&storage), 0..60, "block");

    // A start checks only the first and the last entry.
    let mut mixed = storage.content("index");
    mixed[12..240].copy_from_slice(&foreign[12..240]);
    storage.set_content("index", mixed);
    assert_holds(&open(&storage), 0..60, "block");
}
