//! Critical results that no newer value of the same test has followed.

use std::collections::BTreeMap;

use crate::care::alert::{Alert, Kind, Severity};
use crate::care::entry::{Entry, Source};
use crate::care::series::{Series, is_valid};
use crate::care::text::{Code, joined};
use crate::care::when::{When, day};

pub(in crate::care) fn critical_results<'a>(all: &[&Series<'a>]) -> Vec<Alert<'a>> {
    let latest = || {
        all.iter().enumerate().flat_map(|(place, it)| it.latest.iter().map(move |it| (place, it)))
    };
    let mut newest = BTreeMap::<String, Option<When>>::new();
    for (place, entry) in latest().filter(|(_, it)| is_valid(it) && !it.date.is_empty()) {
        let kept = newest.entry(test(place, entry)).or_default();
        *kept = entry.when().max(*kept);
    }
    let is_followed = |place: usize, entry: &Entry<'_>| {
        let last = newest.get(&test(place, entry)).copied().flatten();
        entry.when().zip(last).is_some_and(|(own, last)| own.is_before(&last))
    };
    let critical = latest().filter(|(place, it)| {
        it.is_critical() && it.status.text != "cancelled" && !is_followed(*place, it)
    });
    critical.map(|(_, it)| alert(it)).collect()
}

/// Hospitals name one test differently, so its LOINC code counts across series. A text does not follow a number.
fn test(series: usize, entry: &Entry<'_>) -> String {
    let standard = entry.tokens().filter(|it| it.starts_with(Code::LOINC)).min();
    let test =
        standard.filter(|_| entry.components.is_empty()).unwrap_or_else(|| series.to_string());
    let context = ["site", "focus"].map(|it| entry.detail(it).to_lowercase());
    let kind = (entry.is_by_practitioner(), entry.measurement.quantity.is_some());
    format!("{:?}", (test, context, &entry.finding, kind))
}

fn alert<'a>(entry: &Entry<'a>) -> Alert<'a> {
    let date =
        Some(entry.best_date()).filter(|it| !it.is_empty()).map(|it| format!("on {}", day(it)));
    let said = format!("{}: {}", entry.name, entry.values());
    let text = joined([said, date.unwrap_or_default(), Source::whence(&entry.sources)], " ");
    Alert::new(Kind::CriticalResult, Severity::High, text, entry.items())
}
