//! What readers and other writers see. The check `power-loss` tests what is on disk.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;

use carecord_files::{Draft, PUBLIC_MODE, SECRET_MODE, batch, list, write};
use tempfile::TempDir;

#[test]
fn a_secret_gets_neither_the_permissions_of_the_old_file_nor_of_a_leftover() {
    let directory = TempDir::new().unwrap();
    let path = directory.path().join("new/keystore/key");
    write(&path, b"old", PUBLIC_MODE).unwrap();
    fs::write(path.with_extension("carecord-draft"), "left by a crash").unwrap();
    assert_eq!(list(path.parent().unwrap()).unwrap(), std::slice::from_ref(&path));

    write(&path, b"new", SECRET_MODE).unwrap();
    assert_eq!(fs::read(&path).unwrap(), b"new");
    assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
    assert_eq!(fs::read_dir(path.parent().unwrap()).unwrap().count(), 1);
}

#[test]
fn a_link_at_the_temporary_name_is_not_followed() {
    let directory = TempDir::new().unwrap();
    let path = directory.path().join("key");
    let other = directory.path().join("other");
    std::os::unix::fs::symlink(&other, path.with_extension("carecord-draft")).unwrap();
    write(&path, b"secret", SECRET_MODE).unwrap();
    assert!(!other.exists() && !path.is_symlink());
}

#[test]
fn an_abandoned_or_failed_write_changes_nothing() {
    let directory = TempDir::new().unwrap();
    let path = directory.path().join("inner/file");
    write(&path, b"old", PUBLIC_MODE).unwrap();
    Draft::create(&path, PUBLIC_MODE).unwrap().write_all(b"half").unwrap();
    write(&directory.path().join("inner"), b"not a directory", PUBLIC_MODE).unwrap_err();
    write(&path.join("below/a/file"), b"", PUBLIC_MODE).unwrap_err();

    assert_eq!(fs::read(&path).unwrap(), b"old");
    for parent in [directory.path(), path.parent().unwrap()] {
        assert_eq!(fs::read_dir(parent).unwrap().count(), 1);
    }
}

#[test]
fn concurrent_writers_all_succeed_and_readers_see_whole_contents() {
    let directory = TempDir::new().unwrap();
    let path = &directory.path().join("file");
    std::thread::scope(|scope| {
        for writer in 0..4 {
            scope.spawn(move || {
                for _ in 0..20 {
                    write(path, &vec![writer; 50_000], PUBLIC_MODE).unwrap();
                    let seen = fs::read(path).unwrap();
                    assert!(seen == vec![seen[0]; 50_000]);
                }
            });
        }
    });
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
}

#[test]
fn batches_can_be_nested_and_empty() {
    let directory = TempDir::new().unwrap();
    let inner = directory.path().join("outer/inner");
    let fill = || batch(&inner, || write(&inner.join("file"), b"content", PUBLIC_MODE))?;
    batch(&directory.path().join("outer"), fill).unwrap().unwrap();
    assert_eq!(fs::read(inner.join("file")).unwrap(), b"content");
    assert_eq!(batch(&directory.path().join("empty"), || 7).unwrap(), 7);
}
