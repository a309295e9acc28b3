//! What a consenter does before it starts Raft, if its data is new or its Raft log lacks fetched blocks (decision 41).
//!
//! Place in the flow: between the two roles of a [`Life`](super::life::Life). Each round fetches what the sources have, asks
//! the other consenters, and carries out the core's [`decide`]. This file adds what needs a clock.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use carecord_consensus::onboarding::{Decision, Obstacle, decide};
use carecord_consensus::{NodeId, Record, Restored};
use futures::future::join_all;

use super::ahead::SETTLING;
use super::follower::{Follower, Mode, Offer};
use super::life::End;
use super::{Shared, State, restore};
use crate::cluster::{self, Reply};
use crate::host::Host;
use crate::storage::Appender;

/// The first and the longest pause between two rounds.
const PAUSES: (Duration, Duration) = (Duration::from_millis(50), Duration::from_secs(1));
/// How long a source is waited for that cannot be reached and was never seen to have more blocks.
const SOURCE_TIMEOUT: Duration = Duration::from_secs(30);
/// How often an unchanged reason for waiting is logged again.
const REMINDER: Duration = Duration::from_secs(60);

/// The rounds of one channel. They outlast the rereading of the log after blocks were fetched.
pub(super) struct Onboarding {
    host: Arc<Host>,
    shared: Arc<Shared>,
    /// Whether the sources were asked since the last decision.
    swept: bool,
    /// Sources that had more blocks when they last answered.
    longer: BTreeSet<String>,
    /// A source that does not answer, and since when one has not.
    unreachable: Option<(String, Instant)>,
    /// Since when nothing has spoken against adopting the chain, or starting on a restored one.
    clear_since: Option<Instant>,
    logged: Option<(String, Instant)>,
}

/// How the rounds ended.
pub(super) enum Outcome {
    /// Raft may start on the log as it was read.
    Start(Appender),
    /// The log has changed and must be read again.
    Changed(Appender),
    /// The channel cannot go on.
    Ended(End),
}

/// The text that clients and the log get while an orderer with new data does not order.
pub(super) fn waiting(channel: &str, reason: &dyn std::fmt::Display) -> String {
    format!("CR-ORD-002: channel {channel} is not ordered yet, to avoid a fork: {reason}")
}

impl Onboarding {
    pub(super) fn new(host: Arc<Host>, shared: Arc<Shared>) -> Self {
        Self {
            host,
            shared,
            swept: false,
            longer: BTreeSet::new(),
            unreachable: None,
            clear_since: None,
            logged: None,
        }
    }

    /// Runs rounds until Raft may start or the log has changed.
    pub(super) async fn run(
        &mut self,
        own: NodeId,
        mut appender: Appender,
        restored: &Restored,
    ) -> Outcome {
        let mut pause = PAUSES.0;
        loop {
            if !std::mem::replace(&mut self.swept, true) {
                appender = match self.sweep(appender, restored.stored()).await {
                    Outcome::Start(unchanged) => unchanged,
                    other => return other,
                };
            }
            let mut replies = self.ask_consenters(own).await;
            let needs_all = self.shared.folder.is_restored()
                && !replies.is_empty()
                && !restore::has_intact_voter(&replies);
            if needs_all && self.shared.folder.is_resumed() {
                restore::ignore_unreachable(&mut replies);
            }
            let obstacle = restore::obstacle(restored.stored(), &replies).filter(|_| needs_all);
            let others = Vec::from_iter(replies.into_iter().map(|(id, it)| (id, it.answer)));
            let beyond_sources = restored.stored() + u64::from(!self.longer.is_empty());
            let known_height = self.shared.progress().height.max(beyond_sources);
            let decision =
                obstacle.map_or_else(|| decide(restored, known_height, &others), Decision::Wait);
            match decision {
                Decision::Start => {
                    if !needs_all || self.has_settled() {
                        return Outcome::Start(appender);
                    }
                }
                Decision::Adopt(records) => {
                    if self.has_waited() {
                        return self.adopt(appender, records, restored.stored()).await;
                    }
                }
                Decision::Wait(obstacle) => {
                    self.clear_since = None;
                    self.report(self.describe(obstacle));
                }
            }
            let state = State::Following { onboarding: true, connected: false };
            self.shared.show(state, &self.host.metrics);
            tokio::time::sleep(pause).await;
            pause = (pause * 2).min(PAUSES.1);
            self.swept = false;
        }
    }

    /// Fetches what the sources have beyond `stored`. [`Outcome::Start`] means that there was nothing.
    async fn sweep(&mut self, appender: Appender, stored: u64) -> Outcome {
        let (host, shared) = (Arc::clone(&self.host), Arc::clone(&self.shared));
        let mut follower = Follower::new(host, shared, appender, stored, Mode::Sweep);
        match follower.sweep().await {
            Ok(offers) => self.note_offers(offers),
            Err(end) => return Outcome::Ended(end),
        }
        let changed = follower.next() > stored;
        match follower.into_appender() {
            Some(appender) if changed => Outcome::Changed(appender),
            Some(appender) => Outcome::Start(appender),
            None => Outcome::Ended(End::Failed),
        }
    }

    fn note_offers(&mut self, offers: Vec<(String, Offer)>) {
        let since = self.unreachable.take().map_or_else(Instant::now, |(_, since)| since);
        self.longer.retain(|known| offers.iter().any(|(address, _)| address == known));
        for (address, offer) in offers {
            match offer {
                Offer::More => _ = self.longer.insert(address),
                Offer::Nothing => _ = self.longer.remove(&address),
                Offer::Unknown => self.unreachable = Some((address, since)),
            }
        }
    }

    async fn ask_consenters(&self, own: NodeId) -> Vec<(NodeId, Reply)> {
        let members = self.shared.members.load_full();
        let mut asked = Vec::new();
        for member in members.iter().filter(|member| member.id != own) {
            let answer =
                cluster::ask_progress(&self.host.links, &self.shared.name, &member.address);
            asked.push(async move { (member.id, answer.await) });
        }
        join_all(asked).await
    }

    /// Whether running peers with more blocks have had their time to ask for the next one.
    fn has_settled(&mut self) -> bool {
        self.clear_since.get_or_insert_with(Instant::now).elapsed() >= SETTLING
    }

    /// Whether nodes with more blocks have had their time to show up.
    fn has_waited(&mut self) -> bool {
        let has_settled = self.has_settled();
        if let Some((address, since)) = self.unreachable.clone()
            && since.elapsed() < SOURCE_TIMEOUT
        {
            let seconds = SOURCE_TIMEOUT.as_secs();
            self.report(format!(
                "the orderer at {address} may have more blocks and does not answer; it gets {seconds} s"
            ));
            return false;
        }
        has_settled
    }

    async fn adopt(
        &mut self,
        mut appender: Appender,
        records: Vec<Record>,
        height: u64,
    ) -> Outcome {
        let channel = self.shared.name.as_str();
        if let Some((address, _)) = &self.unreachable {
            tracing::warn!(channel, address, "going on without a source that does not answer");
        }
        let written = tokio::task::spawn_blocking(move || {
            appender.append(&records).and_then(|()| appender.sync()).map(|()| appender)
        });
        match written.await {
            Ok(Ok(appender)) => {
                tracing::info!(channel, height, "ordering continues after the fetched chain");
                Outcome::Changed(appender)
            }
            Ok(Err(error)) => {
                let _ = self.host.fatal.send(error);
                Outcome::Ended(End::Failed)
            }
            Err(_) => Outcome::Ended(End::Failed),
        }
    }

    fn describe(&self, obstacle: Obstacle) -> String {
        let members = self.shared.members.load();
        let address = |id| members.get(id).map(|it| it.address.as_str()).unwrap_or_default();
        match obstacle {
            Obstacle::BlocksMissing => match (self.longer.first(), self.shared.node_ahead()) {
                (Some(source), _) => format!("blocks are still to be fetched from {source}"),
                (None, Some(ahead)) => ahead.to_string(),
                (None, None) => "blocks are still to be fetched".to_owned(),
            },
            Obstacle::Unreachable(id) => {
                format!(
                    "the consenter at {} does not answer, and may have more blocks",
                    address(id)
                )
            }
            Obstacle::OtherHeight(id) => {
                format!("the consenter at {} reports a different height", address(id))
            }
            Obstacle::NoMajority => {
                "no majority of the consenters has joined the channel and may vote".to_owned()
            }
        }
    }

    /// Logs why this node waits, and tells its clients.
    fn report(&mut self, reason: String) {
        let text = waiting(&self.shared.name, &reason);
        let is_news = |(known, at): &(String, Instant)| *known != reason || at.elapsed() > REMINDER;
        if self.logged.as_ref().is_none_or(is_news) {
            tracing::warn!(channel = self.shared.name, "{text}");
            self.logged = Some((reason, Instant::now()));
        }
        *self.shared.waits_for.lock() = Some(text);
    }
}
