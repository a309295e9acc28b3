//! The one way to wait for a condition that nothing announces (decision 105).
//!
//! A probe says that the wait is over, that it has failed for good, or what is still missing. At the deadline, the caller gets the
//! last thing that the probe saw. The probe runs at least once.

mod testing;

use std::time::Duration;

use tokio::time::Instant;

pub use Unmet::NotYet;
pub use testing::{Observation, eventually, eventually_blocking};

const PAUSE_MIN: Duration = Duration::from_millis(10);
const PAUSE_MAX: Duration = Duration::from_secs(1);
/// A pause is this fraction of the time so far, so a wait ends at most a tenth late.
const PAUSES_PER_WAIT: u32 = 10;

/// Why a probe has no result. The operator `?` makes an error final.
#[derive(Debug)]
pub enum Unmet<E> {
    /// This may pass. It is the wait's error if the deadline comes first.
    NotYet(E),
    /// Waiting will not help.
    Failed(E),
}

impl<E> From<E> for Unmet<E> {
    fn from(error: E) -> Self {
        Self::Failed(error)
    }
}

/// When a wait gives up. It is made from a moment, or from a duration that begins now.
#[derive(Clone, Copy, Debug)]
pub struct Deadline(Option<Instant>);

impl Deadline {
    /// The wait ends only with a result or a failure.
    pub const NEVER: Self = Self(None);
}

impl From<Duration> for Deadline {
    fn from(timeout: Duration) -> Self {
        Self(Instant::now().checked_add(timeout))
    }
}

impl From<Instant> for Deadline {
    fn from(moment: Instant) -> Self {
        Self(Some(moment))
    }
}

impl From<std::time::Instant> for Deadline {
    fn from(moment: std::time::Instant) -> Self {
        Self(Some(moment.into()))
    }
}

/// A probe's answer if it only looks at a condition.
pub fn holds<E>(condition: bool, otherwise: impl FnOnce() -> E) -> Result<(), Unmet<E>> {
    if condition { Ok(()) } else { Err(NotYet(otherwise())) }
}

/// Repeats `probe` until it has a result, fails for good, or has been tried at the deadline.
pub fn until<T, E, F: Future<Output = Result<T, Unmet<E>>>>(
    deadline: impl Into<Deadline>,
    mut probe: impl FnMut() -> F,
) -> impl Future<Output = Result<T, E>> {
    let mut pace = Pace::new(deadline.into());
    async move {
        loop {
            // Boxed, a large probe does not enlarge the future of every caller.
            let pause = match Box::pin(probe()).await {
                Ok(result) => return Ok(result),
                Err(unmet) => pace.pause_after(unmet)?,
            };
            tokio::time::sleep(pause).await;
        }
    }
}

/// [`until`] for a thread that may block.
pub fn until_blocking<T, E>(
    deadline: impl Into<Deadline>,
    mut probe: impl FnMut() -> Result<T, Unmet<E>>,
) -> Result<T, E> {
    let mut pace = Pace::new(deadline.into());
    loop {
        match probe() {
            Ok(result) => return Ok(result),
            Err(unmet) => std::thread::sleep(pace.pause_after(unmet)?),
        }
    }
}

struct Pace {
    deadline: Deadline,
    begun: Instant,
    probe_begun: Instant,
}

impl Pace {
    fn new(deadline: Deadline) -> Self {
        let now = Instant::now();
        Self { deadline, begun: now, probe_begun: now }
    }

    /// A slow probe gets a pause as long as itself, so that waiting does not starve the work that it waits for.
    fn pause_after<E>(&mut self, unmet: Unmet<E>) -> Result<Duration, E> {
        let now = Instant::now();
        let left = self.deadline.0.map_or(Duration::MAX, |deadline| deadline - now);
        match unmet {
            NotYet(_) if !left.is_zero() => {}
            NotYet(error) | Unmet::Failed(error) => return Err(error),
        }
        let pause = ((now - self.begun) / PAUSES_PER_WAIT).max(now - self.probe_begun);
        let pause = pause.clamp(PAUSE_MIN, PAUSE_MAX).min(left);
        self.probe_begun = now + pause;
        Ok(pause)
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    #[tokio::test(start_paused = true)]
    async fn at_the_deadline_the_last_observation_is_the_error() {
        let begun = Instant::now();
        let probes = Cell::new(0);
        let waited: Result<(), _> = until(MINUTE, || async {
            probes.set(probes.get() + 1);
            Err(NotYet(begun.elapsed()))
        })
        .await;
        assert_eq!(waited, Err(MINUTE));
        assert!((60..130).contains(&probes.get()), "{probes:?}");
    }

    #[tokio::test(start_paused = true)]
    async fn a_wait_ends_at_most_a_tenth_late_however_long_it_may_take() {
        for millis in [200, 3_000, 600_000] {
            let needed = Duration::from_millis(millis);
            let begun = Instant::now();
            let probe = || async { holds(begun.elapsed() >= needed, || "too early") };
            until(Duration::MAX, probe).await.unwrap();
            assert!(begun.elapsed() <= needed + needed / 10, "{:?}", begun.elapsed());
        }
    }

    #[test]
    fn a_final_failure_ends_the_wait_and_a_past_deadline_still_gets_one_probe() {
        let refused: Result<(), _> = until_blocking(Deadline::NEVER, || Err("refused".into()));
        assert_eq!(refused, Err::<(), &str>("refused"));
        assert_eq!(until_blocking::<_, ()>(Duration::ZERO, || Ok(7)), Ok(7));
    }

    #[tokio::test(start_paused = true)]
    #[should_panic(expected = "height 3")]
    async fn a_test_that_waits_in_vain_shows_what_it_saw() {
        eventually(|| async { Err::<(), _>("height 3") }).await;
    }
}
