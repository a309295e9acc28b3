//! A consenter that was refused for lost data asks the others to readmit it, and follows meanwhile (decision 84).

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use carecord_consensus::readmission::{LogEnd, Readmission};
use carecord_consensus::{NodeId, Restored};
use futures::future::join_all;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

use super::Shared;
use crate::host::Host;
use crate::storage::Appender;
use crate::{Error, cluster};

const FILE: &str = "readmitted.json";
/// The first and the longest pause between two rounds.
const PAUSES: (Duration, Duration) = (Duration::from_millis(50), Duration::from_secs(2));

/// A channel's way back to a vote.
#[derive(Default)]
pub(crate) struct ReturnPath {
    is_closed: AtomicBool,
    granted: Mutex<Option<Granted>>,
    news: Notify,
}

/// All other consenters have agreed.
pub(super) struct Granted {
    id: NodeId,
    epoch: u64,
    terms: Readmission,
}

/// The last readmission, as it is stored.
#[derive(Default, Serialize, Deserialize)]
struct Stored {
    incarnation: String,
    id: NodeId,
    epoch: u64,
    floor_term: u64,
    floor_index: u64,
}

impl ReturnPath {
    /// This node does not ask until it is restarted. Two running copies would otherwise keep displacing each other.
    pub(super) fn close(&self) {
        self.is_closed.store(true, Ordering::Relaxed);
    }

    pub(super) fn is_granted(&self) -> bool {
        self.granted.lock().is_some()
    }

    /// Waits for `pause`, or until a readmission is granted.
    pub(super) async fn sleep(&self, pause: Duration) {
        let _ = tokio::time::timeout(pause, self.news.notified()).await;
    }

    pub(super) fn take(&self) -> Option<Granted> {
        self.granted.lock().take()
    }
}

/// Asks until all other consenters have agreed, if this node needs and may get that.
pub(super) async fn ask(host: &Host, shared: &Shared) {
    if !host.config.asks_for_readmission || shared.return_path.is_closed.load(Ordering::Relaxed) {
        return;
    }
    let (mut epoch, mut pause, mut logged) = (0_u64, PAUSES.0, String::new());
    while let Some(id) = shared.barred_id() {
        epoch = epoch.saturating_add(1);
        match round(host, shared, id, &mut epoch).await {
            Ok(terms) => {
                *shared.return_path.granted.lock() = Some(Granted { id, epoch, terms });
                return shared.return_path.news.notify_one();
            }
            Err(reason) if reason != logged => {
                tracing::warn!(channel = shared.name, reason, "waiting to be readmitted");
                logged = reason;
            }
            Err(_) => {}
        }
        tokio::time::sleep(pause).await;
        pause = (pause * 2).min(PAUSES.1);
    }
}

/// Raises `epoch` to the highest that another consenter has accepted.
async fn round(
    host: &Host,
    shared: &Shared,
    own: NodeId,
    epoch: &mut u64,
) -> Result<Readmission, String> {
    let (members, asked) = (shared.members.load_full(), *epoch);
    let others = Vec::from_iter(members.iter().filter(|it| it.id != own));
    let asking = Vec::from_iter(
        others.iter().map(|it| cluster::ask_readmission(&host.links, shared, &it.address, asked)),
    );
    let mut reports = BTreeMap::new();
    for (answer, other) in join_all(asking).await.into_iter().zip(others) {
        let (highest, report) =
            answer.map_err(|error| format!("the consenter at {}: {error}", other.address))?;
        *epoch = highest.max(*epoch);
        reports.extend(report.map(|it| (other.id, it)));
    }
    Readmission::of(own, &reports).ok_or_else(|| "not all consenters have agreed yet".to_owned())
}

impl Granted {
    /// The bar is lifted last, so a crash in between leads to another readmission.
    pub(super) fn store(
        &self,
        shared: &Shared,
        appender: &mut Appender,
        log: &Restored,
    ) -> Result<(), Error> {
        appender.append(&self.terms.records(self.id, log))?;
        appender.sync()?;
        let LogEnd { term: floor_term, index: floor_index } = self.terms.floor;
        let incarnation = shared.greeting.incarnation().to_string();
        let stored =
            Stored { incarnation, id: self.id, epoch: self.epoch, floor_term, floor_index };
        shared.folder.write(
            FILE,
            &serde_json::to_vec_pretty(&stored).map_err(|it| unreadable(shared, it))?,
        )?;
        shared.confirm_data()?;
        shared.lift_bar()?;
        tracing::info!(channel = shared.name, own = self.id, epoch = self.epoch, "readmitted");
        Ok(())
    }
}

/// The epoch and the vote floor of the last readmission. One that came with a backup does not count.
pub(super) fn last(shared: &Shared, own: NodeId) -> Result<(u64, LogEnd), Error> {
    let stored = shared.folder.read(FILE)?.map(|text| serde_json::from_slice::<Stored>(&text));
    let stored = stored.transpose().map_err(|it| unreadable(shared, it))?;
    let incarnation = shared.greeting.incarnation().to_string();
    let stored =
        stored.filter(|it| it.id == own && it.incarnation == incarnation).unwrap_or_default();
    Ok((stored.epoch, LogEnd { term: stored.floor_term, index: stored.floor_index }))
}

fn unreadable(shared: &Shared, error: serde_json::Error) -> Error {
    Error::Disk {
        what: shared.folder.path().join(FILE).display().to_string(),
        source: error.into(),
    }
}
