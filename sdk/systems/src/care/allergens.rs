//! What a drug is checked against: allergies, reactions that are recorded elsewhere, and orders not to give a drug.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::alert::{Alert, Kind, Severity};
use super::conflicts::is_denial;
use super::drugs::{Mark, allergen_marks, drug_marks, has_phrase, is_listed, is_non_drug};
use super::entry::{Entry, Source};
use super::names::{Contents, of_target};
use super::reactions::{
    is_omission, is_reaction, is_severe, is_stopped_for_reaction, names_harm, stop_reason,
    untolerated,
};
use super::status::{ENTERED_IN_ERROR, FORBIDDEN, Phase};
use super::text::{Code, codes, concept_name, joined};
use super::topic::Topic;
use crate::resource::{at, texts};
use crate::tables::{MATCHES_MAX, VAGUE};

/// Indexed by their marks, so that checking a drug does not go through all of them.
pub(super) struct Allergens<'e, 'a> {
    entries: Vec<&'e Entry<'a>>,
    by_mark: BTreeMap<Mark, Vec<usize>>,
    /// Allergies that have neither a name nor a code of a known class.
    pub(super) unknown: usize,
    /// Allergies that have a name, which may be that of any drug.
    pub(super) unlisted: usize,
    /// Whether any of them may be to a drug.
    pub(super) has_drugs: bool,
}

/// The codes and names of a drug or an allergen.
#[derive(Default)]
pub(super) struct Substance {
    pub(super) codes: Vec<Code>,
    names: Vec<String>,
}

impl<'e, 'a> Allergens<'e, 'a> {
    pub(super) fn of(all: &'e [Entry<'a>]) -> Self {
        Self::among(all.iter().filter(|it| it.status.may_apply() || is_past_reaction(it)))
    }

    /// Inactive and resolved allergies. Converted documents give these statuses to allergies that still apply.
    pub(super) fn ended(all: &'e [Entry<'a>]) -> Self {
        Self::among(all.iter().filter(|it| it.topic == Topic::Allergy && has_ended(it)))
    }

    fn among(candidates: impl Iterator<Item = &'e Entry<'a>>) -> Self {
        let entries = Vec::from_iter(candidates.filter(|it| speaks_against_drugs(it)));
        let (mut by_mark, mut unknown) = (BTreeMap::<Mark, Vec<usize>>::new(), 0);
        let (mut unlisted, mut has_drugs) = (0, false);
        for (place, entry) in entries.iter().enumerate() {
            let mut substance = Substance::of(entry);
            let categories = texts(entry.resource, "category");
            let is_non_drug = substance.is_non_drug()
                || (!categories.is_empty()
                    && categories.iter().all(|it| matches!(*it, "food" | "environment")));
            has_drugs |= !is_non_drug;
            if entry.topic != Topic::Medication && !substance.is_known() {
                unknown += 1;
            } else if !is_non_drug && !substance.is_listed() {
                unlisted += 1;
            }
            if entry.topic != Topic::Medication && substance.needs_notes() {
                substance.names.push(entry.detail("note"));
                substance.names.extend(
                    texts(entry.resource, "reaction.description").into_iter().map(str::to_owned),
                );
            }
            let names = Vec::from_iter(substance.names.iter().map(|it| untolerated(it)));
            for mark in allergen_marks(&substance.codes, &names) {
                by_mark.entry(mark).or_default().push(place);
            }
        }
        Self { entries, by_mark, unknown, unlisted, has_drugs }
    }

    /// One alert for each entry that speaks against the drug.
    pub(super) fn against(&self, drug: &Entry<'a>) -> Vec<Alert<'a>> {
        if drug.status.text.starts_with(FORBIDDEN) || self.entries.is_empty() {
            return Vec::new();
        }
        let substance = Substance::of(drug);
        let marks = drug_marks(&substance.codes, &substance.names);
        let lists = marks.iter().filter_map(|it| self.by_mark.get(it));
        let places = BTreeSet::from_iter(lists.flat_map(|it| it.iter().take(MATCHES_MAX)));
        places.into_iter().map(|place| alert(drug, self.entries[*place])).collect()
    }
}

impl Substance {
    pub(super) fn of(entry: &Entry<'_>) -> Self {
        let contents = Contents::of(&entry.writer, entry.resource);
        let others = ["code", "reaction.substance", "extension.extension.valueCodeableConcept"];
        let others = others
            .iter()
            .filter(|_| entry.topic != Topic::Medication)
            .flat_map(|it| at(entry.resource, it));
        let mut substance = Self {
            names: contents.displays.iter().map(|it| (*it).to_owned()).collect(),
            ..Self::default()
        };
        contents.concepts.iter().copied().chain(others).for_each(|it| substance.add(it));
        let suspects = at(entry.resource, "suspectEntity.instance");
        substance.names.extend(suspects.into_iter().map(|it| of_target(&entry.writer, it)));
        if substance.names.is_empty() {
            substance.names.push(entry.detail("text"));
        }
        substance
    }

    /// Whether an allergy's note or narrative, a flag, or a problem such as a rash names it. Such a text may warn of it or clear it.
    pub(super) fn is_mentioned(&self, entries: &[Entry<'_>]) -> bool {
        let said = |it: &Entry<'_>| match it.topic {
            Topic::Allergy => vec![it.detail("note"), it.writer.text(&it.resource["text"])],
            Topic::Flag => vec![it.name.clone()],
            Topic::Problem if names_harm(&it.name) => vec![it.name.clone()],
            _ => Vec::new(),
        };
        let texts =
            Vec::from_iter(entries.iter().filter(|it| it.status.may_apply()).flat_map(said));
        !allergen_marks(&[], &texts).is_disjoint(&drug_marks(&self.codes, &self.names))
    }

    /// Whether it, or a drug of its class, was stopped or paused with a reason. No list has all the words for a reaction.
    pub(super) fn was_stopped(&self, entries: &[Entry<'_>]) -> bool {
        let marks = drug_marks(&self.codes, &self.names);
        let is_stopped = |it: &&Entry<'_>| {
            it.topic == Topic::Medication
                && (has_ended(it) || it.status.text == "on hold")
                && !stop_reason(it).is_empty()
        };
        let mut stopped = entries.iter().filter(is_stopped).map(Self::of);
        stopped.any(|it| !allergen_marks(&it.codes, &it.names).is_disjoint(&marks))
    }

    /// Whether more than its code can be compared.
    pub(super) fn is_known(&self) -> bool {
        allergen_marks(&self.codes, &self.names).iter().any(|it| !matches!(it, Mark::Code(_)))
    }

    /// Whether the table says what it is, by a code or by one of its names.
    pub(super) fn is_listed(&self) -> bool {
        allergen_marks(&self.codes, &[]).iter().any(|it| matches!(it, Mark::Class(_)))
            || self.names.iter().any(|it| is_listed(it))
    }

    /// Whether only its notes can say what it is, as with "Antibiotics, see letter".
    fn needs_notes(&self) -> bool {
        !self.is_known() || (!self.is_listed() && self.names.iter().any(|it| has_phrase(it, VAGUE)))
    }

    /// Whether all its names are those of foods or materials.
    pub(super) fn is_non_drug(&self) -> bool {
        self.names.iter().all(|it| is_non_drug(it))
    }

    fn add(&mut self, concept: &Value) {
        let codes = codes(concept);
        let is_bare_code = concept.get("text").is_none()
            && !codes.is_empty()
            && codes.iter().all(|it| it.code.contains(|it: char| it.is_ascii_digit()));
        let name = (!is_bare_code).then(|| concept_name(concept));
        self.names.extend(
            name.into_iter()
                .chain(codes.iter().map(|it| it.display.clone()))
                .filter(|it| !it.is_empty()),
        );
        self.codes.extend(codes);
    }
}

fn has_ended(entry: &Entry<'_>) -> bool {
    entry.status.phase == Phase::Past && entry.status.text != ENTERED_IN_ERROR
}

/// The episode resolves, and the allergy that caused it stays.
fn is_past_reaction(entry: &Entry<'_>) -> bool {
    has_ended(entry)
        && ((entry.topic == Topic::Problem && is_severe(entry)) || is_stopped_for_reaction(entry))
}

fn speaks_against_drugs(entry: &Entry<'_>) -> bool {
    match entry.topic {
        Topic::Allergy => !is_denial(entry),
        Topic::Medication => {
            entry.status.text.starts_with(FORBIDDEN) || is_stopped_for_reaction(entry)
        }
        Topic::Other => {
            entry.kind == "AdverseEvent"
                && entry.resource.get("suspectEntity").is_some()
                && entry.resource["actuality"] != "potential"
                && !is_omission(entry)
        }
        Topic::Problem | Topic::Flag => is_reaction(entry) && !is_denial(entry),
        _ => false,
    }
}

fn alert<'a>(drug: &Entry<'a>, against: &Entry<'a>) -> Alert<'a> {
    let verb = if drug.kind == "MedicationStatement" { "is taken" } else { "is ordered" };
    let who = Source::listed(&against.sources, " and ", |_, who| who.to_owned());
    let ended = if has_ended(against) { against.status.text.clone() } else { String::new() };
    let note =
        if Substance::of(against).needs_notes() { against.detail("note") } else { String::new() };
    let (kind, remarks) = match against.topic {
        _ if is_stopped_for_reaction(against) => {
            (Kind::Allergy, joined([ended, stop_reason(against)], "; "))
        }
        Topic::Medication => (Kind::Prohibition, against.status.text.clone()),
        _ => (
            Kind::Allergy,
            joined(
                [ended, against.status.certainty.clone(), note]
                    .into_iter()
                    .chain(against.reactions.iter().cloned()),
                "; ",
            ),
        ),
    };
    let text = format!(
        "{} {verb}, and {who} noted: {}",
        drug.name,
        joined([against.name.clone(), remarks], ", ")
    );
    Alert::new(kind, Severity::High, text, drug.items().chain(against.items()))
}
