//! The date and the setting that an entry takes from its encounter.

use serde_json::Value;

use crate::care::entry::Entry;
use crate::care::status::Phase;
use crate::care::topic::Topic;
use crate::care::when::{When, day};
use crate::resource::{texts, word};
use crate::tables::{HOME_CATEGORIES, WARD_CLASSES};

pub(super) fn add(entry: &mut Entry<'_>, now: i64) {
    let resource = entry.resource;
    let field = if resource["encounter"].is_null() { "context" } else { "encounter" };
    let visit = entry.writer.resolve(&resource[field]).filter(|linked| {
        linked["resourceType"] == "Encounter" && linked["status"] != "entered-in-error"
    });
    let visit = visit.unwrap_or(&Value::Null);
    let start = word(&visit["period"], "start");
    let end = word(&visit["period"], "end");
    let is_over = visit["status"] == "finished"
        || When::parse(end).is_some_and(|end| end.last_second() < now);
    let categories = texts(resource, "category.coding.code");
    let is_for_ward = categories.contains(&"inpatient");
    // An order of a stay that has no category may also be a prescription at discharge.
    let may_be_for_ward = entry.kind == "MedicationRequest"
        && WARD_CLASSES.contains(&word(&visit["class"], "code"))
        && !categories.iter().any(|category| HOME_CATEGORIES.contains(category));
    entry.is_of_ward = matches!(entry.kind, "MedicationRequest" | "MedicationStatement")
        && (is_for_ward || may_be_for_ward);
    if entry.is_of_ward {
        entry.remarks.push(match is_over && !end.is_empty() {
            true => format!("from a hospital stay that ended on {}", day(end)),
            false => "from a hospital stay".to_owned(),
        });
        if is_over && is_for_ward {
            entry.end();
        } else if is_over && entry.status.may_apply() {
            entry.status.phase = Phase::Unknown;
        }
        return;
    }
    let is_past_diagnosis = entry.topic == Topic::Problem
        && categories.contains(&"encounter-diagnosis")
        && !categories.contains(&"problem-list-item")
        && is_over
        && entry.status.text.is_empty()
        && entry.status.may_apply();
    if is_past_diagnosis {
        entry.end();
    }
    let is_undated = entry.best_date().is_empty();
    if When::parse(start).is_none() || !(is_undated || is_past_diagnosis) {
        return;
    }
    entry.remarks.push(format!("from a visit on {}", day(start)));
    // Results and drugs are put in order by their dates, and a visit can last for weeks.
    if is_undated && !matches!(entry.topic, Topic::Result | Topic::VitalSign | Topic::Medication) {
        entry.date = start;
    }
}

/// That a visit is over does not say that its diagnosis has resolved.
pub(in crate::care) fn is_of_past_visit(entry: &Entry<'_>) -> bool {
    entry.topic == Topic::Problem
        && entry.has_lapsed
        && !entry.is_replaced
        && entry.status.text.is_empty()
}
