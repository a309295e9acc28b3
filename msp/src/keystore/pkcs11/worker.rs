//! The thread that makes all calls to tokens. A library can block for any time, and its callers must not.

use std::sync::LazyLock;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use carecord_proto::outside::{Class, OutsideFailure};
use parking_lot::Mutex;

/// Calls that wait for the thread.
const QUEUE_MAX: usize = 1024;
const POLL_INTERVAL: Duration = Duration::from_millis(50);

type Job = Box<dyn FnOnce() + Send>;

struct Progress {
    /// When the current call began.
    running_since: Option<Instant>,
    /// True from a missed deadline until a call succeeds, or fails in time.
    is_unresponsive: bool,
}

static PROGRESS: Mutex<Progress> =
    Mutex::new(Progress { running_since: None, is_unresponsive: false });
static QUEUE: LazyLock<mpsc::SyncSender<Job>> = LazyLock::new(|| {
    let (queue, jobs) = mpsc::sync_channel::<Job>(QUEUE_MAX);
    // If the thread cannot start, the queue is closed, and every call reports that.
    let thread = std::thread::Builder::new().name("pkcs11".into());
    drop(thread.spawn(move || jobs.into_iter().for_each(|job| job())));
    queue
});

/// Runs `work` on the thread. It gives up when one call, its own or an earlier one, has taken longer than `deadline`.
///
/// While the token is unresponsive, nobody waits for it. One call at a time then runs as a probe, and its result is dropped.
pub(super) fn call<T: Send + 'static>(
    deadline: Duration,
    work: impl FnOnce() -> Result<T, OutsideFailure> + Send + 'static,
) -> Result<T, OutsideFailure> {
    let silent = || Class::Unknown.because("it does not answer");
    let (sender, answer) = mpsc::channel();
    let job = Box::new(move || drop(sender.send(timed(deadline, work))));
    let mut progress = PROGRESS.lock();
    if !progress.is_unresponsive || progress.running_since.is_none() {
        QUEUE.try_send(job).map_err(|_| Class::Temporary.because("too many calls wait for it"))?;
    }
    while !progress.is_unresponsive {
        drop(progress);
        match answer.recv_timeout(POLL_INTERVAL) {
            Ok(outcome) => return outcome,
            Err(RecvTimeoutError::Disconnected) => return Err(silent()),
            Err(RecvTimeoutError::Timeout) => progress = PROGRESS.lock(),
        }
        let is_overdue = progress.running_since.is_some_and(|it| it.elapsed() > deadline);
        progress.is_unresponsive |= is_overdue;
    }
    Err(silent())
}

fn timed<T, E>(deadline: Duration, work: impl FnOnce() -> Result<T, E>) -> Result<T, E> {
    let begun = Instant::now();
    PROGRESS.lock().running_since = Some(begun);
    let outcome = work();
    let is_unresponsive = outcome.is_err() && begun.elapsed() > deadline;
    *PROGRESS.lock() = Progress { running_since: None, is_unresponsive };
    outcome
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nobody_waits_for_a_blocked_token_and_calls_work_again_when_it_returns() {
        let (release, blocked) = mpsc::channel::<()>();
        let first = call(POLL_INTERVAL, move || Ok(blocked.recv()));
        assert_eq!(first.unwrap_err().class, Class::Unknown);
        assert_eq!(call(Duration::MAX, || Ok(1)).unwrap_err().class, Class::Unknown);
        drop(release);
        let retries = (0..600).map(|_| std::thread::sleep(POLL_INTERVAL));
        assert_eq!(retries.flat_map(|()| call(Duration::MAX, || Ok(2))).next(), Some(2));
    }
}
