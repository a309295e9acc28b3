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
/// A disk writes whole sectors, so a power failure can leave zeros only from the start of a sector on.
const SECTOR_BYTES: usize = 512;
const MASK_DELTA: u32 = 0xa282_ead8;

/// The offset of the first record that is neither intact nor an interrupted last write.
pub(crate) fn first_damage(log: &[u8]) -> Option<usize> {
    let mut offset = 0;
    while offset < log.len() {
        if block_end(offset) - offset < HEADER_BYTES {
            offset = block_end(offset);
            continue;
        }
        match intact_end(log, offset) {
            Some(end) => offset = end,
            None => return (!is_interrupted_write(log, offset)).then_some(offset),
        }
    }
    None
}

/// Whether the bad record at `offset` is the beginning of a write that was never completed, and so never acknowledged.
fn is_interrupted_write(log: &[u8], offset: usize) -> bool {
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
