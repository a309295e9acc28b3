//! `carecord sync` as a service, with metrics and a health check.

use std::net::SocketAddr;
use std::sync::Arc;

use carecord_monitoring::Registry;
use carecord_monitoring::metrics::{FeedMetrics, SyncMetrics};
use carecord_monitoring::operations::Probe;
use carecord_systems::{FeedFigures, SyncObserver, SyncRound};
use clap::Args;
use futures::FutureExt;
use parking_lot::Mutex;

use crate::base::process::Process;
use crate::base::supervisor;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::consortium::services::Service;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::UserEntry;

#[derive(Debug, Args)]
pub(super) struct SyncService {
    #[command(flatten)]
    pub(super) sync: carecord_systems::Sync,
    /// Address for /healthz and /metrics, over plain HTTP. Default: a local port, which later runs reuse.
    #[arg(long, value_name = "IP:PORT", conflicts_with = "once")]
    operations: Option<SocketAddr>,
}

struct Monitor {
    address: Option<SocketAddr>,
    registry: Registry,
    metrics: SyncMetrics,
    feed: FeedMetrics,
    health: Arc<Mutex<Result<(), String>>>,
    output: Output,
}

impl SyncService {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        crate::base::launch::begin();
        let registry = Registry::new();
        let monitor = Monitor {
            address: self.operations,
            metrics: SyncMetrics::new(&registry),
            feed: FeedMetrics::new(&registry),
            registry,
            health: Arc::new(Mutex::new(Ok(()))),
            output,
        };
        self.sync.run_observed(output, &monitor).await
    }
}

impl Monitor {
    fn note_feed(&self, figures: &FeedFigures) {
        self.feed.silent.set(figures.is_silent.into());
        let FeedFigures { stored, repeated, unassigned, refused, .. } = *figures;
        for (outcome, total) in
            FeedMetrics::OUTCOMES.into_iter().zip([stored, repeated, unassigned, refused])
        {
            let counter = self.feed.messages.with_label_values(&[outcome]);
            counter.inc_by(total.saturating_sub(counter.get()));
        }
    }

    fn serve(&self, service: &Service) -> Outcome<()> {
        if Process::of_file(&service.pid_file())
            .is_some_and(|it| Some(it) != Process::running(std::process::id()))
        {
            let cause = "another synchronisation with this name is running";
            return Err(Failure::new(Code::SyncTaken, cause).at(&service.name));
        }
        let health = Arc::clone(&self.health);
        let probe: Probe = Arc::new(move || std::future::ready(health.lock().clone()).boxed());
        let serving = service.operations(self.address, &self.registry, probe)?;
        // A round can block its thread for a long time while it parses an export.
        std::thread::spawn(move || super::in_runtime(serving.map(Ok)));
        supervisor::record(&service.pid_file());
        Ok(())
    }
}

impl SyncObserver for Monitor {
    fn started(&self, session: &Session, user: &UserEntry, name: &str) -> Outcome<()> {
        self.metrics.round_start.set(now_unix_s());
        crate::consortium::services::expiry::report(&self.registry, vec![user.clone()], None);
        match self.serve(&Service::sync(session.dir(), &user.organisation, name)) {
            // With --journal, the network directory may be read-only.
            Err(failure) if self.address.is_none() => {
                self.output
                    .note(&format!("running without monitoring: {}", failure.placed_cause()));
            }
            served => served?,
        }
        supervisor::notify_ready();
        Ok(())
    }

    fn round_ended(&self, round: Result<SyncRound, &Failure>, pause_s: u64) {
        let (metrics, now) = (&self.metrics, now_unix_s());
        metrics.round_start.set(now.saturating_add_unsigned(pause_s));
        metrics.rounds.with_label_values(&[round.map_or("failed", |_| "completed")]).inc();
        if let Ok(round) = round {
            metrics.last_success.set(now);
            metrics.records.inc_by(round.records as u64);
            metrics.waiting_patients.set(round.waiting_patients as i64);
            round.feed.inspect(|figures| self.note_feed(figures));
        }
        *self.health.lock() = match round {
            Ok(round) if round.is_source_faulty => Err("part of the source is unreadable".into()),
            Ok(round) if round.feed.is_some_and(|feed| feed.is_silent) => {
                Err("the feed is silent".into())
            }
            Ok(_) => Ok(()),
            // Only the code: a cause can quote a request that names a patient.
            Err(failure) => Err(format!("the last round failed with {}", failure.code())),
        };
    }
}
