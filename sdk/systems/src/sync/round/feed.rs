//! The rounds of a feed: who is concerned by its new messages, and each one's chart.

use std::collections::BTreeSet;

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use serde_json::Value;

use crate::ehr::{Files, Links};
use crate::feed::Inbox;
use crate::resource::texts;
use crate::sync::journal::Journal;

/// Those whom a message has named since the last round. Each start concerns everybody, which replays their messages.
pub(super) fn concerned(inbox: &Inbox, journal: &mut Journal) -> Vec<Id> {
    // The time is taken first, so that the round reads all messages up to it.
    if let Some(time) = inbox.last_message() {
        journal.note_message(time);
    }
    let Some(changed) = inbox.take_changed() else {
        return journal.pages.keys().cloned().collect();
    };
    let mut concerned = Vec::new();
    for (person, page) in journal.pages.iter().filter(|_| !changed.is_empty()) {
        let mut names = page
            .marks
            .iter()
            .filter_map(|mark| value_of(mark))
            .chain(page.known.patients.iter().map(String::as_str));
        if names.any(|name| changed.contains(name)) {
            concerned.push(person.clone());
        }
    }
    concerned
}

/// Also reads the Patients that were theirs before, so that a link that has changed is noticed.
pub(super) fn files(
    inbox: &Inbox,
    person: &Id,
    links: &Links,
    journal: &Journal,
) -> Outcome<Files> {
    let mut values = BTreeSet::from_iter(
        links.marks(person).iter().filter_map(|mark| value_of(mark)).map(str::to_owned),
    );
    for (_, held) in
        journal.copy(person).resources.iter().filter(|(name, _)| name.starts_with("Patient/"))
    {
        let patient: Value = serde_json::from_str(&held.text).unwrap_or_default();
        values.extend(texts(&patient, "identifier.value").first().map(|value| (*value).to_owned()));
    }
    inbox.files(values)
}

fn value_of(mark: &str) -> Option<&str> {
    mark.split_once('|').map(|(_, value)| value)
}
