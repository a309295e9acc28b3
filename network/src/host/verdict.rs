//! One verdict on health, for `network status`, the metrics, the portal's operator page and the check before a restart.
//!
//! ```text
//! probe: who serves each channel ───────────┬─► availability: does it work, and by what margin? ─┐
//! results: do transactions commit here? ────┘                                                    │
//! the own nodes' metrics: short records, damage ─────────────────────────────────────────────────┼─► Verdict
//! the host directory: backups ───────────────────────────────────────────────────────────────────┘
//! ```

mod abandoned;
mod availability;
mod clock;
mod probe;
mod results;
mod schedule;
mod turns;
pub(crate) mod watch;

use carecord_proto::carecord::vault::Shortage;
use serde::Serialize;

use crate::clock::moment;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::backup::status::BackupStatus;
use crate::host::backup::unfinished;
use crate::host::{bringup, catch_up};
use crate::output::table;
use crate::session::Session;
use crate::state::{NetworkDir, NetworkFile, NodeEntry};
pub(crate) use abandoned::{is_abandoned, is_abandoned_at, maintained_channels};
use availability::{Availability, Channel};

/// The state of a network directory's records.
#[derive(Serialize)]
pub(crate) struct Verdict {
    /// The channels on which the directory's organisation has records of its own.
    channels: Vec<Availability>,
    /// Records with too few copies or key shares, at any holder. `None` until every vault here has answered and finished comparing.
    short_records: Option<u64>,
    /// Those among them that no vault can complete. An acknowledged loss is in neither count.
    unrepairable_records: u64,
    /// Block logs, databases and encrypted records with damage that is not repaired.
    damaged_files: u64,
    /// The nodes that have those files.
    damaged_nodes: Vec<String>,
    /// Only for a host with nodes.
    backup: Option<BackupStatus>,
}

impl Verdict {
    pub(crate) async fn of(session: &Session) -> Self {
        let file = session.file();
        let own = own_organisation(file);
        let mut channels = probe::channels(session).await;
        channels.retain(|it| it.is_used_by(own));
        let metrics = Vec::from_iter(file.nodes.iter().map(|it| (it, metrics_of(it))));
        note_failed_probes(&mut channels, &metrics);
        // Several holders can count the same record, so each channel contributes its highest count.
        let elsewhere = |count: fn(&Shortage) -> u64| {
            let highest = channels.iter().filter_map(|it| it.shortages.iter().map(count).max());
            highest.fold(0, u64::saturating_add)
        };
        let short = metrics.iter().filter(|(node, _)| node.role == "peer").map(|(_, text)| {
            let is_counted = gauge(text, "carecord_vault_unchecked_channels")? == 0;
            is_counted.then_some(
                gauge(text, "carecord_vault_short_records")?
                    .max(gauge(text, "carecord_vault_short_contents")?),
            )
        });
        let short = short.collect::<Option<Vec<_>>>().and_then(|it| it.into_iter().max());
        let damaged = |text: &str| -> u64 {
            let names = ["carecord_damaged_logs", "carecord_vault_damaged_contents"];
            names.iter().filter_map(|it| gauge(text, it)).sum()
        };
        let damaged_nodes = metrics.iter().filter(|(_, text)| damaged(text) > 0);
        Self {
            channels: channels.iter().map(|it| it.judge_for_all(own)).collect(),
            short_records: short.map(|here| here.max(elsewhere(|it| it.short_records))),
            unrepairable_records: metrics
                .iter()
                .filter_map(|(_, text)| gauge(text, "carecord_vault_unrepairable_records"))
                .fold(elsewhere(|it| it.unrepairable_records), u64::max),
            damaged_files: metrics.iter().map(|(_, text)| damaged(text)).sum(),
            damaged_nodes: damaged_nodes.map(|(node, _)| node.name.clone()).collect(),
            backup: (file.is_host() && !metrics.is_empty())
                .then(|| BackupStatus::of(session.dir())),
        }
    }

    /// What makes `network status` fail. Short records do not, because every restart has some for a moment.
    pub(crate) fn problems(&self) -> Vec<String> {
        let unavailable = self.channels.iter().filter_map(|it| {
            Some(format!("records on {} cannot be used: {}", it.channel, it.cause.as_ref()?))
        });
        let damaged = (self.damaged_files > 0).then(|| {
            let (count, nodes) = (self.damaged_files, self.damaged_nodes.join(", "));
            format!("damaged files that are not repaired: {count}, at {nodes}")
        });
        let lost = (self.unrepairable_records > 0).then(|| {
            let count = self.unrepairable_records;
            format!("records that no vault can complete: {count}. See `carecord vault lost`, and `carecord explain CarecordDataDamaged`")
        });
        let overdue = self.backup.as_ref().and_then(|it| match it.lacks_key {
            true => Some(
                "a key has changed since the last backup. Without a schedule, take one now"
                    .to_owned(),
            ),
            false => (it.overdue && it.every.is_some())
                .then(|| "the scheduled backup is overdue".to_owned()),
        });
        unavailable.chain(damaged).chain(lost).chain(overdue).collect()
    }

    pub(crate) fn text(&self) -> String {
        let is_short = self.short_records > Some(0);
        let yes = if is_short { "yes*" } else { "yes" };
        let yes_no = |it| if it { yes } else { "NO" }.to_owned();
        let row = |it: &Availability| {
            let down = if it.down.is_empty() { "-".to_owned() } else { it.down.join(", ") };
            [
                it.channel.clone(),
                yes_no(it.available),
                yes_no(it.survives_failure).to_lowercase(),
                down,
            ]
        };
        let mut lines = Vec::new();
        if !self.channels.is_empty() {
            lines.push(table(
                ["RECORDS ON", "STORE AND OPEN", "AFTER ONE MORE FAILURE", "NOT SERVING"],
                self.channels.iter().map(row),
            ));
            let short =
                self.short_records.map_or_else(|| "not known".to_owned(), |it| it.to_string());
            lines.push(format!("records with too few copies or key shares: {short}"));
            if is_short {
                lines.push("* except for these records, which may not open".to_owned());
            }
        }
        lines.push(format!("damaged files: {}", self.damaged_files));
        lines.extend(self.backup.as_ref().map(
            |BackupStatus { last_unix_s, every, discounted, .. }| {
                let schedule = every.as_ref().map_or_else(
                    || "none is scheduled, see `carecord backup schedule --help`".to_owned(),
                    |it| format!("every {it}"),
                );
                format!(
                    "last backup: {}; {schedule}",
                    last_unix_s.map_or_else(|| discounted.unwrap_or("never").to_owned(), moment)
                )
            },
        ));
        lines.join("\n")
    }
}

/// Fails if records work now, but another node of its kind does not serve, and they would stop for everybody without `node`.
pub(crate) async fn refuse_last_needed(session: &Session, node: &NodeEntry) -> Outcome<()> {
    for channel in probe::channels(session).await {
        let (now, after) =
            (channel.judge(None), channel.without(|it| it.name == node.name).judge(None));
        let is_other_down = match node.role == "orderer" {
            true => channel.nodes.iter().any(|it| it.is_orderer && !it.serves),
            false => now.holders_down > 0,
        };
        if now.opens && is_other_down && !after.opens {
            let cause = format!(
                "records on {} would stop opening. Already not serving: {}",
                now.channel,
                now.down.join(", ")
            );
            return Err(Failure::new(Code::Unhealthy, cause)
                .at(&node.name)
                .hint("wait until it is back, or add --force"));
        }
    }
    Ok(())
}

/// Ends a restore. Fails until every vault here has compared its channels, and has recovered all that the other holders can supply.
pub(crate) fn finish_restore(dir: &NetworkDir, file: &NetworkFile) -> Outcome<()> {
    for text in file.nodes_of("peer").map(metrics_of) {
        let count = |name: &str| gauge(&text, &format!("carecord_vault_{name}"));
        let cause = if catch_up::is_pending(file) || count("unchecked_channels") != Some(0) {
            "the vault has not compared its records with the other holders yet"
        } else if count("short_records") > count("unrepairable_records") {
            "some records still have too few copies or key shares"
        } else {
            continue;
        };
        return Err(Failure::new(Code::Waiting, cause));
    }
    unfinished::clear(dir)
}

/// Whether a vault here has a record that no vault can complete.
pub(crate) fn has_lost_records(file: &NetworkFile) -> bool {
    let mut metrics = file.nodes_of("peer").map(metrics_of);
    metrics.any(|text| gauge(&text, "carecord_vault_unrepairable_records") > Some(0))
}

/// Only a peer sees its own results, so it reports them in its metrics.
fn note_failed_probes(channels: &mut [Channel], metrics: &[(&NodeEntry, String)]) {
    for channel in channels {
        for step in results::STEPS {
            let name = &channel.name;
            let series = format!("carecord_probe_failed{{channel=\"{name}\",step=\"{step}\"}}");
            for (peer, _) in metrics.iter().filter(|(_, text)| gauge(text, &series) == Some(1)) {
                channel.note_failed_probe(&peer.name, step);
            }
        }
    }
}

/// A single directory speaks for all its organisations.
fn own_organisation(file: &NetworkFile) -> Option<&str> {
    file.organisations.first().filter(|_| file.is_host()).map(|it| it.name.as_str())
}

fn metrics_of(node: &NodeEntry) -> String {
    bringup::http_get(node, "/metrics").map(|(_, text)| text).unwrap_or_default()
}

fn gauge(metrics: &str, name: &str) -> Option<u64> {
    metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.parse().ok())
}
