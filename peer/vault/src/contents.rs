//! Ciphertexts as files named by their content id; a file is there whole and durable, or not at all.
//!
//! Beside each lies its [`Tree`], so that every chunk is checked before it leaves the vault. A tree is not synced, because it is
//! rebuilt from the ciphertext if it is missing or wrong.

#[cfg(feature = "s3")]
mod bucket;
mod disk;
#[cfg(feature = "s3")]
mod download;
mod files;
mod incoming;
#[cfg(feature = "s3")]
mod objects;
mod stored;
#[cfg(feature = "s3")]
mod versions;

use std::path::Path;
use std::sync::Arc;

use carecord_proto::content;

use crate::Error;
use crate::limits::CONTENT_BYTES_MAX;
use crate::tree::Tree;
use files::{Files, WHOLE};

pub(crate) use disk::free_bytes;
pub(crate) use incoming::{Incoming, Whole};
pub(crate) use stored::{Chunks, Stored};

/// All ciphertexts of a vault.
#[derive(Clone)]
pub struct Contents {
    files: Arc<dyn Files>,
}

// === impl Contents ===

impl Contents {
    /// Those in a folder of the peer's disk, which is made if need be.
    pub fn open(root: &Path) -> Result<Self, Error> {
        Ok(Self { files: Arc::new(disk::Disk::open(root)?) })
    }

    /// Those under an address such as `s3://bucket/folder`, for which the crate `object_store` was built. Options are those of that
    /// crate, such as `aws_access_key_id`.
    #[cfg(feature = "s3")]
    pub fn at(
        address: &str,
        options: impl IntoIterator<Item = (String, String)>,
    ) -> Result<Self, Error> {
        let failed = |error: &dyn std::fmt::Display| Error::Address(error.to_string());
        let address = url::Url::parse(address).map_err(|error| failed(&error))?;
        let bucket = objects::bucket_at(&address, options).map_err(|error| failed(&error))?;
        Ok(Self { files: Arc::new(objects::Objects::new(bucket)) })
    }

    /// None: this program was built without object stores.
    #[cfg(not(feature = "s3"))]
    pub fn at(_: &str, _: impl IntoIterator<Item = (String, String)>) -> Result<Self, Error> {
        Err(Error::Address("this program was built without the feature s3".to_owned()))
    }

    /// Those in a folder of an object store. Its requests run on the runtime in which this is called.
    #[cfg(feature = "s3")]
    pub fn of(store: Arc<dyn object_store::ObjectStore>, folder: object_store::path::Path) -> Self {
        Self { files: Arc::new(objects::Objects::new(bucket::Bucket::new(store, folder, None))) }
    }

    /// Fails with [`Error::Versions`] if they would outlive their removal where they lie. Waits for an object store: not for the
    /// runtime's threads.
    pub fn check(&self) -> Result<(), Error> {
        self.files.check()
    }

    /// Begins to take `size` bytes that are announced to have the content id `cid`.
    pub(crate) fn begin(&self, cid: &str, size: u64) -> Result<Incoming, Error> {
        let name = name(cid)?;
        if size > CONTENT_BYTES_MAX {
            return Err(Error::TooLarge { max: CONTENT_BYTES_MAX });
        }
        let file = self.files.create(&name, size)?;
        Ok(Incoming::new(self.clone(), file, cid, size))
    }

    /// Whether a ciphertext is there.
    pub(crate) fn has(&self, cid: &str) -> Result<bool, Error> {
        self.files.has(&name(cid)?)
    }

    /// Begins a file, and discards it.
    pub(crate) fn try_writing(&self) -> Result<(), Error> {
        self.files.create("trial", 0).map(drop)
    }

    /// Removes a ciphertext; one that is not there is removed already.
    pub(crate) fn remove(&self, cid: &str) -> Result<(), Error> {
        self.files.remove(&tree_of(&name(cid)?))?;
        self.files.remove(&name(cid)?)
    }

    /// Bytes that are free for ciphertexts on the peer's own disk; `None` if they lie elsewhere.
    pub(crate) fn free_bytes(&self) -> Result<Option<u64>, Error> {
        self.files.free_bytes()
    }

    /// Opens a ciphertext to read chunks of it.
    pub(crate) fn stored(&self, cid: &str) -> Result<Stored, Error> {
        let name = name(cid)?;
        let tree = match self.tree(&name)? {
            Some(tree) => tree,
            // Stored before there were trees, or damaged: the content itself tells.
            None => {
                let tree = stored::tree_from(self.files.open(&name, WHOLE)?, cid)?;
                self.write_tree(cid, &tree)?;
                tree
            }
        };
        Ok(Stored::new(self.clone(), cid, tree))
    }

    /// Reads a whole ciphertext, and compares it with its content id. A wrong tree beside an intact one is rebuilt.
    pub(crate) fn verify(&self, cid: &str) -> Result<(), Error> {
        let name = name(cid)?;
        let tree = stored::tree_from(self.files.open(&name, WHOLE)?, cid)?;
        if self.tree(&name)?.is_some_and(|stored| stored != tree) {
            self.write_tree(cid, &tree)?;
        }
        Ok(())
    }

    fn tree(&self, name: &str) -> Result<Option<Tree>, Error> {
        match self.files.open(&tree_of(name), WHOLE) {
            Ok(mut file) => {
                let mut bytes = vec![0; Tree::BYTES_MAX + 1];
                let length = file.fill(&mut bytes)?;
                Ok(Tree::from_bytes(&bytes[..length]))
            }
            Err(Error::NoContent) => Ok(None),
            Err(error) => Err(error),
        }
    }

    fn write_tree(&self, cid: &str, tree: &Tree) -> Result<(), Error> {
        self.files.put(&tree_of(&name(cid)?), &tree.to_bytes())
    }
}

/// The name of a ciphertext's file: two letters of the id spread the files over folders.
pub(crate) fn name(cid: &str) -> Result<String, Error> {
    if !content::is_id(cid) {
        return Err(Error::Malformed("content id"));
    }
    Ok(format!("{}/{cid}", &cid[cid.len() - 2..]))
}

/// The name of the file that holds its tree.
fn tree_of(name: &str) -> String {
    format!("{name}.tree")
}

#[cfg(test)]
mod tests;
