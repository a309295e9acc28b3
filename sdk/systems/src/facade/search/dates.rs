//! Dates as ranges of time. Unless both sides of a comparison have a time zone, their local times are compared: a test at 21:30 on
//! 5 March was on 5 March, wherever it was taken.

use carecord_sdk::fhir::date::moments;
use serde_json::Value;

use super::values::Prefix;
use crate::resource::items;

const SECOND: i64 = 1_000;
const MINUTE: i64 = 60 * SECOND;
const HOUR: i64 = 60 * MINUTE;
/// The calendar repeats every 400 years.
const CYCLE: i64 = 146_097 * 24 * HOUR;

/// The first millisecond of a range, and the first after it.
pub(super) type Range = (i64, i64);

/// A date or a time, which lasts as long as its last digit.
#[derive(Clone, Copy)]
pub(in crate::facade) struct Moment {
    local: Range,
    /// How far local time is ahead of UTC.
    zone: Option<i64>,
}

impl Moment {
    /// Also reads what EHRs send against the rules: a time without seconds or a zone, or after a space.
    pub(super) fn read(text: &str) -> Option<Self> {
        let (date, rest) = text.split_at_checked(10).unwrap_or((text, ""));
        let days = days(date)?;
        let Some(time) = rest.strip_prefix(['T', 't', ' ']) else {
            return zone(rest).map(|_| Self { local: days, zone: None });
        };
        let (clock, offset) =
            time.split_at(time.find(['Z', 'z', '+', '-', ' ']).unwrap_or(time.len()));
        let (begin, length) = time_of_day(clock)?;
        Some(Self { local: (days.0 + begin, days.0 + begin + length), zone: zone(offset)? })
    }

    /// Its first second since 1970. A date without a zone is UTC.
    pub(in crate::facade) fn first_second(text: &str) -> Option<i64> {
        Some(Self::read(text)?.range(Some(0)).0.div_euclid(SECOND))
    }

    /// Widened on both sides by a tenth of its distance from now, which is what FHIR recommends for `ap`.
    pub(super) fn approximate(self, now_s: i64) -> Self {
        let margin = (now_s * SECOND - self.local.0).abs() / 10;
        Self { local: (self.local.0 - margin, self.local.1 + margin), ..self }
    }

    /// Whether a date, a Period or a Timing compares with this as `prefix` says. None if it cannot be read.
    pub(super) fn fits(&self, prefix: Prefix, value: &Value) -> Option<bool> {
        let (own, sought) = (range(value, self.zone)?, self.local);
        let is_within = sought.0 <= own.0 && own.1 <= sought.1;
        Some(match prefix {
            Prefix::Eq => is_within,
            Prefix::Ne => !is_within,
            Prefix::Gt => own.1 > sought.1,
            Prefix::Lt => own.0 < sought.0,
            Prefix::Ge => own.1 > sought.0,
            Prefix::Le => own.0 < sought.1,
            Prefix::Sa => own.0 >= sought.1,
            Prefix::Eb => own.1 <= sought.0,
            Prefix::Ap => own.0 < sought.1 && own.1 > sought.0,
        })
    }

    /// In the local time of `zone`, if both are known.
    fn range(&self, zone: Option<i64>) -> Range {
        let shift = zone.zip(self.zone).map_or(0, |(to, from)| to - from);
        (self.local.0 + shift, self.local.1 + shift)
    }
}

/// The range of a date or a Period, or the outer limits of a Timing.
pub(super) fn range(value: &Value, zone: Option<i64>) -> Option<Range> {
    if let Some(text) = value.as_str() {
        return Some(Moment::read(text)?.range(zone));
    }
    let limit = |name: &str, open: Range| value.get(name).map_or(Some(open), |it| range(it, zone));
    if value.get("start").or_else(|| value.get("end")).is_some() {
        return Some((limit("start", (i64::MIN, 0))?.0, limit("end", (0, i64::MAX))?.1));
    }
    let parts = items(&value["event"]).iter().chain(items(&value["repeat"]["boundsPeriod"]));
    let ranges = parts.map(|it| range(it, zone)).collect::<Option<Vec<_>>>()?;
    ranges.into_iter().reduce(|one, other| (one.0.min(other.0), one.1.max(other.1)))
}

/// A year, a month or a day. The ledger's calendar begins in 1900 and FHIR's does not, so the date is moved by whole cycles.
fn days(date: &str) -> Option<Range> {
    let (year, rest) = date.split_at_checked(4)?;
    let year = number(year, 4, 9_999)?;
    let (begin, end) = moments(&format!("{}{rest}", 2_000 + year % 400)).ok()?;
    let shift = (year / 400 - 5) * CYCLE;
    Some((begin * SECOND + shift, end * SECOND + shift))
}

/// The milliseconds since midnight, and the length of the last digit.
fn time_of_day(clock: &str) -> Option<(i64, i64)> {
    let (whole, fraction) = clock.split_once('.').unwrap_or((clock, ""));
    let mut units = [(HOUR, 23), (MINUTE, 59), (SECOND, 60)].into_iter();
    let (mut begin, mut length) = (0, 0);
    for part in whole.split(':') {
        let (unit, largest) = units.next()?;
        (begin, length) = (begin + number(part, 2, largest)? * unit, unit);
    }
    for digit in fraction.chars().take(3) {
        length /= 10;
        begin += i64::from(digit.to_digit(10)?) * length;
    }
    Some((begin, length))
}

/// An empty text is no zone. A plus that was not escaped in a URL arrives as a space.
fn zone(text: &str) -> Option<Option<i64>> {
    if matches!(text, "" | "Z" | "z") {
        return Some((!text.is_empty()).then_some(0));
    }
    let digits = text.strip_prefix(['+', '-', ' '])?.replace(':', "");
    let (hours, minutes) = digits.split_at_checked(2)?;
    let minutes = if minutes.is_empty() { 0 } else { number(minutes, 2, 59)? };
    let offset = number(hours, 2, 14)? * HOUR + minutes * MINUTE;
    Some(Some(if text.starts_with('-') { -offset } else { offset }))
}

fn number(text: &str, digits: usize, largest: i64) -> Option<i64> {
    let is_plain = text.len() == digits && text.bytes().all(|it| it.is_ascii_digit());
    text.parse().ok().filter(|it| is_plain && *it <= largest)
}
