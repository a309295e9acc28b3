//! The organism that a culture has found. Another organism does not displace it, and neither does a second sample of that day.

use super::drugs::{has_phrase, is_among, words};
use super::entry::Entry;
use super::when::When;
use crate::tables::{CULTURES, CULTURES_APART_S, FAILURES, NEGATIONS};

/// In lower case. None for a negative culture, and for every other kind of result.
pub(super) fn organism(entry: &Entry<'_>) -> Option<String> {
    let value = &entry.measurement.value;
    // Only the first word counts, because of "Gram negative rods".
    let is_negative = || words(value).next().is_some_and(|first| is_among(&first, NEGATIONS));
    let is_finding = entry.kind == "Observation"
        && entry.measurement.quantity.is_none()
        && !value.is_empty()
        && !is_negative()
        && !has_phrase(value, FAILURES);
    let displays = entry.codes.iter().map(|code| &code.display);
    let is_culture = || displays.chain([&entry.name]).any(|name| has_phrase(name, CULTURES));
    (is_finding && is_culture()).then(|| value.to_lowercase())
}

/// Whether a negative culture at this time shows that the organism is gone.
pub(super) fn is_cleared(positive: &Entry<'_>, negative: Option<When>) -> bool {
    let times = positive.when().zip(negative);
    times.is_some_and(|(own, negative)| own.start + CULTURES_APART_S <= negative.start)
}
