//! Waits of tests. They share one generous deadline, because a test must not fail on a slow machine.

use std::fmt::Debug;
use std::panic::Location;
use std::time::Duration;

use crate::{NotYet, Unmet, until, until_blocking};

const DEADLINE: Duration = Duration::from_secs(120);

/// What a test's probe returns: a condition, something that it looks for, or a result whose error says what it saw instead.
pub trait Observation {
    /// What the wait returns.
    type Value;

    /// The value, or what was seen instead.
    fn value(self) -> Result<Self::Value, Unmet<String>>;
}

impl Observation for bool {
    type Value = ();

    fn value(self) -> Result<(), Unmet<String>> {
        crate::holds(self, || "false".to_owned())
    }
}

impl<T> Observation for Option<T> {
    type Value = T;

    fn value(self) -> Result<T, Unmet<String>> {
        self.ok_or_else(|| NotYet("nothing".to_owned()))
    }
}

impl<T, E: Debug> Observation for Result<T, E> {
    type Value = T;

    fn value(self) -> Result<T, Unmet<String>> {
        self.map_err(|seen| NotYet(format!("{seen:?}")))
    }
}

/// Waits in a test.
///
/// # Panics
///
/// At the deadline, with the caller's line and the last observation.
#[track_caller]
pub fn eventually<O: Observation, F: Future<Output = O>>(
    mut probe: impl FnMut() -> F,
) -> impl Future<Output = O::Value> {
    let caller = Location::caller();
    let waiting = until(DEADLINE, move || {
        let observing = probe();
        async { observing.await.value() }
    });
    async move { waiting.await.unwrap_or_else(|seen| give_up(caller, &seen)) }
}

/// [`eventually`] for a thread that may block.
#[track_caller]
pub fn eventually_blocking<O: Observation>(mut probe: impl FnMut() -> O) -> O::Value {
    let caller = Location::caller();
    until_blocking(DEADLINE, || probe().value()).unwrap_or_else(|seen| give_up(caller, &seen))
}

fn give_up(caller: &Location<'_>, seen: &str) -> ! {
    panic!("the wait at {caller} has not ended in {DEADLINE:?}. It last saw: {seen}")
}
