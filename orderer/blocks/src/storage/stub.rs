//! The file that stands for an archived segment. All numbers are big-endian.
//!
//! ```text
//! magic "CAREARC1" · size of the segment u64 · length of the location u16 · location · crc32 of all before
//! for the segment's head and for each record's head: offset u64 · its 32 bytes
//! ```
//!
//! With the heads at hand, a log opens and finds its records without reading the archive.

use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::FileExt;
use std::sync::atomic::{AtomicU64, Ordering};

use super::{Location, StoredFile};

const MAGIC: [u8; 8] = *b"CAREARC1";
const HEAD: usize = 32;
const ENTRY: u64 = 8 + HEAD as u64;
/// Where the location begins.
const LOCATION_AT: usize = 18;

/// An archived segment, which can only be read.
#[derive(Debug)]
pub(crate) struct Stub {
    file: File,
    size: u64,
    location: Location,
    entries_at: u64,
    entries: u64,
    /// The entry that was last found. Most reads ask for it or for the next one.
    last: AtomicU64,
}

impl Stub {
    /// `None` if the file is no stub.
    pub(crate) fn read(file: &File) -> io::Result<Option<Self>> {
        let length = file.metadata()?.len();
        if length < LOCATION_AT as u64 || bytes_at(file, 0)? != MAGIC {
            return Ok(None);
        }
        let mut header =
            vec![0; LOCATION_AT + usize::from(u16::from_be_bytes(bytes_at(file, 16)?))];
        file.read_exact_at(&mut header, 0)?;
        if crc32fast::hash(&header).to_be_bytes() != bytes_at(file, header.len() as u64)? {
            return Err(damaged("the stub of an archived segment is damaged"));
        }
        let entries_at = header.len() as u64 + 4;
        Ok(Some(Self {
            file: file.try_clone()?,
            size: u64::from_be_bytes(bytes_at(file, 8)?),
            location: Location::parse(&String::from_utf8_lossy(&header[LOCATION_AT..]))?,
            entries_at,
            entries: (length - entries_at) / ENTRY,
            last: AtomicU64::new(0),
        }))
    }

    /// Writes the stub of a segment whose heads are at these offsets.
    pub(crate) fn write(
        out: &mut dyn Write,
        segment: &dyn StoredFile,
        heads: &[u64],
        location: &Location,
    ) -> io::Result<()> {
        let (size, location) = (segment.size()?.to_be_bytes(), location.to_string());
        let length = u16::try_from(location.len()).map_err(io::Error::other)?.to_be_bytes();
        let header = [&MAGIC, &size[..], &length, location.as_bytes()].concat();
        out.write_all(&header)?;
        out.write_all(&crc32fast::hash(&header).to_be_bytes())?;
        for offset in heads {
            let mut head = [0; HEAD];
            segment.read_at(&mut head, *offset)?;
            out.write_all(&[&offset.to_be_bytes()[..], &head].concat())?;
        }
        Ok(())
    }

    pub(crate) fn location(&self) -> &Location {
        &self.location
    }

    /// The head at `offset`, if one begins there.
    fn head(&self, offset: u64) -> io::Result<Option<[u8; HEAD]>> {
        let (last, mut range) = (self.last.load(Ordering::Relaxed), 0..self.entries);
        while !range.is_empty() {
            let likely = [last, last + 1].into_iter().find(|it| range.contains(it));
            let number = likely.unwrap_or_else(|| range.start.midpoint(range.end));
            let at = self.entries_at + number * ENTRY;
            match u64::from_be_bytes(bytes_at(&self.file, at)?) {
                found if found < offset => range.start = number + 1,
                found if found > offset => range.end = number,
                _ => {
                    self.last.store(number, Ordering::Relaxed);
                    return bytes_at(&self.file, at + 8).map(Some);
                }
            }
        }
        Ok(None)
    }

    /// Compares the heads directly before `offset` with the archive, so that reading all bodies checks every byte.
    fn check_heads_before(&self, mut offset: u64) -> io::Result<()> {
        while let Some(before) = offset.checked_sub(HEAD as u64)
            && let Some(head) = self.head(before)?
        {
            let mut archived = [0; HEAD];
            self.location.read_at(&mut archived, before)?;
            if archived != head {
                return Err(damaged(format!("{} is damaged at byte {before}", self.location)));
            }
            offset = before;
        }
        Ok(())
    }
}

impl StoredFile for Stub {
    fn size(&self) -> io::Result<u64> {
        Ok(self.size)
    }

    fn read_at(&self, buf: &mut [u8], offset: u64) -> io::Result<()> {
        if buf.len() == HEAD
            && let Some(head) = self.head(offset)?
        {
            buf.copy_from_slice(&head);
            return Ok(());
        }
        self.check_heads_before(offset)?;
        self.location.read_at(buf, offset)
    }

    fn write_at(&self, _: &[u8], _: u64) -> io::Result<()> {
        Err(io::ErrorKind::ReadOnlyFilesystem.into())
    }

    fn truncate(&self, _: u64) -> io::Result<()> {
        Err(io::ErrorKind::ReadOnlyFilesystem.into())
    }

    fn sync(&self) -> io::Result<()> {
        Ok(())
    }

    fn archived_at(&self) -> Option<String> {
        Some(self.location.to_string())
    }
}

fn bytes_at<const N: usize>(file: &File, offset: u64) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    file.read_exact_at(&mut bytes, offset).map(|()| bytes)
}

fn damaged(reason: impl Into<String>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, reason.into())
}
