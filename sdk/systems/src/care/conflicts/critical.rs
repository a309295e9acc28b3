//! Critical results that no newer, better value of the same test has followed.

use std::collections::BTreeMap;

use crate::care::alert::{Alert, Kind, Severity};
use crate::care::cultures::{is_cleared, organism};
use crate::care::entry::{Entry, Source};
use crate::care::measurement::is_inside;
use crate::care::series::{Series, is_settled, is_valid};
use crate::care::text::{Code, joined};
use crate::care::when::{When, day};

pub(in crate::care) fn critical_results<'a>(all: &[&Series<'a>]) -> Vec<Alert<'a>> {
    let latest = || {
        all.iter().enumerate().flat_map(|(place, it)| it.latest.iter().map(move |it| (place, it)))
    };
    let mut newest = BTreeMap::<String, Option<When>>::new();
    for (place, entry) in latest().filter(|(_, it)| can_end_alert(it)) {
        let kept = newest.entry(test(place, entry)).or_default();
        *kept = entry.when().max(*kept);
    }
    let is_followed = |place: usize, entry: &Entry<'_>| {
        let last = newest.get(&test(place, entry)).copied().flatten();
        let negative = newest.get(&test_finding(place, entry, None)).copied().flatten();
        entry.when().zip(last).is_some_and(|(own, last)| own.is_before(&last))
            || is_cleared(entry, negative)
    };
    let mut by_test = BTreeMap::<String, Vec<&Entry<'a>>>::new();
    for (place, series) in all.iter().enumerate() {
        for entry in series.latest.iter().chain(&series.earlier) {
            by_test.entry(test(place, entry)).or_default().push(entry);
        }
    }
    let last_critical = BTreeMap::from_iter(by_test.iter().filter_map(|(test, same)| {
        let critical = same.iter().rev().filter(|it| it.measurement.critical);
        Some((test.clone(), *critical.max_by_key(|it| it.when())?))
    }));
    // Laboratories differ in what they call critical.
    let is_critical = |place: usize, entry: &Entry<'_>| {
        entry.is_critical()
            || last_critical.get(&test(place, entry)).is_some_and(|it| is_no_better(entry, it))
    };
    let critical = latest().filter(|(place, it)| {
        is_critical(*place, it) && it.status.text != "cancelled" && !is_followed(*place, it)
    });
    let unanswered = last_critical.iter().filter(|(test, it)| is_unanswered(it, &by_test[*test]));
    let unanswered =
        unanswered.map(|(_, it)| alert(it, "A later value is in a unit that cannot be compared."));
    critical.map(|(_, it)| alert(it, "")).chain(unanswered).collect()
}

/// Whether a critical value has later ones, and none of them can be compared with it or is known to be normal.
fn is_unanswered(critical: &Entry<'_>, same: &[&Entry<'_>]) -> bool {
    let (Some(old), Some(when)) = (&critical.measurement.quantity, critical.when()) else {
        return false;
    };
    let is_answer = |entry: &Entry<'_>| {
        let new = &entry.measurement;
        let is_back = |(side, other): (&str, &str)| {
            critical.measurement.flag.contains(other)
                || entry.items().any(|it| is_inside(&it.value, side))
        };
        new.quantity.as_ref().is_some_and(|it| old.converted(&it.unit).is_some())
            || new.flag.eq_ignore_ascii_case("normal")
            || [("high", "low"), ("low", "high")].into_iter().all(is_back)
    };
    let later = same
        .iter()
        .filter(|it| can_end_alert(it) && it.when().is_some_and(|it| when.is_before(&it)));
    let mut later = later.peekable();
    is_valid(critical) && later.peek().is_some() && !later.any(|it| is_answer(it))
}

/// A preliminary number has been measured. A preliminary "no growth" can still turn positive.
fn can_end_alert(entry: &Entry<'_>) -> bool {
    let is_answer =
        entry.measurement.quantity.is_some() || entry.is_critical() || is_settled(entry);
    is_valid(entry) && !entry.date.is_empty() && is_answer
}

fn is_no_better(entry: &Entry<'_>, critical: &Entry<'_>) -> bool {
    let (new, old) = (&entry.measurement.quantity, &critical.measurement);
    if new.is_none() && entry.kind == "Observation" && !old.value.is_empty() {
        return entry.measurement.value.to_lowercase() == old.value.to_lowercase();
    }
    let values =
        new.as_ref().and_then(|new| Some((new, old.quantity.as_ref()?.converted(&new.unit)?)));
    values.is_some_and(|(new, limit)| {
        (old.flag.contains("high") && new.value >= limit.value)
            || (old.flag.contains("low") && new.value <= limit.value)
    })
}

fn test(series: usize, entry: &Entry<'_>) -> String {
    test_finding(series, entry, organism(entry))
}

/// Hospitals name one test differently, so its LOINC code counts across series. A text does not follow a number.
fn test_finding(series: usize, entry: &Entry<'_>, organism: Option<String>) -> String {
    let standard = entry.tokens().filter(|it| it.starts_with(Code::LOINC)).min();
    let test =
        standard.filter(|_| entry.components.is_empty()).unwrap_or_else(|| series.to_string());
    let context = ["site", "focus"].map(|it| entry.detail(it).to_lowercase());
    let kind = (entry.is_by_practitioner(), entry.measurement.quantity.is_some());
    format!("{:?}", (test, context, &entry.finding, kind, organism))
}

fn alert<'a>(entry: &Entry<'a>, remark: &str) -> Alert<'a> {
    let date =
        Some(entry.best_date()).filter(|it| !it.is_empty()).map(|it| format!("on {}", day(it)));
    let said = format!("{}: {}", entry.name, entry.values());
    let text = joined([said, date.unwrap_or_default(), Source::whence(&entry.sources)], " ");
    Alert::new(
        Kind::CriticalResult,
        Severity::High,
        joined([text, remark.to_owned()], ". "),
        entry.items(),
    )
}
