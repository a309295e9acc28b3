//! The keys by which two entries are certainly of one drug, and those by which they may be.

use std::collections::BTreeSet;

use crate::care::course::dosages;
use crate::care::drugs::{has_phrase, names_drug, substance_key};
use crate::care::entry::Entry;
use crate::care::text::{Code, codes, concept_name, joined};
use crate::tables::ROUTES;

/// Equal only for one drug by one route. A code that may name a class counts only together with the name.
pub(super) fn proving_keys(entry: &Entry<'_>) -> Vec<String> {
    let mut keys = Vec::new();
    // A combination has the codes of its ingredients, so all codes of a system count together.
    for system in [Code::RXNORM, Code::ATC] {
        let own = entry.codes.iter().filter(|code| code.system == system && names_drug(code));
        keys.push(joined(BTreeSet::from_iter(own.map(Code::token)), " "));
    }
    if !entry.is_unnamed() {
        let name = substance_key(&entry.name);
        keys.extend(entry.tokens().map(|token| format!("{token} {name}")));
    }
    let route = route(entry);
    keys.iter().filter(|key| !key.is_empty()).map(|key| format!("{key} {route}")).collect()
}

/// The codes and names under which entries may be of one drug.
pub(in crate::care) fn similar_keys(entry: &Entry<'_>) -> Vec<String> {
    let mut own = Vec::from_iter(entry.codes.iter().filter(|code| names_drug(code)));
    let of_snomed =
        entry.codes.iter().filter(|code| code.system == Code::SNOMED && code.is_specific());
    if let [only] = Vec::from_iter(of_snomed)[..] {
        own.push(only);
    }
    let displays = own.iter().map(|code| code.display.as_str());
    let names = displays.chain((!entry.is_unnamed()).then_some(entry.name.as_str()));
    let keys = own.iter().map(|code| code.token()).chain(names.map(substance_key));
    keys.filter(|key| !key.is_empty()).collect()
}

/// The routes that its name, form and dosages show. Empty for a drug that is taken by mouth.
fn route(entry: &Entry<'_>) -> String {
    let mut routes = shown_in(&format!("{} {}", entry.name, entry.detail("form")));
    for dosage in dosages(entry.resource) {
        let name = concept_name(&dosage["route"]);
        let coded = joined(codes(&dosage["route"]).into_iter().map(|code| code.code), " ");
        let known = shown_in(&format!("{name} {coded}"));
        if known.is_empty() {
            routes.insert(name.to_lowercase());
        }
        routes.extend(known);
    }
    joined(routes, " ")
}

fn shown_in(text: &str) -> BTreeSet<String> {
    let found = ROUTES.iter().filter(|(phrases, _)| has_phrase(text, phrases));
    found.map(|(_, route)| (*route).to_owned()).collect()
}
