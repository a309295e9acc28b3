//! Where the files of ciphertexts and their trees lie: on the peer's disk, or in an object store.

use std::ops::Range;

use crate::Error;

/// The part of a file that is all of it, however long it is.
pub(super) const WHOLE: Range<u64> = 0..u64::MAX;

/// A place for files. One is there whole and durable under its name, or not at all.
///
/// All calls block: they are made beside the runtime's threads.
pub(super) trait Files: Send + Sync {
    /// Fails if the place does not forget what is removed.
    fn check(&self) -> Result<(), Error>;
    /// Begins a file of `size` bytes.
    fn create(&self, name: &str, size: u64) -> Result<Box<dyn Draft>, Error>;
    /// Writes a small file at once, in place of one that is there. A power failure may lose or cut it, so it must be one that
    /// can be rebuilt.
    fn put(&self, name: &str, bytes: &[u8]) -> Result<(), Error>;
    /// Reads a part, or less if the file ends before; [`Error::NoContent`] if there is no such file.
    fn open(&self, name: &str, part: Range<u64>) -> Result<Box<dyn Source>, Error>;
    /// Whether there is such a file.
    fn has(&self, name: &str) -> Result<bool, Error>;
    /// Removes a file durably; one that is not there is removed already.
    fn remove(&self, name: &str) -> Result<(), Error>;
    /// Bytes that are free on the peer's own disk; `None` if the files lie elsewhere.
    fn free_bytes(&self) -> Result<Option<u64>, Error>;
}

/// A file on its way in, which has no name yet; dropped, it leaves nothing.
pub(super) trait Draft: Send {
    /// Takes the next bytes.
    fn write(&mut self, bytes: &[u8]) -> Result<(), Error>;
    /// Makes what was written durable, as far as that is possible before it has a name.
    fn sync(&mut self) -> Result<(), Error>;
    /// Gives it its name, in place of one that is there.
    fn place(self: Box<Self>) -> Result<(), Error>;
}

/// A part of a file that is read from its beginning to its end.
pub(super) trait Source: Send {
    /// Fills `buffer`, and answers how much of it: less only at the end.
    fn fill(&mut self, buffer: &mut [u8]) -> Result<usize, Error>;
}
