//! A chart in records: one for each entry, one for each visit, and one for each type of resource that is left.
//!
//! So a patient can hide an entry or a visit, and a change rewrites little.

use std::collections::{BTreeMap, BTreeSet};

use carecord_sdk::card::Card;
use serde_json::{Value, json};

use super::entries::{VITAL_SIGNS, head_of, is_entry, visit_of};
use super::placing::{is_supporting, is_visit};
use crate::chart::Sheet;
use crate::ehr::kind_of;
use crate::resource::{card, text, texts, word};

/// A link of a bundle with this relation, followed by a type, has the address of a resource that the source has deleted.
const DELETED: &str = "urn:carecord:deleted:";
/// Statuses with which a resource means something other than its name says.
const NEGATING: [&str; 4] = ["entered-in-error", "refuted", "cancelled", "not-done"];

/// What a record is to hold.
pub(super) struct Part {
    /// A bundle.
    pub(super) content: String,
    pub(super) digest: String,
    pub(super) card: Card,
    /// Their names.
    pub(super) resources: Vec<String>,
}

/// A resource as a record holds it.
#[derive(Clone, Copy)]
pub(super) struct Member<'a> {
    pub(super) name: &'a str,
    pub(super) url: &'a str,
    pub(super) text: &'a str,
    pub(super) value: &'a Value,
}

impl Part {
    /// `members` are in the order of their names, and `deleted` has the addresses of former ones by their names.
    ///
    /// A part that is gone is emptied. A retraction would be for good, and would leave the content to be opened.
    pub(super) fn new(
        name: &str,
        members: &[Member<'_>],
        deleted: &BTreeMap<String, String>,
        system: &str,
    ) -> Self {
        let entries = members.iter().map(|it| text::entry(&json!({"fullUrl": it.url}), it.text));
        let link = |(name, url): (&String, &String)| json!({"relation": format!("{DELETED}{}", kind_of(name)), "url": url});
        let mut head = json!({"type": "collection"});
        if !deleted.is_empty() {
            head["link"] = deleted.iter().map(link).collect();
        }
        let content = text::bundle(head, &Vec::from_iter(entries));
        let (card, title) = card_of(name, members, system);
        // Release 0.2.0 hashed the content alone. A record whose title is the same as then needs no new version.
        let hashed = [content.as_str()].into_iter().chain(title.as_deref());
        Self {
            digest: crate::digest(&Vec::from_iter(hashed)),
            resources: members.iter().map(|it| it.name.to_owned()).collect(),
            // The mark is not hashed, so that a record without one needs no new version.
            content: Sheet::marked(&content, system),
            card,
        }
    }

    /// The record of what is missing; empty if nothing is.
    pub(super) fn of_notice(outcome: Option<&Value>, system: &str) -> Self {
        let url = format!("https://{}.invalid/OperationOutcome/missing", system.to_lowercase());
        let entry = |it: &Value| text::entry(&json!({"fullUrl": url}), &it.to_string());
        let content =
            text::bundle(json!({"type": "collection"}), &Vec::from_iter(outcome.map(entry)));
        let title = match outcome {
            Some(_) => "Some data is not synchronised",
            None => "Synchronisation is complete",
        };
        Self {
            digest: crate::digest(&[&content]),
            content: Sheet::marked(&content, system),
            card: titled(title, system),
            resources: Vec::from_iter(outcome.map(|_| "OperationOutcome/missing".to_owned())),
        }
    }
}

/// The card, and the title to hash if it is another than the plain name of the resource or the type.
fn card_of(part: &str, members: &[Member<'_>], system: &str) -> (Card, Option<String>) {
    let kind = kind_of(part);
    let heads = Vec::from_iter(members.iter().filter(|it| kind_of(it.name) == kind));
    let named = heads.iter().find(|head| is_entry(part) && head.name == head_of(part));
    let Some(head) = named.or_else(|| heads.first()) else {
        let title = match members.is_empty() {
            false => "Visit",
            // Its entries may have moved to records of their own.
            true if part == kind && kind != "Encounter" => "Empty record",
            true => "Removed in the system",
        };
        return (titled(title, system), (!members.is_empty()).then(|| title.to_owned()));
    };
    let is_dated = is_visit(part) || visit_of(part).is_some();
    let plain = card(head.value, is_dated || named.is_some() || heads.len() == 1, system);
    let of_type = card(&json!({"resourceType": kind}), false, system);
    let is_unnamed = plain.title() == of_type.title();
    if is_unnamed && !is_visit(part) && !is_entry(part) && kind != "Patient" && !is_supporting(part)
    {
        // Other records have more of this type, so the type alone would promise a complete list.
        let kinds = plural(of_type.title());
        let card = titled(&format!("Other {}", kinds.to_lowercase()), system).over(plain);
        // The title of earlier releases is hashed, because a new version would wait for the patient's screening.
        return (card, Some(format!("{kinds} not linked to a visit")));
    }
    let drug =
        members.iter().filter(|member| is_entry(part) && kind_of(member.name) == "Medication");
    let drug = drug.map(|drug| card(drug.value, true, system)).next().filter(|_| is_unnamed);
    let name = drug.as_ref().map_or_else(|| plain.title(), Card::title);
    let mut statuses = BTreeSet::from_iter(texts(head.value, "verificationStatus.coding.code"));
    statuses.insert(word(head.value, "status"));
    let title = match NEGATING.iter().find(|it| statuses.contains(**it)) {
        _ if kind == "Patient" || is_supporting(part) => None,
        _ if head_of(part) == VITAL_SIGNS => Some("Vital signs".to_owned()),
        Some(status) => Some(format!("{name} ({})", status.replace('-', " "))),
        None => drug.is_some().then(|| name.to_owned()),
    };
    match title {
        Some(title) => {
            let card = titled(&title, system).over(plain);
            let hashed = card.title().to_owned();
            (card, Some(hashed))
        }
        None => (plain, None),
    }
}

fn plural(kind: &str) -> String {
    match kind {
        "Allergy intolerance" => "Allergies".to_owned(),
        "Media" | "Provenance" | "Coverage" => kind.to_owned(),
        _ => kind.strip_suffix('y').map_or_else(|| format!("{kind}s"), |stem| format!("{stem}ies")),
    }
}

fn titled(title: &str, system: &str) -> Card {
    let title = title.chars().take(carecord_sdk::card::LETTERS_MAX).collect();
    Card::new(title, None, None, Some(system.to_owned())).expect("each text is one short line")
}
