//! Formatting that the claim commands share, and the output of a batch.

use carecord_health::claims::api::LineReason;
use carecord_sdk::Effect;
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::date::date;
use carecord_sdk::fhir::reasons;
use serde::Serialize;
use serde_json::{Value, json};

use crate::claims::{Batch, Failed};
use crate::commands::acting::Acting;
use crate::error::{Failure, Outcome};
pub(super) use crate::output::printable_line as plain;

/// Prints `value` as JSON under the key `what`, or `text` for people.
pub(super) fn print(
    me: &Acting,
    what: &str,
    value: &impl Serialize,
    text: impl FnOnce() -> String,
) {
    me.output.result(&document(what, value), text);
}

pub(super) fn document(what: &str, value: &impl Serialize) -> Value {
    json!({"schema": format!("carecord.{what}/v1"), what: value})
}

/// Prints a batch's successes, and then each item that is held or has failed. Returns the first failure.
pub(super) fn print_batch<T>(
    me: &Acting,
    mut value: Value,
    batch: &Batch<T>,
    text: impl FnOnce() -> String,
) -> Outcome<()> {
    let open = [("held", &batch.held), ("failed", &batch.failed)];
    for (key, items) in open.iter().filter(|(_, items)| !items.is_empty()) {
        value[key] = json!(items);
    }
    me.output.result(&value, text);
    // JSON has these items in the result, so that standard error stays one JSON error.
    if !me.output.is_json() {
        for (key, items) in open {
            items.iter().for_each(|it| me.output.warning(&format!("{key}: {}", describe(it))));
        }
        batch.held.first().inspect(|it| me.note(&format!("  hint: {}", it.failure.what_to_do())));
    }
    first_failure(&batch.failed, batch.done.len()).map_or(Ok(()), Err)
}

/// The first failure of a batch, with the effect of the whole batch.
pub(super) fn first_failure(failed: &[Failed], done: usize) -> Option<Failure> {
    let Failed { item, failure } = failed.first()?.clone();
    // The place of an outage is the node that is down, which the caller adds.
    let keeps_place = failure.has_place() || failure.is_of_network();
    let failure = if keeps_place { failure } else { failure.at(plain(&item)) };
    let tracked = failed.iter().filter(|it| it.failure.effect_line().is_some());
    let effects = tracked.map(|it| it.failure.effect());
    Some(effects.chain((done > 0).then_some(Effect::Partial)).fold(failure, Failure::after))
}

fn describe(Failed { item, failure }: &Failed) -> String {
    plain(&format!("{item}: {} ({})", failure.cause(), failure.code()))
}

/// A table cell for a value that can be absent.
pub(super) fn cell(value: Option<impl ToString>) -> String {
    value.map_or_else(|| "-".to_owned(), |it| plain(&it.to_string()))
}

/// Labels and values in two columns. Absent values are skipped.
pub(super) fn fields<'a>(rows: impl IntoIterator<Item = (&'a str, Option<String>)>) -> String {
    let rows = Vec::from_iter(rows.into_iter().filter_map(|(label, it)| Some((label, it?))));
    let width = rows.iter().map(|(label, _)| label.len()).max().unwrap_or_default();
    let lines = rows.iter().map(|(label, value)| format!("{label:width$}  {}", plain(value)));
    Vec::from_iter(lines).join("\n")
}

/// An amount such as `12.50 USD`.
pub(super) fn money<'a>(
    currency: impl Into<Option<&'a Currency>>,
    minor: impl Into<i128>,
) -> String {
    match currency.into() {
        Some(currency) => format!("{} {}", currency.format(minor), currency.code),
        None => format!("{} minor units", minor.into()),
    }
}

pub(super) fn percent(basis_points: u32) -> String {
    format!("{}%", f64::from(basis_points) / 100.0)
}

pub(super) fn period(from: i64, until: i64) -> String {
    if from == until { date(from) } else { format!("{} to {}", date(from), date(until)) }
}

/// Each reason once, in a few words. "Covered" appears only if there is no other.
pub(super) fn in_words<'a>(all: impl IntoIterator<Item = &'a LineReason>) -> String {
    let mut all = std::collections::BTreeSet::from_iter(all);
    if all.len() > 1 {
        all.remove(&LineReason::Covered);
    }
    Vec::from_iter(all.into_iter().map(|it| reasons::label(*it))).join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn another_users_text_cannot_control_the_terminal_or_add_a_line() {
        let reason = "Grüße\u{1b}[2J\nPaid\u{202e}1".to_owned();
        assert_eq!(fields([("Reason", Some(reason)), ("Payee", None)]), "Reason  Grüße [2J Paid 1");
    }
}
