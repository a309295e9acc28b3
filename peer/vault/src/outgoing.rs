//! Contents on their way out: every piece is checked before it leaves.

use crate::Error;
use crate::contents::{Chunks, Stored};
use crate::tree::CHUNK_BYTES;

/// A part of a ciphertext, or all of it, that is sent piece by piece.
pub(crate) struct Outgoing {
    chunks: Chunks,
    /// Bytes of the next chunk that are not asked for.
    skipped: usize,
    left: u64,
    is_for_client: bool,
}

// === impl Outgoing ===

impl Outgoing {
    /// `length` bytes from `offset`, or all to the end if it is 0.
    pub(crate) fn new(stored: &Stored, offset: u64, length: u64) -> Result<Self, Error> {
        let size = stored.tree().size;
        let end = if length == 0 { size } else { offset.saturating_add(length) };
        let is_all = (offset, end) == (0, size);
        if end > size || (offset >= size && !is_all) {
            return Err(Error::OutOfRange);
        }
        let chunk = CHUNK_BYTES as u64;
        let chunks = stored.chunks(offset / chunk..end.div_ceil(chunk))?;
        Ok(Self {
            chunks,
            skipped: (offset % chunk) as usize,
            left: end - offset,
            is_for_client: false,
        })
    }

    pub(crate) fn read_by_client(self, is_for_client: bool) -> Self {
        Self { is_for_client, ..self }
    }

    /// What to repair after a failed read. Another vault's read starts no repair, or two bad copies would ask each other forever.
    pub(crate) fn to_repair(&self) -> Option<&str> {
        self.is_for_client.then(|| self.chunks.cid())
    }

    /// The next bytes; none at the end.
    pub(crate) fn next(&mut self) -> Result<Vec<u8>, Error> {
        let Some(chunk) = self.chunks.next().transpose()? else { return Ok(Vec::new()) };
        let from = std::mem::take(&mut self.skipped);
        let to = chunk.len().min(from + self.left as usize); // a content fits into the address space
        self.left -= (to - from) as u64;
        Ok(if to - from == chunk.len() { chunk } else { chunk[from..to].to_vec() })
    }
}
