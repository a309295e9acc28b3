//! What happens to a call that finds no free slot (decision 26).
//!
//! Fabric's SDKs ignore the retry delay, and their callers often retry at once. Under lasting overload the server therefore waits
//! for a part of that delay itself, before it sends the refusal. A caller that honours the delay returns at the same time as without this.

use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tonic::Status;

use crate::limits::{HOLD_DIVISOR, HOLD_FROM, HOLD_MAX};
use crate::places::{PUSHBACK, Places, Stage, come_again};

/// Decides from a call's path and message whether it may use a reserved slot, although its service is full.
pub type Reservations = Arc<dyn Fn(&str, &Bytes) -> bool + Send + Sync>;

/// Returns the refusal when it is due. It is due at once unless both the connection and the server have room to hold it.
pub(crate) async fn hold(
    mut refusal: Status,
    timeout: Option<Duration>,
    rooms: [&Arc<Places>; 2],
) -> Status {
    let delay = come_again(&refusal).unwrap_or_default();
    let held = held_part(delay, timeout);
    if !held.is_zero()
        && let [Some(_own), Some(_all)] = rooms.map(|it| it.take(Stage::Alone, Instant::now()))
    {
        tokio::time::sleep(held).await;
        refusal.metadata_mut().insert(PUSHBACK, ((delay - held).as_millis() as u64).into());
    }
    refusal
}

/// The caller must get the refusal, and not a timeout.
fn held_part(delay: Duration, timeout: Option<Duration>) -> Duration {
    let longest = timeout.map_or(HOLD_MAX, |it| HOLD_MAX.min(it / 2));
    (delay.saturating_sub(HOLD_FROM) / HOLD_DIVISOR).min(longest)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::{RETURN_MAX, RETURN_MIN};

    #[test]
    fn only_a_long_delay_is_held_and_never_until_the_callers_timeout() {
        assert_eq!(held_part(RETURN_MIN, None), Duration::ZERO);
        assert_eq!(held_part(RETURN_MAX, None), HOLD_MAX);
        assert_eq!(held_part(RETURN_MAX, Some(HOLD_MAX)), HOLD_MAX / 2);
    }

    #[tokio::test]
    async fn the_time_held_is_taken_off_the_delay_and_a_full_room_holds_nothing() {
        let (room, full) = (Places::new("s", 2), Places::new("s", 0));
        for (rooms, left_ms) in [([&room, &room], 59_990), ([&room, &full], 60_000)] {
            let mut refusal = Status::unknown("too many requests");
            refusal.metadata_mut().insert(PUSHBACK, 60_000_u64.into());
            let refusal = hold(refusal, Some(Duration::from_millis(20)), rooms).await;
            assert_eq!(come_again(&refusal), Some(Duration::from_millis(left_ms)));
        }
    }
}
