//! Which entries, other than allergies, describe the patient's own reaction to a substance.

use super::drugs::{has_phrase, ingredients, words};
use super::entry::Entry;
use super::text::joined;
use crate::tables::{
    ALLERGY_STATUS, CAUSES, FORBIDDEN, FREE_OF, HARMS, OMISSIONS, OWN, REACTIONS, REMEDIES,
    REPORTED, SEVERE, STOPPED, TOLERATED, WITHOUT,
};

pub(super) fn is_reaction(entry: &Entry<'_>) -> bool {
    let is_coded = entry
        .codes
        .iter()
        .any(|it| it.system.contains("icd-10") && it.code.starts_with(ALLERGY_STATUS));
    let name = &entry.name;
    is_coded || ((names_reaction(name) || is_harm(name)) && !is_family_history(name))
}

/// The drug must be in the clause that gives the cause. "Drug-induced" points to any drug in the name.
fn is_harm(name: &str) -> bool {
    let name = untolerated(name);
    let blames_drug = |clause: &str| {
        has_phrase(clause, CAUSES)
            && (has_phrase(clause, "drug") || !ingredients(clause).is_empty())
    };
    names_harm(&name) && !ingredients(&name).is_empty() && name.split(',').any(blames_drug)
}

pub(super) fn names_harm(text: &str) -> bool {
    has_phrase(text, HARMS)
}

/// Whether an AdverseEvent says only that a dose was not given.
pub(super) fn is_omission(entry: &Entry<'_>) -> bool {
    has_phrase(&entry.name, OMISSIONS) && !names_reaction(&entry.name) && !names_harm(&entry.name)
}

/// Why a drug was stopped or paused. Empty if the entry does not say.
pub(super) fn stop_reason(entry: &Entry<'_>) -> String {
    let note = Some(entry.detail("note")).filter(|it| has_phrase(it, STOPPED));
    // The reason of any other order is what the drug is taken for.
    let is_prohibition = entry.status.text.starts_with(FORBIDDEN);
    let against = if is_prohibition { entry.detail("reason") } else { String::new() };
    joined([entry.detail("status reason"), against, note.unwrap_or_default()], "; ")
}

/// A drug's name without what it says that the drug lacks, as in "non-aspirin" and "heparin-free".
pub(super) fn affirmed(name: &str) -> String {
    let said = Vec::from_iter(words(name));
    let mut kept = Vec::new();
    for (place, word) in said.iter().enumerate() {
        let follows_negation = place > 0 && WITHOUT.contains(&said[place - 1].as_str());
        let is_free_of = said.get(place + 1).is_some_and(|next| FREE_OF.contains(&next.as_str()));
        if !follows_negation && !is_free_of {
            kept.push(word.as_str());
        }
    }
    if kept.len() == said.len() { name.to_owned() } else { kept.join(" ") }
}

/// A text without clauses such as "tolerates cefalexin" and "treated with adrenaline".
pub(super) fn untolerated(text: &str) -> String {
    Vec::from_iter(text.split(['(', ')', ',', ';', '.']).filter_map(accusing_part)).join(",")
}

/// The part of a clause that can name the cause of a reaction. In doubt, that is all of it.
fn accusing_part(clause: &str) -> Option<&str> {
    let said = Vec::from_iter(words(clause)).join(" ") + " ";
    if said.starts_with("treated with ") && has_phrase(clause, REMEDIES) {
        return None;
    }
    if let Some((before, remedy)) = clause.split_once(" treated with ")
        && has_phrase(remedy, REMEDIES)
        && has_phrase(before, "to")
        && !has_phrase(before, "when,while,being")
    {
        return Some(before);
    }
    let Some(opening) = TOLERATED.split(',').find(|it| said.starts_with(&format!("{it} "))) else {
        return Some(clause);
    };
    // "Not allergic to X but anaphylaxis with Y" and "tolerates X but not Y" clear X. "Tolerates X but only with Y" does not.
    let names_another = |rest: &&str| {
        let is_contrast = rest.starts_with("not ") && !has_phrase(rest, "with,without");
        (is_contrast || (opening.contains("allerg") && names_reaction(rest)))
            && !ingredients(rest).is_empty()
    };
    let rest = clause.split_once(" but ").map(|(_, rest)| rest).filter(names_another);
    rest.or_else(|| has_phrase(clause, "but,except").then_some(clause))
}

fn names_reaction(text: &str) -> bool {
    has_phrase(text, REACTIONS) || has_phrase(text, SEVERE)
}

pub(super) fn is_severe(entry: &Entry<'_>) -> bool {
    has_phrase(&entry.name, SEVERE)
}

/// Whether a name is only about relatives. A second clause may be about the patient.
pub(super) fn is_family_history(name: &str) -> bool {
    let all = Vec::from_iter(words(name));
    let is_of_relative = matches!(
        Vec::from_iter(all.iter().map(String::as_str))[..],
        ["family", "history" | "hx", ..]
            | ["no", "family", "history", ..]
            | ["fh" | "fhx" | "familienanamnese", _, ..]
            | ["mother" | "father" | "sister" | "brother", "allergic" | "has" | "had", ..]
    );
    let mut later = name.split([',', ';', '.', '\n']).skip(1);
    is_of_relative
        && !has_phrase(name, OWN)
        && !has_phrase(name, REPORTED)
        && !later.any(names_reaction)
}
