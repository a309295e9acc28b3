//! Which documents still stand.

use std::collections::BTreeMap;

use super::{State, author, date, is_in_error};
use crate::chart::{Chart, Item, Sheet};
use crate::resource::{at, document_identifier, identifier_token, items, texts, word};
use crate::tables::DOCUMENT_TAG;

/// Each version of each document, with its state.
pub(super) fn states(chart: &Chart) -> Vec<(State, &Item)> {
    let mut successors = BTreeMap::<String, &Item>::new();
    for document in chart.of_kind("Composition").filter(|document| !is_in_error(document)) {
        for address in replaced_by(document) {
            let newest = successors.entry(address).or_insert(document);
            if date(document) >= date(newest) {
                *newest = document;
            }
        }
    }
    let mut bundles = Bundles::default();
    let mut states = Vec::new();
    for document in chart.of_kind("Composition") {
        let bundle = bundles.of(document);
        let state = if is_in_error(document) {
            State::Withdrawn
        } else if is_replaced(document, bundle.as_deref(), &successors) {
            State::Replaced
        } else if document.value["status"] == "preliminary" {
            State::Preliminary
        } else {
            State::Standing
        };
        states.push((for_entries(state, bundle.as_deref()), document));
    }
    for version in chart.older.iter().filter(|item| item.kind() == "Composition") {
        let is_withdrawn =
            is_in_error(version) || chart.at(&version.name()).is_some_and(is_in_error);
        let state = if is_withdrawn { State::Withdrawn } else { State::Replaced };
        states.push((for_entries(state, bundles.of(version).as_deref()), version));
    }
    states
}

/// On a server, a Composition has no Bundle, and refers to resources that have a life of their own.
fn for_entries(state: State, bundle: Option<&str>) -> State {
    match bundle {
        Some(_) => state,
        None if state < State::Doubted => State::Doubted,
        None => State::Standing,
    }
}

/// The identifier of each record that is a document. Finding it parses the whole record, so that is done once.
#[derive(Default)]
struct Bundles(BTreeMap<*const Sheet, Option<String>>);

impl Bundles {
    /// The identifier of the Bundle in which a Composition came together with its entries.
    fn of(&mut self, document: &Item) -> Option<String> {
        let tags = at(&document.value, "meta.tag");
        if let Some(tag) = tags.into_iter().find(|tag| tag["system"] == DOCUMENT_TAG) {
            return Some(word(tag, "code").to_owned());
        }
        let sheet = document.sheet.as_deref()?;
        let known = self.0.entry(std::ptr::from_ref(sheet));
        known.or_insert_with(|| document_identifier(sheet.document.as_ref().ok()?)).clone()
    }
}

/// `successors` has the newest document that claims to replace each address.
fn is_replaced(
    document: &Item,
    bundle: Option<&str>,
    successors: &BTreeMap<String, &Item>,
) -> bool {
    if successors.is_empty() {
        return false;
    }
    let is_before = |one: &Item, other: &Item| {
        date(one).zip(date(other)).is_some_and(|(one, other)| one.is_before(&other))
    };
    let claims = replaced_by(document);
    addresses(document, bundle).iter().any(|address| {
        successors.get(address).is_some_and(|next| {
            !std::ptr::eq(*next, document)
                && !is_before(next, document)
                && (!claims.contains(address) || is_before(document, next))
        })
    })
}

/// How another document of its author can name it.
fn addresses(document: &Item, bundle: Option<&str>) -> Vec<String> {
    let mut all = vec![document.name()];
    all.extend(bundle.map(str::to_owned));
    all.extend(items(&document.value["identifier"]).iter().filter_map(identifier_token));
    all.iter().map(|address| format!("{} {address}", author(document))).collect()
}

/// The addresses that a document claims to replace. All versions of a document share the Composition's identifier.
fn replaced_by(document: &Item) -> Vec<String> {
    let mut all = Vec::new();
    for link in items(&document.value["relatesTo"]).iter().filter(|link| link["code"] == "replaces")
    {
        let named = [&link["targetIdentifier"], &link["targetReference"]["identifier"]];
        let identifiers = named.into_iter().chain(items(&document.value["identifier"]));
        all.extend(texts(link, "targetReference.reference").into_iter().map(str::to_owned));
        all.extend(identifiers.filter_map(identifier_token));
    }
    all.iter().map(|address| format!("{} {address}", author(document))).collect()
}
