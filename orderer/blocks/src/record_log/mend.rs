//! Writes damaged blocks of a block log again, in their place (decision 85). The log may be in use.
//!
//! No position may change, so each block must be stored in the form that it had. Compression is deterministic, and there are
//! only a few forms. The intact head or the intact body of the record shows which one it was.

use super::compression::{Compressed, History};
use super::copy::{Segment, io, segment_bases};
use super::damage::{Damage, overwrite};
use super::format::{self, HEAD, RecordHead};
use super::scan_segment;
use crate::Error;
use crate::block_log::{KIND_BLOCK, LABEL};

/// Consecutive records of which neither the head nor the body is intact.
const LOST_RECORDS_MAX: u64 = 256;

impl Damage {
    /// Repairs a block log with the blocks that `original` returns by number. Returns false, and writes nothing, if they do not fit.
    pub fn mend(&self, original: impl FnMut(u64) -> Option<Vec<u8>>) -> Result<bool, Error> {
        let path = self.path();
        // After a gap, nothing shows in which forms the blocks were stored.
        if !path.metadata().is_ok_and(|it| it.len() > self.offset) {
            return Ok(false);
        }
        let patch = match self.offset {
            0 => Some(format::segment_head(LABEL, self.base).to_vec()),
            _ => self.patch(&Segment::open(&path, self.base, self.end)?, original)?,
        };
        patch.map_or(Ok(false), |bytes| overwrite(&path, &bytes, self.offset).map(|()| true))
    }

    /// The records from the damaged one up to one whose position is proven.
    fn patch(
        &self,
        segment: &Segment<'_>,
        mut original: impl FnMut(u64) -> Option<Vec<u8>>,
    ) -> Result<Option<Vec<u8>>, Error> {
        let ((mut history, first), mut patch) = (self.before(segment)?, Vec::new());
        for number in first..first.saturating_add(LOST_RECORDS_MAX) {
            let (offset, Some(block)) = (self.offset + patch.len() as u64, original(number)) else {
                break;
            };
            let prefix = segment.read(offset + HEAD as u64, HEAD)?;
            let forms = history.forms(&block, Compressed::parse(&prefix, 0).map(|it| it.mode));
            let records = Vec::from_iter(
                forms.into_iter().map(|form| record(number, &block, form.as_deref())),
            );
            for record in &records {
                let stored = segment.read(offset, record.len())?;
                if stored.len() == record.len()
                    && (stored[..HEAD] == record[..HEAD] || stored[HEAD..] == record[HEAD..])
                {
                    return Ok(Some([patch.as_slice(), record].concat()));
                }
            }
            // A lost sector usually leaves the end of a long record, which shows its form.
            let ends_alike = |record: &&Vec<u8>| {
                let tail = record.len() - HEAD;
                segment.read(offset + tail as u64, HEAD).is_ok_and(|it| it == record[tail..])
            };
            let likeliest = records.iter().find(ends_alike).or_else(|| records.first());
            let Some(likeliest) = likeliest.filter(|_| segment.record_head(offset).is_err()) else {
                break;
            };
            patch.extend_from_slice(likeliest);
            history.push(&block, carried(offset, &likeliest[HEAD..], &block));
            if self.offset + patch.len() as u64 == segment.synced_len() {
                return Ok(Some(patch));
            }
        }
        Ok(None)
    }

    /// What the compressor knew when it wrote the damaged record, and that record's block number.
    fn before(&self, segment: &Segment<'_>) -> Result<(History, u64), Error> {
        let (mut history, mut next) = (History::default(), None);
        let mut records = scan_segment(&self.path())?.records();
        let mut offset = HEAD as u64;
        while offset < self.offset {
            let record = records.next().ok_or(Error::NoRecord(self.base + offset))??;
            let head = segment.record_head(offset)?;
            let stored = (head.plain_len > 0).then(|| segment.checked_body(offset, &head));
            let dictionary = stored.transpose()?.and_then(|it| carried(offset, &it, &record.bytes));
            history.push(&record.bytes, dictionary);
            (offset, next) = (record.next - self.base, Some(record.index + 1));
        }
        let known = segment.record_head(self.offset).ok().map(|it| it.index).or(next);
        Ok((history, known.map_or_else(|| self.first_of_segment(), Ok)?))
    }

    fn first_of_segment(&self) -> Result<u64, Error> {
        let bases = segment_bases(&self.folder).map_err(io(&self.folder))?;
        let Some(previous) = bases.into_iter().rfind(|it| *it < self.base) else { return Ok(0) };
        let last = scan_segment(&self.folder.join(format::segment_name(previous)))?.last();
        Ok(last.transpose()?.map_or(0, |head| head.index + 1))
    }
}

fn record(number: u64, block: &[u8], compressed: Option<&[u8]>) -> Vec<u8> {
    let (body, plain_len) = compressed.map_or((block, 0), |it| (it, block.len() as u32));
    let head = RecordHead { plain_len, ..RecordHead::new(KIND_BLOCK, number, 0, body) };
    [&head.encode(), body].concat()
}

/// The offset of a record of `block` with the dictionary in its stored body, if it carries one.
fn carried(offset: u64, stored: &[u8], block: &[u8]) -> Option<(u64, Vec<u8>)> {
    let compressed = Compressed::parse(stored, block.len().try_into().ok()?);
    Some((offset, compressed.filter(Compressed::is_carrier)?.expand(&[])?.0.to_vec()))
}
