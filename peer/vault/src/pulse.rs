//! Whether synced writes return (decision 93). Every key release needs one to the database, and every upload one to a file.

use std::time::{Duration, Instant};

use parking_lot::Mutex;

/// Writes are stalled if none has returned for this long.
const STALLED_AFTER: Duration = Duration::from_secs(20);
/// After this time without a write, the last one no longer shows that the next will work.
const IDLE_AFTER: Duration = Duration::from_secs(15 * 60);

/// What the recent writes show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Writes {
    Recent,
    Idle,
    Stalled,
}

pub(crate) struct Pulse(Mutex<State>);

struct State {
    under_way: usize,
    /// When a write last returned, or began while no other was under way.
    progress: Instant,
}

impl Pulse {
    pub(crate) fn new() -> Self {
        Self(Mutex::new(State::new(Instant::now())))
    }

    /// Runs a write, and notes when it begins and returns.
    pub(crate) fn watch<T>(&self, write: impl FnOnce() -> T) -> T {
        self.0.lock().begin(Instant::now());
        let outcome = write();
        self.0.lock().end(Instant::now());
        outcome
    }

    pub(crate) fn writes(&self) -> Writes {
        self.0.lock().writes(Instant::now())
    }
}

impl State {
    fn new(now: Instant) -> Self {
        Self { under_way: 0, progress: now }
    }

    fn begin(&mut self, now: Instant) {
        if self.under_way == 0 {
            self.progress = now;
        }
        self.under_way += 1;
    }

    fn end(&mut self, now: Instant) {
        self.under_way -= 1;
        self.progress = now;
    }

    fn writes(&self, now: Instant) -> Writes {
        let waited = now.saturating_duration_since(self.progress);
        match self.under_way {
            0 if waited >= IDLE_AFTER => Writes::Idle,
            1.. if waited >= STALLED_AFTER => Writes::Stalled,
            _ => Writes::Recent,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_that_queue_behind_a_stalled_one_do_not_hide_it() {
        let start = Instant::now();
        let mut pulse = State::new(start);
        let morning = start + IDLE_AFTER;
        assert_eq!(pulse.writes(morning), Writes::Idle);

        pulse.begin(morning);
        assert_eq!(pulse.writes(morning), Writes::Recent);
        let later = morning + STALLED_AFTER;
        pulse.begin(later);
        assert_eq!(pulse.writes(later), Writes::Stalled);

        pulse.end(later);
        assert_eq!(pulse.writes(later), Writes::Recent);
    }
}
