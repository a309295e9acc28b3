//! Warnings before an order: the same test was done lately, or the patient is allergic to the drug.
//!
//! A drug fits an allergy by its code, by its name, or by one of a few families. That is no drug database: silence proves nothing.

use std::collections::BTreeSet;

use carecord_sdk::fhir::find;
use serde_json::Value;

use super::{codes, day, issue, label, state, subject};
use crate::chart::{Chart, Item};
use crate::resource::{at, moment, references, texts};

/// A test is a repetition within so many days.
const LATELY_DAYS: i64 = 14;
const DAY_S: i64 = 86_400;
const NAME_LETTERS_MIN: usize = 4;
/// Words in the names of drugs and allergies that name no substance.
const FILLERS: &str = "acetate acid adverse allergic allergy calcium capsule chloride citrate containing cream disorder dose drug extended \
    finding hydrochloride injectable injection intolerance known magnesium medication medicinal oral phosphate potassium product reaction \
    release sodium solution substance sulfate sulphate suspension tablet topical with";
/// Drugs that an allergy to one of them speaks against, by a part of their names.
const FAMILIES: [&[&str]; 5] = [
    &["cillin"],
    &[
        "cephalosporin",
        "cephalexin",
        "cefa",
        "cefu",
        "ceft",
        "cefd",
        "cefe",
        "cefi",
        "cefo",
        "cefp",
    ],
    &["sulfonamide", "sulphonamide", "sulfa", "sulpha"],
    &[
        "nsaid",
        "aspirin",
        "ibuprofen",
        "naproxen",
        "diclofenac",
        "ketorolac",
        "indomethacin",
        "meloxicam",
    ],
    &["floxacin", "quinolone"],
];

/// Against an order that is about to be given `now`.
pub(crate) fn against(chart: &Chart, order: &Item, now: i64) -> Vec<Item> {
    match order.kind() {
        "MedicationRequest"
        | "MedicationStatement"
        | "MedicationDispense"
        | "MedicationAdministration" => allergies(chart, order),
        "ServiceRequest" => repetitions(chart, order, now, |_| true),
        _ => Vec::new(),
    }
}

/// Whether an order says what is ordered, in a way that can be compared.
pub(crate) fn is_comparable(chart: &Chart, order: &Item) -> bool {
    match order.kind() {
        "ServiceRequest" => !codes(&order.value["code"]).is_empty(),
        kind => label(chart, &order.value) != kind,
    }
}

/// Against the orders of a chart that are still open; a hospital that repeats its own test knows of it.
pub(crate) fn standing(chart: &Chart) -> Vec<Item> {
    let open = |kind| {
        chart.of_kind(kind).filter(|it| matches!(state(&it.value), "active" | "draft" | "on-hold"))
    };
    let repeated = |order: &Item| {
        repetitions(chart, order, moment(&order.value).unwrap_or_else(|| order.changed()), |done| {
            done.org() != order.org()
        })
    };
    open("MedicationRequest")
        .flat_map(|order| allergies(chart, order))
        .chain(open("ServiceRequest").flat_map(repeated))
        .collect()
}

fn repetitions(
    chart: &Chart,
    order: &Item,
    ordered: i64,
    counts: impl Fn(&Item) -> bool,
) -> Vec<Item> {
    let (wanted, own) = (codes(&order.value["code"]), order.name());
    let done = ["Observation", "DiagnosticReport", "Procedure"]
        .into_iter()
        .flat_map(|kind| chart.of_kind(kind));
    let is_repeated = |done: &&Item| {
        let is_lately = moment(&done.value)
            .is_some_and(|at| (0..=LATELY_DAYS * DAY_S).contains(&(ordered - at)));
        let is_done = matches!(
            state(&done.value),
            "final" | "amended" | "corrected" | "preliminary" | "completed"
        );
        let is_vital = texts(&done.value, "category.coding.code").contains(&"vital-signs");
        let is_same = !codes(&done.value["code"]).is_disjoint(&wanted)
            && !references(&done.value["basedOn"]).contains(&own.as_str());
        is_lately && is_done && !is_vital && is_same && counts(done)
    };
    let warn = |done: &Item| {
        let detail = format!(
            "{} was done on {} at {}",
            label(chart, &done.value),
            day(&done.value),
            done.org()
        );
        issue(chart, ("DUPTHPY", "moderate"), detail, &[order, done])
    };
    done.filter(is_repeated).max_by_key(|it| moment(&it.value)).map(warn).into_iter().collect()
}

fn allergies(chart: &Chart, order: &Item) -> Vec<Item> {
    let (drug, called) = (subject(chart, &order.value), label(chart, &order.value).to_lowercase());
    let concepts = Vec::from_iter(
        find::concept(drug).into_iter().chain(at(drug, "ingredient.itemCodeableConcept")),
    );
    let names = BTreeSet::from_iter(concepts.iter().flat_map(|it| names(it)).chain(words(&called)));
    let fits = |substance: &Value| {
        let others = self::names(substance);
        let has = |names: &BTreeSet<String>, family: &[&str]| {
            names.iter().any(|name| family.iter().any(|part| name.contains(part)))
        };
        concepts.iter().any(|it| !codes(it).is_disjoint(&codes(substance)))
            || !names.is_disjoint(&others)
            || phrases(substance)
                .any(|it| it.len() >= NAME_LETTERS_MIN && called.contains(&it.to_lowercase()))
            || FAMILIES.iter().any(|family| has(&names, family) && has(&others, family))
    };
    let holding = chart.of_kind("AllergyIntolerance").filter(|it| super::things::holds(&it.value));
    let against = holding.filter(|it| {
        at(&it.value, "code").into_iter().chain(at(&it.value, "reaction.substance")).any(fits)
    });
    let warn = |allergy: &Item| {
        let detail = format!(
            "{} is ordered, and {} has noted: {}",
            label(chart, &order.value),
            allergy.org(),
            label(chart, &allergy.value)
        );
        issue(chart, ("ALGY", "high"), detail, &[order, allergy])
    };
    against.map(warn).collect()
}

fn names(concept: &Value) -> BTreeSet<String> {
    phrases(concept).flat_map(words).collect()
}

fn phrases(concept: &Value) -> impl Iterator<Item = &str> {
    texts(concept, "text").into_iter().chain(texts(concept, "coding.display"))
}

fn words(text: &str) -> impl Iterator<Item = String> {
    let all = text.split(|it: char| !it.is_alphabetic()).map(str::to_lowercase);
    let named = all.filter(|word| {
        word.len() >= NAME_LETTERS_MIN
            && FILLERS.split(' ').all(|filler| filler != word.trim_end_matches('s'))
    });
    named.map(|word| word.trim_end_matches('s').to_owned())
}
