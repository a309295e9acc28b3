//! Compares the hospitals' verdicts on health with what their patients can open.

use std::time::{Duration, Instant};

use carecord::error::Outcome;
use futures::future::join_all;

use super::cluster::{A, B, Cluster};

/// How long the two may differ after a fault has begun. An election takes some of it, and so does a client's timeout.
const GRACE: Duration = Duration::from_secs(20);
/// Even if all nodes of its host hang.
const STATUS_MAX: Duration = Duration::from_secs(90);
/// Seconds after which a patient gives up.
const PATIENCE_S: u32 = 8;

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
    pub(super) async fn compare(&self, cluster: &Cluster) -> Vec<String> {
        join_all([A, B].map(|host| self.compare_at(cluster, host))).await.concat()
    }

    async fn compare_at(&self, cluster: &Cluster, host: &str) -> Vec<String> {
        let (begun, mut left) =
            (Instant::now(), Vec::from_iter(self.0.iter().filter(|it| it.host == host)));
        loop {
            let is_last = begun.elapsed() > GRACE;
            let opening = left.iter().map(async |it| {
                cluster.run(host, &format!("PATIENCE={PATIENCE_S} {}", it.open)).await.is_ok()
            });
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
                let text = |(probe, opens): &(&Probe, bool)| {
                    format!(
                        "at {host}, the verdict on {} is {}, but opening says {opens}",
                        probe.channel, !opens
                    )
                };
                return differing.iter().map(text).collect();
            }
            left = differing.into_iter().map(|it| it.0).collect();
        }
    }
}
