//! What happens to synced writes when the files that RocksDB wrote are damaged or cut short.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::{Path, PathBuf};

use carecord_database::{Access, Error, check, open};
use rocksdb::{DB, IteratorMode, Options, WriteOptions};
use tempfile::TempDir;

fn opened(directory: &Path, access: Access<'_>) -> Result<DB, Error> {
    let mut options = Options::default();
    options.create_if_missing(true);
    open(directory, options, Vec::new(), access)
}

fn file_named(directory: &Path, part: &str) -> PathBuf {
    let mut paths = fs::read_dir(directory).unwrap().map(|it| it.unwrap().path());
    paths.find(|it| it.file_name().unwrap().to_str().unwrap().contains(part)).unwrap()
}

/// A closed database with one synced row of each size, and the length of its log after each.
fn written(sizes: &[usize]) -> (TempDir, Vec<usize>) {
    let directory = TempDir::new().unwrap();
    let db = opened(directory.path(), Access::ReadWrite).unwrap();
    let (log, mut synced) = (file_named(directory.path(), ".log"), WriteOptions::default());
    synced.set_sync(true);
    let put = |(row, size): (usize, &usize)| {
        db.put_opt(row.to_string(), vec![b'x'; *size], &synced).unwrap();
        fs::read(&log).unwrap().len()
    };
    let ends = sizes.iter().enumerate().map(put).collect();
    (directory, ends)
}

fn rows(directory: &Path) -> Result<usize, Error> {
    Ok(opened(directory, Access::ReadOnly)?.iterator(IteratorMode::Start).count())
}

#[test]
fn every_flipped_bit_in_a_log_or_a_manifest_is_refused() {
    let (directory, _) = written(&[10, 30, 20]);
    for name in [".log", "MANIFEST-"] {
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
    }
    assert_eq!(rows(directory.path()).unwrap(), 3);
}

#[test]
fn no_kind_of_access_opens_a_log_with_a_zeroed_sector_or_changes_it() {
    let (directory, _) = written(&[2_000, 70_000, 10]);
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
    let (directory, ends) = written(&[32_740, 100, 40_000, 2_000]);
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
    let (directory, _) = written(&[10]);
    fs::remove_file(file_named(directory.path(), ".log")).unwrap();
    assert!(matches!(opened(directory.path(), Access::ReadWrite), Err(Error::LogMissing(_))));
}
