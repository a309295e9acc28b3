//! Hands a channel's leadership to the organisation that sends most of its transactions, which saves each a round trip (decision 77).

use std::collections::HashMap;
use std::time::Duration;

use carecord_consensus::{NodeId, TransferError};
use tokio::time::{Instant, sleep};

use crate::channel::{ChannelHandle, State};
use crate::registry::Registry;

const INTERVAL: Duration = Duration::from_secs(2);
/// A preferred orderer that has lost leadership does not get it back for so long. An operator may have moved it, or the node may be failing.
const HOLD_OFF: Duration = Duration::from_secs(60 * 60);

/// Takes a channel's name and an MSP id, and tells whether that organisation's orderer should lead.
pub type IsPreferred = fn(&str, &str) -> bool;

pub(crate) async fn keep(registry: &Registry, is_preferred: IsPreferred) -> ! {
    // By channel, when a preferred orderer last led or was offered leadership.
    let mut last_turn = HashMap::<String, Instant>::new();
    loop {
        sleep(INTERVAL).await;
        last_turn.retain(|_, at| at.elapsed() < HOLD_OFF);
        for channel in registry.all() {
            let State::Active { leader: Some(leader), is_self } = channel.state() else { continue };
            let preferred = preferred(&channel, is_preferred);
            let may_offer = is_self && !last_turn.contains_key(channel.name());
            if preferred.contains(&leader) || may_offer && offer(&channel, &preferred).await {
                last_turn.insert(channel.name().to_owned(), Instant::now());
            }
        }
    }
}

/// The consenters on the hosts of the preferred organisation's orderers.
fn preferred(channel: &ChannelHandle, is_preferred: IsPreferred) -> Vec<NodeId> {
    let bundle = channel.bundle();
    let endpoints = bundle.orderer().into_iter().flat_map(|it| it.endpoints());
    let own = endpoints.filter(|(org, _)| is_preferred(channel.name(), &org.msp_id));
    let hosts = Vec::from_iter(own.map(|(_, address)| host(address)));
    channel
        .members()
        .iter()
        .filter(|it| hosts.contains(&host(&it.address)))
        .map(|it| it.id)
        .collect()
}

fn host(address: &str) -> &str {
    address.rsplit_once(':').map_or(address, |(host, _)| host)
}

/// Returns whether a transfer began. Nothing is ordered during one, so a failed transfer counts too.
async fn offer(channel: &ChannelHandle, preferred: &[NodeId]) -> bool {
    let mut consenters = channel.consenters().into_iter();
    let ready = consenters.find(|it| it.alive && it.votes && preferred.contains(&it.id));
    let Some(to) = ready else { return false };
    let outcome = channel.transfer_once(to.id, Instant::now() + INTERVAL).await;
    matches!(outcome, Ok(()) | Err(TransferError::TimedOut(_) | TransferError::Elsewhere(_)))
}
