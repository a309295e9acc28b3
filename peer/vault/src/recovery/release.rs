//! A former witness deletes its copies, because it no longer learns of revocations and erasures.

use std::ops::ControlFlow;

use carecord_health::homes::Home;
use rocksdb::WriteBatch;
use tonic::Status;

use crate::limits::BATCH_KEYS;
use crate::service::Inner;
use crate::{Error, VaultService, stale};

impl VaultService {
    /// Deletes a home channel's key shares and ciphertexts. Fails unless a current main channel says that a successor has them all.
    pub async fn release_home(&self, channel: String) -> Result<(), Status> {
        self.blocking(move |inner| {
            let (home, own) = (Home::read(&inner.state(&channel), &channel), inner.organisation()?);
            if !home.is_some_and(|it| it.former.iter().any(|it| it.org == own && it.released)) {
                return Err(Error::Denied);
            }
            inner.release_shares(&channel)?;
            inner.release_contents(&channel)
        })
        .await
    }
}

impl Inner {
    fn release_shares(&self, channel: &str) -> Result<(), Error> {
        let mut batch = WriteBatch::default();
        self.store.each(&format!("w/{channel}/"), |key, _| {
            let (_, record, ..) = stale::parse(key).ok_or(Error::Damaged)?;
            batch.delete(key);
            self.store.note_deleted(channel, &record, &mut batch);
            if batch.len() >= BATCH_KEYS {
                self.store.write(std::mem::take(&mut batch))?;
            }
            Ok(ControlFlow::Continue(()))
        })?;
        self.store.write(batch)?;
        self.store.compact_deleted()
    }

    fn release_contents(&self, channel: &str) -> Result<(), Error> {
        self.settle_all()?;
        let mut after = String::new();
        loop {
            let page = self.store.kept_after(&after)?;
            let Some(last) = page.last() else { return Ok(()) };
            after = last.key();
            for kept in page.iter().filter(|it| it.channel == channel) {
                self.store.forget_kept(kept, || self.contents.remove(kept.cid.as_str()))?;
            }
        }
    }
}
