//! Sign-outs and undone confirmations are recorded on the main channel, so that a restored portal can repeat them (decision 57).
//!
//! Each is an HMAC under the portal's secret, so members learn neither the account nor the device. It waits in
//! `sign-outs/` until it is committed: signing out must work while the ledger is unavailable.

use std::path::{Path, PathBuf};
use std::sync::Weak;

use aws_lc_rs::hmac;
use carecord_client::error::{Failure, Outcome};
use carecord_client::record_numbers::Link;
use carecord_health::identity::SIGN_OUTS_MAX;
use carecord_health::ids::Commitment;
use carecord_health::ids::KeyHash;
use carecord_sdk::health::calls;
use tokio::sync::Mutex;

use crate::ledger::Ledger;
use crate::limits::{SIGN_OUT_RETRY, SIGN_OUT_WAIT};
use crate::{Portal, json_file, members};

/// Stands in for an id, to record that the account has reported a device as lost.
pub(super) const LOST: &str = "lost";

pub(crate) struct SignOuts {
    queue: PathBuf,
    secret: hmac::Key,
    submitting: Mutex<()>,
}

impl SignOuts {
    pub(super) fn open(home: &Path) -> Outcome<Self> {
        let (queue, secret) = (home.join("sign-outs"), members::pepper(home)?);
        Ok(Self { queue, secret, submitting: Mutex::default() })
    }

    /// `id` is that of a device or a passkey, or [`LOST`].
    pub(super) fn digest(&self, account: &KeyHash, id: &str) -> String {
        hex::encode(hmac::sign(&self.secret, format!("sign-out {account} {id}").as_bytes()))
    }

    pub(super) fn enqueue(&self, account: &KeyHash, id: &str) -> Outcome<()> {
        self.push(&self.digest(account, id))
    }

    /// A later confirmation of the same account has another digest.
    pub(crate) fn undo_digest(&self, Link { patient, at, .. }: &Link) -> String {
        hex::encode(hmac::sign(&self.secret, format!("undo {patient} {at}").as_bytes()))
    }

    /// The undo itself is on the patient's channel, whose blocks this hospital may not have.
    pub(crate) fn enqueue_undo(&self, link: &Link) -> Outcome<()> {
        self.push(&self.undo_digest(link))
    }

    fn push(&self, digest: &str) -> Outcome<()> {
        let file = self.queue.join(format!("{}.json", crate::codes::reference()));
        json_file::write(&file, &digest)
    }

    async fn submit(&self, ledger: &Ledger) -> Outcome<()> {
        let _alone = self.submitting.lock().await;
        for files in members::json_files(&self.queue)?.chunks(SIGN_OUTS_MAX) {
            let mut digests = Vec::new();
            for file in files {
                digests.extend(json_file::read_or_default::<Option<Commitment>>(file)?);
            }
            ledger.call(calls::identity::record_sign_outs(&digests)).await?;
            for file in files {
                std::fs::remove_file(file).map_err(|error| Failure::file(file, &error))?;
            }
        }
        Ok(())
    }
}

/// Gives the ledger a moment to commit the queue before a sign-out is acknowledged.
pub(crate) async fn record_now(portal: &Portal) {
    let _ = tokio::time::timeout(SIGN_OUT_WAIT, record(portal)).await;
}

/// Submits whatever is left in the queue, for as long as the portal runs.
pub(crate) async fn keep_recording(portal: Weak<Portal>) {
    while let Some(portal) = portal.upgrade() {
        record(&portal).await;
        drop(portal);
        tokio::time::sleep(SIGN_OUT_RETRY).await;
    }
}

async fn record(portal: &Portal) {
    let view = portal.folder.view();
    if let Err(failure) = Box::pin(portal.devices.sign_outs.submit(&view.ledger)).await {
        tracing::warn!(cause = failure.cause(), "sign-outs are not recorded on the channel yet");
    }
}
