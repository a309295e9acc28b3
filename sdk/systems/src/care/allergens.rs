//! What a drug is checked against: allergies, reactions that are recorded elsewhere, and orders not to give a drug.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::alert::{Alert, Kind, Severity};
use super::conflicts::is_denial;
use super::containers::is_of_past_visit;
use super::drugs::{
    Mark, allergen_marks, drug_marks, has_phrase, identifying_marks, is_listed, is_non_drug,
};
use super::entry::{Entry, Source};
use super::names::{Contents, of_target};
use super::reactions::{
    affirmed, is_omission, is_reaction, is_severe, names_harm, stop_reason, untolerated,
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
    /// The same for the marks that identify what a source has asserted.
    by_identity: BTreeMap<Mark, Vec<usize>>,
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
        let counts = |entry: &Entry<'_>| entry.status.may_apply() || is_past_reaction(entry);
        Self::among(all.iter().filter(|entry| counts(entry) && speaks_against_drugs(entry)))
    }

    /// Inactive and resolved allergies. Converted documents give these statuses to allergies that still apply.
    pub(super) fn ended(all: &'e [Entry<'a>]) -> Self {
        Self::among(
            all.iter().filter(|it| it.topic == Topic::Allergy && has_ended(it) && !is_denial(it)),
        )
    }

    /// Drugs that were stopped or paused with a reason. Only a reader can tell whether that is a reaction.
    pub(super) fn stopped(all: &'e [Entry<'a>]) -> Self {
        Self::among(all.iter().filter(|entry| {
            entry.topic == Topic::Medication
                && (has_ended(entry) || entry.status.text == "on hold")
                && !stop_reason(entry).is_empty()
        }))
    }

    fn among(entries: impl Iterator<Item = &'e Entry<'a>>) -> Self {
        let entries = Vec::from_iter(entries);
        let mut by_identity = BTreeMap::<Mark, Vec<usize>>::new();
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
            // The words of a problem or a flag do not assert an allergy. Only their codes do.
            let asserted = match entry.topic {
                Topic::Allergy | Topic::Medication => {
                    substance.names.iter().map(|name| untolerated(name)).collect()
                }
                _ => Vec::new(),
            };
            for mark in identifying_marks(&substance.codes, &asserted) {
                by_identity.entry(mark).or_default().push(place);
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
        Self { entries, by_mark, by_identity, unknown, unlisted, has_drugs }
    }

    /// The entries that may speak against the drug.
    pub(super) fn matching(&self, drug: &Entry<'_>) -> Vec<&'e Entry<'a>> {
        self.found(drug, &Substance::of(drug), &[&self.by_mark, &self.by_identity])
    }

    /// The same without those that only a negated word matches, as in "aspirin-free".
    pub(super) fn warning_of(&self, drug: &Entry<'_>) -> Vec<&'e Entry<'a>> {
        self.found(drug, &Substance::affirmed(drug), &[&self.by_mark, &self.by_identity])
    }

    /// Those of them that certainly name it or its class.
    pub(super) fn naming(&self, drug: &Entry<'_>) -> Vec<&'e Entry<'a>> {
        self.found(drug, &Substance::affirmed(drug), &[&self.by_identity])
    }

    fn found(
        &self,
        drug: &Entry<'_>,
        substance: &Substance,
        indexes: &[&BTreeMap<Mark, Vec<usize>>],
    ) -> Vec<&'e Entry<'a>> {
        if drug.status.text.starts_with(FORBIDDEN) || self.entries.is_empty() {
            return Vec::new();
        }
        let mut places = BTreeSet::<usize>::new();
        for mark in drug_marks(&substance.codes, &substance.names) {
            for list in indexes.iter().filter_map(|index| index.get(&mark)) {
                places.extend(list.iter().take(MATCHES_MAX));
            }
        }
        let found = places.into_iter().map(|place| self.entries[place]);
        found.filter(|entry| !std::ptr::eq(entry.resource, drug.resource)).collect()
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

    fn affirmed(drug: &Entry<'_>) -> Self {
        let Self { codes, names } = Self::of(drug);
        Self { codes, names: names.iter().map(|name| affirmed(name)).collect() }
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
        && entry.topic == Topic::Problem
        && (is_of_past_visit(entry) || is_severe(entry))
}

fn speaks_against_drugs(entry: &Entry<'_>) -> bool {
    match entry.topic {
        Topic::Allergy => !is_denial(entry),
        Topic::Medication => entry.status.text.starts_with(FORBIDDEN),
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

/// `against` is an allergy, a reaction or a prohibition.
pub(super) fn objection<'a>(drug: &Entry<'a>, against: &Entry<'a>) -> Alert<'a> {
    let verb = if drug.kind == "MedicationStatement" { "is taken" } else { "is ordered" };
    let who = Source::listed(&against.sources, " and ", |_, who| who.to_owned());
    let ended = if has_ended(against) { against.status.text.clone() } else { String::new() };
    let note =
        if Substance::of(against).needs_notes() { against.detail("note") } else { String::new() };
    let (kind, remarks) = match against.resource["doNotPerform"] == true {
        true => (Kind::Prohibition, against.status.text.clone()),
        false => (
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
