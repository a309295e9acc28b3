//! Replaces a damaged or missing ciphertext with another vault's copy. Readers do not wait for this: they ask the other vaults.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};

use carecord_comm::Presence;
use carecord_health::ids::ContentId;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tonic::Status;

use crate::contents::Incoming;
use crate::copies::Kept;
use crate::copying::lacks;
use crate::limits::{DAMAGED_PAUSE, RETRY_PAUSE, SUSPECTS_MAX};
use crate::service::Inner;
use crate::{Error, Neighbour, VaultService};

/// Ciphertexts that could not be read, and wait to be verified and repaired.
#[derive(Default)]
pub(crate) struct Suspects {
    waiting: Mutex<BTreeSet<ContentId>>,
    added: Notify,
    /// Those that failed their verification, and are not replaced yet.
    damaged: Mutex<BTreeSet<ContentId>>,
    /// Whether the database has reported corruption since the start. Only an operator repairs that.
    is_store_damaged: AtomicBool,
    /// Whether the database or the object store has failed since it last took a trial write.
    has_store_failed: AtomicBool,
}

/// Why a ciphertext was not replaced.
pub(crate) struct Unrepaired {
    /// What each vault said.
    pub(crate) reason: String,
    /// Whether every vault has answered that it has no intact copy.
    pub(crate) is_lost: bool,
}

impl VaultService {
    /// Repairs the ciphertexts that could not be read, until the future is dropped.
    pub async fn keep_repairing(&self) {
        loop {
            let is_due = tokio::time::timeout(DAMAGED_PAUSE, self.0.suspects.added.notified())
                .await
                .is_err();
            let mut waiting = std::mem::take(&mut *self.0.suspects.waiting.lock());
            waiting.extend(self.0.suspects.damaged.lock().iter().filter(|_| is_due).cloned());
            for cid in waiting {
                let asked = cid.clone();
                let rows = self.blocking(move |inner| inner.store.kept_as(&asked)).await;
                if rows.as_ref().is_ok_and(Vec::is_empty) {
                    self.0.note_damage(&cid, false);
                }
                for kept in rows.unwrap_or_default() {
                    self.check_content(&kept, true).await;
                }
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    }

    /// Asks this organisation's other vaults first.
    pub(crate) async fn repair(&self, kept: &Kept) -> Result<(), Unrepaired> {
        let mut sources = self.0.replicas_on(&kept.channel);
        let mut others = self.0.neighbours(&kept.channel);
        others.retain(|it| it.msp_id != self.0.ledger.signer().msp_id());
        sources.append(&mut others);
        let mut reasons = vec!["no intact copy could be fetched".to_owned()];
        let mut is_lost = true;
        for source in &sources {
            let Err(status) = self.repair_from(source, kept).await else { return Ok(()) };
            is_lost &= lacks(&status);
            reasons.push(format!("{}: {}", source.address, status.message()));
        }
        Err(Unrepaired { reason: reasons.join("; "), is_lost })
    }

    async fn repair_from(&self, source: &Neighbour, kept: &Kept) -> Result<(), Status> {
        let (presence, kept) = (Presence::new(source.connection.clone()), kept.clone());
        let incoming = presence.unless_silent(Box::pin(self.download(source, kept.clone()))).await;
        let incoming = incoming.ok_or_else(|| Status::unavailable("no answer"))??;
        self.blocking(move |inner| inner.replace(&kept, incoming)).await
    }
}

impl Inner {
    /// Schedules a check of a ciphertext that could not be read, if this vault should have it.
    pub(crate) fn suspect(&self, cid: &str) {
        let cid = ContentId::new(cid).filter(|it| self.store.is_kept(it).unwrap_or(false));
        let Some(cid) = cid else { return };
        let mut waiting = self.suspects.waiting.lock();
        if waiting.len() < SUSPECTS_MAX && waiting.insert(cid) {
            self.suspects.added.notify_one();
        }
    }

    pub(crate) fn is_damaged(&self, cid: &ContentId) -> bool {
        self.suspects.damaged.lock().contains(cid)
    }

    pub(crate) fn damaged(&self) -> BTreeSet<ContentId> {
        self.suspects.damaged.lock().clone()
    }

    /// Keeps the metrics, and the list of repairs to repeat.
    pub(crate) fn note_damage(&self, cid: &ContentId, is_damaged: bool) {
        let mut damaged = self.suspects.damaged.lock();
        if !is_damaged {
            damaged.remove(cid);
        } else if damaged.len() < SUSPECTS_MAX && damaged.insert(cid.clone()) {
            self.metrics.damage_found.inc();
        }
        let count = damaged.len() + usize::from(self.is_store_damaged());
        self.metrics.damaged.set(i64::try_from(count).unwrap_or(i64::MAX));
    }

    pub(crate) fn note_failure(&self, error: &Error) {
        if matches!(error, Error::Store(_) | Error::Objects { .. }) {
            self.suspects.has_store_failed.store(true, Ordering::Relaxed);
        }
        let is_corruption =
            matches!(error, Error::Store(it) if it.kind() == rocksdb::ErrorKind::Corruption);
        if is_corruption && !self.suspects.is_store_damaged.swap(true, Ordering::Relaxed) {
            self.metrics.damaged.inc();
        }
    }

    /// Fails if the vault could not store a record now. A synced write and a request to an object store cost more than a file on
    /// the disk, so they are tried only after a failure, and the write also when there has been none for long.
    pub(crate) fn try_writing(&self) -> Result<(), Error> {
        let has_failed = self.suspects.has_store_failed.load(Ordering::Relaxed);
        if has_failed || self.contents.free_bytes()?.is_some() {
            self.contents.try_writing()?;
        }
        if has_failed || self.store.recent_writes() == crate::pulse::Writes::Idle {
            self.store.probe()?;
            self.suspects.has_store_failed.store(false, Ordering::Relaxed);
        }
        Ok(())
    }

    pub(crate) fn is_store_damaged(&self) -> bool {
        self.suspects.is_store_damaged.load(Ordering::Relaxed)
    }

    /// Whether this vault should still have the ciphertext.
    pub(crate) fn still_keeps(&self, kept: &Kept) -> bool {
        !self.is_content_erased(kept) && self.store.has(&kept.key()).unwrap_or(true)
    }

    fn replace(&self, kept: &Kept, incoming: Incoming) -> Result<(), Error> {
        let whole = incoming.finish()?;
        // An erasure holds the same lock, so a repair cannot bring an erased ciphertext back.
        let _writing = self.store.writing();
        if self.still_keeps(kept) { whole.place() } else { Ok(()) }
    }
}
