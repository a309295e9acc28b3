//! A ciphertext that is there: what is read of it is checked first.

use std::ops::Range;
use std::sync::Arc;

use carecord_proto::content::Hasher;

use super::files::Source;
use super::{Contents, Error, name};
use crate::tree::{Builder, CHUNK_BYTES, Tree};

/// A ciphertext with its tree.
pub(crate) struct Stored {
    contents: Contents,
    cid: String,
    tree: Arc<Tree>,
}

/// Chunks in their order, each one what it was; [`Error::Damaged`] in place of one that is not.
pub(crate) struct Chunks {
    /// `None` if there is nothing to read.
    file: Option<Box<dyn Source>>,
    numbers: Range<u64>,
    cid: String,
    tree: Arc<Tree>,
}

// === impl Stored ===

impl Stored {
    pub(super) fn new(contents: Contents, cid: &str, tree: Tree) -> Self {
        Self { contents, cid: cid.to_owned(), tree: Arc::new(tree) }
    }

    /// Its length and its blocks' tree.
    pub(crate) fn tree(&self) -> &Tree {
        &self.tree
    }

    /// All of its chunks.
    pub(crate) fn all(&self) -> Result<Chunks, Error> {
        self.chunks(0..self.tree.size.div_ceil(CHUNK_BYTES as u64))
    }

    /// Some of its chunks.
    pub(crate) fn chunks(&self, numbers: Range<u64>) -> Result<Chunks, Error> {
        let size = CHUNK_BYTES as u64;
        let bytes = numbers.start * size..(numbers.end * size).min(self.tree.size);
        let file = match numbers.is_empty() {
            true => None,
            false => Some(self.contents.files.open(&name(&self.cid)?, bytes)?),
        };
        Ok(Chunks { file, numbers, cid: self.cid.clone(), tree: Arc::clone(&self.tree) })
    }
}

// === impl Chunks ===

impl Chunks {
    pub(crate) fn cid(&self) -> &str {
        &self.cid
    }

    fn read(&mut self, number: u64) -> Result<Vec<u8>, Error> {
        let at = number * CHUNK_BYTES as u64;
        let length = self.tree.size.saturating_sub(at).min(CHUNK_BYTES as u64);
        let mut chunk = vec![0; length as usize];
        let file = self.file.as_mut().ok_or(Error::Damaged)?;
        if file.fill(&mut chunk)? == chunk.len() && self.tree.holds(number as usize, &chunk) {
            return Ok(chunk);
        }
        tracing::error!(cid = self.cid, "a stored content is damaged");
        Err(Error::Damaged)
    }
}

impl Iterator for Chunks {
    type Item = Result<Vec<u8>, Error>;

    fn next(&mut self) -> Option<Self::Item> {
        let number = self.numbers.next()?;
        Some(self.read(number))
    }
}

/// Reads a whole content, checks its id and builds its tree.
pub(super) fn tree_from(mut file: Box<dyn Source>, cid: &str) -> Result<Tree, Error> {
    let (mut tree, mut hasher) = (Builder::default(), Hasher::default());
    let mut chunk = vec![0; CHUNK_BYTES];
    loop {
        let count = file.fill(&mut chunk)?;
        tree.update(&chunk[..count]);
        hasher.update(&chunk[..count]);
        if count < chunk.len() {
            break;
        }
    }
    if hasher.finish() != cid {
        tracing::error!(cid, "a stored content is damaged");
        return Err(Error::Damaged);
    }
    Ok(tree.finish())
}
