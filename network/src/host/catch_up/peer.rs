//! A restored peer refuses proposals and vault requests until it has the blocks that the other members have.

use carecord_client::restored::Marker;
use carecord_peer::{Channel, Peer};
use carecord_vault::VaultService;
use tonic::service::Interceptor;
use tonic::{Request, Status};

use super::{CatchUp, RESUME_HINT, RETRY, is_main, require_peers, waiting};
use crate::admin::{configuring, member_status};
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::own_ledger::has_left;
use crate::session::Session;
use crate::state::ChannelEntry;

/// How long a peer may commit no block before the others are asked again.
const STALLED: std::time::Duration = RETRY.saturating_mul(10);

impl Interceptor for CatchUp {
    fn call(&mut self, request: Request<()>) -> Result<Request<()>, Status> {
        match self.health() {
            Ok(()) => Ok(request),
            Err(_) => {
                Err(Status::unavailable("CR-GW-001 this peer is catching up after a restore"))
            }
        }
    }
}

impl CatchUp {
    /// Waits for the missing blocks, then deletes the records and key shares that they have ended.
    pub(crate) async fn peer(&self, peer: &Peer, vault: &VaultService) {
        self.until_done(|marker| async move {
            if let Some(name) = peer.unopened_channels().into_iter().find(|it| is_main(it)) {
                return Err(waiting(format!("the ledger of channel {name} cannot be opened")));
            }
            let host = self.session()?.filter(|it| it.file().is_host());
            for channel in peer.channels() {
                if !is_main(channel.id()) || has_left(peer, &channel) {
                    continue;
                }
                let listed = host.as_ref().and_then(|it| Some((it, it.file().channel(Some(channel.id())).ok()?)));
                if let Some((session, entry)) = listed {
                    reach_other_hosts(session, entry, &channel, &marker).await?;
                } else if !peer.has_newest_block(&channel).await && !marker.is_resumed {
                    let name = channel.id();
                    return Err(waiting(format!("no orderer confirms that it has all blocks of channel {name}; {RESUME_HINT}")));
                }
            }
            let swept = vault.sweep_all(now_unix_s()).await;
            swept.map(drop).map_err(|status| Failure::new(Code::Vault, status.message()))
        })
        .await;
    }
}

/// The host's own orderer proves nothing, because it comes from the same backup.
async fn reach_other_hosts(
    session: &Session,
    entry: &ChannelEntry,
    channel: &Channel,
    marker: &Marker,
) -> Outcome<()> {
    configuring::follow(session).await;
    let heights = member_status::heights(session, entry).await;
    let has_orderer = heights.iter().any(|(node, _)| node.role == "orderer" && !node.is_here());
    if !has_orderer && !marker.is_resumed {
        require_peers(session, entry, &heights)?;
    }
    let (target, mut height) = (heights.iter().map(|it| it.1).max().unwrap_or(0), channel.height());
    loop {
        let own = *height.borrow_and_update();
        if own >= target {
            return Ok(());
        }
        if !matches!(tokio::time::timeout(STALLED, height.changed()).await, Ok(Ok(()))) {
            return Err(waiting(format!(
                "it has {own} of {target} blocks of channel {}",
                entry.name
            )));
        }
    }
}
