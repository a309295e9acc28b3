//! Tells the vault which ledgers are current, which records their new blocks have added or erased, and when a vault has a new key.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use carecord_health::events::{
    CUSTODIAN_REGISTERED, RECORD_ADDED, RECORD_ERASED, RECORD_VERSION_ADDED, RECORDS_ERASED,
    RecordChange,
};
use carecord_health::home;
use carecord_health::telemetry::events::BATCHES_ERASED;
use carecord_peer::{Channel, Peer};
use carecord_proto::protos::ChaincodeEvent;
use carecord_vault::{VaultMetrics, VaultService};
use tokio::task::JoinHandle;

use crate::consortium::homes::watch::held_channels;
use crate::host::own_ledger::has_left;
use crate::host::verdict::is_abandoned_at;

/// How soon after its block a change is seen.
const PAUSE: Duration = Duration::from_secs(1);
/// With more new blocks than these, the vault checks everything instead, as it does for a channel that it has not seen yet.
const BLOCKS_LOOKED_AT: u64 = 100;

/// For each channel that the peer is on, the task that ends when it has caught up.
#[derive(Default)]
struct CatchingUp(HashMap<String, JoinHandle<()>>);

pub(super) async fn follow(peer: Arc<Peer>, vault: VaultService) {
    let (mut seen, mut catching_up) = (HashMap::new(), CatchingUp::default());
    let replicas_behind = VaultMetrics::replicas_behind(&peer.config().metrics.registry);
    let mut last_states = None;
    let mut behind = BTreeSet::new();
    loop {
        replicas_behind.set(i64::try_from(vault.replicas_behind()).unwrap_or(i64::MAX));
        let channels = peer.channels();
        // Both steps read the list of home channels, which an idle peer must not do every second.
        let states = Some(Vec::from_iter(channels.iter().map(|channel| state_of(channel))));
        if states != last_states || !behind.is_empty() {
            catching_up.start(&peer, &channels, &vault);
            behind = catching_up.behind(&peer);
            last_states = states;
        }
        vault.defer_checks(behind.clone());
        for channel in channels {
            let height = *channel.height().borrow();
            let from = seen.insert(channel.id().to_owned(), height);
            let from = from.filter(|from| height.saturating_sub(*from) <= BLOCKS_LOOKED_AT);
            let report = |number| report_block(&peer, &channel, number, &vault);
            if from.and_then(|from| (from..height).try_for_each(report)).is_none() {
                vault.check_channel(channel.id());
                vault.sweep_soon();
            }
        }
        tokio::time::sleep(PAUSE).await;
    }
}

/// What decides whether a channel gets blocks: its name, its height, and whether the orderers refuse this peer.
fn state_of(channel: &Channel) -> (String, u64, bool) {
    (channel.id().to_owned(), *channel.height().borrow(), channel.is_shut_out())
}

impl CatchingUp {
    /// Starts a task for each new channel. A channel that the organisation has left is new again when it returns.
    fn start(&mut self, peer: &Arc<Peer>, channels: &[Arc<Channel>], vault: &VaultService) {
        let mut earlier = std::mem::take(&mut self.0);
        let gets_blocks =
            |channel: &&Arc<Channel>| !has_left(peer, channel) && !is_abandoned_at(peer, channel);
        for name in channels.iter().filter(gets_blocks).map(|channel| channel.id()) {
            let task = earlier.remove(name).unwrap_or_else(|| {
                tokio::spawn(check_when_current(Arc::clone(peer), name.to_owned(), vault.clone()))
            });
            self.0.insert(name.to_owned(), task);
        }
        earlier.values().for_each(JoinHandle::abort);
    }

    /// The channels that the peer has yet to catch up with, or to join.
    fn behind(&self, peer: &Peer) -> BTreeSet<String> {
        let unfinished = self.0.iter().filter(|(_, task)| !task.is_finished());
        let mut behind = BTreeSet::from_iter(unfinished.map(|(name, _)| name.clone()));
        // These are read last, because only a main channel that has caught up lists them all.
        let mut awaited = held_channels(peer);
        awaited.retain(|name| !peer.channel(name).is_some_and(|held| is_abandoned_at(peer, &held)));
        behind.extend(awaited.into_iter().filter(|name| !self.0.contains_key(name)));
        behind
    }
}

/// After a restore the ledger is old, and events do not name all that the vault had received since. A move brings records
/// without one, and a grant brings key shares.
async fn check_when_current(peer: Arc<Peer>, name: String, vault: VaultService) {
    while let Some(channel) = peer.channel(&name) {
        if peer.has_newest_block(&channel).await {
            return vault.check_channel(&name);
        }
        tokio::time::sleep(PAUSE).await;
    }
}

/// `None` if the block cannot be read.
fn report_block(peer: &Peer, channel: &Channel, number: u64, vault: &VaultService) -> Option<()> {
    let block = channel.committed(number).ok()??;
    let is_health = |event: &&ChaincodeEvent| event.chaincode_id == carecord_health::NAME;
    for event in block.events.iter().filter(is_health) {
        match event.event_name.as_str() {
            RECORD_ERASED | RECORDS_ERASED | BATCHES_ERASED => vault.sweep_soon(),
            RECORD_ADDED | RECORD_VERSION_ADDED => {
                if let Ok(change) = serde_json::from_slice::<RecordChange>(&event.payload) {
                    vault.expect_record(channel.id(), change.record);
                }
            }
            // Spare shares and break-glass shares are encrypted to that key, also on the home channels.
            CUSTODIAN_REGISTERED => peer
                .channels()
                .iter()
                .filter(|it| home::parent(it.id()).unwrap_or_else(|| it.id()) == channel.id())
                .for_each(|it| vault.check_channel(it.id())),
            _ => {}
        }
    }
    Some(())
}
