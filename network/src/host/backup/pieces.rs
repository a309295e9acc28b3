//! A host's archive as a sequence of encrypted files, so that its size is not limited by memory.
//!
//! The files are `host.sealed`, `host.sealed.1` and so on. Release 0.2.0 wrote only the first.

use std::io::{self, Cursor, Read, Write};
use std::path::Path;

use zeroize::Zeroizing;

use super::ARCHIVE;
use super::collect::Collector;
use crate::base::phrase_encryption;
use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// Most plaintext bytes in one file.
const PIECE_BYTES: usize = 32 << 20;

fn name(number: usize) -> String {
    if number == 0 { ARCHIVE.to_owned() } else { format!("{ARCHIVE}.{number}") }
}

/// Encrypts what is written to it. `flush` ends the current file.
pub(super) struct Writer<'a> {
    collector: &'a mut Collector,
    passphrase: &'a str,
    plain: Zeroizing<Vec<u8>>,
    written: usize,
}

impl<'a> Writer<'a> {
    pub(super) fn new(collector: &'a mut Collector, passphrase: &'a str) -> Self {
        Self { collector, passphrase, plain: Zeroizing::default(), written: 0 }
    }
}

impl Write for Writer<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.plain.len() == PIECE_BYTES {
            self.flush()?;
        }
        let taken = bytes.len().min(PIECE_BYTES - self.plain.len());
        self.plain.extend_from_slice(&bytes[..taken]);
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        phrase_encryption::seal(&self.plain, self.passphrase)
            .and_then(|bytes| self.collector.sealed(&name(self.written), &bytes))
            .map_err(|failure| io::Error::other(failure.placed_cause()))?;
        self.plain.clear();
        self.written += 1;
        Ok(())
    }
}

/// Decrypts the files of a verified backup in order.
pub(super) struct Reader<'a> {
    backup: &'a Path,
    passphrase: &'a str,
    plain: Cursor<Zeroizing<Vec<u8>>>,
    next: usize,
}

impl<'a> Reader<'a> {
    /// Fails at once if the passphrase is wrong.
    pub(super) fn open(backup: &'a Path, passphrase: &'a str) -> Outcome<Self> {
        Ok(Self { backup, passphrase, plain: decrypt(&backup.join(ARCHIVE), passphrase)?, next: 1 })
    }
}

impl Read for Reader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.plain.position() == self.plain.get_ref().len() as u64 {
            // An archive has its own end mark, so reading past the last file is an error.
            self.plain = decrypt(&self.backup.join(name(self.next)), self.passphrase)
                .map_err(|failure| io::Error::other(failure.placed_cause()))?;
            self.next += 1;
        }
        self.plain.read(buffer)
    }
}

fn decrypt(path: &Path, passphrase: &str) -> Outcome<Cursor<Zeroizing<Vec<u8>>>> {
    let bytes = std::fs::read(path).map_err(|error| Failure::file(path, &error))?;
    phrase_encryption::open(&bytes, passphrase).map(Cursor::new).ok_or_else(|| {
        Failure::new(Code::CaPassphrase, "the passphrase does not decrypt this backup")
            .at(path.display())
            .hint("nothing was restored. Use the passphrase with which the backup was created")
    })
}
