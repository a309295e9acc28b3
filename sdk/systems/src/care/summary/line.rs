//! One entry as one line of the summary.

use crate::care::entry::{CODED_AS, Entry, Source};
use crate::care::series::has_value;
use crate::care::status::Phase;
use crate::care::text::joined;
use crate::care::topic::Topic;
use crate::care::when::{day, readable};
use crate::chart::Role;

/// `Warfarin: active; 2 mg once a day (2026-03-01, HospitalAMSP)`.
///
/// A test's long standard name is written only if `is_ambiguous`: another entry has its name and other codes.
pub(super) fn line(entry: &Entry<'_>, trend: Option<&str>, is_ambiguous: bool) -> String {
    let reactions = entry.reactions.iter().map(|it| format!("reaction: {it}"));
    let attachments = entry.attachments.iter().map(|it| {
        joined(
            [
                if it.absent { "document not available" } else { "has a document" }.to_owned(),
                it.title.clone(),
            ],
            ": ",
        )
    });
    let flaws = (!entry.flaws.is_empty())
        .then(|| format!("the source data is flawed: {}", entry.flaws.join(", ")));
    let parts = [value(entry), status(entry), trend.unwrap_or_default().to_owned()]
        .into_iter()
        .chain(entry.remarks.iter().cloned())
        .chain(entry.dose.iter().cloned())
        .chain(reactions)
        .chain(
            entry
                .details
                .iter()
                .filter(|it| is_ambiguous || !is_result(entry) || it.label != CODED_AS)
                .map(ToString::to_string),
        )
        .chain(attachments)
        .chain(flaws);
    let who = Source::listed(&entry.sources, ", ", |role, who| match role {
        Role::Practitioner => who.to_owned(),
        _ => format!("entered by {who}"),
    });
    let origin = joined([date(entry), who], ", ");
    format!("{} ({origin})", joined([entry.name.clone(), joined(parts, "; ")], ": "))
}

fn is_result(entry: &Entry<'_>) -> bool {
    matches!(entry.topic, Topic::Result | Topic::VitalSign)
}

fn value(entry: &Entry<'_>) -> String {
    let absent = (is_result(entry) && !has_value(entry) && entry.measurement.value.is_empty())
        .then(|| "no result".to_owned());
    joined(absent.into_iter().chain([entry.values()]), ", ")
}

fn status(entry: &Entry<'_>) -> String {
    let status = match entry.status.text.as_str() {
        "final" if is_result(entry) => "",
        "" if entry.status.phase == Phase::Past => "",
        "" => "status not recorded",
        status => status,
    };
    joined([status.to_owned(), entry.status.certainty.clone()], ", ")
}

/// A result keeps its time of day, because a test can be repeated within hours.
fn date(entry: &Entry<'_>) -> String {
    let date = entry.best_date();
    let text = if is_result(entry) { readable(date) } else { day(date).to_owned() };
    if text.is_empty() { "no date".to_owned() } else { text }
}
