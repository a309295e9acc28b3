//! Files in an object store: one of S3's kind, or any other that the crate `object_store` speaks to.
//!
//! An upload gets its name when its last part is complete, so a half-written one is never seen. What an aborted process leaves is
//! for the store's own rules to clear away.

use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey};
use object_store::buffered::BufWriter;
use object_store::client::{HttpConnector, ReqwestConnector};
use object_store::{ClientOptions, ObjectStoreScheme};
use tokio::io::AsyncWriteExt;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use url::Url;

use super::bucket::{Bucket, failed};
use super::download::Download;
use super::files::{Draft, Files, Source};
use super::versions::Versions;
use crate::Error;
use crate::limits::{OBJECT_BUFFERS_KIB, OBJECT_PART_BYTES, OBJECT_PART_PATIENCE};

/// A folder of an object store.
pub(super) struct Objects {
    bucket: Arc<Bucket>,
    /// KiB that uploads may hold in memory together.
    buffers: Arc<Semaphore>,
}

struct Upload {
    /// `None` once it has its name, or is given up.
    writer: Option<BufWriter>,
    name: String,
    bucket: Arc<Bucket>,
    _buffer: OwnedSemaphorePermit,
}

/// The store at an address, and the folder in it.
pub(super) fn bucket_at(
    address: &Url,
    options: impl IntoIterator<Item = (String, String)>,
) -> object_store::Result<Bucket> {
    let (scheme, folder) = ObjectStoreScheme::parse(address)?;
    if scheme != ObjectStoreScheme::AmazonS3 {
        let (store, folder) = object_store::parse_url_opts(address, options)?;
        return Ok(Bucket::new(store.into(), folder, None));
    }
    // A request may last as long as its bytes need; it is here that silence ends one.
    let mut client = ClientOptions::new().with_timeout_disabled();
    let mut builder = AmazonS3Builder::new().with_url(address.as_str());
    for (name, value) in options {
        match name.to_ascii_lowercase().parse() {
            Ok(AmazonS3ConfigKey::Client(name)) => client = client.with_config(name, value),
            Ok(name) => builder = builder.with_config(name, value),
            Err(_) => {}
        }
    }
    let store = builder.with_client_options(client.clone()).build()?;
    let versions =
        Versions { signer: store.clone(), client: ReqwestConnector::default().connect(&client)? };
    Ok(Bucket::new(Arc::new(store), folder, Some(versions)))
}

// === impl Objects ===

impl Objects {
    pub(super) fn new(bucket: Bucket) -> Self {
        let buffers = Arc::new(Semaphore::new(OBJECT_BUFFERS_KIB as usize));
        Self { bucket: Arc::new(bucket), buffers }
    }
}

impl Files for Objects {
    fn check(&self) -> Result<(), Error> {
        self.bucket.check()
    }

    fn create(&self, name: &str, size: u64) -> Result<Box<dyn Draft>, Error> {
        self.check()?;
        // One part that is being filled and one on its way.
        let held = size.min(2 * OBJECT_PART_BYTES as u64).div_ceil(1 << 10);
        let held = u32::try_from(held).expect("a part has a few MiB");
        let buffer = Arc::clone(&self.buffers).try_acquire_many_owned(held);
        let (store, path) = (Arc::clone(&self.bucket.store), self.bucket.path(name));
        let writer = BufWriter::with_capacity(store, path, OBJECT_PART_BYTES);
        Ok(Box::new(Upload {
            writer: Some(writer.with_max_concurrency(1)),
            name: name.to_owned(),
            bucket: Arc::clone(&self.bucket),
            _buffer: buffer.map_err(|_| Error::Busy)?,
        }))
    }

    fn put(&self, name: &str, bytes: &[u8]) -> Result<(), Error> {
        self.bucket.put(name, Bytes::copy_from_slice(bytes))
    }

    fn open(&self, name: &str, part: Range<u64>) -> Result<Box<dyn Source>, Error> {
        Ok(Box::new(Download::open(Arc::clone(&self.bucket), name, part)?))
    }

    fn has(&self, name: &str) -> Result<bool, Error> {
        Ok(self.bucket.head(name)?.is_some())
    }

    fn remove(&self, name: &str) -> Result<(), Error> {
        self.bucket.remove(name)
    }

    fn free_bytes(&self) -> Result<Option<u64>, Error> {
        Ok(None)
    }
}

// === impl Upload ===

impl Draft for Upload {
    fn write(&mut self, bytes: &[u8]) -> Result<(), Error> {
        let writer = self.writer.as_mut().expect("it is taken away when it is placed only");
        let put = writer.put(Bytes::copy_from_slice(bytes));
        self.bucket.wait(&self.name, OBJECT_PART_PATIENCE, put)?.map_err(failed(&self.name))
    }

    fn sync(&mut self) -> Result<(), Error> {
        Ok(())
    }

    fn place(mut self: Box<Self>) -> Result<(), Error> {
        let mut writer = self.writer.take().expect("it is placed once");
        let done = self.bucket.wait(&self.name, OBJECT_PART_PATIENCE, writer.shutdown())?;
        done.map_err(|source| Error::Objects { what: self.name.clone(), source })
    }
}

impl Drop for Upload {
    fn drop(&mut self) {
        let Some(mut writer) = self.writer.take() else { return };
        let name = std::mem::take(&mut self.name);
        self.bucket.runtime.spawn(async move {
            if let Err(error) = writer.abort().await {
                tracing::info!(name, %error, "an upload to the object store was not given up");
            }
        });
    }
}
