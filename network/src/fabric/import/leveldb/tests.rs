//! `sample.tar.gz` is a database that goleveldb wrote, the library that Fabric uses, with small blocks and tables.
//!
//! It got [`ROUNDS`], with a compaction after the first and a reopening after each of the first three. So the older rounds
//! are in compressed tables on two levels. The last two are in the journal, followed by a value that spans three pages.

use super::*;

/// Each round writes or deletes every n-th of 400 keys.
const ROUNDS: [(usize, bool); 5] = [(1, true), (2, true), (3, false), (5, true), (7, false)];

fn sample() -> tempfile::TempDir {
    let dir = tempfile::tempdir().unwrap();
    let archive = flate2::read::GzDecoder::new(&include_bytes!("sample.tar.gz")[..]);
    tar::Archive::new(archive).unpack(dir.path()).unwrap();
    dir
}

fn edit(dir: &Path, part: &str, change: impl FnOnce(&mut Vec<u8>)) {
    let path =
        files::list(dir).unwrap().into_iter().find(|it| files::name(it).contains(part)).unwrap();
    let mut bytes = files::read(&path).unwrap();
    change(&mut bytes);
    std::fs::write(path, bytes).unwrap();
}

#[test]
fn the_newest_version_of_each_key_is_read() {
    let dir = sample();
    let (database, mut rows) = (LevelDb::open(dir.path()).unwrap(), Vec::new());
    for key in 0..400usize {
        let (step, writes) =
            ROUNDS.into_iter().rfind(|(step, _)| key.is_multiple_of(*step)).unwrap();
        let value = writes.then(|| Bytes::from(format!("{key}/{step} ").repeat(8)));
        assert_eq!(database.get(format!("key{key:03}").as_bytes()).unwrap(), value);
        rows.extend(value.map(|value| (format!("{key:03}").into_bytes(), value)));
    }
    assert_eq!(database.scan(b"key").unwrap(), rows);
    assert_eq!(database.get(b"large").unwrap().unwrap(), "x".repeat(70_000));
}

#[test]
fn a_torn_journal_loses_only_its_last_record_and_other_damage_is_an_error() {
    let count = |dir: &Path| LevelDb::open(dir)?.scan(b"").map(|rows| rows.len());
    let dir = sample();
    let whole = count(dir.path()).unwrap();
    edit(dir.path(), ".log", |bytes| _ = bytes.pop());
    assert_eq!(count(dir.path()).unwrap(), whole - 1);
    for part in [".log", ".ldb", "MANIFEST"] {
        let dir = sample();
        edit(dir.path(), part, |bytes| bytes[20] ^= 1);
        assert_eq!(count(dir.path()).unwrap_err().code(), "CR-IMP-004", "{part}");
    }
}
