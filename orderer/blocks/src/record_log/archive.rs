//! Moves a log's closed segments to an archive, and back. The log may be in use.
//!
//! A segment is checked, copied and read back. Only then does one rename replace it with a [stub](crate::storage), so an
//! interruption loses nothing.

use std::fs::File;
use std::io::{self, Write};
use std::path::Path;

use digest_io::IoWrapper;
use sha2::{Digest, Sha256};

use super::copy::segment_bases;
use super::format::{self, HEAD, MARK_NAME};
use super::scan_segment;
use crate::Error;
use crate::storage::{Location, StoredFile, Stub, each_part, open_read_only, replace_file};

/// What one call has moved.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct Moved {
    /// The number of segments.
    pub segments: u64,
    /// Their size.
    pub bytes: u64,
}

/// Moves the closed segments of the log in `folder`, except the newest `keep`, to a directory or to `s3://bucket/prefix`.
///
/// Segments that are in another archive are copied to this one, whatever `keep` is.
pub fn archive(folder: &Path, to: &str, keep: usize) -> Result<Moved, Error> {
    let to = Location::parse(to).map_err(failed(Path::new(to)))?;
    each_closed(folder, keep, |path, current| {
        if current.is_some_and(|it| it.is_in(&to)) {
            return Ok(None);
        }
        let heads = checked_heads(path)?;
        send(path, &heads, &to).map(Some).map_err(failed(path))
    })
}

/// Brings all archived segments of the log in `folder` back. The archive keeps its copies.
pub fn unarchive(folder: &Path) -> Result<Moved, Error> {
    each_closed(folder, 0, |path, current| {
        let Some(copy) = current else { return Ok(None) };
        checked_heads(path)?;
        fetch(path, copy).map(Some).map_err(failed(path))
    })
}

/// `step` gets a segment's path and its place in an archive, and returns its size if it has moved it.
fn each_closed(
    folder: &Path,
    keep: usize,
    step: impl Fn(&Path, Option<&Location>) -> Result<Option<u64>, Error>,
) -> Result<Moved, Error> {
    let lock = File::open(folder.join(MARK_NAME)).map_err(failed(folder))?;
    let busy = |_| io::Error::other("another process is moving the segments of this log");
    lock.try_lock().map_err(busy).map_err(failed(folder))?;
    let (mut closed, mut moved) =
        (segment_bases(folder).map_err(failed(folder))?, Moved::default());
    closed.pop();
    for (at, base) in closed.iter().enumerate() {
        let path = folder.join(format::segment_name(*base));
        let stub = File::open(&path).and_then(|file| Stub::read(&file)).map_err(failed(&path))?;
        let is_kept = stub.is_none() && closed.len() - at <= keep;
        if !is_kept && let Some(bytes) = step(&path, stub.as_ref().map(Stub::location))? {
            moved = Moved { segments: moved.segments + 1, bytes: moved.bytes + bytes };
        }
    }
    Ok(moved)
}

/// Reads every record, and returns the offsets of the segment's head and of the records' heads.
fn checked_heads(path: &Path) -> Result<Vec<u64>, Error> {
    let (mut offsets, mut offset) = (vec![0], HEAD as u64);
    for record in scan_segment(path)?.records() {
        let record = record?;
        offsets.push(offset);
        offset += record.next - record.position;
    }
    Ok(offsets)
}

fn send(path: &Path, heads: &[u64], to: &Location) -> io::Result<u64> {
    let segment = open_read_only(path)?;
    let size = segment.size()?;
    let hash = sha256(size, |part, at| segment.read_at(part, at))?;
    // The hash keeps logs that share an archive, and a log before and after a rollback, from overwriting each other.
    let copy = to.join(&format!("{}-{hash}.log", path.file_stem().unwrap_or_default().display()));
    copy.write(&*segment)?;
    if sha256(size, |part, at| copy.read_at(part, at))? != hash {
        return Err(differs(&copy));
    }
    replace_file(path, |out| Stub::write(out, &*segment, heads, &copy)).map(|()| size)
}

/// The copy's name has the hash of the original, against which the written bytes are checked.
fn fetch(path: &Path, copy: &Location) -> io::Result<u64> {
    let segment: &dyn StoredFile = &*open_read_only(path)?;
    let (size, read) = (segment.size()?, |part: &mut [u8], at| segment.read_at(part, at));
    replace_file(path, |out| {
        let mut hash = IoWrapper(Sha256::new());
        each_part(size, read, |part| hash.write_all(part).and_then(|()| out.write_all(part)))?;
        match copy.to_string().contains(&hex::encode(hash.0.finalize())) {
            true => Ok(()),
            false => Err(differs(copy)),
        }
    })?;
    Ok(size)
}

fn differs(copy: &Location) -> io::Error {
    io::Error::other(format!("the copy at {copy} differs from the segment"))
}

fn sha256(size: u64, read: impl Fn(&mut [u8], u64) -> io::Result<()>) -> io::Result<String> {
    let mut hash = IoWrapper(Sha256::new());
    each_part(size, read, |part| hash.write_all(part))?;
    Ok(hex::encode(hash.0.finalize()))
}

fn failed(path: &Path) -> impl Fn(io::Error) -> Error {
    move |source| Error::Io { file: path.display().to_string(), source }
}
