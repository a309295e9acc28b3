//! Sending rows to the replicas: the journal as it grows, and all rows after a start.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::pin::pin;
use std::sync::Arc;

use carecord_comm::Presence;
use carecord_comm::vault::replication_client::ReplicationClient;
use carecord_proto::carecord::vault::{MergeHeader, ReplicatedRow, SignedRequest};
use tokio::time::Instant;
use tonic::{Code, Status};

use super::link::Link;
use super::rows::{Lane, Table};
use crate::copying::nonce;
use crate::limits::{BATCH_KEYS, REPLICA_HEARTBEAT, REPLICA_RESCAN, RETRY_PAUSE};
use crate::scheduler::{Job, Next, Scheduled, Scheduler};
use crate::service::Inner;
use crate::{Error, Neighbour, Store, VaultService};

/// Keeps three jobs running for each channel and each other vault of the organisation: one for each lane, and one for scans.
pub(crate) struct Replicas {
    vault: VaultService,
    scheduler: Scheduler,
    /// By channel and address.
    jobs: BTreeMap<(String, String), [Scheduled; 3]>,
}

/// Sends rows over one link. The link is listed for as long as this lives.
struct Sender {
    vault: VaultService,
    link: Arc<Link>,
}

/// Sends one lane of the journal, and heartbeats while it is idle.
struct Follower {
    sender: Arc<Sender>,
    lane: Lane,
    position: usize,
    heartbeat: Instant,
}

/// Offers all rows, a page at a time.
struct Scanner {
    sender: Arc<Sender>,
    scan: Option<Scan>,
}

struct Scan {
    /// The reasons for a scan that there were when this one began.
    covers: u64,
    /// The index in [`Table::ALL`].
    table: usize,
    /// The last key of that table that the replica has merged.
    after: Option<String>,
}

impl Replicas {
    pub(crate) fn new(vault: VaultService, scheduler: Scheduler) -> Self {
        Self { vault, scheduler, jobs: BTreeMap::new() }
    }

    fn start_link(&self, (channel, address): (String, String)) -> [Scheduled; 3] {
        let link = Arc::new(Link::new(channel.clone(), address.clone()));
        self.vault.0.links.0.lock().insert((channel, address), Arc::clone(&link));
        let sender = Arc::new(Sender { vault: self.vault.clone(), link });
        let follow = |lane| {
            let sender = Arc::clone(&sender);
            let job = Follower { sender, lane, position: 0, heartbeat: Instant::now() };
            self.scheduler.add_with_alarm(job, Next::NOW, &self.vault.0.store.journal.subscribe())
        };
        let scanner = Scanner { sender: Arc::clone(&sender), scan: None };
        let first_scan = Next::routine(REPLICA_RESCAN);
        [
            follow(Lane::Keys),
            follow(Lane::Contents),
            self.scheduler.add_with_alarm(scanner, first_scan, &sender.link.scan_alarm),
        ]
    }
}

impl Job for Replicas {
    async fn step(&mut self) -> Next {
        let mut earlier = std::mem::take(&mut self.jobs);
        for channel in self.vault.0.ledger.channels() {
            for replica in self.vault.0.replicas_on(&channel) {
                let key = (channel.clone(), replica.address);
                if !self.jobs.contains_key(&key) {
                    let jobs = earlier.remove(&key).unwrap_or_else(|| self.start_link(key.clone()));
                    self.jobs.insert(key, jobs);
                }
            }
        }
        Next::routine(RETRY_PAUSE)
    }
}

impl Job for Follower {
    async fn step(&mut self) -> Next {
        let Sender { vault, link } = &*self.sender;
        let journal = &vault.0.store.journal;
        let page = journal.page(self.position, &link.channel, self.lane);
        let is_behind = link.state.lock().confirmed[self.lane as usize].is_none();
        if is_behind || !page.keys.is_empty() || Instant::now() >= self.heartbeat {
            if !self.sender.deliver(page.keys).await {
                return Next::NOW.after_rest(RETRY_PAUSE);
            }
            self.heartbeat = Instant::now() + REPLICA_HEARTBEAT;
        }
        if page.has_gap {
            link.request_scan();
        }
        self.position = page.end;
        let left = journal.end() - self.position;
        if !is_behind || left < BATCH_KEYS {
            link.confirm(self.lane, Some(self.position));
        }
        if left > 0 { Next::NOW } else { Next::routine(self.heartbeat - Instant::now()) }
    }
}

impl Job for Scanner {
    async fn step(&mut self) -> Next {
        let Sender { vault, link } = &*self.sender;
        let covers = link.state.lock().scans_due;
        let scan = self.scan.get_or_insert(Scan { covers, table: 0, after: None });
        let Some(&table) = Table::ALL.get(scan.table) else {
            let mut state = link.state.lock();
            debug_assert!(
                state.scans_done <= scan.covers,
                "scans end in the order of their reasons"
            );
            state.scans_done = scan.covers;
            self.scan = None;
            let is_due_again = state.scans_due > state.scans_done;
            return if is_due_again { Next::NOW } else { Next::routine(REPLICA_RESCAN) };
        };
        let channel = link.channel.clone();
        let after = scan.after.clone().unwrap_or_else(|| table.range(&channel));
        let read = vault.blocking(move |inner| inner.store.keys_after(table, &channel, &after));
        let keys = match read.await {
            Ok(keys) => keys,
            Err(status) => {
                tracing::error!(reason = status.message(), "the scan for a replica failed");
                return Next::NOW.after_rest(REPLICA_HEARTBEAT);
            }
        };
        let last = keys.last().cloned();
        if last.is_none() {
            scan.table += 1;
        } else if !self.sender.deliver(keys).await {
            return Next::NOW.after_rest(RETRY_PAUSE);
        }
        scan.after = last;
        Next::NOW
    }
}

impl Sender {
    /// Sends the current rows under these keys. Returns whether the replica has merged them.
    async fn deliver(&self, keys: Vec<String>) -> bool {
        let Link { channel, address, state, .. } = &*self.link;
        let sent = self.send(keys).await;
        let was_failing = std::mem::replace(&mut state.lock().is_failing, sent.is_err());
        match &sent {
            Ok(instance) => {
                let earlier = state.lock().instance.replace(*instance);
                if earlier != Some(*instance) {
                    self.link.request_scan();
                }
            }
            Err(status) => {
                self.link.release_writes();
                let reason = match status.code() {
                    Code::PermissionDenied => "its channel configuration does not list this peer",
                    _ => status.message(),
                };
                if !was_failing {
                    tracing::warn!(
                        channel,
                        address,
                        reason,
                        "a replica of this vault is out of sync"
                    );
                }
            }
        }
        sent.is_ok()
    }

    /// One attempt. Returns the replica's instance.
    async fn send(&self, keys: Vec<String>) -> Result<u64, Status> {
        let channel = self.link.channel.clone();
        // Looked up each time: the peer replaces its connections when its certificate changes.
        let replicas = self.vault.0.replicas_on(&channel);
        let replica = replicas.into_iter().find(|it| it.address == self.link.address);
        let replica = replica.ok_or_else(|| Status::unavailable("it was removed"))?;
        let presence = Presence::new(replica.connection.clone());
        let mut client = ReplicationClient::new(replica.connection.clone());
        let signed = self.vault.blocking(move |inner| inner.signed_rows(&replica, channel, keys));
        let mut merged = pin!(client.merge(signed.await?));
        let answer = tokio::select! {
            biased;
            answer = &mut merged => answer,
            () = presence.silence() => {
                self.link.release_writes();
                merged.await
            }
        };
        Ok(answer?.into_inner().instance)
    }
}

impl Drop for Sender {
    fn drop(&mut self) {
        self.link.release_writes();
        self.vault.0.links.0.lock().retain(|_, link| !Arc::ptr_eq(link, &self.link));
    }
}

impl Inner {
    fn signed_rows(
        &self,
        to: &Neighbour,
        channel_id: String,
        keys: Vec<String>,
    ) -> Result<SignedRequest, Error> {
        self.store.note_replica(to)?;
        let rows = self.store.rows_to_replicate(keys)?;
        let (timestamp, nanos) = self.store.moment();
        self.sign(&MergeHeader {
            height: self.ledger.height(&channel_id),
            channel_id,
            identity: self.ledger.signer().serialized(),
            rows,
            timestamp,
            sender: self.name.clone(),
            vault: to.name(),
            nonce: nonce()?,
            nanos,
            call: "Merge".to_owned(),
        })
    }
}

impl Store {
    /// The current rows under these keys.
    ///
    /// An upload writes its row before it moves its file into place, and holds the write lock for both. This waits for that
    /// lock. Otherwise the replica could ask for the file too early, take it for lost, and confirm the row without it.
    pub(crate) fn rows_to_replicate(&self, keys: Vec<String>) -> Result<Vec<ReplicatedRow>, Error> {
        let _writing = self.writing();
        let mut rows = Vec::with_capacity(keys.len());
        for key in keys {
            let value = self.db.get(&key)?;
            rows.extend(value.map(|value| ReplicatedRow { key, value: value.into() }));
        }
        Ok(rows)
    }

    /// Up to a batch of a channel's keys in a table, after the key `after`.
    fn keys_after(&self, table: Table, channel: &str, after: &str) -> Result<Vec<String>, Error> {
        let mut keys = Vec::new();
        self.each_from(&table.range(channel), after, &mut |key, _| {
            if key != after && Table::of(key) == Some((table, channel)) {
                keys.push(key.to_owned());
            }
            let is_full = keys.len() >= BATCH_KEYS;
            Ok(if is_full { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        Ok(keys)
    }
}
