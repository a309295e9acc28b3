//! How far each replica has come, and writes that wait for it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::timeout;

use super::rows::Lane;
use crate::VaultService;
use crate::limits::{REPLICA_CONTENTS_WAIT, REPLICA_KEYS_WAIT};
use crate::scheduler::Alarm;

/// All links of a vault, by channel and address.
#[derive(Default)]
pub(crate) struct Links(pub(super) Mutex<BTreeMap<(String, String), Arc<Link>>>);

/// One channel's replication to one replica.
#[derive(Default)]
pub(super) struct Link {
    pub(super) channel: String,
    pub(super) address: String,
    pub(super) state: Mutex<State>,
    /// Notified when `State::confirmed` changes.
    confirmations: Notify,
    pub(super) scan_alarm: Arc<Alarm>,
}

#[derive(Default)]
pub(super) struct State {
    /// For each lane, the journal position that the replica has confirmed. `None` while it is unreachable or far behind.
    pub(super) confirmed: [Option<usize>; 2],
    /// The replica's process, as it last answered.
    pub(super) instance: Option<u64>,
    /// How many reasons there have been for a full scan, and how many of them a finished scan has covered.
    pub(super) scans_due: u64,
    pub(super) scans_done: u64,
    /// Whether the last request failed.
    pub(super) is_failing: bool,
}

impl Links {
    /// The addresses of the replicas that have all of this vault's data on a channel.
    pub(super) fn in_sync(&self, channel: &str) -> Vec<String> {
        let links = self.0.lock();
        let in_sync = links.values().filter(|it| it.channel == channel && it.is_in_sync());
        in_sync.map(|it| it.address.clone()).collect()
    }
}

impl Link {
    pub(super) fn new(channel: String, address: String) -> Self {
        Self { channel, address, ..Self::default() }
    }

    pub(super) fn confirm(&self, lane: Lane, position: Option<usize>) {
        let earlier = std::mem::replace(&mut self.state.lock().confirmed[lane as usize], position);
        debug_assert!(position.is_none() || earlier <= position, "a confirmation never goes back");
        self.confirmations.notify_waiters();
    }

    /// Writes no longer wait for the replica, until it confirms again.
    pub(super) fn release_writes(&self) {
        self.state.lock().confirmed = [None; 2];
        self.confirmations.notify_waiters();
    }

    /// Has all rows offered to the replica, by a scan that begins after this call.
    pub(super) fn request_scan(&self) {
        self.state.lock().scans_due += 1;
        self.scan_alarm.raise();
    }

    fn is_in_sync(&self) -> bool {
        let state = self.state.lock();
        state.confirmed.iter().all(Option::is_some) && state.scans_done == state.scans_due
    }

    async fn wait_for(&self, lane: Lane, position: usize) {
        let limit = if lane == Lane::Keys { REPLICA_KEYS_WAIT } else { REPLICA_CONTENTS_WAIT };
        let confirmed = async {
            loop {
                let changed = self.confirmations.notified();
                if self.state.lock().confirmed[lane as usize].is_none_or(|at| at >= position) {
                    return;
                }
                changed.await;
            }
        };
        if timeout(limit, confirmed).await.is_err() {
            self.confirm(lane, None);
        }
    }
}

impl VaultService {
    /// How many of the organisation's other vaults are unreachable or lack data, on any channel.
    pub fn replicas_behind(&self) -> usize {
        let links = self.0.links.0.lock();
        let behind = links.values().filter(|it| !it.is_in_sync());
        BTreeSet::from_iter(behind.map(|it| &it.address)).len()
    }

    /// Waits until the responsive replicas have everything that was written to a lane so far.
    pub(crate) async fn wait_for_replicas(&self, lane: Lane) {
        let links = Vec::from_iter(self.0.links.0.lock().values().cloned());
        let position = self.0.store.journal.end();
        futures::future::join_all(links.iter().map(|link| link.wait_for(lane, position))).await;
    }
}
