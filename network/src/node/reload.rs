//! Certificates and keys that are exchanged while the node runs: on SIGHUP, and when their files change.
//!
//! Files are looked at once a second instead of being watched: a node has a few dozen of them, whose sizes and times cost
//! microseconds, while file events are missed on network file systems and where a mounted folder is exchanged as a whole
//! (Kubernetes secrets). What is read is taken over whole or not at all: half of a new pair, and whatever
//! [`super::guard`] finds fault with, is refused, and the old one stays.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use carecord_comm::TlsIdentity;
use carecord_monitoring::CertificateMetrics;
use carecord_msp::{Msp, Signer};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::Notify;

use super::listener::ListenerTls;
use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};

const POLL: Duration = Duration::from_secs(1);
/// An MSP's folder of revocation lists.
const REVOCATION_LISTS: &str = "crls";
/// Files of a folder that are looked at; an MSP has far fewer.
const MAX_FILES: usize = 1_000;

/// A node whose credentials can be exchanged.
pub(super) trait Renewable: Send + Sync {
    /// Whether its MSP folder holds an identity that it signs as.
    fn signs(&self) -> bool {
        true
    }
    /// Shows these TLS certificates, the first at its listeners, and trusts these roots.
    fn take_tls(&self, identities: &[TlsIdentity], roots: Vec<Vec<u8>>) -> Outcome<()>;
    /// Signs as this identity, of an organisation with this MSP.
    fn take_identity(&self, signer: Arc<dyn Signer>, msp: Arc<Msp>);
}

/// What is on the disk, as far as it shows without reading: path, length, time.
type Shape = Vec<(PathBuf, u64, Option<SystemTime>)>;

/// A running node, as far as its files matter.
pub(super) struct Reloading<'a> {
    pub(super) config: &'a NodeConfig,
    pub(super) node: &'a dyn Renewable,
    /// The TLS certificate in force.
    pub(super) shown: &'a TlsIdentity,
    /// The node's further listeners.
    pub(super) beside: &'a [ListenerTls],
}

impl Reloading<'_> {
    /// Takes over what changes and tells `taken` of it, until the future is dropped.
    pub(super) async fn follow(&self, taken: &Notify, metrics: &CertificateMetrics) -> Outcome<()> {
        let mut hangup = signal(SignalKind::hangup())
            .map_err(|error| Failure::new(Code::NodeStopped, error).at("SIGHUP"))?;
        let mut poll = tokio::time::interval(POLL);
        poll.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let shapes = || (tls_shape(self.config, self.beside), identity_shape(self.config));
        let mut known = shapes();
        loop {
            let asked = tokio::select! {
                _ = poll.tick() => false,
                told = hangup.recv() => told.is_some(),
            };
            let before = std::mem::replace(&mut known, shapes());
            if asked || before.0 != known.0 {
                report("tls", self.tls(), taken, metrics);
            }
            if self.node.signs() && (asked || before.1 != known.1) {
                report("identity", self.identity(), taken, metrics);
            }
        }
    }

    /// Reads the TLS files anew and hands them over if all of them are good.
    fn tls(&self) -> Outcome<()> {
        let Self { config, node, shown, beside } = self;
        let roots = config.tls.root_texts()?;
        let identities = config.tls.identities()?;
        for identity in &identities {
            config.judge_tls(identity)?;
            config.judge_successor(shown, identity)?;
        }
        let clients = beside.iter().map(ListenerTls::read).collect::<Outcome<Vec<_>>>()?;
        node.take_tls(&identities, roots)?;
        beside.iter().zip(&clients).try_for_each(|(listener, roots)| listener.take(roots))
    }

    /// Reads the MSP folder anew and hands it over if all of it is good.
    fn identity(&self) -> Outcome<()> {
        check_regular(&self.config.msp_dir)?;
        check_lists(&self.config.msp_dir.join(REVOCATION_LISTS))?;
        let (signer, msp) = self.config.judged_signer()?;
        self.node.take_identity(Arc::new(signer), Arc::new(msp));
        Ok(())
    }
}

fn report(kind: &str, outcome: Outcome<()>, taken: &Notify, metrics: &CertificateMetrics) {
    metrics.refused.with_label_values(&[kind]).set(outcome.is_err().into());
    match outcome {
        Ok(()) => {
            metrics.reloads.with_label_values(&[kind, "applied"]).inc();
            tracing::info!(kind, "certificates were read again and are in force");
            taken.notify_one();
        }
        Err(failure) => {
            metrics.reloads.with_label_values(&[kind, "refused"]).inc();
            tracing::error!(
                code = Code::Reload.text(), kind, %failure,
                "new certificates are refused, the old ones stay in force"
            );
        }
    }
}

fn refused(path: &Path, cause: String) -> Failure {
    Failure::new(Code::Reload, cause).at(path.display())
}

fn tls_shape(config: &NodeConfig, beside: &[ListenerTls]) -> Shape {
    let (tls, next) = (&config.tls, config.tls.next());
    let mut files = vec![tls.certificate.clone(), tls.key.clone(), next.certificate, next.key];
    files.extend(tls.roots.iter().cloned());
    files.extend(config.tls_ca_files());
    files.extend(beside.iter().flat_map(ListenerTls::roots).cloned());
    files.into_iter().map(shape_of).collect()
}

fn identity_shape(config: &NodeConfig) -> Shape {
    let mut files = Vec::new();
    list(&config.msp_dir, &mut files);
    files.sort();
    files.into_iter().map(shape_of).collect()
}

/// Fails on what can only be waited for, such as a pipe, where an MSP has its files; `crls` and the like are read as well.
fn check_regular(msp_dir: &Path) -> Outcome<()> {
    let mut files = Vec::new();
    list(msp_dir, &mut files);
    let odd =
        files.iter().find(|path| std::fs::metadata(path).is_ok_and(|metadata| !metadata.is_file()));
    odd.map_or(Ok(()), |path| Err(refused(path, "this is not a regular file".to_owned())))
}

/// Fails on a file that is to revoke somebody and is no PEM: an MSP passes over it, as Fabric's, and whoever put it there
/// would believe it in force.
fn check_lists(folder: &Path) -> Outcome<()> {
    let mut files = Vec::new();
    list(folder, &mut files);
    for path in files {
        let text = crate::state::read_file(&path)?;
        if !pem::parse_many(&text).is_ok_and(|blocks| !blocks.is_empty()) {
            return Err(refused(&path, "there is no revocation list in this file".to_owned()));
        }
    }
    Ok(())
}

/// The files of an MSP folder and of the folders in it.
fn list(folder: &Path, files: &mut Vec<PathBuf>) {
    let Ok(entries) = std::fs::read_dir(folder) else { return };
    for entry in entries.flatten() {
        if files.len() >= MAX_FILES {
            return;
        }
        let path = entry.path();
        if path.is_dir() { list(&path, files) } else { files.push(path) }
    }
}

fn shape_of(path: PathBuf) -> (PathBuf, u64, Option<SystemTime>) {
    let metadata = std::fs::metadata(&path).ok();
    let length = metadata.as_ref().map_or(0, std::fs::Metadata::len);
    (path, length, metadata.and_then(|metadata| metadata.modified().ok()))
}

#[cfg(test)]
mod tests;
