//! The time: this machine's, and as people read it.

use std::time::{SystemTime, UNIX_EPOCH};

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

/// How far a clock may step back, or two machines' clocks may differ, before a stored time counts as wrong.
const SKEW_MAX_S: i64 = 300;

/// Seconds since 1970 by this machine's clock.
pub fn now_unix_s() -> i64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(since.as_secs()).unwrap_or(i64::MAX)
}

/// A time as people read it.
pub fn moment(unix_s: i64) -> String {
    OffsetDateTime::from_unix_timestamp(unix_s)
        .ok()
        .and_then(|moment| moment.format(&Rfc3339).ok())
        .unwrap_or_else(|| unix_s.to_string())
}

/// Whether `time` was stored by a clock that was ahead (decision 98).
#[doc(hidden)]
pub fn is_in_future(time: i64, now: i64) -> bool {
    time.saturating_sub(now) > SKEW_MAX_S
}

/// Whether less than `seconds` have passed since `time`. A time in the future is not recent, so it delays nothing.
#[doc(hidden)]
pub fn is_recent(time: i64, seconds: i64, now: i64) -> bool {
    !is_in_future(time, now) && now.saturating_sub(time) < seconds
}
