//! A chart in records: one for each visit with all that came about in it, and one for each other type of resource.
//!
//! So a patient can hide or share a visit, and a change rewrites little.

use std::collections::{BTreeMap, BTreeSet};

use carecord_sdk::card::Card;
use serde_json::{Value, json};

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
        let (card, is_retitled) = card_of(name, members, system);
        // Release 0.2.0 hashed the content alone. A record whose title is the same as then needs no new version.
        let hashed = [content.as_str()].into_iter().chain(is_retitled.then(|| card.title()));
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
            Some(_) => "Some data could not be synchronised",
            None => "Synchronisation is complete again",
        };
        Self {
            digest: crate::digest(&[&content]),
            content: Sheet::marked(&content, system),
            card: titled(title, system),
            resources: Vec::from_iter(outcome.map(|_| "OperationOutcome/missing".to_owned())),
        }
    }
}

/// The card, and whether its title is another than the plain name of the resource or the type.
fn card_of(part: &str, members: &[Member<'_>], system: &str) -> (Card, bool) {
    let kind = kind_of(part);
    let heads = Vec::from_iter(members.iter().filter(|it| kind_of(it.name) == kind));
    let Some(head) = heads.first() else {
        let title = if members.is_empty() { "Removed in the system" } else { "Visit" };
        return (titled(title, system), !members.is_empty());
    };
    let plain = card(head.value, is_visit(part) || heads.len() == 1, system);
    let of_type = card(&json!({"resourceType": kind}), false, system);
    let mut statuses = BTreeSet::from_iter(texts(head.value, "verificationStatus.coding.code"));
    statuses.insert(word(head.value, "status"));
    let title = match NEGATING.iter().find(|it| statuses.contains(**it)) {
        _ if kind == "Patient" || is_supporting(part) => None,
        // The visits' records have more of this type, so the type alone would promise a complete list.
        _ if !is_visit(part) && plain.title() == of_type.title() => {
            Some(format!("{} not linked to a visit", plural(of_type.title())))
        }
        status => status.map(|it| format!("{} ({})", plain.title(), it.replace('-', " "))),
    };
    match title {
        Some(title) => (titled(&title, system).over(plain), true),
        None => (plain, false),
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
