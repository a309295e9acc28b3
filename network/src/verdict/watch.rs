//! A peer exports its organisation's availability as metrics, also when no client calls.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use carecord_monitoring::Registry;
use carecord_monitoring::metrics::AvailabilityMetrics;

use super::availability::Availability;
use super::{finish_restore, probe};
use crate::backup::unfinished;
use crate::node::background::spawn;
use crate::renewal::automatic::{directory_of, in_session};
use crate::session::Session;

const PAUSE: Duration = Duration::from_secs(10);
/// A new outage is confirmed after this time, because clients wait out the election of a leader.
const ELECTION: Duration = Duration::from_secs(3);
/// After so many rounds the directory is read again, for new channels, members and certificates.
const ROUNDS_PER_SESSION: usize = 6;

struct Exporter {
    metrics: AvailabilityMetrics,
    msp_id: String,
    exported: BTreeSet<String>,
    unavailable: BTreeSet<String>,
}

/// A peer outside a network directory has no key to ask the others with, and exports nothing.
pub(crate) fn start(config_file: &Path, msp_id: &str, registry: &Registry) {
    let Some(dir) = directory_of(config_file) else { return };
    let (metrics, msp_id) = (AvailabilityMetrics::new(registry), msp_id.to_owned());
    let mut exporter =
        Exporter { metrics, msp_id, exported: BTreeSet::new(), unavailable: BTreeSet::new() };
    spawn("verdict", move || {
        loop {
            std::thread::sleep(PAUSE);
            if let Err(failure) =
                in_session(dir.root(), async |session| exporter.rounds(session).await)
            {
                tracing::warn!(code = failure.code(), "cannot judge whether records are available");
                exporter.export(&[]);
            }
        }
    });
}

/// The availability of each channel that the organisation `own` uses and has a node on.
async fn judge(session: &Session, own: Option<&str>) -> Vec<Availability> {
    let mut channels = probe::channels(session).await;
    channels.retain(|it| {
        it.is_used_by(own) && it.nodes.iter().any(|it| Some(it.organisation.as_str()) == own)
    });
    channels.iter().map(|it| it.judge(own)).collect()
}

impl Exporter {
    /// Ends early when a node does not serve, because the connection to it may be dead.
    async fn rounds(&mut self, session: &Session) {
        let own = session.file().name_of(&self.msp_id).ok();
        for round in 1..=ROUNDS_PER_SESSION {
            let mut verdicts = judge(session, own).await;
            if verdicts.iter().any(|it| !it.available && !self.unavailable.contains(&it.channel)) {
                tokio::time::sleep(ELECTION).await;
                verdicts = judge(session, own).await;
            }
            self.export(&verdicts);
            // Under systemd, or after a timeout, no command waits for the end of a restore.
            if unfinished::is_marked(session.dir())
                && finish_restore(session.dir(), session.file()).is_ok()
            {
                tracing::info!("the restore is finished");
            }
            if round == ROUNDS_PER_SESSION || verdicts.iter().any(|it| !it.down.is_empty()) {
                return;
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    fn export(&mut self, verdicts: &[Availability]) {
        let AvailabilityMetrics { available, survives_failure, holders_down, .. } = &self.metrics;
        let channels = BTreeSet::from_iter(verdicts.iter().map(|it| it.channel.clone()));
        for gone in self.exported.difference(&channels) {
            for gauge in [available, survives_failure, holders_down] {
                let _ = gauge.remove_label_values(&[gone]);
            }
        }
        self.exported = channels;
        for verdict @ Availability { channel, cause, .. } in verdicts {
            available.with_label_values(&[channel]).set(verdict.available.into());
            survives_failure.with_label_values(&[channel]).set(verdict.survives_failure.into());
            holders_down
                .with_label_values(&[channel])
                .set(i64::try_from(verdict.holders_down).unwrap_or(i64::MAX));
            if verdict.available && self.unavailable.remove(channel) {
                tracing::info!(channel, "records can be stored and opened again");
            } else if !verdict.available && self.unavailable.insert(channel.clone()) {
                tracing::warn!(channel, cause, "records cannot be stored and opened");
            }
        }
    }
}
