//! Comparisons with stored times that survive a wrong clock (decision 98).

/// How far a clock may step back, or a cluster's clocks may differ, before a stored time counts as wrong.
const SKEW_MAX_S: i64 = 300;

/// Whether `time` was stored by a clock that was ahead.
pub(crate) fn is_in_future(time: i64, now: i64) -> bool {
    time.saturating_sub(now) > SKEW_MAX_S
}

/// Whether less than `seconds` have passed since `time`. A time in the future is not recent, so it delays nothing.
pub(crate) fn is_recent(time: i64, seconds: i64, now: i64) -> bool {
    !is_in_future(time, now) && now.saturating_sub(time) < seconds
}
