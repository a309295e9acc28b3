//! Everything that a vault does without a request.

use std::time::Duration;

use crate::VaultService;
use crate::missing::Repairs;
use crate::moves::Releases;
use crate::recovery::agenda::jobs::{ChannelChecks, NewRecords, Refreshes, Scrub, ShortRecords};
use crate::replicate::{NewCopies, Rounds};
use crate::replication::Replicas;
use crate::scheduler::{Next, Scheduled, Scheduler};
use crate::sweep::Sweeps;
use crate::verify::ReadBack;

/// A vault's background work. It ends when this is dropped.
pub struct Background {
    scheduler: Scheduler,
    _jobs: Vec<Scheduled>,
}

impl VaultService {
    /// Starts the background work. After each `pause`, an idle vault proves one page of copies and compares one page of records.
    #[must_use = "the work ends when this is dropped"]
    pub fn start(&self, pause: Duration) -> Background {
        let scheduler = Scheduler::default();
        let vault = || self.clone();
        let alarms = &self.0.agenda.alarms;
        let read_back = ReadBack::new(vault(), pause);
        let first_read_back = Next::routine(read_back.interval());
        let jobs = vec![
            scheduler.add_with_alarm(Sweeps::new(vault()), Next::NOW, &self.0.erasures.alarm),
            scheduler.add_with_alarm(Repairs(vault()), Next::NOW, &self.0.missing.alarm),
            scheduler.add(read_back, first_read_back),
            scheduler.add_with_alarm(NewCopies::new(vault()), Next::NOW, &self.0.fresh.alarm),
            scheduler.add(Rounds::new(vault(), pause), Next::NOW),
            scheduler.add(Replicas::new(vault(), scheduler.clone()), Next::NOW),
            scheduler.add_with_alarm(NewRecords::new(vault()), Next::NOW, &alarms.new_records),
            scheduler.add_with_alarm(ShortRecords::new(vault()), Next::NOW, &alarms.short_records),
            scheduler.add_with_alarm(Refreshes::new(vault()), Next::NOW, &alarms.refreshes),
            scheduler.add_with_alarm(ChannelChecks::new(vault()), Next::NOW, &alarms.channels),
            scheduler.add(Scrub::new(vault(), pause), Next::routine(pause)),
            scheduler.add(Releases::new(vault()), Releases::FIRST),
        ];
        Background { scheduler, _jobs: jobs }
    }
}

impl Background {
    /// Waits for the steps that are running. No other begins until the answer is dropped.
    pub async fn hold(&self) -> impl Drop + Send + '_ {
        self.scheduler.hold().await
    }

    /// Whether only routine work is left. A vault that waits for another, or cannot repair something, is not idle.
    pub fn is_idle(&self) -> bool {
        self.scheduler.is_idle()
    }

    /// Returns when the vault [is idle](Self::is_idle).
    pub async fn until_idle(&self) {
        self.scheduler.until_idle().await;
    }
}
