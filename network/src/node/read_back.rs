//! A node reads its block logs and its databases' logs back at a limited rate. On a host it also repairs the block logs (decision 85).

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use carecord_blocks::record_log::{self, Damage, ReadBack};
use carecord_monitoring::Registry;
use carecord_monitoring::metrics::LogDamageMetrics;
use parking_lot::Mutex;

use super::{log_repair, run};
use crate::base::background::{host_of, spawn};
use crate::base::node_config::Kind;
use crate::base::node_config::NodeConfig;
use crate::base::node_data;
use crate::clock::now_unix_s;
use crate::state::{NetworkDir, NodeEntry};

/// A node reads at most this many bytes after each pause, which is 145 GB a day.
const BYTES_PER_STEP: u64 = 16 << 20;
const PAUSE: Duration = Duration::from_secs(10);
/// Opening a log counts as this many bytes.
const BYTES_PER_LOG: u64 = 256 << 10;
/// A repair that has failed is repeated after this many steps.
const STEPS_PER_RETRY: u64 = 3;
/// After a check of its databases, a node rests this many times as long as the check took.
const DATABASES_REST: u32 = 200;

/// The channels that the peer has failed to open, until their logs have been searched for the cause.
static FAILED_TO_OPEN: Mutex<Vec<String>> = Mutex::new(Vec::new());

/// Has the logs of these channels read first. If one is damaged, the node restarts after its repair.
pub(super) fn note_unopened(channels: Vec<String>) {
    *FAILED_TO_OPEN.lock() = channels;
}

/// The logs of one node.
pub(super) struct Logs {
    kind: Kind,
    node: NodeEntry,
    host: Option<NetworkDir>,
    metrics: LogDamageMetrics,
    /// The position of each channel's known damage.
    damaged: BTreeMap<String, u64>,
    /// The databases that the node has created, and whether each is damaged.
    databases: BTreeMap<PathBuf, bool>,
    /// Channels whose damage has kept the node from opening them.
    unopened: BTreeSet<String>,
    /// The channel and the position at which the next step begins.
    cursor: (String, u64),
}

impl Logs {
    /// Repairs what would keep the node from opening its logs. Then reads them back in a thread, for as long as the node runs.
    pub(super) fn watch(kind: Kind, config: &NodeConfig, config_file: &Path, registry: &Registry) {
        let role = if kind == Kind::Peer { "peer" } else { "orderer" };
        let mut logs = Self {
            kind,
            node: NodeEntry {
                role: role.to_owned(),
                data_dir: config.data_dir.clone(),
                ..NodeEntry::default()
            },
            host: host_of(config_file),
            metrics: LogDamageMetrics::new(registry),
            damaged: BTreeMap::new(),
            databases: BTreeMap::new(),
            unopened: BTreeSet::new(),
            cursor: (String::new(), 0),
        };
        if logs.host.is_some() {
            logs.before_start();
        }
        let (config, mut databases_due) = (config.clone(), Instant::now());
        spawn("read-back", move || {
            for step in (1..=STEPS_PER_RETRY).cycle() {
                std::thread::sleep(PAUSE);
                logs.step(step == STEPS_PER_RETRY);
                let begun = Instant::now();
                if begun >= databases_due {
                    logs.check_databases(&config);
                    databases_due = begun + begun.elapsed() * DATABASES_REST;
                }
                logs.export();
            }
        });
    }

    /// A node serves from memory what a damaged log has lost, so nothing else shows the damage before its next start.
    fn check_databases(&mut self, config: &NodeConfig) {
        let known = std::mem::take(&mut self.databases);
        for database in node_data::databases(config) {
            let exists = || node_data::is_database(&database);
            let damage = || match exists() {
                true => carecord_database::check(&database).err().filter(|it| it.is_damage()),
                false => Some(carecord_database::Error::LogMissing(database.clone())),
            };
            if !known.contains_key(&database) && !exists() {
                continue;
            }
            // The node may be replacing a log at this moment, so damage must show twice.
            let error = damage().and_then(|_| damage());
            if let Some(error) = error.as_ref().filter(|_| known.get(&database) != Some(&true)) {
                tracing::error!(%error, "a database is damaged; see docs/operate/recovery.md");
                self.metrics.last_found.set(now_unix_s());
            }
            self.databases.insert(database, error.is_some());
        }
    }

    fn export(&self) {
        let count = self.damaged.len() + self.databases.values().filter(|it| **it).count();
        self.metrics.damaged.set(i64::try_from(count).unwrap_or(i64::MAX));
    }

    fn before_start(&mut self) {
        for (channel, log) in self.all() {
            if node_data::check_log(&self.node, &log).is_err() {
                self.read(&channel, &log, (0, u64::MAX), false);
            }
        }
        self.unopened.extend(self.damaged.keys().cloned());
    }

    /// The check before the start covers only the end of a log, and the replay of a crashed peer's state can read more.
    fn search_unopened(&mut self, all: &BTreeMap<String, PathBuf>) {
        let failed = std::mem::take(&mut *FAILED_TO_OPEN.lock());
        for (channel, log) in all.iter().filter(|(channel, _)| failed.contains(channel)) {
            if let Ok(ReadBack::Damaged(damage)) = record_log::read_back(log, 0, u64::MAX) {
                self.note(channel, damage.position(), &damage.error);
                self.unopened.extend(self.host.is_some().then(|| channel.clone()));
            }
        }
    }

    fn step(&mut self, retries: bool) {
        let (all, mut left) = (self.all(), BYTES_PER_STEP);
        self.search_unopened(&all);
        self.damaged.retain(|channel, _| all.contains_key(channel));
        for (channel, position) in self.damaged.clone().into_iter().filter(|_| retries) {
            self.read(&channel, &all[&channel], (position, BYTES_PER_STEP), true);
        }
        let (first, position) = std::mem::take(&mut self.cursor);
        for (channel, log) in all.range(first.clone()..) {
            if self.damaged.contains_key(channel) {
                continue;
            }
            let from = if *channel == first { position } else { 0 };
            let (bytes, next) = self.read(channel, log, (from, left), true);
            left = left.saturating_sub(bytes.max(BYTES_PER_LOG));
            if let Some(next) = next {
                self.cursor = (channel.clone(), next);
                break;
            }
        }
        if self.unopened.iter().any(|it| !self.damaged.contains_key(it)) {
            run::restart();
        }
    }

    /// Returns the bytes read, and where to continue unless the log has ended.
    fn read(
        &mut self,
        channel: &str,
        log: &Path,
        (mut from, budget): (u64, u64),
        is_open: bool,
    ) -> (u64, Option<u64>) {
        let read = loop {
            match record_log::read_back(log, from, budget) {
                Ok(ReadBack::Intact { bytes, next }) => {
                    self.damaged.remove(channel);
                    break (bytes, next);
                }
                Ok(ReadBack::Damaged(damage)) if self.repair(channel, log, &damage, is_open) => {
                    from = damage.position()
                }
                Ok(ReadBack::Damaged(_)) => break (0, None),
                // The channel was removed meanwhile.
                Err(_) if !log.exists() => {
                    self.damaged.remove(channel);
                    break (0, None);
                }
                Err(error) => {
                    self.note(channel, from, &error);
                    break (0, None);
                }
            }
        };
        self.export();
        read
    }

    /// Returns whether the damage is gone.
    fn repair(&mut self, channel: &str, log: &Path, damage: &Damage, is_open: bool) -> bool {
        self.note(channel, damage.position(), &damage.error);
        let Some(host) = &self.host else { return false };
        let repaired = match (self.kind, is_open) {
            (Kind::Peer, _) => log_repair::mend_blocks(host, channel, damage),
            (_, false) => log_repair::cut_raft_log(host, channel, log, damage),
            (_, true) => match log_repair::prepare_cut(host, channel, log) {
                Ok(()) => {
                    run::restart();
                    return false;
                }
                refused => refused,
            },
        };
        match &repaired {
            Ok(()) => tracing::warn!(channel, "a damaged block log was repaired"),
            Err(failure) => tracing::warn!(
                channel,
                reason = failure.cause(),
                "a damaged block log cannot be repaired now"
            ),
        }
        repaired.is_ok()
    }

    fn note(&mut self, channel: &str, position: u64, error: &carecord_blocks::Error) {
        if self.damaged.insert(channel.to_owned(), position) != Some(position) {
            tracing::error!(channel, %error, "CR-LED-002: a block log is damaged");
            self.metrics.last_found.set(now_unix_s());
        }
    }

    fn all(&self) -> BTreeMap<String, PathBuf> {
        let parent = node_data::channels_dir(&self.node, &self.node.data_dir);
        node_data::block_logs(&self.node, &parent).unwrap_or_default().into_iter().collect()
    }
}
