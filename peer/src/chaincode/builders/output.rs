//! What builders and chaincode print. It stays out of the peer's log, because chaincode can print health data.

use std::{
    fs::{self, OpenOptions},
    io::{self, Read, Write},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
    sync::Arc,
};

use parking_lot::Mutex;

use super::create_private;
use crate::clock;

/// The size at which a log is rotated. One older file is kept.
const MAX_LOG_BYTES: u64 = 8 << 20;
/// How much of a failed build's output its error has.
const TAIL_BYTES: usize = 4 << 10;

/// The log of one package.
#[derive(Clone)]
pub(in crate::chaincode) struct Output {
    path: PathBuf,
    tail: Arc<Mutex<Vec<u8>>>,
}

impl Output {
    pub(super) fn new(path: PathBuf) -> Self {
        Self { path, tail: Arc::default() }
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// The end of what was copied through this value.
    pub(super) fn tail(&self) -> String {
        String::from_utf8_lossy(&self.tail.lock()).into_owned()
    }

    /// Adds a line of the peer's own.
    pub(in crate::chaincode) fn note(&self, text: &str) {
        let line = format!("--- {} {text}\n", clock::rfc3339(clock::unix_s()));
        if let Err(error) = self.append(line.as_bytes()) {
            tracing::warn!(path = %self.path.display(), %error, "cannot write a chaincode log");
        }
    }

    /// Copies until the end of `from`.
    pub(super) fn copy(mut self, mut from: impl Read) {
        if let Err(error) = io::copy(&mut from, &mut self) {
            tracing::warn!(path = %self.path.display(), %error, "cannot read chaincode output");
        }
    }

    fn append(&self, bytes: &[u8]) -> io::Result<()> {
        match self.path.metadata() {
            Ok(found) if found.len() < MAX_LOG_BYTES => {}
            Ok(_) => fs::rename(&self.path, self.path.with_extension("log.1"))?,
            Err(_) => self.path.parent().map_or(Ok(()), create_private)?,
        }
        OpenOptions::new().create(true).append(true).mode(0o600).open(&self.path)?.write_all(bytes)
    }
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        // A full disk must not block or end the chaincode.
        let _ = self.append(bytes);
        let mut tail = self.tail.lock();
        tail.extend_from_slice(bytes);
        let excess = tail.len().saturating_sub(TAIL_BYTES);
        tail.drain(..excess);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
