//! A peer exports its organisation's availability as metrics, also when no client calls.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use carecord_health::home;
use carecord_monitoring::Registry;
use carecord_monitoring::metrics::AvailabilityMetrics;
use carecord_peer::Peer;
use carecord_sdk::Gateway;
use futures::StreamExt;

use super::availability::{Availability, Channel};
use super::results::{Observer, OwnPeer, STEPS};
use super::turns::Turns;
use super::{clock, finish_restore, probe};
use crate::base::background::spawn;
use crate::base::background::{directory_of, in_session};
use crate::base::node_config::NodeConfig;
use crate::host::backup::unfinished;
use crate::session::Session;
use crate::state::{ChannelEntry, NetworkFile};

const PAUSE: Duration = Duration::from_secs(10);
/// A new outage is confirmed after this time, because clients wait out the election of a leader.
const ELECTION: Duration = Duration::from_secs(3);
/// After so many rounds the directory is read again, for new channels, members and certificates.
const ROUNDS_PER_SESSION: usize = 6;

struct Exporter {
    metrics: AvailabilityMetrics,
    msp_id: String,
    /// This peer's name in the network directory.
    node: String,
    own_peer: OwnPeer,
    observers: BTreeMap<String, Observer>,
    turns: Turns,
    /// The peers that the last round did not ask.
    skipped: BTreeSet<String>,
    exported: BTreeSet<String>,
    unavailable: BTreeSet<String>,
}

/// Must be called on the peer's runtime. A peer outside a network directory has no key to ask the others with, and exports nothing.
pub(crate) fn start(
    config_file: &Path,
    config: &NodeConfig,
    peer: &Arc<Peer>,
    registry: &Registry,
) {
    let Some(dir) = directory_of(config_file) else { return };
    let mut exporter = Exporter {
        metrics: AvailabilityMetrics::new(registry),
        msp_id: config.msp_id.clone(),
        node: config.name.clone(),
        own_peer: OwnPeer {
            peer: Arc::downgrade(peer),
            runtime: tokio::runtime::Handle::current(),
        },
        observers: BTreeMap::new(),
        turns: Turns::default(),
        skipped: BTreeSet::new(),
        exported: BTreeSet::new(),
        unavailable: BTreeSet::new(),
    };
    spawn("verdict", move || {
        loop {
            std::thread::sleep(PAUSE);
            let judged = in_session(dir.root(), async |session| exporter.rounds(session).await);
            if let Err(failure) = judged {
                tracing::warn!(code = failure.code(), "cannot judge whether records are available");
                exporter.export_ignorance();
            }
        }
    });
}

impl Exporter {
    /// Ends early when a node does not serve, because the connection to it may be dead.
    async fn rounds(&mut self, session: &Session) {
        let own = session.file().name_of(&self.msp_id).ok();
        // Without these keys no node is found to serve either, which decides the verdict.
        let reader = session.file().reader(own.unwrap_or_default());
        let gateway = reader.and_then(|user| session.gateway(user, Some(&self.node))).ok();
        for round in 1..=ROUNDS_PER_SESSION {
            let mut verdicts = self.judge(session, gateway.as_ref(), own).await;
            if verdicts.iter().any(|it| !it.available && !self.unavailable.contains(&it.channel)) {
                tokio::time::sleep(ELECTION).await;
                verdicts = self.judge(session, gateway.as_ref(), own).await;
            }
            self.export(&verdicts);
            if round == 1 {
                self.export_clock(clock::offset_seconds(session, own, &self.skipped).await);
            }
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

    /// The availability of each channel that the organisation `own` uses and has a node on.
    async fn judge(
        &mut self,
        session: &Session,
        gateway: Option<&Gateway>,
        own: Option<&str>,
    ) -> Vec<Availability> {
        let mut channels = self.survey(session, own).await;
        channels.retain(|it| {
            it.is_used_by(own) && it.nodes.iter().any(|it| Some(it.organisation.as_str()) == own)
        });
        self.observe(&channels, gateway, own).await;
        for channel in &mut channels {
            let failure = self.observers[&channel.name].failure(&self.own_peer);
            if let Some(failed) = failure {
                channel.note_failed_probe(&self.node, failed.step);
            }
        }
        channels.iter().map(|channel| channel.judge(own)).collect()
    }

    /// Probes the channels that `own` uses, and the main channels, whose orderers those need.
    async fn survey(&mut self, session: &Session, own: Option<&str>) -> Vec<Channel> {
        let file = session.file();
        let mut entries = probe::judged(file);
        entries.retain(|entry| {
            let is_used = |own: &str| {
                entry.organisations.iter().any(|member| member == own)
                    && probe::hospital(file, entry).is_none_or(|hospital| hospital == own)
            };
            home::or_circle_parent(&entry.name).is_none() || own.is_some_and(is_used)
        });
        self.skipped = self.turns.skipped(&self.distant_peers(file, &entries, own));
        let channels = probe::survey(session, &entries, &self.skipped).await;

        let mut serving = BTreeSet::from_iter(file.peers().map(|peer| peer.name.clone()));
        for node in channels.iter().flat_map(|channel| &channel.nodes) {
            if !node.serves || node.write_obstacle.is_some() {
                serving.remove(&node.name);
            }
        }
        self.turns.note(serving);
        channels
    }

    /// The other members' peers that share with `own` only a main channel without records.
    fn distant_peers(
        &self,
        file: &NetworkFile,
        entries: &[&ChannelEntry],
        own: Option<&str>,
    ) -> BTreeSet<String> {
        let mut near = BTreeSet::from_iter(own);
        for entry in entries {
            let is_main = home::or_circle_parent(&entry.name).is_none();
            if !is_main || !self.own_peer.has_no_records(&entry.name) {
                near.extend(entry.organisations.iter().map(String::as_str));
            }
        }
        let distant = file.peers().filter(|peer| !near.contains(peer.organisation.as_str()));
        distant.map(|peer| peer.name.clone()).collect()
    }

    /// Looks at the results of each channel. A probe would tell nothing new while nodes that it needs are down.
    async fn observe(
        &mut self,
        channels: &[Channel],
        gateway: Option<&Gateway>,
        own: Option<&str>,
    ) {
        let by_name = BTreeMap::from_iter(channels.iter().map(|channel| (&channel.name, channel)));
        self.observers.retain(|name, _| by_name.contains_key(name));
        for &name in by_name.keys() {
            self.observers.entry(name.clone()).or_insert_with(|| Observer::new(name));
        }
        let own_peer = &self.own_peer;
        let node = &self.node;
        let observe = async |(name, observer): (&String, &mut Observer)| {
            let channel = by_name[name];
            if let Some(gateway) = gateway
                && channel.judge(own).opens
                && channel.is_served_by(node)
            {
                observer.observe(own_peer, gateway, channel.users_peers()).await;
            } else {
                observer.excuse();
            }
        };
        let observers = futures::stream::iter(&mut self.observers);
        observers.for_each_concurrent(probe::CHANNELS_AT_ONCE, observe).await;
    }

    fn export(&mut self, verdicts: &[Availability]) {
        let AvailabilityMetrics { available, survives_failure, holders_down, .. } = &self.metrics;
        let channels = BTreeSet::from_iter(verdicts.iter().map(|it| it.channel.clone()));
        for gone in self.exported.difference(&channels) {
            for gauge in [available, survives_failure, holders_down] {
                let _ = gauge.remove_label_values(&[gone]);
            }
            let _ = self.metrics.probes.remove_label_values(&[gone]);
            for step in STEPS {
                let _ = self.metrics.probe_failed.remove_label_values(&[gone, step]);
            }
        }
        self.exported = channels;
        self.unavailable.retain(|channel| self.exported.contains(channel));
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
        self.export_probes();
    }

    fn export_probes(&mut self) {
        for (channel, observer) in &mut self.observers {
            let sent = std::mem::take(&mut observer.uncounted);
            self.metrics.probes.with_label_values(&[channel]).inc_by(sent);
            let failure = observer.failure(&self.own_peer);
            for step in STEPS {
                let gauge = self.metrics.probe_failed.with_label_values(&[channel, step]);
                let failed = failure.filter(|failed| failed.step == step);
                if let Some(failed) = failed.filter(|_| gauge.get() == 0) {
                    tracing::warn!(
                        channel,
                        step,
                        cause = failed.cause,
                        "a probe transaction failed"
                    );
                }
                gauge.set(failed.is_some().into());
            }
        }
    }

    /// The last offset stays while no other host answers, because a clock that is far off fails every TLS handshake.
    fn export_clock(&self, offset_seconds: Option<f64>) {
        if let Some(offset) = offset_seconds {
            self.metrics.clock_offset.with_label_values::<&str>(&[]).set(offset);
        }
    }

    /// A verdict that vanished would resolve its alert. And a directory that the peer cannot read serves no command either.
    fn export_ignorance(&mut self) {
        for channel in &self.exported {
            self.metrics.available.with_label_values(&[channel]).set(0);
            self.unavailable.insert(channel.clone());
        }
    }
}
