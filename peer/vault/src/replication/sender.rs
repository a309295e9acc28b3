//! Sending rows to the replicas: the journal as it grows, and all rows after a start.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::pin::pin;
use std::sync::Arc;

use carecord_comm::Presence;
use carecord_comm::vault::replication_client::ReplicationClient;
use carecord_proto::carecord::vault::{MergeHeader, ReplicatedRow, SignedRequest};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout, timeout_at};
use tonic::{Code, Status};

use super::link::{Link, State};
use super::rows::{Lane, Table};
use crate::copying::{moment, nonce};
use crate::limits::{BATCH_KEYS, REPLICA_HEARTBEAT, REPLICA_RESCAN, RETRY_PAUSE};
use crate::service::Inner;
use crate::{Error, Neighbour, Store, VaultService};

/// Drives one link. The link is listed for as long as this lives.
struct Sender {
    vault: VaultService,
    link: Arc<Link>,
}

impl VaultService {
    /// Replicates to the organisation's other vaults until the future is dropped. `channels` returns those that the peer has joined.
    pub async fn keep_replicas(&self, channels: impl Fn() -> Vec<String>) {
        // Dropping a set ends its task.
        let mut tasks = BTreeMap::<(String, String), JoinSet<()>>::new();
        loop {
            let mut wanted = Vec::new();
            for channel in channels() {
                let replicas = self.0.replicas_on(&channel).into_iter();
                wanted.extend(replicas.map(|it| (channel.clone(), it.address)));
            }
            tasks.retain(|key, _| wanted.contains(key));
            for key in wanted {
                let task = tasks.entry(key.clone()).or_default();
                if task.is_empty() {
                    task.spawn(Sender::new(self.clone(), key).run());
                }
            }
            sleep(RETRY_PAUSE).await;
        }
    }
}

impl Sender {
    fn new(vault: VaultService, key: (String, String)) -> Self {
        let (channel, address) = key.clone();
        let link = Arc::new(Link { channel, address, state: Default::default() });
        vault.0.links.0.lock().insert(key, Arc::clone(&link));
        Self { vault, link }
    }

    async fn run(self) {
        tokio::join!(
            Box::pin(self.follow(Lane::Keys)),
            Box::pin(self.follow(Lane::Contents)),
            Box::pin(self.scan_when_due()),
        );
    }

    /// Sends one lane of the journal, and heartbeats while it is idle.
    async fn follow(&self, lane: Lane) {
        let journal = &self.vault.0.store.journal;
        let (mut position, mut heartbeat) = (0, Instant::now());
        loop {
            let page = journal.page(position, &self.link.channel, lane);
            if page.has_gap {
                self.link.state.send_modify(|state| state.scans_due += 1);
            }
            let is_behind = self.link.state.borrow().confirmed[lane as usize].is_none();
            if is_behind || !page.keys.is_empty() || Instant::now() >= heartbeat {
                self.deliver(&page.keys).await;
                heartbeat = Instant::now() + REPLICA_HEARTBEAT;
            }
            position = page.end;
            if !is_behind || journal.end() - position < BATCH_KEYS {
                self.link.confirm(lane, Some(position));
            }
            let _ = timeout_at(heartbeat, journal.wait_for(position)).await;
        }
    }

    async fn scan_when_due(&self) {
        let mut state = self.link.state.subscribe();
        loop {
            let is_due = |it: &State| it.scans_due > it.scans_done;
            let _ = timeout(REPLICA_RESCAN, state.wait_for(is_due)).await;
            let due = state.borrow().scans_due;
            match self.scan().await {
                Ok(()) => self.link.state.send_modify(|state| state.scans_done = due),
                Err(status) => {
                    tracing::error!(reason = status.message(), "the scan for a replica failed");
                    sleep(REPLICA_HEARTBEAT).await;
                }
            }
        }
    }

    async fn scan(&self) -> Result<(), Status> {
        for table in Table::ALL {
            let mut after = table.range(&self.link.channel);
            loop {
                let channel = self.link.channel.clone();
                let read = move |inner: &Inner| inner.store.keys_after(table, &channel, &after);
                let keys = self.vault.blocking(read).await?;
                let Some(last) = keys.last() else { break };
                after = last.clone();
                self.deliver(&keys).await;
            }
        }
        Ok(())
    }

    /// Sends the current rows under these keys until the replica has merged them.
    async fn deliver(&self, keys: &[String]) {
        let Link { channel, address, state } = &*self.link;
        let instance = loop {
            let status = match self.send(keys.to_vec()).await {
                Ok(instance) => break instance,
                Err(status) => status,
            };
            self.link.release_writes();
            if state.send_if_modified(|it| !std::mem::replace(&mut it.is_failing, true)) {
                let reason = match status.code() {
                    Code::PermissionDenied => "its channel configuration does not list this peer",
                    _ => status.message(),
                };
                tracing::warn!(channel, address, reason, "a replica of this vault is out of sync");
            }
            sleep(RETRY_PAUSE).await;
        };
        state.send_modify(|state| {
            state.is_failing = false;
            state.scans_due += u64::from(state.instance.replace(instance) != Some(instance));
        });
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
        let (timestamp, nanos) = moment();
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
