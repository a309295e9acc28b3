//! Damage is found while the log is open. A block log is mended in place, and any log can be cut before the damage.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use carecord_blocks::block_log::{BlockLog, LABEL};
use carecord_blocks::record_log::{Damage, Options, ReadBack, is_log, read_back};
use carecord_blocks::storage::Disk;
use sha2::{Digest, Sha256};

const BLOCKS: u64 = 240;

/// Short, ordinary and large blocks, with some bytes that do not compress.
fn block(number: u64) -> Vec<u8> {
    let (repeated, random) = match number % 40 {
        0 => (2, 1),
        1 => (3_000, 4),
        _ => (60, 24),
    };
    let noise = (0..random).flat_map(|it| Sha256::digest(format!("{number} {it}")));
    b"a certificate ".repeat(repeated).into_iter().chain(noise).collect()
}

fn open(dir: &Path) -> BlockLog {
    BlockLog::open(
        Disk::open(dir).unwrap(),
        Options { segment_bytes: 90_000, ..Options::new(LABEL) },
    )
    .unwrap()
}

/// The log is reopened once, so that its compression starts over inside a segment.
fn written(dir: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    for numbers in [0..130, 130..BLOCKS] {
        let mut log = open(dir);
        numbers.for_each(|it| log.append(it, &block(it)).unwrap());
        log.sync().unwrap();
    }
    let files = fs::read_dir(dir).unwrap().map(|it| it.unwrap().path());
    files
        .filter(|it| it.extension().is_some_and(|it| it == "log"))
        .map(|it| (it.clone(), fs::read(it).unwrap()))
        .collect()
}

fn first_damage(dir: &Path) -> Option<Damage> {
    let mut from = 0;
    loop {
        match read_back(dir, from, 50_000).unwrap() {
            ReadBack::Intact { next, .. } => from = next?,
            ReadBack::Damaged(damage) => return Some(damage),
        }
    }
}

fn flip(path: &Path, intact: &[u8], at: usize) {
    let mut bytes = intact.to_vec();
    bytes[at] ^= 0x10;
    fs::write(path, bytes).unwrap();
}

#[test]
fn a_changed_byte_anywhere_is_found_and_restored_while_the_log_is_open() {
    let dir = tempfile::tempdir().unwrap();
    let (segments, log) = (written(dir.path()), open(dir.path()));
    assert!(segments.len() >= 3 && first_damage(dir.path()).is_none());
    for (path, intact) in &segments {
        for at in [0, 20, 32, 45, 64].into_iter().chain((70..intact.len()).step_by(811)) {
            flip(path, intact, at);
            assert!(
                first_damage(dir.path()).unwrap().mend(|it| Some(block(it))).unwrap(),
                "{path:?} at {at}"
            );
            assert!(fs::read(path).unwrap() == *intact, "{path:?} at {at}");
        }
    }
    assert!((0..BLOCKS).all(|it| log.read(it).unwrap().unwrap() == block(it)));
}

#[test]
fn a_lost_sector_is_restored_but_never_with_other_blocks() {
    let dir = tempfile::tempdir().unwrap();
    let (path, intact) = written(dir.path()).pop_first().unwrap();
    let mut bytes = intact.clone();
    bytes[28_672..32_768].fill(0);
    fs::write(&path, &bytes).unwrap();
    assert!(!first_damage(dir.path()).unwrap().mend(|it| Some(block(it + 1))).unwrap());
    assert!(!first_damage(dir.path()).unwrap().mend(|_| None).unwrap());
    assert!(fs::read(&path).unwrap() == bytes);
    while let Some(damage) = first_damage(dir.path()) {
        assert!(damage.mend(|it| Some(block(it))).unwrap());
    }
    assert!(fs::read(&path).unwrap() == intact);
}

#[test]
fn large_blocks_share_dictionaries_and_survive_the_loss_of_any_sector() {
    const SECTOR: usize = 2_048;
    let noise = |seed: u64| (0..128).flat_map(move |it| Sha256::digest(format!("{seed} {it}")));
    // 4 KiB that all blocks repeat, and 4 KiB of its own.
    let large =
        |number| Vec::from_iter(noise(u64::MAX).cycle().take(40 << 10).chain(noise(number)));
    let blocks = Vec::from_iter((0..24).map(large));
    let dir = tempfile::tempdir().unwrap();
    // The blocks after the restart use no dictionary, like all large blocks of 0.3.0.
    for numbers in [0..22, 22..24] {
        let mut log = BlockLog::open(Disk::open(dir.path()).unwrap(), Options::new(LABEL)).unwrap();
        numbers.for_each(|it| log.append(it, &blocks[it as usize]).unwrap());
        log.sync().unwrap();
    }
    let path = dir.path().join("00000000000000000000.log");
    let intact = fs::read(&path).unwrap();
    assert!(intact.len() < blocks.len() * (6 << 10), "{} bytes", intact.len());
    for at in (SECTOR..intact.len() - SECTOR).step_by(SECTOR) {
        let mut bytes = intact.clone();
        bytes[at..at + SECTOR].fill(0);
        fs::write(&path, bytes).unwrap();
        while let Some(damage) = first_damage(dir.path()) {
            assert!(damage.mend(|it| blocks.get(it as usize).cloned()).unwrap(), "at {at}");
        }
        assert!(fs::read(&path).unwrap() == intact, "at {at}");
    }
}

#[test]
fn a_log_that_is_cut_at_its_damage_opens_with_all_that_came_before() {
    for at in [5, 40, 50_000] {
        let dir = tempfile::tempdir().unwrap();
        let (path, intact) = written(dir.path()).into_iter().nth(1).unwrap();
        flip(&path, &intact, at);
        first_damage(dir.path()).unwrap().cut().unwrap();
        let log = open(dir.path());
        assert!((50..BLOCKS).contains(&log.height()) && first_damage(dir.path()).is_none());
        assert!((0..log.height()).all(|it| log.read(it).unwrap().unwrap() == block(it)));
    }
}

#[test]
fn a_segment_that_is_emptied_or_deleted_is_reported() {
    let dir = tempfile::tempdir().unwrap();
    let cause = || first_damage(dir.path()).unwrap().error.to_string();
    let segments = written(dir.path());
    for (path, intact) in segments.clone() {
        fs::write(&path, []).unwrap();
        assert!(cause().contains("is missing"));
        fs::remove_file(&path).unwrap();
        assert!(cause().contains("is missing") && is_log(dir.path()));
        assert!(!first_damage(dir.path()).unwrap().mend(|it| Some(block(it))).unwrap());
        fs::write(&path, intact).unwrap();
    }
    fs::remove_file(segments.keys().nth(1).unwrap()).unwrap();
    first_damage(dir.path()).unwrap().cut().unwrap();
    assert!((50..BLOCKS).contains(&open(dir.path()).height()));
}
