//! Dates as FHIR writes them, and days since 1970.

use time::format_description::well_known::Rfc3339;
use time::macros::format_description;
use time::{Date, OffsetDateTime};

use super::Error;

/// Days from 1 March of year 0 to 1 January 1970.
const BEFORE_1970: i64 = 719_468;
const ERA_DAYS: i64 = 146_097;
const DAY_SECONDS: i64 = 24 * 3600;

/// The day of a FHIR date or instant as it stands there, days since 1970; from 1900 on.
pub fn day(text: &str) -> Result<i64, Error> {
    let (date, rest) = text.split_at_checked(10).ok_or(Error::Date)?;
    let date = Date::parse(date, format_description!("[year]-[month]-[day]")).ok();
    let date = date.filter(|date| date.year() >= 1900 && !rest.starts_with(char::is_numeric));
    Ok((date.ok_or(Error::Date)? - OffsetDateTime::UNIX_EPOCH.date()).whole_days())
}

/// The first second of a FHIR dateTime and the first after it, seconds since 1970: a year lasts longer than a moment.
///
/// What is given without a time zone is taken as UTC.
pub fn moments(text: &str) -> Result<(i64, i64), Error> {
    if text.len() > "2015-02-07".len() {
        let moment = OffsetDateTime::parse(text, &Rfc3339).map_err(|_| Error::Date)?;
        return Ok((moment.unix_timestamp(), moment.unix_timestamp() + 1));
    }
    let part = |from: usize, to: usize| -> Result<i64, Error> {
        text.get(from..to).and_then(|digits| digits.parse().ok()).ok_or(Error::Date)
    };
    let (first, after) = match text.len() {
        4 => {
            let year = part(0, 4)?;
            (day(&format!("{year:04}-01-01"))?, day(&format!("{:04}-01-01", year + 1))?)
        }
        7 => {
            let (year, month) = (part(0, 4)?, part(5, 7)?);
            let next = if month == 12 { (year + 1, 1) } else { (year, month + 1) };
            (day(&format!("{text}-01"))?, day(&format!("{:04}-{:02}-01", next.0, next.1))?)
        }
        _ => (day(text)?, day(text)? + 1),
    };
    Ok((first * DAY_SECONDS, after * DAY_SECONDS))
}

/// A second since 1970 as a FHIR dateTime in UTC; none beyond the year 9999.
pub fn date_time(second: i64) -> Option<String> {
    OffsetDateTime::from_unix_timestamp(second).ok()?.format(&Rfc3339).ok()
}

/// The UTC date of a second since 1970.
pub(crate) fn date_of_second(second: i64) -> String {
    date(second.div_euclid(DAY_SECONDS))
}

/// A day as a FHIR date.
pub fn date(day: i64) -> String {
    let since = day + BEFORE_1970;
    let (era, in_era) = (since.div_euclid(ERA_DAYS), since.rem_euclid(ERA_DAYS));
    let leap_days = in_era / 1_460 - in_era / 36_524 + in_era / (ERA_DAYS - 1);
    let in_400 = (in_era - leap_days) / 365;
    let in_year = in_era - (365 * in_400 + in_400 / 4 - in_400 / 100);
    let from_march = (5 * in_year + 2) / 153;
    let of_month = in_year - (153 * from_march + 2) / 5 + 1;
    let month = if from_march < 10 { from_march + 3 } else { from_march - 9 };
    let year = era * 400 + in_400 + i64::from(month <= 2);
    format!("{year:04}-{month:02}-{of_month:02}")
}

/// Seconds since 1970 as an `instant` in UTC.
pub fn instant(unix_s: i64) -> String {
    let moment = OffsetDateTime::from_unix_timestamp(unix_s).unwrap_or(OffsetDateTime::UNIX_EPOCH);
    moment.format(&Rfc3339).expect("years of the common era have a form")
}

#[cfg(test)]
mod tests {
    use carecord_health::calendar;

    use super::*;

    #[test]
    fn dates_are_days_since_1970() {
        for (text, expected) in [
            ("1970-01-01", Some(0)),
            ("2000-02-29T23:59:59-04:00", Some(11_016)),
            ("2007-06-04T05:28:45+00:00", Some(13_668)),
            ("9999-12-31", Some(calendar::DAY_MAX)),
            ("1969-12-31", Some(-1)),
            ("1900-01-01", Some(calendar::DAY_MIN)),
            ("1899-12-31", None),
            ("2007-13-01", None),
            ("2007-02-29", None),
            ("2007-02-011", None),
            ("June 2007", None),
        ] {
            assert_eq!(day(text).ok(), expected, "{text}");
        }
    }

    #[test]
    fn what_is_given_less_precisely_lasts_longer() {
        for (text, expected) in [
            ("1970", Some((0, 365 * DAY_SECONDS))),
            ("1972-02", Some((365 * 2 * DAY_SECONDS + 31 * DAY_SECONDS, 790 * DAY_SECONDS))),
            ("1972-12", Some((1_065 * DAY_SECONDS, 1_096 * DAY_SECONDS))),
            ("1970-01-02", Some((DAY_SECONDS, 2 * DAY_SECONDS))),
            ("1970-01-01T10:00:01+10:00", Some((1, 2))),
            ("1970-01-01T00:00:01.9Z", Some((1, 2))),
            ("1970-01-01T00:00", None),
            ("197", None),
            ("1970-1", None),
        ] {
            assert_eq!(moments(text).ok(), expected, "{text}");
        }
        assert_eq!(date_time(1).as_deref(), Some("1970-01-01T00:00:01Z"));
    }

    #[test]
    fn each_day_has_one_date() {
        for number in calendar::DAY_MIN..60_000 {
            assert_eq!(day(&date(number)).unwrap(), number);
        }
    }
}
