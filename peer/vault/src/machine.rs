//! The wall clock and the threads of the machine on which a vault runs. Seeded histories give it a simulated one.

use std::time::{SystemTime, UNIX_EPOCH};

use crate::Store;
use crate::service::Inner;

/// Everything by which one run of a vault can differ from another, apart from its ledger and its connections.
///
/// Pauses and timeouts use the runtime's clock, which a test can pause.
pub trait Machine: Send + Sync + 'static {
    /// The wall clock.
    fn time(&self) -> SystemTime;
    /// Begins work that may wait for a disk, without holding up the runtime.
    fn run_blocking(&self, work: Box<dyn FnOnce() + Send>);
}

/// The machine of this process.
pub(crate) struct System;

impl Machine for System {
    fn time(&self) -> SystemTime {
        SystemTime::now()
    }

    fn run_blocking(&self, work: Box<dyn FnOnce() + Send>) {
        tokio::task::spawn_blocking(work);
    }
}

impl Store {
    /// Seconds since 1970, and nanoseconds.
    pub(crate) fn moment(&self) -> (i64, u32) {
        let since = self.machine.time().duration_since(UNIX_EPOCH).unwrap_or_default();
        (i64::try_from(since.as_secs()).unwrap_or(i64::MAX), since.subsec_nanos())
    }
}

impl Inner {
    /// Seconds since 1970.
    pub(crate) fn now(&self) -> i64 {
        self.store.moment().0
    }
}
