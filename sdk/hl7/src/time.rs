//! HL7's timestamps, `YYYYMMDDHHMMSS.SSSS+ZZZZ` cut at any precision.

use jiff::civil::DateTime;
use jiff::tz::{AmbiguousOffset, Offset, TimeZone};

use crate::Settings;

/// Places the times of one message or document.
#[derive(Clone, Copy)]
pub(crate) struct Clock<'a> {
    offset: Option<Offset>,
    zone: Option<&'a TimeZone>,
}

struct Stamp {
    civil: DateTime,
    digits: usize,
    offset: Option<Offset>,
}

impl<'a> Clock<'a> {
    /// The offset of the timestamp `default`, if it has one, applies to times without their own.
    pub(crate) fn new(default: &str, settings: &'a Settings) -> Self {
        Self {
            offset: Stamp::parse(default).and_then(|stamp| stamp.offset),
            zone: settings.zone.as_ref(),
        }
    }

    /// A FHIR `dateTime`. FHIR has no time without a zone, so such a time is cut to its date.
    pub(crate) fn date_time(self, text: &str) -> Option<String> {
        self.instant(text).or_else(|| date(text))
    }

    /// A FHIR `instant`.
    pub(crate) fn instant(self, text: &str) -> Option<String> {
        let stamp = Stamp::parse(text).filter(|stamp| stamp.digits > 8)?;
        let seconds = self.offset_of(&stamp)?.seconds();
        let sign = if seconds < 0 { '-' } else { '+' };
        let minutes = seconds.abs() / 60;
        let civil = stamp.civil.strftime("%Y-%m-%dT%H:%M:%S");
        Some(format!("{civil}{sign}{:02}:{:02}", minutes / 60, minutes % 60))
    }

    /// A number that puts one sender's times in order, in milliseconds.
    pub(crate) fn rank(self, text: &str) -> Option<i64> {
        let stamp = Stamp::parse(text)?;
        let offset =
            self.offset_of(&stamp).or_else(|| self.zone.is_none().then_some(Offset::UTC))?;
        Some(offset.to_timestamp(stamp.civil).ok()?.as_millisecond())
    }

    /// None also for a time in the hour that occurs twice when the clocks go back.
    fn offset_of(self, stamp: &Stamp) -> Option<Offset> {
        let in_zone = || match self.zone?.to_ambiguous_timestamp(stamp.civil).offset() {
            AmbiguousOffset::Unambiguous { offset }
            | AmbiguousOffset::Gap { before: offset, .. } => Some(offset),
            AmbiguousOffset::Fold { .. } => None,
        };
        stamp.offset.or(self.offset).or_else(in_zone)
    }
}

/// A FHIR `date`, as it is written. A date of birth must not move with a time zone.
pub(crate) fn date(text: &str) -> Option<String> {
    let stamp = Stamp::parse(text)?;
    let format = match stamp.digits {
        4 => "%Y",
        6 => "%Y-%m",
        _ => "%Y-%m-%d",
    };
    Some(stamp.civil.strftime(format).to_string())
}

impl Stamp {
    fn parse(text: &str) -> Option<Self> {
        let text = text.trim();
        let (local, offset) = text.split_at(text.find(['+', '-']).unwrap_or(text.len()));
        let (digits, fraction) = local.split_once('.').unwrap_or((local, ""));
        if !matches!(digits.len(), 4 | 6 | 8 | 10 | 12 | 14)
            || !is_digits(digits)
            || !is_digits(fraction)
        {
            return None;
        }
        let part = |at: usize, default: i8| {
            digits.get(at..at + 2).map_or(Some(default), |two| two.parse().ok())
        };
        let milliseconds: i32 = format!("{fraction:0<3}")[..3].parse().ok()?;
        let year = digits[..4].parse().ok().filter(|year| *year > 0)?;
        let civil = DateTime::new(
            year,
            part(4, 1)?,
            part(6, 1)?,
            part(8, 0)?,
            part(10, 0)?,
            part(12, 0)?,
            milliseconds * 1_000_000,
        );
        let offset = if offset.is_empty() { None } else { Some(parse_offset(offset)?) };
        Some(Self { civil: civil.ok()?, digits: digits.len(), offset })
    }
}

fn parse_offset(text: &str) -> Option<Offset> {
    let digits = text[1..].replacen(':', "", 1);
    if digits.len() != 4 || !is_digits(&digits) {
        return None;
    }
    let hours = digits[..2].parse::<i32>().ok().filter(|hours| *hours <= 14)?;
    let minutes = digits[2..].parse::<i32>().ok().filter(|minutes| *minutes < 60)?;
    let sign = if text.starts_with('-') { -1 } else { 1 };
    Offset::from_seconds(sign * (hours * 3600 + minutes * 60)).ok()
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}
