//! What happens to synced writes when the files that RocksDB wrote are damaged or cut short.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::{Path, PathBuf};

use carecord_database::{Access, Database, Error, check, open};
use rocksdb::{DB, IteratorMode, Options, WriteBatch};
use tempfile::TempDir;

const PAGE_BYTES: usize = 4_096;
const MARK: &str = "SYNCED";

fn opened(directory: &Path, access: Access<'_>) -> Result<Database, Error> {
    let mut options = Options::default();
    options.create_if_missing(true);
    open(directory, options, Vec::new(), access)
}

fn file_named(directory: &Path, part: &str) -> PathBuf {
    let mut paths = fs::read_dir(directory).unwrap().map(|it| it.unwrap().path());
    paths.find(|it| it.file_name().unwrap().to_str().unwrap().contains(part)).unwrap()
}

fn row(number: usize, size: usize) -> WriteBatch {
    let mut batch = WriteBatch::default();
    batch.put(number.to_string(), vec![b'x'; size]);
    batch
}

/// A closed database with one row of each size, and the length of its log after each. The first `synced` rows were synced.
fn written(sizes: &[usize], synced: usize) -> (TempDir, Vec<usize>) {
    let directory = TempDir::new().unwrap();
    let db = opened(directory.path(), Access::ReadWrite).unwrap();
    let log = file_named(directory.path(), ".log");
    let mut ends = Vec::new();
    for (number, size) in sizes.iter().enumerate() {
        let write = if number < synced { Database::write_synced } else { Database::write };
        write(&db, row(number, *size)).unwrap();
        ends.push(fs::read(&log).unwrap().len());
    }
    (directory, ends)
}

/// The same as an earlier release leaves it: with all rows synced, and without a mark.
fn released(sizes: &[usize]) -> (TempDir, Vec<usize>) {
    let (directory, ends) = written(sizes, sizes.len());
    fs::remove_file(directory.path().join(MARK)).unwrap();
    (directory, ends)
}

/// Each way to lose some of the pages from `start` on, which then hold `filler`.
fn with_lost_pages(log: &[u8], start: usize, filler: u8) -> Vec<Vec<u8>> {
    let pages = start / PAGE_BYTES..log.len().div_ceil(PAGE_BYTES);
    let mut variants = Vec::new();
    for lost in 1..1_usize << pages.len() {
        let mut torn = log.to_vec();
        for (_, page) in pages.clone().enumerate().filter(|(bit, _)| lost >> bit & 1 == 1) {
            let end = log.len().min((page + 1) * PAGE_BYTES);
            torn[start.max(page * PAGE_BYTES)..end].fill(filler);
        }
        variants.push(torn);
    }
    variants
}

fn is_refused(directory: &Path) -> bool {
    matches!(check(directory), Err(Error::Damaged { .. }))
}

fn rows(directory: &Path) -> Result<usize, Error> {
    Ok(opened(directory, Access::ReadOnly)?.iterator(IteratorMode::Start).count())
}

#[test]
fn every_flipped_bit_in_a_log_or_a_manifest_is_refused() {
    let sizes = [10, 30, 20];
    let (marked, unmarked) = (written(&sizes, 3).0, released(&sizes).0);
    for (directory, name) in [(&marked, ".log"), (&unmarked, ".log"), (&marked, "MANIFEST-")] {
        let file = file_named(directory.path(), name);
        let intact = fs::read(&file).unwrap();
        for bit in 0..intact.len() * 8 {
            let mut damaged = intact.clone();
            damaged[bit / 8] ^= 1 << (bit % 8);
            fs::write(&file, damaged).unwrap();
            let error = check(directory.path()).expect_err(&format!("bit {bit} of {name}"));
            assert!(error.is_damage() && error.to_string().contains(name), "{error}");
        }
        fs::write(&file, intact).unwrap();
        assert_eq!(rows(directory.path()).unwrap(), 3);
    }
}

#[test]
fn no_kind_of_access_opens_a_log_with_a_zeroed_sector_or_changes_it() {
    let (directory, _) = released(&[2_000, 70_000, 10]);
    let (log, scratch) = (file_named(directory.path(), ".log"), TempDir::new().unwrap());
    let intact = fs::read(&log).unwrap();
    for sector in [0, 512, 32_768, 65_536] {
        let mut damaged = intact.clone();
        damaged[sector..sector + 512].fill(0);
        fs::write(&log, &damaged).unwrap();
        for access in [Access::ReadWrite, Access::ReadOnly, Access::Secondary(scratch.path())] {
            let refused = opened(directory.path(), access).err();
            assert!(matches!(refused, Some(Error::Damaged { .. })), "{sector}: {refused:?}");
        }
        assert!(fs::read(&log).unwrap() == damaged);
    }
}

#[test]
fn an_interrupted_write_is_dropped_and_all_earlier_ones_stay() {
    // The first row leaves less than a header's length of its block, which is then padded.
    let (directory, ends) = released(&[32_740, 100, 40_000, 2_000]);
    assert!((32_762..32_768).contains(&ends[0]), "{ends:?}");
    let log = file_named(directory.path(), ".log");
    let intact = fs::read(&log).unwrap();
    let near_ends = ends.iter().flat_map(|end| [end - 1, *end, end + 3, end + 8]);
    for cut in near_ends.chain([0, 65_536, 65_540]).filter(|cut| *cut <= intact.len()) {
        fs::write(&log, &intact[..cut]).unwrap();
        let complete = ends.iter().filter(|end| **end <= cut).count();
        assert_eq!(rows(directory.path()).unwrap(), complete, "cut at {cut}");
    }
    // Some file systems extend a file before its new sectors are on the disk.
    for first_zero in [ends[2], (ends[2] + 8).next_multiple_of(512)] {
        let mut extended = intact.clone();
        extended[first_zero..].fill(0);
        fs::write(&log, extended).unwrap();
        assert_eq!(rows(directory.path()).unwrap(), 3, "zeros from {first_zero}");
    }
    opened(directory.path(), Access::ReadWrite).unwrap().put("later", "row").unwrap();
    assert_eq!(rows(directory.path()).unwrap(), 4);
}

#[test]
fn a_deleted_log_is_refused() {
    let (directory, _) = written(&[10], 1);
    fs::remove_file(file_named(directory.path(), ".log")).unwrap();
    assert!(matches!(opened(directory.path(), Access::ReadWrite), Err(Error::LogMissing(_))));
}

#[test]
fn a_write_that_lost_any_of_its_pages_is_dropped() {
    // The last write has five pages, in two blocks.
    let sizes = [100, 26_000, 16_000];
    for (fillers, (directory, ends)) in
        [(&[0, b'k'][..], written(&sizes, 2)), (&[0][..], released(&sizes))]
    {
        let log = file_named(directory.path(), ".log");
        let intact = fs::read(&log).unwrap();
        for torn in fillers.iter().flat_map(|filler| with_lost_pages(&intact, ends[1], *filler)) {
            fs::write(&log, torn).unwrap();
            assert_eq!(rows(directory.path()).unwrap(), 2);
        }
        opened(directory.path(), Access::ReadWrite).unwrap().write_synced(row(9, 10)).unwrap();
        assert_eq!(rows(directory.path()).unwrap(), 3);
    }
}

#[test]
fn the_same_loss_in_an_acknowledged_write_is_refused_and_so_is_a_shortened_log() {
    let (directory, ends) = written(&[100, 26_000, 16_000], 3);
    let log = file_named(directory.path(), ".log");
    let intact = fs::read(&log).unwrap();
    let shortened = [0, ends[0], ends[1], ends[2] - 1].map(|length| intact[..length].to_vec());
    let holed = [0, b'k'].map(|filler| with_lost_pages(&intact, ends[1], filler)).concat();
    for damaged in holed.into_iter().chain(shortened) {
        fs::write(&log, damaged).unwrap();
        assert!(is_refused(directory.path()));
    }
}

#[test]
fn unsynced_writes_after_a_hole_are_dropped_with_it() {
    // The third row begins the second block, where RocksDB would go on reading.
    let (directory, ends) = written(&[100, 32_618, 50], 1);
    assert!((32_762..=32_768).contains(&ends[1]), "{ends:?}");
    let log = file_named(directory.path(), ".log");
    let mut torn = fs::read(&log).unwrap();
    torn[ends[0]..PAGE_BYTES].fill(0);
    fs::write(&log, torn).unwrap();
    drop(opened(directory.path(), Access::ReadWrite).unwrap());
    assert_eq!(rows(directory.path()).unwrap(), 1);
}

#[test]
fn the_mark_follows_concurrent_writers_into_a_new_log() {
    let directory = TempDir::new().unwrap();
    let db = &opened(directory.path(), Access::ReadWrite).unwrap();
    db.write_synced(row(0, 10)).unwrap();
    db.flush().unwrap();
    // The first write to the new log is torn.
    let log = file_named(directory.path(), ".log");
    fs::write(&log, [b'k'; 600]).unwrap();
    check(directory.path()).unwrap();
    fs::write(&log, []).unwrap();

    std::thread::scope(|scope| {
        for writer in 1..5 {
            scope.spawn(move || {
                for _ in 0..20 {
                    db.write_synced(row(writer, 300)).unwrap();
                    check(db.path()).unwrap();
                }
            });
        }
    });
    let intact = fs::read(&log).unwrap();
    fs::write(&log, &intact[..intact.len() - 1]).unwrap();
    assert!(is_refused(directory.path()));
}

#[test]
fn a_mark_says_nothing_about_what_an_earlier_release_wrote_after_it() {
    let (directory, _) = written(&[10], 1);
    DB::open_default(directory.path()).unwrap().put("later", "row").unwrap();
    assert_eq!(rows(directory.path()).unwrap(), 2);
    let log = file_named(directory.path(), ".log");
    let mut damaged = fs::read(&log).unwrap();
    damaged[20] ^= 1;
    fs::write(&log, damaged).unwrap();
    assert!(is_refused(directory.path()));
}

#[test]
fn a_damaged_mark_is_ignored() {
    let (directory, _) = written(&[10], 1);
    let mark = directory.path().join(MARK);
    let intact = fs::read(&mark).unwrap();
    for byte in 0..intact.len() {
        let mut damaged = intact.clone();
        damaged[byte] ^= 0x40;
        fs::write(&mark, damaged).unwrap();
        check(directory.path()).unwrap();
    }
}

#[test]
fn an_interrupted_change_of_the_manifest_is_dropped() {
    let (directory, _) = written(&[10], 1);
    let db = opened(directory.path(), Access::ReadWrite).unwrap();
    let first = file_named(directory.path(), "MANIFEST-");
    db.write_synced(row(1, 10)).unwrap();
    db.flush().unwrap();
    drop(db);
    assert!(!first.exists(), "the manifest in use is never appended to");

    // Earlier releases did append to it.
    let current = file_named(directory.path(), "MANIFEST-");
    let mut torn = fs::read(&current).unwrap();
    torn.resize(PAGE_BYTES, 0);
    torn.extend([b'k'; 300]);
    fs::write(&current, torn).unwrap();
    fs::write(directory.path().join("MANIFEST-000099"), [b'k'; 5_000]).unwrap();
    drop(opened(directory.path(), Access::ReadWrite).unwrap());
    assert_eq!(rows(directory.path()).unwrap(), 2);
}

#[test]
fn rocksdbs_diagnostic_files_do_not_add_up() {
    let directory = TempDir::new().unwrap();
    for _ in 0..5 {
        opened(directory.path(), Access::ReadWrite).unwrap();
    }
    let names = fs::read_dir(directory.path()).unwrap().map(|entry| entry.unwrap().file_name());
    assert!(names.filter(|name| name.to_str().unwrap().starts_with("LOG")).count() <= 2);
    let options = fs::read_to_string(file_named(directory.path(), "OPTIONS-")).unwrap();
    assert!(options.contains("  stats_dump_period_sec=0\n"));
    assert!(options.contains("  max_log_file_size=1048576\n"));
}
