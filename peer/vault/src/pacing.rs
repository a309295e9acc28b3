//! How long a vault waits before it repeats work.

use std::time::Duration;

use crate::limits::{COPY_PAUSE, SWEEP_PAUSE, SWEEP_REST};

/// Time beyond this for one record or ciphertext was spent waiting for an unresponsive vault.
const WORK_PER_ITEM_MAX: Duration = Duration::from_millis(2);

/// The rest after a pass over so many items. Waiting earns no rest, or a short outage would delay repairs for minutes.
pub(crate) fn rest_after(elapsed: Duration, items: u64) -> Duration {
    let work = elapsed.min(WORK_PER_ITEM_MAX * u32::try_from(items).unwrap_or(u32::MAX));
    (work * SWEEP_REST).min(SWEEP_PAUSE)
}

/// Waits before each attempt at a copy but the first, which has the number 0.
pub(crate) async fn pause_before(attempt: u32) {
    if let Some(doublings) = attempt.checked_sub(1) {
        tokio::time::sleep(COPY_PAUSE * (1 << doublings)).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_earns_a_rest_and_a_timeout_does_not() {
        let rest = |seconds, items| rest_after(Duration::from_secs(seconds), items).as_secs();
        assert_eq!([rest(30, 100), rest(10, 10_000), rest(100, 100_000)], [4, 200, 600]);
    }
}
