//! Runs a vault's background work as steps (decision 103).
//!
//! A job never sleeps. It does one step, and says when the next is due. Each job has a task of its own, so a slow step holds up no
//! other job. The only clock here is the runtime's, so a test that pauses it runs hours of work in a moment.

use std::panic::AssertUnwindSafe;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::FutureExt;
use parking_lot::Mutex;
use tokio::sync::{Notify, RwLock, RwLockWriteGuard};
use tokio::task::AbortHandle;

/// The pause after a step has panicked. The panic is in the log, and the job must not end with it.
const PANIC_PAUSE: Duration = Duration::from_secs(60);

/// Background work that keeps its progress between steps.
pub(crate) trait Job: Send + 'static {
    /// Does the next part of the work.
    fn step(&mut self) -> impl Future<Output = Next> + Send;
}

/// When a job's next step is due.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Next {
    /// This time passes first, whatever happens.
    rest: Duration,
    /// The longest wait for an alarm after the rest. `None` is no limit.
    wait: Option<Duration>,
    is_unfinished: bool,
}

/// Tells a job that there is new work. An alarm that is raised during a step leads to another step.
#[derive(Debug, Default)]
pub(crate) struct Alarm {
    is_raised: AtomicBool,
    raised: Notify,
}

/// The jobs of one vault. Cheap to clone.
#[derive(Clone, Default)]
pub(crate) struct Scheduler(Arc<Shared>);

#[derive(Default)]
struct Shared {
    /// Each step holds this for reading.
    gate: RwLock<()>,
    jobs: Mutex<Vec<Weak<Status>>>,
    /// Notified when a step has ended.
    changed: Notify,
}

struct Status {
    alarm: Arc<Alarm>,
    /// Whether a step is running, or the last one has left work undone.
    is_busy: AtomicBool,
}

/// A job runs until this is dropped.
pub(crate) struct Scheduled {
    task: AbortHandle,
    _status: Arc<Status>,
}

impl Next {
    pub(crate) const NOW: Self = Self::unfinished(Duration::ZERO);
    pub(crate) const ON_ALARM: Self =
        Self { rest: Duration::ZERO, wait: None, is_unfinished: false };

    /// Work is left. The job goes on after this time, or earlier at an alarm.
    pub(crate) const fn unfinished(wait: Duration) -> Self {
        Self { rest: Duration::ZERO, wait: Some(wait), is_unfinished: true }
    }

    /// Nothing is left. The job looks again after this time, or earlier at an alarm.
    pub(crate) const fn routine(wait: Duration) -> Self {
        Self { rest: Duration::ZERO, wait: Some(wait), is_unfinished: false }
    }

    /// The same after a rest that no alarm shortens.
    pub(crate) const fn after_rest(self, rest: Duration) -> Self {
        Self { rest, ..self }
    }

    /// Even a sleep of no length takes a tick of the timer, and writes wait for some jobs. So those sleeps are left out.
    async fn wait(self, alarm: &Alarm) {
        if !self.rest.is_zero() {
            tokio::time::sleep(self.rest).await;
        }
        match self.wait {
            None => alarm.wait().await,
            Some(wait) if wait.is_zero() => {}
            Some(wait) => drop(tokio::time::timeout(wait, alarm.wait()).await),
        }
    }
}

impl Alarm {
    pub(crate) fn raise(&self) {
        if !self.is_raised.swap(true, Ordering::SeqCst) {
            self.raised.notify_one();
        }
    }

    async fn wait(&self) {
        while !self.is_raised.load(Ordering::SeqCst) {
            self.raised.notified().await;
        }
    }
}

impl Scheduler {
    /// Starts a job that has no alarm.
    pub(crate) fn add(&self, job: impl Job, first: Next) -> Scheduled {
        self.add_with_alarm(job, first, &Arc::default())
    }

    pub(crate) fn add_with_alarm(
        &self,
        job: impl Job,
        first: Next,
        alarm: &Arc<Alarm>,
    ) -> Scheduled {
        let is_busy = AtomicBool::new(first.is_unfinished);
        let status = Arc::new(Status { alarm: Arc::clone(alarm), is_busy });
        let mut jobs = self.0.jobs.lock();
        jobs.retain(|job| job.strong_count() > 0);
        jobs.push(Arc::downgrade(&status));
        let task = tokio::spawn(self.clone().drive(job, first, Arc::downgrade(&status)));
        Scheduled { task: task.abort_handle(), _status: status }
    }

    async fn drive(self, mut job: impl Job, mut next: Next, status: Weak<Status>) {
        let Some(alarm) = status.upgrade().map(|status| Arc::clone(&status.alarm)) else { return };
        let set_busy = |is_busy| {
            if let Some(status) = status.upgrade() {
                status.is_busy.store(is_busy, Ordering::SeqCst);
            }
        };
        loop {
            next.wait(&alarm).await;
            let _running = self.0.gate.read().await;
            // In this order, a job with work to do never looks idle.
            set_busy(true);
            alarm.is_raised.store(false, Ordering::SeqCst);
            let step = AssertUnwindSafe(job.step()).catch_unwind().await;
            next = step.unwrap_or(Next::NOW.after_rest(PANIC_PAUSE));
            set_busy(next.is_unfinished);
            self.0.changed.notify_waiters();
        }
    }

    pub(crate) async fn hold(&self) -> RwLockWriteGuard<'_, ()> {
        self.0.gate.write().await
    }

    pub(crate) fn is_idle(&self) -> bool {
        let has_work = |job: Arc<Status>| {
            job.alarm.is_raised.load(Ordering::SeqCst) || job.is_busy.load(Ordering::SeqCst)
        };
        !self.0.jobs.lock().iter().filter_map(Weak::upgrade).any(has_work)
    }

    pub(crate) async fn until_idle(&self) {
        loop {
            let changed = self.0.changed.notified();
            if self.is_idle() {
                return;
            }
            changed.await;
        }
    }
}

impl Drop for Scheduled {
    fn drop(&mut self) {
        self.task.abort();
    }
}

#[cfg(test)]
mod tests;
