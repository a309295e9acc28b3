//! A peer registers its vault's key again if the ledger has another one: the file was lost, damaged, or restored from an old backup.
//!
//! Until then the other holders encrypt spare shares to a key that this vault lacks, so a write during its outage is not safe.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use carecord_health::home;
use carecord_peer::Peer;
use carecord_vault::VaultService;

use super::background::in_thread;
use crate::error::Outcome;
use crate::renewal::automatic::directory_of;
use crate::session::Session;

const FIRST_PAUSE: Duration = Duration::from_secs(2);
const PAUSE_MAX: Duration = Duration::from_secs(60);

pub(super) fn keep_registered(config_file: &Path, peer: Arc<Peer>, vault: VaultService) {
    let Some(dir) = directory_of(config_file) else { return };
    tokio::spawn(async move {
        let mut pause = FIRST_PAUSE;
        loop {
            tokio::time::sleep(pause).await;
            // Home channels use the main channel's registration.
            let channels = peer.channels().into_iter().map(|it| it.id().to_owned());
            let wrong = Vec::from_iter(
                channels.filter(|it| home::parent(it).is_none() && vault.has_other_key(it)),
            );
            pause = if wrong.is_empty() { FIRST_PAUSE } else { (pause * 2).min(PAUSE_MAX) };
            for channel in wrong {
                let (name, msp_id) = (channel.clone(), peer.signer().msp_id().to_owned());
                let step = async move |session: &Session| register(session, &name, &msp_id).await;
                match in_thread("vault-key", dir.root().to_owned(), step).await {
                    Ok(true) => tracing::warn!(
                        channel,
                        "the vault's key was not the registered one, and is registered now"
                    ),
                    Ok(false) => tracing::error!(
                        channel,
                        "the vault's key is not the registered one; see `carecord peer status`"
                    ),
                    Err(failure) => tracing::warn!(
                        channel,
                        code = failure.code(),
                        "the vault's key is not registered yet"
                    ),
                }
            }
        }
    });
}

/// Returns `false` if the organisation has several vaults. They share one key, and only an operator knows which is right.
async fn register(session: &Session, channel: &str, msp_id: &str) -> Outcome<bool> {
    let organisation = session.file().name_of(msp_id)?;
    if session.file().peers_of(organisation).count() != 1 {
        return Ok(false);
    }
    Box::pin(crate::people::register_organisation(session, channel, organisation))
        .await
        .map(|()| true)
}
