//! The places of a service, and who is turned away when there are too many callers (decision 26).
//!
//! Place in the flow: `call` takes one of its connection's places and one of the server's, before a byte of the request is read.

use std::sync::Arc;
use std::time::{Duration, Instant};

use carecord_monitoring::resources::{self, Limited, Resource};
use parking_lot::Mutex;
use tonic::Status;

use crate::limits::{CROWD_DIVISOR, CROWD_PATIENCE, RETURN_DISTANCE, RETURN_MAX, RETURN_MIN};

/// gRPC's own word for when to come again.
pub(crate) const PUSHBACK: &str = "grpc-retry-pushback-ms";

/// Where a call stands in a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// It begins one, which costs every node work.
    Beginning,
    /// It ends one for which work was done.
    Ending,
    /// Anything else.
    Alone,
}

/// A number of calls that may be under way at once.
pub(crate) struct Places {
    pub(crate) service: &'static str,
    pub(crate) limit: usize,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    taken: usize,
    crowd: Option<Crowd>,
}

/// Those who were turned away and are still to come again.
struct Crowd {
    last_return: Instant,
    /// When it formed, or a transaction last began within the lower limit.
    moved: Instant,
}

/// One place, until it is dropped.
pub(crate) struct Taken(Arc<Places>);

/// After how long a call that was turned away should come again; none for any other failure. It has had no effect.
pub fn come_again(status: &Status) -> Option<Duration> {
    status.metadata().get(PUSHBACK)?.to_str().ok()?.parse().ok().map(Duration::from_millis)
}

// === impl Stage ===

impl Stage {
    pub(crate) fn of(path: &str) -> Self {
        match path.strip_prefix("/gateway.Gateway/") {
            Some("Endorse") => Self::Beginning,
            Some("Submit" | "CommitStatus") => Self::Ending,
            _ => Self::Alone,
        }
    }
}

// === impl Places ===

impl Places {
    pub(crate) fn new(service: &'static str, limit: usize) -> Arc<Self> {
        Arc::new(Self { service, limit, state: Mutex::default() })
    }

    /// The same for a limit whose usage the metrics report.
    pub(crate) fn watched(service: &'static str, limit: usize) -> Arc<Self> {
        let places = Self::new(service, limit);
        resources::watch(Resource::Streams, &places);
        places
    }

    /// A place, if one is free for a call of this stage.
    pub(crate) fn take(self: &Arc<Self>, stage: Stage, now: Instant) -> Option<Taken> {
        let State { taken, crowd } = &mut *self.state.lock();
        crowd.take_if(|crowd| crowd.last_return <= now);
        if let (Stage::Beginning, Some(crowd)) = (stage, crowd) {
            if *taken < self.limit.div_ceil(CROWD_DIVISOR) {
                crowd.moved = now;
            } else if now < crowd.moved + CROWD_PATIENCE {
                return None;
            }
        }
        (*taken < self.limit).then(|| {
            *taken += 1;
            Taken(Arc::clone(self))
        })
    }

    /// Fabric's refusal, with a time to come again that nobody else was given.
    pub(crate) fn turn_away(&self, now: Instant) -> Status {
        let Self { service, limit, state } = self;
        let mut state = state.lock();
        let crowd = state.crowd.get_or_insert_with(|| {
            tracing::warn!(service, limit, "too many calls at once");
            Crowd { last_return: now, moved: now }
        });
        let wait = (crowd.last_return + RETURN_DISTANCE - now).clamp(RETURN_MIN, RETURN_MAX);
        crowd.last_return = now + wait;
        let mut status = Status::unknown(format!(
            "too many requests for /{service}, exceeding concurrency limit ({limit})"
        ));
        status.metadata_mut().insert(PUSHBACK, (wait.as_millis() as u64).into());
        status
    }
}

impl Limited for Places {
    fn usage_ratio(&self) -> f64 {
        resources::ratio(self.state.lock().taken, self.limit)
    }
}

impl Drop for Taken {
    fn drop(&mut self) {
        self.0.state.lock().taken -= 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fill(places: &Arc<Places>, stage: Stage, now: Instant) -> Vec<Taken> {
        std::iter::from_fn(|| places.take(stage, now)).collect()
    }

    #[test]
    fn fewer_transactions_begin_only_while_somebody_who_was_turned_away_is_still_to_come() {
        let (places, now) = (Places::new("s", 12), Instant::now());
        assert_eq!(fill(&places, Stage::Beginning, now).len(), 12);
        let wait = come_again(&places.turn_away(now)).unwrap();
        assert_eq!(fill(&places, Stage::Beginning, now).len(), 12 / CROWD_DIVISOR);
        assert_eq!(fill(&places, Stage::Alone, now).len(), 12);
        assert_eq!(fill(&places, Stage::Beginning, now + wait).len(), 12);
    }

    #[test]
    fn a_crowd_comes_again_one_by_one_and_calls_that_never_end_do_not_keep_it_out() {
        let (places, now) = (Places::new("s", 12), Instant::now());
        let mut endless = fill(&places, Stage::Alone, now);
        let waits: Vec<_> =
            (0..20_000).filter_map(|_| come_again(&places.turn_away(now))).collect();
        assert_eq!(waits[..2], [RETURN_MIN, RETURN_MIN + RETURN_DISTANCE]);
        assert_eq!(waits.last(), Some(&RETURN_MAX));
        endless.truncate(9);
        assert_eq!(fill(&places, Stage::Beginning, now).len(), 0);
        assert_eq!(fill(&places, Stage::Beginning, now + CROWD_PATIENCE).len(), 3);
    }
}
