//! Copies or checks a log while its node writes it. Only the part that was synced by then is read.

use std::fs::{self, File};
use std::io::Write;
use std::path::Path;
use std::sync::Arc;

use super::Check;
use super::checkpoint_file::Saved;
use super::compression::{Compressed, Mode};
use super::format::{self, BadHead, HEAD, MARK_LEN, MARK_NAME, MARK_SLOT, RecordHead};
use crate::Error;
use crate::storage::{StoredFile, open_read_only};

/// What was copied.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Copied {
    /// How many records.
    pub records: u64,
    /// Index of the last one: in a block log its block's number.
    pub last_index: Option<u64>,
    /// Their bytes, heads included.
    pub bytes: u64,
}

/// Whether a folder holds a log, or the mark of one that has lost its first segment.
pub fn is_log(folder: &Path) -> bool {
    let was_written = || matches!(synced(folder), Ok(Some(1..)));
    folder.join(MARK_NAME).is_file()
        && (folder.join(format::segment_name(0)).is_file() || was_written())
}

/// Copies the log in `from` into the new folder `to`; no lock is taken, so the log may be in use.
///
/// Nothing of a log is ever overwritten, so its synced bytes are the same whenever they are read.
pub fn copy(from: &Path, to: &Path, label: Option<[u8; 4]>) -> Result<Copied, Error> {
    carecord_files::create_directory(to).map_err(io(to))?;
    let (end, copied) = each_segment(from, |reading, copied| {
        let target = to.join(format::segment_name(reading.base));
        let mut out = File::create_new(&target).map_err(io(&target))?;
        let mut write = |bytes: &[u8]| out.write_all(bytes).map_err(io(&target));
        reading.records((label, Check::Everything, 0), &mut write, copied)?;
        out.sync_all().map_err(io(&target))
    })?;
    // This also syncs the directory, and so the names of the segments.
    let mark = to.join(MARK_NAME);
    carecord_files::write(&mark, &mark_file(end), carecord_files::PUBLIC_MODE)
        .map_err(io(&mark))?;
    Ok(copied)
}

/// The content of a new mark.
pub(super) fn mark_file(synced: u64) -> Vec<u8> {
    [&[0; MARK_SLOT as usize][..], &format::mark(synced, 1)].concat()
}

/// Fails if the log in `folder` would not open with this `check`, or if it has no checkpoint and its archive is out of reach.
///
/// No lock is taken and nothing is changed, so the log may be in use.
pub fn check(folder: &Path, check: Check) -> Result<(), Error> {
    let newest = Saved::newest(&|name| open_read_only(&folder.join(name)));
    let from = newest.map_or(0, |(_, it)| it.checked_from);
    each_segment(folder, |reading, read| {
        reading.records((None, check, from), &mut |_| Ok(()), read)
    })?;
    Ok(())
}

/// Passes each synced segment to `read`, which adds its records to the totals. Returns the synced length and the totals.
fn each_segment(
    folder: &Path,
    mut read: impl FnMut(&Segment<'_>, &mut Copied) -> Result<(), Error>,
) -> Result<(u64, Copied), Error> {
    let end = synced(folder)?.unwrap_or(0);
    let bases = segment_bases(folder).map_err(io(folder))?;
    let mut totals = Copied::default();
    for base in bases.into_iter().filter(|base| *base == 0 || *base < end) {
        read(&Segment::open(&folder.join(format::segment_name(base)), base, end)?, &mut totals)?;
    }
    if totals.bytes < end {
        let (file, reason) = (folder.display().to_string(), "log is shorter than what was synced");
        return Err(Error::Corrupt { file, offset: totals.bytes, reason });
    }
    Ok((end, totals))
}

/// The positions at which the segments in a folder begin, in order.
pub(super) fn segment_bases(folder: &Path) -> std::io::Result<Vec<u64>> {
    let mut bases = Vec::new();
    for entry in fs::read_dir(folder)? {
        bases.extend(entry?.file_name().to_str().and_then(format::segment_base));
    }
    bases.sort_unstable();
    Ok(bases)
}

/// How far the log is durable, as its mark says.
pub(super) fn synced(folder: &Path) -> Result<Option<u64>, Error> {
    let path = folder.join(MARK_NAME);
    let mark = fs::read(&path).map_err(io(&path))?;
    let slot = |offset: u64| {
        let slot = mark.get(usize::try_from(offset).ok()?..)?.get(..MARK_LEN)?;
        format::read_mark(slot.try_into().ok()?).map(|(position, turn)| (turn, position))
    };
    Ok(slot(0).max(slot(MARK_SLOT)).map(|(_, position)| position))
}

/// A segment file that may be growing.
pub(super) struct Segment<'a> {
    path: &'a Path,
    pub(super) file: Arc<dyn StoredFile>,
    size: u64,
    /// Its position in the log.
    base: u64,
    /// How far the log is synced.
    end: u64,
}

impl<'a> Segment<'a> {
    pub(super) fn open(path: &'a Path, base: u64, end: u64) -> Result<Self, Error> {
        let file = open_read_only(path).map_err(io(path))?;
        let size = file.size().map_err(io(path))?;
        Ok(Self { path, file, size, base, end })
    }

    /// Checks the synced records from the position `from` on, and passes the bytes that it reads to `take`.
    fn records(
        &self,
        (label, check, from): (Option<[u8; 4]>, Check, u64),
        take: &mut dyn FnMut(&[u8]) -> Result<(), Error>,
        totals: &mut Copied,
    ) -> Result<(), Error> {
        if self.base != totals.bytes {
            return Err(self.corrupt(0, "the segment before it is missing or has another length"));
        }
        take(&self.checked_head(label)?)?;
        let reads_all = check == Check::Everything || self.base + self.size >= self.end;
        let mut offset = from.saturating_sub(self.base).max(HEAD as u64);
        let mut unchecked = ..offset;
        while offset < self.synced_len() {
            let head = self.record_head(offset)?;
            take(&head.encode())?;
            // An archived segment's heads are in its stub. Only reading a body shows that the archive is there.
            if reads_all || offset == HEAD as u64 {
                let body = self.checked_body(offset, &head)?;
                take(&body)?;
                // The first records can need the dictionary of one earlier record.
                if let Some(carrier) = carrier_of(&head, &body).filter(|it| unchecked.contains(it))
                {
                    self.checked_body(carrier, &self.record_head(carrier)?)?;
                    unchecked = ..carrier;
                }
            }
            offset += HEAD as u64 + u64::from(head.len);
            totals.records += 1;
            totals.last_index = Some(head.index);
        }
        totals.bytes = self.base + offset.min(self.size);
        Ok(())
    }

    /// The head of the segment. Without a `label`, any label is accepted.
    pub(super) fn checked_head(&self, label: Option<[u8; 4]>) -> Result<[u8; HEAD], Error> {
        let head = self.head_at(0, "segment is too short")?;
        let own = label.unwrap_or_else(|| head[12..16].try_into().unwrap_or_default());
        match format::check_segment_head(&head, own, self.base) {
            Ok(()) => Ok(head),
            Err(BadHead::Broken(reason)) => Err(self.corrupt(0, reason)),
            Err(BadHead::Foreign(reason)) => {
                Err(Error::Foreign { file: self.path.display().to_string(), reason })
            }
        }
    }

    /// How many of its bytes are synced.
    pub(super) fn synced_len(&self) -> u64 {
        self.size.min(self.end.saturating_sub(self.base))
    }

    pub(super) fn record_head(&self, offset: u64) -> Result<RecordHead, Error> {
        RecordHead::decode(&self.head_at(offset, "record is cut off")?)
            .ok_or_else(|| self.corrupt(offset, "checksum of a record's head does not match"))
    }

    pub(super) fn checked_body(&self, offset: u64, head: &RecordHead) -> Result<Vec<u8>, Error> {
        let body = self.read(offset + HEAD as u64, head.len as usize)?;
        if body.len() != head.len as usize || crc32fast::hash(&body) != head.body_crc {
            return Err(self.corrupt(offset, "checksum of a record's body does not match"));
        }
        Ok(body)
    }

    fn head_at(&self, offset: u64, if_short: &'static str) -> Result<[u8; HEAD], Error> {
        self.read(offset, HEAD)?.try_into().map_err(|_| self.corrupt(offset, if_short))
    }

    fn corrupt(&self, offset: u64, reason: &'static str) -> Error {
        Error::Corrupt { file: self.path.display().to_string(), offset, reason }
    }

    /// Up to `len` bytes; fewer at the end of the file.
    pub(super) fn read(&self, offset: u64, len: usize) -> Result<Vec<u8>, Error> {
        let left = usize::try_from(self.size.saturating_sub(offset)).unwrap_or(usize::MAX);
        let mut bytes = vec![0; len.min(left)];
        self.file.read_at(&mut bytes, offset).map_err(io(self.path))?;
        Ok(bytes)
    }
}

/// The offset of the record whose dictionary this one needs.
fn carrier_of(head: &RecordHead, body: &[u8]) -> Option<u64> {
    match Compressed::parse(body, head.plain_len)?.mode {
        Mode::Dependent(carrier) if head.plain_len > 0 => Some(carrier),
        _ => None,
    }
}

pub(super) fn io(path: &Path) -> impl FnOnce(std::io::Error) -> Error + use<> {
    let file = path.display().to_string();
    move |source| Error::Io { file, source }
}
