//! The life of a channel on this node: consenter or follower, and from one to the other without a restart.
//!
//! Place in the flow: started when a channel is opened, ended when it is removed or the node stops. It holds the log's
//! writable end and the inbox and lends both to one role at a time:
//!
//! | the newest configuration known here | role |
//! |---|---|
//! | names this node's certificate, under an id that it may vote by | consenter ([`Owner`]) |
//! | does not, or the node lost data under that id, or blocks below the join block are missing | follower ([`Follower`]) |
//!
//! A consenter with new data, or with fetched blocks that its Raft log lacks, goes through [`Onboarding`] first.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use carecord_channel::Bundle;
use carecord_consensus::{ChannelCore, ChannelParams, NodeId, Restored};
use futures::FutureExt;
use tokio::sync::mpsc;

use super::follower::{Follower, Mode, refuse};
use super::onboarding::{self, Onboarding, Outcome};
use super::readmission::{self, Granted};
use super::{Input, Owner, Shared, Start, State};
use crate::Error;
use crate::host::Host;
use crate::storage::{self, Appender, Entries};
use crate::writer::Writer;

/// How old what is remembered of the other consenters may be after a crash.
const PINS_INTERVAL: Duration = Duration::from_secs(2);

/// A channel's task.
pub(crate) struct Life {
    pub(crate) host: Arc<Host>,
    pub(crate) shared: Arc<Shared>,
    pub(crate) inputs: mpsc::Receiver<Input>,
}

/// Why a role ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum End {
    /// The channel is removed or the node stops.
    Stopped,
    /// The configuration, or what is known of this node's data, asks for another role.
    Over,
    /// Nobody leads, and others say that this node is none of them: what happened must be fetched.
    Suspects,
    /// It cannot go on.
    Failed,
}

// === impl Life ===

impl Life {
    /// Lives until the channel ends here. `restored` is nothing while the channel's first block is missing.
    pub(crate) async fn run(mut self, mut appender: Appender, mut restored: Option<Restored>) {
        let mut suspects = false;
        let mut onboarding = self.onboarding();
        loop {
            let stored = restored.as_ref().map_or(0, Restored::stored);
            let log_reach = restored.as_ref().map_or(0, Restored::log_reach);
            self.shared.log_reach.store(log_reach, Ordering::Relaxed);
            let own = self.shared.own_id(&self.host).filter(|_| !suspects);
            let (end, returned) = match (self.shared.return_path.take(), own, restored.take()) {
                (Some(granted), None, Some(restored)) => {
                    match self.readmit(granted, appender, restored).await {
                        Ok(appender) => (End::Over, Some(appender)),
                        Err(error) => return self.fail(&error.to_string()).await,
                    }
                }
                (_, Some(own), Some(restored)) if self.shared.is_whole() => {
                    match self.take_part(own, appender, restored, &mut onboarding).await {
                        Ok(ended) => ended,
                        Err(error) => return self.fail(&error.to_string()).await,
                    }
                }
                _ => self.follow(appender, stored, suspects).await,
            };
            match end {
                End::Stopped => return,
                End::Failed => return self.wait_for_end().await,
                End::Over => suspects = false,
                End::Suspects => suspects = true,
            }
            let Some(back) = returned else { return self.wait_for_end().await };
            match storage::reread(back).await {
                Ok((back, again)) => (appender, restored) = (back, again),
                Err(error) => return self.fail(&error.to_string()).await,
            }
        }
    }

    async fn readmit(
        &self,
        granted: Granted,
        mut appender: Appender,
        log: Restored,
    ) -> Result<Appender, Error> {
        let shared = Arc::clone(&self.shared);
        let storing = move || granted.store(&shared, &mut appender, &log).map(|()| appender);
        let failed =
            |error| Error::Disk { what: "log".to_owned(), source: std::io::Error::other(error) };
        tokio::task::spawn_blocking(storing).await.map_err(failed)?
    }

    fn onboarding(&self) -> Onboarding {
        Onboarding::new(Arc::clone(&self.host), Arc::clone(&self.shared))
    }

    /// Runs as a consenter, as soon as that cannot fork the chain.
    async fn take_part(
        &mut self,
        own: NodeId,
        mut appender: Appender,
        restored: Restored,
        onboarding: &mut Onboarding,
    ) -> Result<(End, Option<Appender>), Error> {
        restored.check_fetched()?;
        if self.shared.has_new_data() || restored.log_lacks_blocks() {
            let shared = &self.shared;
            let asking = onboarding::waiting(&shared.name, &"the other orderers are being asked");
            let why = || shared.waits_for.lock().clone().unwrap_or_else(|| asking.clone());
            let outcome = tokio::select! {
                outcome = Box::pin(onboarding.run(own, appender, &restored)) => outcome,
                () = refuse(&mut self.inputs, why) => Outcome::Ended(End::Stopped),
            };
            appender = match outcome {
                Outcome::Start(appender) => appender,
                Outcome::Changed(appender) => return Ok((End::Over, Some(appender))),
                Outcome::Ended(end) => return Ok((end, None)),
            };
            *onboarding = self.onboarding();
            *self.shared.waits_for.lock() = None;
        }
        Box::pin(self.consent(own, appender, restored)).await
    }

    async fn consent(
        &mut self,
        own: NodeId,
        appender: Appender,
        restored: Restored,
    ) -> Result<(End, Option<Appender>), Error> {
        let shared = &self.shared;
        // The core stands at what Raft committed, which can lie below what was fetched.
        let block = shared.log.last_config_block(restored.height() - 1)?;
        let params = ChannelParams::from_bundle(&Bundle::from_block(&block)?)?;
        let mut config = carecord_consensus::Config::new(own, rand::random());
        config.acknowledge = self.host.config.acknowledge;
        let (epoch, floor) = readmission::last(shared, own)?;
        config.vote_floor = floor;
        shared.greeting.set_readmission(epoch, floor.index);
        let first_block = shared.log.header_hash(0)?.ok_or(Error::NoGenesis)?;
        shared.greeting.begin(own, first_block, restored.term(), restored.log_end());
        let proven = is_proven(&restored);
        let entries = Box::new(Entries(Arc::clone(&shared.log)));
        let core = ChannelCore::new(config, params.clone(), restored, entries)?;
        let (reports, reported) = mpsc::unbounded_channel();
        let (fatal, metrics) = (self.host.fatal.clone(), self.host.metrics.clone());
        let writer = Writer::start(&shared.name, appender, reports, fatal, metrics)?;
        tracing::info!(channel = shared.name, own, "consenter");
        if proven {
            shared.show(State::Active { leader: None, is_self: false }, &self.host.metrics);
        }
        let owner = Owner::new(Start {
            core,
            own,
            params,
            host: Arc::clone(&self.host),
            shared: Arc::clone(shared),
            writer: &writer,
            reports: reported,
            inputs: &mut self.inputs,
        })?;
        let flushing = tokio::spawn(flush(Arc::clone(shared), self.host.ticker(PINS_INTERVAL)));
        let end = owner.run().await;
        flushing.abort();
        shared.greeting.end();
        Ok((end, writer.end().await))
    }

    async fn follow(
        &mut self,
        appender: Appender,
        stored: u64,
        once: bool,
    ) -> (End, Option<Appender>) {
        let (host, shared) = (Arc::clone(&self.host), Arc::clone(&self.shared));
        tracing::info!(channel = shared.name, "follower");
        let mode = if once { Mode::Once } else { Mode::Follow };
        let mut follower = Follower::new(host, shared, appender, stored, mode);
        let asking = readmission::ask(&self.host, &self.shared).then(|()| std::future::pending());
        let end = tokio::select! {
            end = follower.run(&mut self.inputs) => end,
            never = asking => never,
        };
        (end, follower.into_appender())
    }

    async fn fail(&mut self, reason: &str) {
        tracing::error!(channel = self.shared.name, reason, "channel halted");
        self.shared.show(State::Failed { reason: reason.to_owned() }, &self.host.metrics);
        self.wait_for_end().await;
    }

    /// Refuses what comes until the channel is removed or the node stops.
    async fn wait_for_end(&mut self) {
        refuse(&mut self.inputs, || "the channel is halted".to_owned()).await;
    }
}

/// Whether this node may call itself a consenter before a leader has taken it for one. Who never voted may be one that lost
/// its data, and the others may be about to refuse it.
pub(super) fn is_proven(restored: &Restored) -> bool {
    restored.term() > 0 || restored.newest_consenter_ids().len() == 1
}

/// Makes durable what is noted of the other consenters, now and then.
async fn flush(shared: Arc<Shared>, mut ticker: tokio::time::Interval) {
    loop {
        ticker.tick().await;
        if !shared.pins.may_have_changed() {
            continue;
        }
        let this = Arc::clone(&shared);
        let flushed = tokio::task::spawn_blocking(move || this.pins.flush()).await;
        if let Ok(Err(error)) = flushed {
            tracing::warn!(channel = shared.name, %error, "pins could not be written");
        }
    }
}
