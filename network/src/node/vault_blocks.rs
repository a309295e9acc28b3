//! Tells the vault which records the peer's new blocks have added or erased, and when a vault has a new key.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use carecord_health::events::{
    CUSTODIAN_REGISTERED, RECORD_ADDED, RECORD_ERASED, RECORD_VERSION_ADDED, RecordChange,
};
use carecord_health::home;
use carecord_peer::{Channel, Peer};
use carecord_proto::protos::ChaincodeEvent;
use carecord_vault::VaultService;

/// How soon after its block a change is seen.
const PAUSE: Duration = Duration::from_secs(1);
/// With more new blocks than these, the vault checks everything instead, as it does for a channel that it has not seen yet.
const BLOCKS_LOOKED_AT: u64 = 100;

pub(super) async fn follow(peer: Arc<Peer>, vault: VaultService) {
    let mut seen = HashMap::new();
    loop {
        for channel in peer.channels() {
            let height = *channel.height().borrow();
            let from = seen.insert(channel.id().to_owned(), height);
            if from.is_none() {
                tokio::spawn(check_after_catching_up(
                    Arc::clone(&peer),
                    channel.id().to_owned(),
                    height,
                    vault.clone(),
                ));
            }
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

/// The first check of a channel covers only the ledger that the peer started with, which is old after a restore.
///
/// Events do not name all that the vault had received since: a move brings records without one, and a grant brings key shares.
async fn check_after_catching_up(
    peer: Arc<Peer>,
    name: String,
    first_height: u64,
    vault: VaultService,
) {
    while let Some(channel) = peer.channel(&name) {
        if !channel.is_shut_out() && peer.has_newest_block(&channel).await {
            if *channel.height().borrow() > first_height {
                vault.check_channel(&name);
            }
            return;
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
            RECORD_ERASED => vault.sweep_soon(),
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
