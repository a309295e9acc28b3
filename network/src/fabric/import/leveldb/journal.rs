//! LevelDB's log format, which journals and manifests share.

use std::path::Path;

use bytes::Bytes;

use super::Newest;
use super::encoding::{DELETION, VALUE, checksum, string};
use crate::error::Outcome;
use crate::fabric::import::failure::damaged;
use crate::fabric::import::files;

const PAGE_BYTES: usize = 32 << 10;
/// A checksum of four bytes, a length of two, and the kind of fragment.
const HEADER_BYTES: usize = 7;
const WHOLE: u8 = 1;
const FIRST: u8 = 2;
const MIDDLE: u8 = 3;
const LAST: u8 = 4;

/// Passes each record to `apply`. A record that a crash cut off at the end was never acknowledged, and is ignored.
pub(super) fn records(path: &Path, apply: impl FnMut(&[u8]) -> Option<()>) -> Outcome<()> {
    split(&files::read(path)?, apply).ok_or_else(|| damaged(path, "a LevelDB record is damaged"))
}

/// Adds the write batches of a journal.
pub(super) fn replay(path: &Path, rows: &mut Newest) -> Outcome<()> {
    records(path, |batch| {
        let (sequence, rest) = batch.split_first_chunk::<8>()?;
        let (count, mut rest) = rest.split_first_chunk::<4>()?;
        for position in 0..u32::from_le_bytes(*count) {
            let (kind, key) = (*rest.split_off_first()?, string(&mut rest)?);
            let value = match kind {
                VALUE => Some(Bytes::copy_from_slice(string(&mut rest)?)),
                DELETION => None,
                _ => return None,
            };
            rows.add(key, u64::from_le_bytes(*sequence).checked_add(position.into())?, value);
        }
        rest.is_empty().then_some(())
    })
}

fn split(file: &[u8], mut apply: impl FnMut(&[u8]) -> Option<()>) -> Option<()> {
    let (mut record, mut is_inside) = (Vec::new(), false);
    for page in file.chunks(PAGE_BYTES) {
        let mut at = 0;
        while let Some(header) = page[at..].first_chunk::<HEADER_BYTES>() {
            let end = at + HEADER_BYTES + usize::from(u16::from_le_bytes([header[4], header[5]]));
            let Some(covered) = page.get(at + HEADER_BYTES - 1..end) else {
                return (end <= PAGE_BYTES).then_some(());
            };
            if checksum(covered) != header[..4] {
                return None;
            }
            record.extend_from_slice(&covered[1..]);
            is_inside = match (covered[0], is_inside) {
                (FIRST, false) | (MIDDLE, true) => true,
                (WHOLE, false) | (LAST, true) => {
                    apply(&std::mem::take(&mut record)).map(|()| false)?
                }
                _ => return None,
            };
            at = end;
        }
    }
    Some(())
}
