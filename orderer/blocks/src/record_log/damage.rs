//! Finds damage in a log that may be in use, a limited number of bytes at a time (decision 85).

use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use super::copy::{Segment, io, mark_file, segment_bases, synced};
use super::format::{self, HEAD, MARK_NAME};
use crate::Error;

/// The result of [`read_back`].
#[derive(Debug)]
pub enum ReadBack {
    /// All checksums match.
    Intact {
        /// How many bytes were read.
        bytes: u64,
        /// The position at which to continue. `None` at the end of the log.
        next: Option<u64>,
    },
    /// The first checksum that does not match, or the first gap.
    Damaged(Damage),
}

/// A record, or a segment's head, that is not what was written.
#[derive(Debug)]
pub struct Damage {
    pub(super) folder: PathBuf,
    pub(super) base: u64,
    pub(super) offset: u64,
    /// How far the log was synced.
    pub(super) end: u64,
    /// Names the file and the byte.
    pub error: Error,
}

/// Checks the synced records from the position `from` on, until `budget` bytes are read. Archived segments are skipped.
pub fn read_back(folder: &Path, from: u64, budget: u64) -> Result<ReadBack, Error> {
    let (end, bases) = (synced(folder)?.unwrap_or(0), segment_bases(folder).map_err(io(folder))?);
    let (first, mut bytes) = (bases.partition_point(|it| *it <= from).saturating_sub(1), 0);
    let damaged = |base, offset, error| {
        ReadBack::Damaged(Damage { folder: folder.to_owned(), base, offset, end, error })
    };
    // The segment with the index `next` must begin where the one before it ends.
    let gap = |base: u64, offset: u64, next: usize| {
        let file = folder.join(format::segment_name(base)).display().to_string();
        let error = Error::Corrupt { file, offset, reason: "what follows is missing" };
        let due = bases.get(next).map_or(end, |it| end.min(*it));
        (base + offset < due).then(|| damaged(base, offset, error))
    };
    if let Some(gap) = gap(0, 0, 0) {
        return Ok(gap);
    }
    for (at, base) in bases.iter().copied().enumerate().skip(first) {
        let path = folder.join(format::segment_name(base));
        let (segment, start) = (Segment::open(&path, base, end)?, from.saturating_sub(base));
        let mut offset = start;
        while offset < segment.synced_len() && segment.file.archived_at().is_none() {
            if bytes >= budget {
                return Ok(ReadBack::Intact { bytes, next: Some(base + offset) });
            }
            match checked_len(&segment, offset) {
                Ok(len) => (offset, bytes) = (offset + len, bytes + len),
                // No record starts at `from` if the log has been replaced since.
                Err(Error::Corrupt { .. }) if offset == start && start > 0 => {
                    return read_back(folder, base, budget.saturating_add(start));
                }
                Err(error @ Error::Corrupt { .. }) => return Ok(damaged(base, offset, error)),
                Err(error) => return Err(error),
            }
        }
        if let Some(gap) = gap(base, segment.synced_len(), at + 1) {
            return Ok(gap);
        }
    }
    Ok(ReadBack::Intact { bytes, next: None })
}

fn checked_len(segment: &Segment<'_>, offset: u64) -> Result<u64, Error> {
    let body = match offset {
        0 => segment.checked_head(None).map(|_| 0)?,
        _ => segment.checked_body(offset, &segment.record_head(offset)?)?.len(),
    };
    Ok((HEAD + body) as u64)
}

impl Damage {
    /// Where in the log it is.
    pub fn position(&self) -> u64 {
        self.base + self.offset
    }

    /// Whether no record comes before it.
    pub fn is_at_start(&self) -> bool {
        self.position() <= HEAD as u64
    }

    /// Deletes the damaged record and all later ones. The log must be closed, and the damage not [at its start](Self::is_at_start).
    ///
    /// After an interruption the same damage is found again, or is a torn tail.
    pub fn cut(&self) -> Result<(), Error> {
        super::remove_checkpoints(&self.folder)?;
        let bases = segment_bases(&self.folder).map_err(io(&self.folder))?;
        let sync_folder =
            || File::open(&self.folder).and_then(|it| it.sync_all()).map_err(io(&self.folder));
        for base in bases.into_iter().rev().take_while(|it| *it > self.base) {
            let path = self.folder.join(format::segment_name(base));
            fs::remove_file(&path).map_err(io(&path))?;
            sync_folder()?;
        }
        overwrite(&self.folder.join(MARK_NAME), &mark_file(self.position()), 0)?;
        // Before a missing segment there is nothing to cut, and the file may be the stub of an archived one.
        if Segment::open(&self.path(), self.base, u64::MAX)?.synced_len() == self.offset {
            return Ok(());
        }
        // Opening writes the head of an empty last segment again.
        let file = File::options().write(true).open(self.path());
        file.and_then(|it| it.set_len(self.offset).and_then(|()| it.sync_all()))
            .map_err(io(&self.path()))
    }

    pub(super) fn path(&self) -> PathBuf {
        self.folder.join(format::segment_name(self.base))
    }
}

pub(super) fn overwrite(path: &Path, bytes: &[u8], offset: u64) -> Result<(), Error> {
    let file = File::options().write(true).open(path);
    file.and_then(|it| it.write_all_at(bytes, offset).and_then(|()| it.sync_all()))
        .map_err(io(path))
}
