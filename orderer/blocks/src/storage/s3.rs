//! Archived segments in S3. The credentials come from the `AWS_*` variables of the process.
//!
//! Requests run on a thread of their own, so callers may be on any thread.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, LazyLock, mpsc};
use std::time::Duration;
use std::{fmt, io};

use bytes::Bytes;
use object_store::aws::{AmazonS3, AmazonS3Builder};
use object_store::path::Path;
use object_store::{ObjectStoreExt, RetryConfig};
use parking_lot::Mutex;
use tokio::runtime::{Builder, Runtime};

/// Bytes that one request reads. Records are mostly read in sequence.
const CHUNK_BYTES: u64 = 1 << 20;
/// Chunks that a process keeps in memory.
const CHUNKS_MAX: usize = 8;
/// How long a failed request is repeated.
const RETRY_TIME: Duration = Duration::from_secs(10);

static RUNTIME: LazyLock<io::Result<Runtime>> = LazyLock::new(|| {
    Builder::new_multi_thread().worker_threads(1).thread_name("archive").enable_all().build()
});
static BUCKETS: Mutex<BTreeMap<String, Arc<AmazonS3>>> = Mutex::new(BTreeMap::new());
/// The latest chunks, each with its object and its offset.
static CHUNKS: Mutex<VecDeque<(Object, u64, Bytes)>> = Mutex::new(VecDeque::new());

/// An object, or a prefix.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Object {
    bucket: String,
    path: Path,
}

impl Object {
    /// Reads `BUCKET/PATH`.
    pub(super) fn parse(address: &str) -> io::Result<Self> {
        let (bucket, path) = address.split_once('/').unwrap_or((address, ""));
        Ok(Self { bucket: bucket.to_owned(), path: Path::parse(path).map_err(io::Error::other)? })
    }

    pub(super) fn join(&self, name: &str) -> Self {
        Self { bucket: self.bucket.clone(), path: self.path.clone().join(name) }
    }

    pub(super) fn read_at(&self, mut buf: &mut [u8], mut offset: u64) -> io::Result<()> {
        while !buf.is_empty() {
            let skipped = offset % CHUNK_BYTES;
            let chunk = self.chunk(offset - skipped)?;
            let rest = chunk.get(skipped as usize..).filter(|it| !it.is_empty());
            offset += io::Write::write(&mut buf, rest.ok_or(io::ErrorKind::UnexpectedEof)?)? as u64;
        }
        Ok(())
    }

    /// Uploads the parts that `fill` passes to its argument. The object appears only when all have arrived.
    pub(super) fn write(
        &self,
        fill: impl FnOnce(&mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()>,
    ) -> io::Result<()> {
        let (store, path) = (self.store()?, self.path.clone());
        let mut upload = wait(async move { store.put_multipart(&path).await })?;
        if let Err(error) = fill(&mut |part| wait(upload.put_part(part.to_vec().into()))) {
            let _ = wait(async move { upload.abort().await });
            return Err(error);
        }
        wait(async move { upload.complete().await }).map(drop)
    }

    fn chunk(&self, start: u64) -> io::Result<Bytes> {
        if let Some((.., chunk)) = CHUNKS.lock().iter().find(|it| it.0 == *self && it.1 == start) {
            return Ok(chunk.clone());
        }
        let (store, path) = (self.store()?, self.path.clone());
        let chunk = wait(async move { store.get_range(&path, start..start + CHUNK_BYTES).await })?;
        let mut chunks = CHUNKS.lock();
        chunks.push_front((self.clone(), start, chunk.clone()));
        chunks.truncate(CHUNKS_MAX);
        Ok(chunk)
    }

    fn store(&self) -> io::Result<Arc<AmazonS3>> {
        let mut buckets = BUCKETS.lock();
        if let Some(store) = buckets.get(&self.bucket) {
            return Ok(Arc::clone(store));
        }
        let retry = RetryConfig { retry_timeout: RETRY_TIME, ..RetryConfig::default() };
        let builder = AmazonS3Builder::from_env().with_bucket_name(&self.bucket).with_retry(retry);
        let store = Arc::new(builder.build()?);
        buckets.insert(self.bucket.clone(), Arc::clone(&store));
        Ok(store)
    }
}

impl fmt::Display for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "s3://{}/{}", self.bucket, self.path)
    }
}

fn wait<T: Send + 'static>(
    request: impl Future<Output = object_store::Result<T>> + Send + 'static,
) -> io::Result<T> {
    let (runtime, (answer, answered)) =
        (RUNTIME.as_ref().map_err(io::Error::other)?, mpsc::channel());
    runtime.spawn(async move { answer.send(request.await).is_ok() });
    Ok(answered.recv().map_err(io::Error::other)??)
}
