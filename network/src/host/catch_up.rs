//! After a restore, each component learns from the channel what happened since the backup, before it serves (decision 57).
//!
//! ```text
//! other members ─▶ orderer, if it is the only one ─▶ peer and vault ─▶ CA, portal ─▶ sync
//! ```
//!
//! `backup restore` leaves a [`Marker`] in each component's directory. The component removes it when it has caught up.

mod last_restore;
mod missed;
mod orderer;
mod peer;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use carecord_ca::service::Ca;
use carecord_client::restored::Marker;
use carecord_health::circle;
use carecord_portal::{Organisation, restored};
use parking_lot::Mutex;

use crate::base::certificates::Certificate;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::{ChannelEntry, NetworkDir, NetworkFile, NodeEntry};
pub(crate) use last_restore::warn_of_unknown_certificates;
use missed::Missed;

/// The pause between two attempts.
const RETRY: Duration = Duration::from_millis(500);
const RESUME_HINT: &str = "if the other members are running, see \"A backup from before a root rotation\" in the recovery guide. \
    If they will not come back, run `carecord backup resume`";

/// The progress of one node or portal.
#[derive(Clone)]
pub(crate) struct CatchUp {
    /// `nodes/NAME` or `portals/ORGANISATION`.
    directory: PathBuf,
    /// Why it does not serve yet.
    reason: Arc<Mutex<Option<String>>>,
}

/// Whether any node of the network directory has still to catch up.
pub(crate) fn is_pending(file: &NetworkFile) -> bool {
    file.nodes.iter().any(is_marked)
}

fn is_marked(node: &NodeEntry) -> bool {
    node.config_file.parent().is_some_and(Marker::is_in)
}

/// Stops the restored nodes from waiting for members that do not answer. Returns their names.
pub(crate) fn resume(file: &NetworkFile) -> Outcome<Vec<&str>> {
    let mut resumed = Vec::new();
    for node in &file.nodes {
        let directory = node.config_file.with_file_name("");
        let mut was_waiting = node.role == "orderer"
            && node.is_here()
            && carecord_orderer::resume_restored(&node.data_dir)
                .map_err(|error| Failure::node(&node.name, &error))?;
        if let Some(mut marker) = Marker::read(&directory)? {
            marker.is_resumed = true;
            marker.write(&directory)?;
            was_waiting = true;
        }
        resumed.extend(was_waiting.then_some(node.name.as_str()));
    }
    Ok(resumed)
}

impl CatchUp {
    /// For the node or portal with this configuration file.
    pub(crate) fn new(config_file: &Path) -> Outcome<Self> {
        let mut directory =
            std::path::absolute(config_file).map_err(|error| Failure::file(config_file, &error))?;
        directory.pop();
        let reason = Marker::read(&directory)?.map(|_| "it has just started".to_owned());
        Ok(Self { directory, reason: Arc::new(Mutex::new(reason)) })
    }

    /// Fails with the reason until the component has caught up.
    pub(crate) fn health(&self) -> Result<(), String> {
        let reason = self.reason.lock();
        reason.as_ref().map_or(Ok(()), |it| Err(format!("{}: {it}", super::bringup::CATCHING_UP)))
    }

    /// Records the certificates that were issued and revoked since the backup.
    pub(crate) async fn cas(&self, msp_id: &str, cas: &[Arc<Ca>]) {
        self.until_done(|marker| async move {
            let Some(session) = self.session()? else {
                tracing::warn!("this CA is outside a network directory: repeat the revocations made since the backup");
                return Ok(());
            };
            let missed = Missed::read(&session, msp_id, &marker).await?;
            last_restore::record(session.dir().root())?;
            let mut outcomes = cas.iter().map(|ca| ca.catch_up(&missed.used, &missed.revoked));
            outcomes.try_for_each(|it| it.map_err(crate::admin::ca_client::failure))
        })
        .await;
    }

    /// Repeats the sign-outs, revocations and undone confirmations that the channel shows.
    pub(crate) async fn portal(
        &self,
        dir: &NetworkDir,
        organisation: &str,
        issuer: &impl Organisation,
    ) {
        let home = &self.directory;
        self.until_done(|marker| async move {
            let session = Session::open(dir.root())?;
            let msp_id = &session.file().organisation(organisation)?.msp_id;
            let missed = Missed::read(&session, msp_id, &marker).await?;
            last_restore::record(session.dir().root())?;
            let mut used =
                Vec::from_iter(missed.used.iter().filter_map(|pem| Some((leaf(pem)?, pem))));
            used.sort_by_key(|(it, _)| it.not_before_unix_s);
            for (it, pem) in used {
                restored::record_certificate(home, pem, it.not_after_unix_s)?;
            }
            restored::update_accounts(
                home,
                &missed.sign_outs,
                |pem| missed.revocation_of(&leaf(pem)?),
                |spki, role| issuer.certify(&session, spki, role),
            )?;
            let undone = restored::recorded_undos(home, &missed.sign_outs)?;
            restored::undo_confirmations(home, &[undone, missed.unconfirmed].concat())
        })
        .await;
    }

    /// Repeats `attempt` until it succeeds, then removes the marker. Returns at once if the component was not restored.
    async fn until_done<F: Future<Output = Outcome<()>>>(&self, attempt: impl Fn(Marker) -> F) {
        while self.health().is_err() {
            let outcome = match Marker::read(&self.directory) {
                Ok(Some(marker)) => {
                    Box::pin(attempt(marker)).await.and_then(|()| Marker::remove(&self.directory))
                }
                other => other.map(drop),
            };
            let reason = outcome.err().map(|failure| failure.placed_cause());
            let before = std::mem::replace(&mut *self.reason.lock(), reason.clone());
            let Some(reason) = reason else {
                tracing::info!("caught up after the restore");
                return;
            };
            if before.as_ref() != Some(&reason) {
                tracing::warn!(reason, "catching up after a restore");
            }
            tokio::time::sleep(RETRY).await;
        }
    }

    /// The network directory that contains the component, if any does.
    fn session(&self) -> Outcome<Option<Session>> {
        let dir = self.directory.ancestors().nth(2).map(NetworkDir::new).transpose()?;
        dir.filter(NetworkDir::has_network).map(|dir| Session::open(dir.root())).transpose()
    }
}

/// Circles are not waited for. One partner's outage must not keep a host down, and nothing commits in a circle without both peers.
fn is_main(channel: &str) -> bool {
    circle::parent(channel).is_none()
}

/// Fails unless every peer of `channel` on another host is among `heights`.
fn require_peers(
    session: &Session,
    channel: &ChannelEntry,
    heights: &[(&NodeEntry, u64)],
) -> Outcome<()> {
    let mut peers = session.file().peers_on(channel).filter(|it| !it.is_here());
    match peers.find(|peer| heights.iter().all(|(node, _)| node.name != peer.name)) {
        Some(peer) => Err(waiting(format!(
            "{} does not answer, and may have newer blocks of channel {}; {RESUME_HINT}",
            peer.name, channel.name
        ))),
        None => Ok(()),
    }
}

fn waiting(cause: String) -> Failure {
    Failure::new(Code::Waiting, cause)
}

fn leaf(pem: &str) -> Option<Certificate> {
    Certificate::of_pem(pem.as_bytes()).into_iter().next()
}
