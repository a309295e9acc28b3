//! Times as requests write them.

use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;

use crate::refusal::{Code, Refusal};

/// Seconds of each unit that a span may have.
const UNITS: [(char, i64); 4] = [('d', super::DAY_S), ('h', 3_600), ('m', 60), ('s', 1)];

/// Seconds of an RFC 3339 time; Go writes the year 1 where it means none.
pub(super) fn moment(text: &Option<String>) -> Result<Option<i64>, Refusal> {
    let Some(text) = text.as_ref().filter(|text| !text.is_empty()) else { return Ok(None) };
    let time = point(text).ok_or_else(|| {
        let why = "Invalid request body: a time is not in the form of RFC 3339";
        Refusal::new(400, Code::BadBody, why)
    })?;
    Ok((time.year() > 1).then(|| time.unix_timestamp()))
}

/// The same where Fabric-CA also takes a day (`2018-01-30`) and a span from `now` (`-30d`, `+1h30m`).
pub(super) fn moment_or_span(text: &Option<String>, now: i64) -> Result<Option<i64>, Refusal> {
    let Some(text) = text.as_ref().filter(|text| !text.is_empty()) else { return Ok(None) };
    let found = match text.split_at_checked(1) {
        Some(("+", span)) => seconds(span).and_then(|seconds| now.checked_add(seconds)),
        Some(("-", span)) => seconds(span).and_then(|seconds| now.checked_sub(seconds)),
        _ if text.contains('T') => point(text).map(OffsetDateTime::unix_timestamp),
        _ => point(&format!("{text}T00:00:00Z")).map(OffsetDateTime::unix_timestamp),
    };
    found.map(Some).ok_or_else(|| {
        let why = format!(
            "Invalid Request: {text:?} is no time; write 2018-01-30, 2018-01-30T01:30:00Z, or a span from now like -30d or +1h30m"
        );
        Refusal::new(400, Code::GettingCertificates, why)
    })
}

/// Seconds since 1970 as people read them.
pub(super) fn text(unix_s: i64) -> String {
    let moment = OffsetDateTime::from_unix_timestamp(unix_s).ok();
    moment.and_then(|moment| moment.format(&Rfc3339).ok()).unwrap_or_else(|| unix_s.to_string())
}

fn point(text: &str) -> Option<OffsetDateTime> {
    OffsetDateTime::parse(text, &Rfc3339).ok()
}

/// Seconds of whole numbers, each with its unit behind it.
fn seconds(span: &str) -> Option<i64> {
    let mut sum = 0_i64;
    let mut rest = span;
    while !rest.is_empty() {
        let end = rest.find(|c: char| !c.is_ascii_digit())?;
        let (number, behind) = rest.split_at(end);
        let unit = behind.chars().next()?.to_ascii_lowercase();
        let (_, length) = UNITS.into_iter().find(|(name, _)| *name == unit)?;
        sum = sum.checked_add(number.parse::<i64>().ok()?.checked_mul(length)?)?;
        rest = &behind[1..];
    }
    (!span.is_empty()).then_some(sum)
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: i64 = 1_750_000_000;

    #[test]
    fn certificates_are_asked_for_by_a_day_a_time_or_a_span_from_now() {
        for (text, expected) in [
            ("", None),
            ("1970-01-02", Some(86_400)),
            ("1970-01-01T00:01:00Z", Some(60)),
            ("1970-01-01T01:00:00+01:00", Some(0)),
            ("-30d", Some(NOW - 30 * 86_400)),
            ("+1h30m", Some(NOW + 5_400)),
            ("+15S", Some(NOW + 15)),
        ] {
            assert_eq!(moment_or_span(&Some(text.into()), NOW).unwrap(), expected, "{text}");
        }
    }

    #[test]
    fn what_is_no_time_is_refused_by_its_text() {
        for text in [
            "yesterday",
            "2018/01/30",
            "-",
            "+1y",
            "-d",
            "+1.5h",
            "-99999999999999999999d",
            "\u{e9}",
        ] {
            let refusal = moment_or_span(&Some(text.into()), NOW).unwrap_err();
            assert!(refusal.message.contains(&format!("{text:?}")), "{}", refusal.message);
        }
    }
}
