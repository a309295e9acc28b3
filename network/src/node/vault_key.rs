//! A peer registers its vault's key again if the ledger has another one: the file was lost, damaged, or restored from an old backup.
//!
//! Until then the other holders encrypt spare shares to a key that this vault lacks, so a write during its outage is not safe.
//! While it runs with the right key, it repairs the file instead.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use carecord_health::home;
use carecord_peer::Peer;
use carecord_vault::VaultService;

use crate::base::background::directory_of;
use crate::base::background::in_thread;
use crate::base::node_data::CUSTODIAN_KEY;
use crate::consortium::enrolment::register_organisation;
use crate::session::Session;
use crate::state::NetworkDir;

const FIRST_PAUSE: Duration = Duration::from_secs(2);
const PAUSE_MAX: Duration = Duration::from_secs(60);

struct Guard {
    dir: NetworkDir,
    key_file: PathBuf,
    peer: Arc<Peer>,
    vault: VaultService,
}

pub(super) fn guard(config_file: &Path, data_dir: &Path, peer: Arc<Peer>, vault: VaultService) {
    let Some(dir) = directory_of(config_file) else { return };
    let guard = Guard { dir, key_file: data_dir.join(CUSTODIAN_KEY), peer, vault };
    tokio::spawn(async move {
        let mut pause = FIRST_PAUSE;
        loop {
            tokio::time::sleep(pause).await;
            pause = if guard.look().await { FIRST_PAUSE } else { (pause * 2).min(PAUSE_MAX) };
        }
    });
}

impl Guard {
    /// Returns whether the key is the registered one.
    async fn look(&self) -> bool {
        // Home channels use the main channel's registration.
        let channels = self.peer.channels().into_iter().map(|it| it.id().to_owned());
        let wrong = Vec::from_iter(
            channels.filter(|it| home::parent(it).is_none() && self.vault.has_other_key(it)),
        );
        if wrong.is_empty() && !self.vault.is_key_in(&self.key_file) && self.is_only_vault() {
            match self.vault.write_key_to(&self.key_file) {
                Ok(()) => tracing::warn!("the vault's key file was damaged, and is written anew"),
                Err(error) => tracing::error!(%error, "the vault's key file is damaged"),
            }
        }
        for channel in &wrong {
            self.register(channel).await;
        }
        wrong.is_empty()
    }

    async fn register(&self, channel: &str) {
        if !self.is_only_vault() {
            return tracing::error!(
                channel,
                "the vault's key is not the registered one; see `carecord peer status`"
            );
        }
        let (name, msp_id) = (channel.to_owned(), self.peer.signer().msp_id().to_owned());
        let step = async move |session: &Session| {
            session.dir().note_new_key()?;
            Box::pin(register_organisation(session, &name, session.file().name_of(&msp_id)?)).await
        };
        match in_thread("vault-key", self.dir.root().to_owned(), step).await {
            Ok(()) => tracing::warn!(
                channel,
                "the vault's key was not the registered one, and is registered now. Take a backup"
            ),
            Err(failure) => tracing::warn!(
                channel,
                code = failure.code(),
                "the vault's key is not registered yet"
            ),
        }
    }

    /// Several vaults of an organisation share one key, and only an operator knows which is right.
    fn is_only_vault(&self) -> bool {
        let signer = self.peer.signer();
        self.dir
            .read()
            .is_ok_and(|file| file.peers().filter(|it| it.msp_id == signer.msp_id()).count() == 1)
    }
}
