//! Compares the hospitals' verdicts on health with what their patients can open.

use std::time::{Duration, Instant};

use carecord::error::Outcome;
use futures::future::join_all;

use super::cluster::{A, B, Cluster};

/// Even if all nodes of its host hang.
const STATUS_MAX: Duration = Duration::from_secs(90);
/// Seconds for which a patient tries in each round.
const PATIENCE_S: u32 = 8;
/// The same before a verdict that says yes counts as wrong. The command's own timeouts are shorter, so a slow machine decides nothing.
const LAST_PATIENCE_S: u32 = 170;

/// One record on each kind of channel, which the load leaves alone.
pub(super) struct Probes(Vec<Probe>);

struct Probe {
    host: &'static str,
    /// The start of its channel's name.
    channel: &'static str,
    open: String,
}

impl Probes {
    pub(super) async fn store(cluster: &Cluster) -> Outcome<Self> {
        let claim = cluster.run(A, "claim probe").await?;
        let mut probes = vec![Probe {
            host: A,
            channel: "care-circle-",
            open: format!("opens_claim {claim} probe"),
        }];
        for (host, channel, patient) in
            [(A, "care", "alice"), (A, "care-home-", "probe-a"), (B, "care-home-", "probe-b")]
        {
            let id = cluster.run(host, &format!("store {patient} words | cut -d ' ' -f 1")).await?;
            probes.push(Probe { host, channel, open: format!("opens {patient} {id} words") });
        }
        Ok(Self(probes))
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    /// The probes on which verdict and patient still differ when the grace period is over.
    pub(super) async fn compare(&self, cluster: &Cluster, grace: Duration) -> Vec<String> {
        join_all([A, B].map(|host| self.compare_at(cluster, host, grace))).await.concat()
    }

    async fn compare_at(&self, cluster: &Cluster, host: &str, grace: Duration) -> Vec<String> {
        let (begun, mut left) =
            (Instant::now(), Vec::from_iter(self.0.iter().filter(|it| it.host == host)));
        loop {
            let is_last = begun.elapsed() > grace;
            let opening = left.iter().map(|probe| probe.opens(cluster, PATIENCE_S));
            let asked = Instant::now();
            let (status, opened) = tokio::join!(cluster.status(host), join_all(opening));
            if asked.elapsed() > STATUS_MAX {
                return vec![format!("at {host}, `network status` gave no verdict in time")];
            }
            if status["verdict"]["unrepairable_records"].as_u64().is_some_and(|it| it > 0) {
                return vec![format!("at {host}, the verdict reports a lost record")];
            }
            let channels = status["verdict"]["channels"].as_array().cloned().unwrap_or_default();
            let is_available = |probe: &Probe| {
                let is_its = |name: &str| {
                    name == probe.channel
                        || probe.channel.ends_with('-') && name.starts_with(probe.channel)
                };
                channels
                    .iter()
                    .any(|it| it["channel"].as_str().is_some_and(is_its) && it["opens"] == true)
            };
            let differing = Vec::from_iter(
                left.iter()
                    .copied()
                    .zip(opened)
                    .filter(|(probe, opens)| is_available(probe) != *opens),
            );
            if differing.is_empty() || is_last {
                return wrong_verdicts(cluster, differing).await;
            }
            left = differing.into_iter().map(|it| it.0).collect();
        }
    }
}

impl Probe {
    async fn opens(&self, cluster: &Cluster, patience_s: u32) -> bool {
        cluster.run(self.host, &format!("PATIENCE={patience_s} {}", self.open)).await.is_ok()
    }
}

/// `differing` has each probe whose verdict says the opposite of whether it opened in time.
async fn wrong_verdicts(cluster: &Cluster, differing: Vec<(&Probe, bool)>) -> Vec<String> {
    let mut wrong = Vec::new();
    for (probe, opens) in differing {
        let was_only_slow = !opens && probe.opens(cluster, LAST_PATIENCE_S).await;
        if !was_only_slow {
            let Probe { host, channel, .. } = probe;
            wrong.push(format!(
                "at {host}, the verdict on {channel} is {}, but opening says {opens}",
                !opens
            ));
        }
    }
    wrong
}
