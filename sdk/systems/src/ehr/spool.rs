//! A temporary file for data that is too large for memory. It has no name, and its key is only in this process.

use std::fs::File;
use std::io::{self, Cursor, Read};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};

const SPOOL_BYTES_MAX: u64 = 256 << 30;

pub(super) struct Spool {
    file: File,
    key: LessSafeKey,
    size: AtomicU64,
}

/// Where some bytes are in a spool.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Slot {
    offset: u64,
    pub(super) size: usize,
}

struct Reader<'a> {
    spool: &'a Spool,
    slots: std::slice::Iter<'a, Slot>,
    current: Cursor<Vec<u8>>,
}

impl Spool {
    pub(super) fn new(directory: &Path) -> io::Result<Self> {
        let mut key = [0; 32];
        aws_lc_rs::rand::fill(&mut key).map_err(io::Error::other)?;
        let key = LessSafeKey::new(UnboundKey::new(&AES_256_GCM, &key).map_err(io::Error::other)?);
        Ok(Self { file: tempfile::tempfile_in(directory)?, key, size: AtomicU64::new(0) })
    }

    pub(super) fn size(&self) -> u64 {
        self.size.load(Ordering::Relaxed)
    }

    pub(super) fn push(&self, bytes: &[u8]) -> io::Result<Slot> {
        let size = bytes.len() + AES_256_GCM.tag_len();
        let slot = Slot { offset: self.size.fetch_add(size as u64, Ordering::Relaxed), size };
        if self.size() > SPOOL_BYTES_MAX {
            return Err(io::Error::other(format!(
                "the export has more than {} GiB",
                SPOOL_BYTES_MAX >> 30
            )));
        }
        let mut body = bytes.to_vec();
        self.key
            .seal_in_place_append_tag(slot.nonce(), Aad::empty(), &mut body)
            .map_err(io::Error::other)?;
        self.file.write_all_at(&body, slot.offset).map(|()| slot)
    }

    pub(super) fn get(&self, slot: Slot) -> io::Result<Vec<u8>> {
        let mut body = vec![0; slot.size];
        self.file.read_exact_at(&mut body, slot.offset)?;
        let plain = self.key.open_in_place(slot.nonce(), Aad::empty(), &mut body);
        let size = plain.map_err(|_| io::Error::other("a temporary file is damaged"))?.len();
        body.truncate(size);
        Ok(body)
    }

    /// The bytes of these slots, one after the other.
    pub(super) fn reader<'a>(&'a self, slots: &'a [Slot]) -> impl Read {
        Reader { spool: self, slots: slots.iter(), current: Cursor::default() }
    }
}

impl Slot {
    /// No two slots of a spool have the same offset.
    fn nonce(self) -> Nonce {
        let mut nonce = [0; NONCE_LEN];
        nonce[..8].copy_from_slice(&self.offset.to_be_bytes());
        Nonce::assume_unique_for_key(nonce)
    }
}

impl Read for Reader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.current.position() == self.current.get_ref().len() as u64 {
            let Some(slot) = self.slots.next() else { break };
            self.current = Cursor::new(self.spool.get(*slot)?);
        }
        self.current.read(buffer)
    }
}
