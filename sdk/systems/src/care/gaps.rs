//! Facts that an entry points to and that the chart does not have.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::drugs::{is_among, words};
use super::entry::Entry;
use super::names::Contents;
use super::subject::{has_other_number, other_person};
use super::topic::Topic;
use crate::chart::{Missing, Reason};
use crate::resource::{at, items, texts, word};
use crate::tables::{EMPTY_WORDS, SECTIONS};

/// Each record's gaps once.
pub(super) fn gaps(entries: &[Entry<'_>]) -> Vec<Missing> {
    let coded = BTreeSet::from_iter(entries.iter().flat_map(|it| {
        it.sources.iter().map(|source| (source.role.called(source.organisation), it.topic))
    }));
    let mut gaps = BTreeMap::<String, Missing>::new();
    for entry in entries {
        for sheet in entry.items().filter_map(|it| it.sheet.as_ref()) {
            let is_coded = |topic| coded.contains(&(sheet.author.called(), topic));
            for (what, kind) in lacking(entry).into_iter().chain(uncoded(entry, is_coded)) {
                let text =
                    format!("Record {} from {} {what}.", sheet.record.id, sheet.author.called());
                let gap = gaps
                    .entry(text.clone())
                    .or_insert_with(|| Missing::new(sheet, Reason::Unresolved, text, &[]));
                if !gap.types.iter().any(|it| it == kind) {
                    gap.types.push(kind.to_owned());
                }
            }
        }
    }
    gaps.into_values().chain(unread_documents(entries)).collect()
}

/// One gap for each record and affected type, which names the documents.
fn unread_documents(entries: &[Entry<'_>]) -> Vec<Missing> {
    let mut documents = BTreeMap::<Missing, BTreeSet<String>>::new();
    for entry in entries.iter().filter(|entry| has_unread_document(entry)) {
        let kinds = if entry.topic == Topic::Note { &[][..] } else { &[entry.kind] };
        for item in entry.items() {
            let Some(sheet) = &item.sheet else { continue };
            documents.entry(Missing::unread(sheet, kinds)).or_default().insert(item.name());
        }
    }
    documents.into_iter().map(|(gap, resources)| Missing { resources, ..gap }).collect()
}

/// FHIR says that the attachments of a DocumentReference or a report are one document in several formats. So one that was
/// read is enough, unless it has another title. A coded report's PDF repeats it.
fn has_unread_document(entry: &Entry<'_>) -> bool {
    let are_formats = matches!(entry.kind, "DocumentReference" | "DiagnosticReport");
    let read = entry.attachments.iter().filter(|attachment| are_formats && attachment.is_read);
    let titles = BTreeSet::from_iter(read.map(|attachment| attachment.title.as_str()));
    let is_covered = |title: &str| {
        !titles.is_empty() && (title.is_empty() || titles.contains("") || titles.contains(title))
    };
    let mut unread =
        entry.attachments.iter().filter(|attachment| !attachment.absent && !attachment.is_read);
    (entry.status.may_apply() || entry.status.text == "completed")
        && unread.any(|attachment| !is_covered(&attachment.title))
        && entry.resource.get("result").is_none()
}

fn lacking<'a>(entry: &Entry<'a>) -> Vec<(String, &'a str)> {
    let leads_nowhere = |it: &Value| entry.writer.resolve(it).is_none();
    let is_drug_unknown = entry.topic == Topic::Medication
        && Contents::of(&entry.writer, entry.resource).is_incomplete;
    let lacks_results =
        ["result", "hasMember"].iter().flat_map(|it| at(entry.resource, it)).any(leads_nowhere);
    let lacks_content =
        !entry.attachments.is_empty() && entry.attachments.iter().all(|it| it.absent);
    // A focus, or a person who is contained in the resource, was named on purpose.
    let is_stray = |it: &Value| leads_nowhere(it) && !items(&entry.resource["focus"]).contains(it);
    let has_other_subject = entry.topic == Topic::OtherPerson
        && other_person(&entry.writer, entry.resource).is_some_and(is_stray);
    // It may be a former number, so the entry stays the patient's own.
    let is_doubtful = entry.topic != Topic::OtherPerson
        && ["subject", "patient"]
            .iter()
            .any(|it| has_other_number(&entry.writer, &entry.resource[it]));
    let is_older_allergy =
        entry.topic == Topic::Allergy && entry.resource.get("substance").is_some();
    let own = [
        (
            is_older_allergy,
            "has an allergy in a format older than FHIR R4. Read its details",
            entry.kind,
        ),
        (is_doubtful, "has entries with another record number. Check whose they are", entry.kind),
        (
            has_other_subject,
            "has entries that name another patient. They are listed apart",
            entry.kind,
        ),
        (is_drug_unknown, "refers to a drug or an ingredient that is not in the chart", entry.kind),
        (
            lacks_results,
            "has a report or panel with results that are not in the chart",
            "Observation",
        ),
        (lacks_content, "has a document whose content is not in the chart", entry.kind),
    ];
    own.into_iter()
        .filter(|(is_so, ..)| *is_so)
        .map(|(_, what, kind)| (what.to_owned(), kind))
        .collect()
}

/// The sections of a document whose entries are not in the chart. `is_coded` says whether its author has entries of a topic.
fn uncoded(entry: &Entry<'_>, is_coded: impl Fn(Topic) -> bool) -> Vec<(String, &'static str)> {
    let gap = |section: &Value| {
        let codes = texts(section, "code.coding.code");
        let (_, what, topic, kind) = SECTIONS.iter().find(|(code, ..)| codes.contains(code))?;
        let is_only_text = says_something(entry, section)
            && section.get("emptyReason").is_none()
            && !is_coded(section_topic(topic));
        let lacks_entry =
            items(&section["entry"]).iter().any(|it| entry.writer.resolve(it).is_none());
        let text = match lacks_entry {
            true => format!("has a document that lists {what} which are not in the chart"),
            false => {
                format!("has a document that gives {what} only as text. Read it among the notes")
            }
        };
        (is_only_text || lacks_entry).then_some((text, *kind))
    };
    items(&entry.resource["section"]).iter().filter_map(gap).collect()
}

/// Reads a topic as `SECTIONS` writes it.
fn section_topic(name: &str) -> Topic {
    match name {
        "Allergy" => Topic::Allergy,
        "Medication" => Topic::Medication,
        _ => {
            debug_assert_eq!(name, "Problem", "the tables name only known topics");
            Topic::Problem
        }
    }
}

/// Whether a section's narrative has more than its title, or than a statement that there is nothing.
fn says_something(entry: &Entry<'_>, section: &Value) -> bool {
    let title = BTreeSet::from_iter(words(word(section, "title")));
    let is_empty = |it: &String| title.contains(it) || is_among(it, EMPTY_WORDS);
    words(&entry.writer.text(&section["text"])).any(|it| !is_empty(&it))
}
