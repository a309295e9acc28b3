//! Archived segments are served, verified, copied and brought back.

use std::fs;
use std::path::PathBuf;

use carecord_blocks::record_log::{Check, Options, archive, copy, unarchive};
use carecord_blocks::storage::Disk;
use carecord_blocks::{Error, RecordLog};

use crate::compression::{FIRST, OPTIONS, fill, numbers};

struct Site(tempfile::TempDir);

impl Site {
    /// A log of 200 records in several segments.
    fn new() -> (Self, RecordLog) {
        let site = Self(tempfile::tempdir().unwrap());
        let mut log = site.open("log", Check::Heads).unwrap();
        fill(&mut log, 0..200);
        (site, log)
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn open(&self, name: &str, check: Check) -> Result<RecordLog, Error> {
        let options = Options { segment_bytes: 32 << 10, check, ..OPTIONS };
        RecordLog::open(Disk::open(self.path(name)).unwrap(), options)
    }

    fn archive(&self, to: &str, keep: usize) -> Result<u64, Error> {
        archive(&self.path("log"), self.path(to).to_str().unwrap(), keep).map(|it| it.segments)
    }

    fn first(&self) -> Vec<u8> {
        fs::read(self.path("log").join(FIRST)).unwrap()
    }
}

fn round_trip(to: &str) {
    let (site, mut log) = Site::new();
    let original = site.first();
    let moved = [1, 1, 0].map(|keep| archive(&site.path("log"), to, keep).unwrap().segments);
    assert!(moved[0] > 1 && moved[1..] == [0, 1], "{moved:?}");
    assert!(site.first().len() < original.len() / 10);
    fill(&mut log, 200..250);
    drop(log);
    copy(&site.path("log"), &site.path("backup"), None).unwrap();
    assert_eq!(fs::read(site.path("backup").join(FIRST)).unwrap(), original);
    assert_eq!(numbers(&site.open("log", Check::Everything).unwrap()), Vec::from_iter(0..250));
    assert_eq!(unarchive(&site.path("log")).unwrap().segments, moved[0] + 1);
    assert_eq!(site.first(), original);
}

#[test]
fn a_log_in_use_is_archived_in_a_directory_and_brought_back() {
    round_trip(tempfile::tempdir().unwrap().path().to_str().unwrap());
}

#[cfg(feature = "s3")]
#[test]
fn a_log_is_served_out_of_s3() {
    round_trip(&std::env::var("CARECORD_S3").expect("the check archive-s3 names a bucket"));
}

#[test]
fn without_its_archive_a_log_opens_and_grows_and_names_what_it_cannot_read() {
    let (site, _) = Site::new();
    site.archive("cold", 0).unwrap();
    fs::rename(site.path("cold"), site.path("unmounted")).unwrap();
    let mut log = site.open("log", Check::Heads).unwrap();
    fill(&mut log, 200..210);
    assert!(log.read(0).unwrap_err().to_string().contains("/cold/"));
    unarchive(&site.path("log")).unwrap_err();
    fs::rename(site.path("unmounted"), site.path("cold")).unwrap();
    assert_eq!(numbers(&log).len(), 210);
}

#[test]
fn any_damage_in_the_archive_is_found_and_not_brought_back() {
    let (site, _) = Site::new();
    site.archive("cold", 0).unwrap();
    let file = fs::read_dir(site.path("cold")).unwrap().map(|it| it.unwrap().path()).min().unwrap();
    let (intact, stub) = (fs::read(&file).unwrap(), site.first());
    for at in [0, 40].into_iter().chain((64..intact.len()).step_by(499)) {
        let mut damaged = intact.clone();
        damaged[at] ^= 1;
        fs::write(&file, damaged).unwrap();
        let error = site.open("log", Check::Everything).unwrap_err().to_string();
        assert!(error.contains("/cold/"), "byte {at}: {error}");
        unarchive(&site.path("log")).unwrap_err();
        assert_eq!(site.first(), stub);
    }
}

#[test]
fn a_failed_move_and_a_refused_cut_change_nothing() {
    let (site, _) = Site::new();
    let original = site.first();
    fs::write(site.path("a file"), "").unwrap();
    site.archive("a file", 0).unwrap_err();
    assert_eq!(site.first(), original);
    assert_eq!(site.archive("cold", 0).unwrap(), site.archive("colder", 2).unwrap());
    fs::remove_dir_all(site.path("cold")).unwrap();
    let mut log = site.open("log", Check::Heads).unwrap();
    assert!(log.cut(0).unwrap_err().to_string().contains("archived"));
    assert_eq!(numbers(&log).len(), 200);
}
