//! Tells damage from an interrupted write in RocksDB's log format, which write-ahead logs and manifests share.
//!
//! A file consists of blocks of 32 KiB. No record crosses the end of a block, and fewer than 7 bytes before it are padding.
//!
//! ```text
//! masked CRC-32C of type and payload, u32 · length of the payload, u16 · type, u8 · payload      (little-endian)
//! ```

const BLOCK_BYTES: usize = 32_768;
const HEADER_BYTES: usize = 7;
/// Where the type is in a header. The checksum covers it and the payload.
const TYPE_AT: usize = 6;
/// A disk writes whole sectors, in any order. One that was not written has zeros where the write would have been.
const SECTOR_BYTES: usize = 512;
const MASK_DELTA: u32 = 0xa282_ead8;
/// The types of the records that begin a write: a whole one, and the first fragment of one.
const BEGINS_WRITE: [u8; 2] = [1, 2];

/// What is known about how much of a file was synced.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Synced {
    /// This many bytes. Whatever follows them may be the remains of interrupted writes.
    Bytes(usize),
    /// Nothing, as in a write-ahead log of a release without marks. Only the content can show that a write was interrupted.
    Unknown,
    /// Nothing, and the file is a manifest. RocksDB refuses one that has a hole inside a record.
    Manifest,
}

/// How a file ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verdict {
    Intact,
    /// From this offset on, nothing was acknowledged.
    Torn(usize),
    /// The record at this offset was synced, and has been changed or removed since.
    Damaged(usize),
}

pub(crate) fn judge(log: &[u8], synced: Synced) -> Verdict {
    let Some(offset) = first_bad_record(log) else {
        return match synced {
            Synced::Bytes(length) if log.len() < length => Verdict::Damaged(log.len()),
            _ => Verdict::Intact,
        };
    };
    let is_torn = match synced {
        Synced::Bytes(length) => offset >= length,
        Synced::Unknown => {
            let claimed = claimed_end(log, offset).unwrap_or(log.len());
            is_cut_off(log, offset) || is_last_write_with_hole(log, offset, claimed)
        }
        Synced::Manifest => {
            is_cut_off(log, offset) || is_last_write_with_hole(log, offset, offset + 1)
        }
    };
    if is_torn { Verdict::Torn(offset) } else { Verdict::Damaged(offset) }
}

fn first_bad_record(log: &[u8]) -> Option<usize> {
    let mut offset = 0;
    while offset < log.len() {
        if block_end(offset) - offset < HEADER_BYTES {
            offset = block_end(offset);
            continue;
        }
        match intact_end(log, offset) {
            Some(end) => offset = end,
            None => return Some(offset),
        }
    }
    None
}

/// Whether the bad record at `offset` reaches past the written part of the file.
fn is_cut_off(log: &[u8], offset: usize) -> bool {
    let last_nonzero = log.iter().rposition(|byte| *byte != 0);
    let Some(last_nonzero) = last_nonzero.filter(|it| *it >= offset) else { return true };
    let written = (last_nonzero + 1).next_multiple_of(SECTOR_BYTES).min(log.len());
    let Some(end) = claimed_end(log, offset) else { return true };
    // The checksum does not cover the length. A damaged length can point past the end of the file, as a cut-off record's does.
    let has_wrong_length = || {
        has_checksum(log, offset, log.len())
            || (offset + 1..written).any(|later| intact_end(log, later).is_some())
    };
    end > written && end <= block_end(offset) && !has_wrong_length()
}

/// Whether a sector of the bad record at `offset`, up to `end`, was never written.
///
/// A synced write is on disk before the next begins. So if another write follows, the zeros may be damage.
fn is_last_write_with_hole(log: &[u8], offset: usize, end: usize) -> bool {
    let sector_end = |start: usize| (start + 1).next_multiple_of(SECTOR_BYTES);
    let later_sectors = (sector_end(offset)..end.min(block_end(offset))).step_by(SECTOR_BYTES);
    let has_hole = std::iter::once(offset).chain(later_sectors).any(|start| {
        log.get(start..sector_end(start)).is_some_and(|part| part.iter().all(|byte| *byte == 0))
    });
    let begins_write = |start: usize| {
        log.get(start + TYPE_AT).is_some_and(|kind| BEGINS_WRITE.contains(kind))
            && intact_end(log, start).is_some()
    };
    has_hole && !(offset + 1..log.len()).any(begins_write)
}

/// The end of the record at `offset`, if it is complete and has the right checksum.
fn intact_end(log: &[u8], offset: usize) -> Option<usize> {
    let end = claimed_end(log, offset)?;
    (end <= block_end(offset) && has_checksum(log, offset, end)).then_some(end)
}

/// Where the header at `offset` says that its record ends. `None` if the file ends inside the header.
fn claimed_end(log: &[u8], offset: usize) -> Option<usize> {
    let &[.., low, high, _] = log.get(offset..)?.first_chunk::<HEADER_BYTES>()?;
    Some(offset + HEADER_BYTES + usize::from(u16::from_le_bytes([low, high])))
}

/// Whether the checksum at `offset` is that of a record that ends at `end`.
fn has_checksum(log: &[u8], offset: usize, end: usize) -> bool {
    log.get(offset + TYPE_AT..end).is_some_and(|covered| {
        let masked = crc32c::crc32c(covered).rotate_right(15).wrapping_add(MASK_DELTA);
        log[offset..].starts_with(&masked.to_le_bytes())
    })
}

fn block_end(offset: usize) -> usize {
    (offset + 1).next_multiple_of(BLOCK_BYTES)
}
