//! Keeps a host's copies of its channels' configurations as new as its peer's ledgers. Running clients take nodes and TLS roots
//! from those copies.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use carecord_peer::Peer;
use tokio::time::{Instant, sleep, timeout};

use crate::admin::configuring;
use crate::base::background::{host_of, in_thread};
use crate::session::Session;
use crate::state::NetworkDir;

/// How soon after its block a configuration is seen. The look reads only memory.
const TICK: Duration = Duration::from_millis(500);
const RETRY_PAUSE: Duration = Duration::from_secs(60);
/// How long a peer that stops may take to pass on its last configuration.
const STOP_TIMEOUT: Duration = Duration::from_secs(3);

/// Each channel's configuration sequence.
type Sequences = BTreeMap<String, u64>;

pub(super) struct Configurations {
    /// `None` unless the peer is a host's.
    dir: Option<NetworkDir>,
    peer: Arc<Peer>,
    /// What the peer had at the last attempt.
    attempted: Sequences,
    /// Set if that attempt left a copy behind.
    retry_at: Option<Instant>,
}

impl Configurations {
    pub(super) fn new(config_file: &Path, peer: &Arc<Peer>) -> Self {
        let peer = Arc::clone(peer);
        Self { dir: host_of(config_file), peer, attempted: Sequences::new(), retry_at: None }
    }

    pub(super) async fn follow(&mut self) -> ! {
        if self.dir.is_none() {
            std::future::pending::<!>().await;
        }
        loop {
            self.update().await;
            sleep(TICK).await;
        }
    }

    /// The peer may be the only node that the copies name, so clients could not learn of another once it has stopped.
    pub(super) async fn finish(mut self) {
        let _ = timeout(STOP_TIMEOUT, self.update()).await;
    }

    async fn update(&mut self) {
        let Some(dir) = &self.dir else { return };
        let mut sequences = Sequences::new();
        for channel in self.peer.channels() {
            sequences.insert(channel.id().to_owned(), channel.bundle().sequence());
        }
        if sequences == self.attempted && self.retry_at.is_none_or(|at| Instant::now() < at) {
            return;
        }
        let wanted = sequences.clone();
        let copy = async move |session: &Session| {
            if !has_all(session, &wanted) {
                configuring::follow(session).await;
            }
            Ok(has_all(session, &wanted))
        };
        let is_done = in_thread("configurations", dir.root().to_owned(), copy).await;
        self.attempted = sequences;
        self.retry_at = (!is_done.unwrap_or(false)).then(|| Instant::now() + RETRY_PAUSE);
    }
}

fn has_all(session: &Session, wanted: &Sequences) -> bool {
    session.file().channels.iter().all(|channel| {
        let known = configuring::known(session, channel).map(|known| known.bundle.sequence());
        wanted.get(&channel.name).copied() <= known.ok()
    })
}
