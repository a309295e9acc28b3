//! What a run costs: CPU time, disk, syncs of every node.

use std::collections::BTreeMap;
use std::fs::Metadata;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::Duration;

use crate::base::process::{Process, own_cpu};
use crate::host::bringup::http_get;
use crate::state::NetworkFile;

/// Metrics that are observed once for each sync: an orderer's log, a peer's block log.
const SYNCS: [&str; 2] =
    ["consensus_etcdraft_data_persist_duration_count", "ledger_blockstorage_commit_time_count"];

/// What peers' vaults have sent each other, by how it went.
const COPIES: &str = "carecord_vault_copies_total";
/// How often is asked whether vaults are still copying, and how many times at most.
const COPIES_PAUSE: Duration = Duration::from_secs(1);
const COPIES_ASKED_MAX: usize = 60;

const DISK_BLOCK: u64 = 512;
const CLIENT: &str = "client";

/// What had been spent at one moment.
#[derive(Debug, Default)]
pub(super) struct Snapshot {
    cpu: BTreeMap<String, Duration>,
    disk_bytes: u64,
    bytes_per_peer: u64,
    fsyncs: BTreeMap<String, u64>,
}

/// What was spent between two moments.
#[derive(Debug, Default)]
pub(super) struct Spent {
    /// CPU seconds by process.
    pub(super) cpu_seconds: BTreeMap<String, f64>,
    /// Growth of all nodes' data.
    pub(super) disk_bytes: u64,
    /// Mean growth of a peer's files. Space that is only reserved does not count.
    pub(super) bytes_per_peer: u64,
    /// Syncs by metric, all nodes together.
    pub(super) fsyncs: BTreeMap<String, u64>,
}

/// Looks at this process alone.
pub(super) fn of_client() -> Snapshot {
    Snapshot { cpu: [(CLIENT.to_owned(), own_cpu())].into(), ..Snapshot::default() }
}

/// Looks at all nodes of the network and at this process.
pub(super) fn snapshot(file: &NetworkFile) -> Snapshot {
    let mut snapshot = of_client();
    for node in &file.nodes {
        if let Some(cpu) = Process::of_file(&node.pid_file).and_then(Process::cpu) {
            snapshot.cpu.insert(node.name.clone(), cpu);
        }
        snapshot.disk_bytes += folder_bytes(&node.data_dir, |it| it.blocks() * DISK_BLOCK);
        if let Ok((200, metrics)) = http_get(node, "/metrics") {
            for (name, count) in values(&metrics, &SYNCS) {
                *snapshot.fsyncs.entry(name).or_default() += count;
            }
        }
    }
    let peers = Vec::from_iter(file.nodes_of("peer").map(|it| stored_bytes(&it.data_dir)));
    snapshot.bytes_per_peer = peers.iter().sum::<u64>() / peers.len().max(1) as u64;
    snapshot
}

/// Waits until the vaults have copied what was stored before: that is not what a run measures.
pub(super) async fn copied(file: &NetworkFile) {
    let copies = || {
        let texts = file.nodes.iter().filter_map(|node| http_get(node, "/metrics").ok());
        texts
            .map(|(_, metrics)| values(&metrics, &[COPIES]).map(|(_, count)| count).sum::<u64>())
            .sum::<u64>()
    };
    let mut before = copies();
    for _ in 0..COPIES_ASKED_MAX {
        tokio::time::sleep(COPIES_PAUSE).await;
        let now = copies();
        if now == before {
            break;
        }
        before = now;
    }
}

// === impl Snapshot ===

impl Snapshot {
    /// What was spent from `self` to `later`.
    pub(super) fn until(&self, later: &Self) -> Spent {
        let cpu = later.cpu.iter().map(|(name, cpu)| {
            let before = self.cpu.get(name).copied().unwrap_or_default();
            (name.clone(), cpu.saturating_sub(before).as_secs_f64())
        });
        let fsyncs = later.fsyncs.iter().map(|(name, count)| {
            (name.clone(), count.saturating_sub(self.fsyncs.get(name).copied().unwrap_or_default()))
        });
        Spent {
            cpu_seconds: cpu.collect(),
            disk_bytes: later.disk_bytes.saturating_sub(self.disk_bytes),
            bytes_per_peer: later.bytes_per_peer.saturating_sub(self.bytes_per_peer),
            fsyncs: fsyncs.collect(),
        }
    }
}

impl Spent {
    /// CPU time without the client's.
    pub(super) fn node_cpu_ms(&self) -> f64 {
        let nodes = self.cpu_seconds.iter().filter(|(name, _)| *name != CLIENT);
        nodes.map(|(_, seconds)| seconds * 1000.0).sum()
    }
}

/// The whole numbers of these series in Prometheus text.
fn values<'a>(metrics: &'a str, names: &'a [&str]) -> impl Iterator<Item = (String, u64)> + 'a {
    metrics.lines().filter(|line| !line.starts_with('#')).filter_map(move |line| {
        let (series, value) = line.rsplit_once(' ')?;
        let name = series.split('{').next()?;
        let value: f64 = value.parse().ok()?;
        names.contains(&name).then(|| (name.to_owned(), value as u64))
    })
}

/// The total length of the files below `folder`.
pub fn stored_bytes(folder: &Path) -> u64 {
    folder_bytes(folder, Metadata::len)
}

fn folder_bytes(folder: &Path, size: fn(&Metadata) -> u64) -> u64 {
    let Ok(entries) = std::fs::read_dir(folder) else { return 0 };
    entries
        .filter_map(Result::ok)
        .map(|entry| match entry.metadata() {
            Ok(metadata) if metadata.is_dir() => folder_bytes(&entry.path(), size),
            Ok(metadata) => size(&metadata),
            Err(_) => 0,
        })
        .sum()
}

#[cfg(test)]
mod tests {
    use super::{SYNCS, values};

    #[test]
    fn syncs_are_counted_by_node_kind() {
        let metrics = "# HELP x y\nledger_blockstorage_commit_time_count{channel=\"care\"} 12\n\
                       ledger_blockstorage_commit_time_sum{channel=\"care\"} 0.5\nother_count 9\n";
        let counts: Vec<_> = values(metrics, &SYNCS).collect();
        assert_eq!(counts, [("ledger_blockstorage_commit_time_count".to_owned(), 12)]);
    }
}
