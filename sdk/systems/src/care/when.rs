//! When something happened, as precisely as its source says.

use carecord_sdk::fhir::date::{date_time, moments};

const DAY_CHARS: usize = "2026-01-31".len();

/// A FHIR date or instant. Ordered by its start.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct When {
    /// Seconds since 1970.
    pub(super) start: i64,
    /// Whether it has a time of day and a time zone. A time without a zone counts as its whole day.
    is_instant: bool,
    /// The local day, month or year: its first second and the first after it.
    calendar: (i64, i64),
}

impl When {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let calendar = moments(day(text)).ok()?;
        let instant = moments(text).ok().filter(|_| text.len() > DAY_CHARS);
        Some(Self { start: instant.unwrap_or(calendar).0, is_instant: instant.is_some(), calendar })
    }

    /// Of the instant itself, or else of its day, month or year.
    pub(super) fn last_second(&self) -> i64 {
        if self.is_instant { self.start } else { self.calendar.1 - 1 }
    }

    /// Whether it is certainly earlier. A date is not earlier than a time on that date.
    pub(super) fn is_before(&self, other: &Self) -> bool {
        match self.is_instant && other.is_instant {
            true => self.start < other.start,
            false => self.calendar.1 <= other.calendar.0,
        }
    }
}

/// The day, in UTC, of a second since 1970.
pub(super) fn day_of(second: i64) -> String {
    day(&date_time(second).unwrap_or_default()).to_owned()
}

/// The date part of a FHIR dateTime.
pub(super) fn day(text: &str) -> &str {
    text.get(..DAY_CHARS).unwrap_or(text)
}

/// `2026-03-01 08:00 -05:00` for a dateTime with a time of day. Any other text stays as it is.
pub(super) fn readable(text: &str) -> String {
    let is_instant = text.as_bytes().get(DAY_CHARS) == Some(&b'T') && moments(text).is_ok();
    let Some((time, rest)) = text
        .get(DAY_CHARS + 1..)
        .and_then(|it| it.split_at_checked("08:00".len()))
        .filter(|_| is_instant)
    else {
        return text.to_owned();
    };
    let zone = rest.trim_start_matches(|it: char| it.is_ascii_digit() || matches!(it, ':' | '.'));
    format!("{} {time} {}", day(text), if matches!(zone, "Z" | "+00:00") { "UTC" } else { zone })
}
