//! Warnings before an order: the patient is allergic to the drug or takes it already, or the test was done recently.
//!
//! A drug matches by code, name, ingredient or class. This is no drug database, so the absence of a warning proves nothing.

use std::collections::BTreeSet;

use super::alert::{Alert, Kind, Severity};
use super::allergens::{Allergens, Substance, objection};
use super::comparison::quoted;
use super::conflicts::is_denial;
use super::drugs::{ingredients, words};
use super::entry::{Entry, Source};
use super::names::Contents;
use super::open_orders::Review;
use super::prohibitions::Prohibitions;
use super::repetitions::{Done, repetition};
use super::text::{Writer, concept_name, joined};
use super::topic::Topic;
use super::{gaps, merging, timeline};
use crate::chart::{Chart, Item};
use crate::resource::{target, word};
use crate::tables::{DRUG_TYPES, DUPLICATES_MAX, TEST_TYPES};

/// The result of checking an order.
pub(crate) struct Checked {
    /// DetectedIssues.
    pub(crate) warnings: Vec<Item>,
    /// Why the check may have missed something, for the reader.
    pub(crate) caveats: Vec<String>,
}

/// Checks an order that is about to be placed. None if it does not say what is ordered.
pub(crate) fn against(chart: &Chart, order: &Item) -> Option<Checked> {
    let is_drug = order.kind() != "ServiceRequest";
    let topic = if is_drug { Topic::Medication } else { Topic::Other };
    let entry = Entry::new(Writer { chart, container: &order.value }, order, &order.value, topic);
    let entries = merging::entries(chart, is_relevant);
    let (alerts, mut caveats) = match is_drug {
        true if entry.is_unnamed() => return None,
        true => check_drug(&entry, &entries),
        false if concept_name(&order.value["code"]).is_empty() && entry.codes.is_empty() => {
            return None;
        }
        false => check_service(&entry, &entries, chart.now),
    };
    let (kinds, gaps) = (if is_drug { &DRUG_TYPES[..] } else { &TEST_TYPES }, gaps::gaps(&entries));
    caveats.extend(
        chart
            .missing()
            .iter()
            .chain(&gaps)
            .filter(|it| it.affects(kinds))
            .map(|it| it.text.clone()),
    );
    let warnings = alerts.into_iter().map(|it| it.about(order).issue(chart)).collect();
    Some(Checked { warnings, caveats })
}

/// The DetectedIssues for the orders of a chart that are still open.
pub(crate) fn standing(chart: &Chart) -> Vec<Item> {
    let review = Review::of(&merging::entries(chart, is_relevant));
    review.warnings.iter().map(|warning| warning.issue(chart)).collect()
}

fn check_service<'a>(
    order: &Entry<'a>,
    entries: &[Entry<'a>],
    now: i64,
) -> (Vec<Alert<'a>>, Vec<String>) {
    let repeated = Done::of(entries).repeated(order, now).map(|test| repetition(order, test));
    let forbidden =
        Prohibitions::of(entries).may_forbid(order).map(|against| objection(order, against));
    let first_word = words(&order.name).next().unwrap_or_default();
    let is_flagged = entries.iter().any(|it| {
        it.kind == "Flag" && it.status.may_apply() && words(&it.name).any(|it| it == first_word)
    });
    let caveats = [
        is_flagged.then_some("The order is named in a flag. Read it before ordering."),
        order
            .codes
            .is_empty()
            .then_some("The order has no code, so it was not compared with recent tests."),
    ];
    let caveats = caveats.into_iter().flatten().map(str::to_owned);
    (forbidden.into_iter().chain(repeated).collect(), caveats.collect())
}

fn check_drug<'a>(drug: &Entry<'a>, entries: &[Entry<'a>]) -> (Vec<Alert<'a>>, Vec<String>) {
    let allergens = Allergens::of(entries);
    let has_ended_match = !Allergens::ended(entries).matching(drug).is_empty();
    let (substance, taken) =
        (Substance::of(drug), Vec::from_iter(entries.iter().filter(|it| is_taken(it))));
    let could_match = allergens.has_drugs || !taken.is_empty();
    let against = allergens.warning_of(drug);
    let mut negated = allergens.matching(drug);
    negated.retain(|entry| !against.iter().any(|warned| std::ptr::eq(*warned, *entry)));
    let stopped = Allergens::stopped(entries).matching(drug);
    let caveats = [
        (against.is_empty() && substance.is_mentioned(entries))
            .then(|| "The drug is named in a flag, a problem or the text of an allergy. Read it before ordering.".to_owned()),
        (!negated.is_empty()).then(|| {
            format!("The drug is said to be free of something that the patient must not have. Check its ingredients. {}", quoted(&negated))
        }),
        (!stopped.is_empty()).then(|| {
            format!("The drug or a related one was stopped or paused. Read the reason before ordering. {}", quoted(&stopped))
        }),
        has_ended_match.then(|| "The drug matches an allergy that is marked inactive or resolved. Check that it no longer applies.".to_owned()),
        (!substance.is_known())
            .then(|| "The order has no drug name, so only its code was compared.".to_owned()),
        (substance.is_known() && !substance.is_listed() && could_match).then(|| {
            "The drug was not recognised, so only its wording and codes were compared. Check its ingredients.".to_owned()
        }),
        Contents::of(&drug.writer, drug.resource)
            .is_incomplete
            .then(|| "An ingredient of the drug is unknown.".to_owned()),
        (allergens.unknown > 0).then(|| {
            format!(
                "{} of the allergies name no substance, so only their codes were compared.",
                allergens.unknown
            )
        }),
        (allergens.unlisted > 0).then(|| {
            format!(
                "{} of the allergies were not recognised, so only their wording and codes were compared.",
                allergens.unlisted
            )
        }),
    ];
    let warnings =
        against.iter().map(|entry| objection(drug, entry)).chain(duplicates(drug, entries));
    (warnings.collect(), caveats.into_iter().flatten().collect())
}

/// The open entries in the timelines of the drug and its ingredients, apart from the order that it replaces.
fn duplicates<'a>(drug: &Entry<'a>, entries: &[Entry<'a>]) -> Vec<Alert<'a>> {
    let keys = |it: &Entry<'_>| timeline::similar_keys(it).into_iter().chain(ingredients(&it.name));
    let own = BTreeSet::from_iter(keys(drug));
    let is_same = |place: &usize| keys(&entries[*place]).any(|it| own.contains(&it));
    let places = timeline::similar_drugs(entries).into_iter().filter(|it| it.iter().any(is_same));
    let prior = target(word(&drug.resource["priorPrescription"], "reference"));
    let others = places.flatten().map(|it| &entries[it]).filter(|it| {
        is_taken(it) && it.sources.iter().any(|it| Some(it.resource.as_str()) != prior)
    });
    let warning = |other: &Entry<'a>| {
        let listed = joined([other.name.clone()].into_iter().chain(other.dose.clone()), ", ");
        let text = format!(
            "{} is ordered, and is already listed {}: {listed}",
            drug.name,
            Source::whence(&other.sources)
        );
        Alert::new(Kind::RepeatedTest, Severity::Moderate, text, other.items())
    };
    others
        .filter(|_| drug.resource["doNotPerform"] != true)
        .take(DUPLICATES_MAX)
        .map(warning)
        .collect()
}

fn is_taken(entry: &Entry<'_>) -> bool {
    timeline::is_order(entry)
        && entry.status.may_apply()
        && entry.resource["doNotPerform"] != true
        && !is_denial(entry)
}

fn is_relevant(topic: Topic) -> bool {
    !matches!(
        topic,
        Topic::VitalSign
            | Topic::Immunization
            | Topic::Device
            | Topic::Directive
            | Topic::Encounter
    )
}
