//! Whether entries of one drug give different doses. One dose can be written in many ways, as text or in codes.

mod sig;

use std::collections::BTreeSet;

use serde_json::Value;

use super::course::{dosages, in_hours};
use super::decimal::Decimal;
use super::drugs::has_phrase;
use super::entry::Entry;
use super::text::{Code, choice, codes, concept_name, joined};
use crate::resource::{at, items, texts, word};
use sig::{Sig, milligrams, rate};

use crate::tables::{ORAL, SNOMED_ORAL};

/// One step of a dosage. A part that the source does not give is empty.
struct Step {
    milligrams: String,
    /// The amount as it is given, such as a number of tablets.
    amount: String,
    rate: String,
    as_needed: String,
    route: String,
    /// The days of the week, and the numbers that nothing else explains.
    rest: String,
}

/// Entries differ only in a part that both give. Dosages that cannot be read differ unless they have the same words.
pub(super) fn differ(open: &[&Entry<'_>]) -> bool {
    let is_loading = |it: &Entry<'_>| {
        has_phrase(&it.detail("course of therapy type"), "loading")
            || (!it.dose.is_empty()
                && it
                    .dose
                    .iter()
                    .all(|it| has_phrase(it, "loading") && !has_phrase(it, "maintenance,then")))
    };
    let compared = open.iter().copied().filter(|it| !is_loading(it));
    let all = Vec::from_iter(compared.map(|it| (it, steps(it))));
    let dosed = || all.iter().filter(|(_, steps)| !steps.is_empty());
    let differs = |part: fn(&Step) -> &String| {
        let whole = |steps: &[Step]| steps.iter().all(|it| !part(it).is_empty());
        let given = dosed().filter(|(_, steps)| whole(steps));
        are_several(given.map(|(_, steps)| joined(steps.iter().map(|it| part(it).clone()), ";")))
    };
    let are_weighed = all
        .iter()
        .all(|(_, steps)| !steps.is_empty() && steps.iter().all(|it| !it.milligrams.is_empty()));
    let is_unread =
        dosed().flat_map(|(_, it)| it).any(|it| it.amount.is_empty() && it.rate.is_empty());
    if !are_weighed && are_several(all.iter().map(|(it, _)| joined(strengths(it), " "))) {
        return true;
    }
    if is_unread {
        return are_several(dosed().map(|(it, _)| it.dose.join(" ").to_lowercase()));
    }
    differs(|it| &it.milligrams)
        || (!are_weighed && differs(|it| &it.amount))
        || [
            differs(|it| &it.rate),
            differs(|it| &it.as_needed),
            differs(|it| &it.route),
            differs(|it| &it.rest),
        ]
        .contains(&true)
}

fn are_several(values: impl Iterator<Item = String>) -> bool {
    BTreeSet::from_iter(values.filter(|it| !it.is_empty())).len() > 1
}

/// The strengths in a drug's name, or else those of its ingredients. The size of the pack is none.
fn strengths(entry: &Entry<'_>) -> BTreeSet<String> {
    let named = sig::strengths(&entry.name);
    if named.is_empty() { sig::strengths(&entry.detail("ingredient")) } else { named }
}

fn steps(entry: &Entry<'_>) -> Vec<Step> {
    let all = dosages(entry.resource).into_iter().filter(|_| !entry.dose.is_empty());
    all.map(|it| step(entry, it)).collect()
}

fn step(entry: &Entry<'_>, dosage: &Value) -> Step {
    let text = dosage["text"].as_str().or_else(|| dosage.as_str()).unwrap_or_default();
    let mut sig = Sig::read(&format!("{text} {}", concept_name(&dosage["timing"]["code"])));
    let (weight, amount) = amounts(entry, dosage, &sig);
    let repeat = &dosage["timing"]["repeat"];
    let rate = joined(BTreeSet::from_iter([coded_rate(entry, repeat), sig.rate.clone()]), " or ");
    let is_needed =
        sig.is_as_needed || choice(dosage, "asNeeded").is_some_and(|(_, it)| *it != false);
    let coded = ["doseAndRate", "timing"].map(|it| entry.writer.text(&dosage[it])).join(" ");
    for number in sig::numbers(&format!("{} {coded} {weight}", entry.name)) {
        sig.rest.remove(&number);
    }
    let days = texts(repeat, "dayOfWeek").into_iter().map(str::to_owned);
    Step {
        as_needed: if is_needed || !rate.is_empty() {
            is_needed.to_string()
        } else {
            String::new()
        },
        milligrams: weight,
        amount,
        rate,
        route: route(&dosage["route"]),
        rest: format!("({})", joined(BTreeSet::from_iter(days.chain(sig.rest)), " ")),
    }
}

/// The weight of one dose, and its amount as it is given.
fn amounts(entry: &Entry<'_>, dosage: &Value, sig: &Sig) -> (String, String) {
    let (count, weight) =
        match (items(&dosage["doseAndRate"]), &at(dosage, "doseAndRate.doseQuantity")[..]) {
            ([], _) => (sig.count.clone(), sig.weight.clone()),
            ([only], [dose])
                if choice(only, "rate").is_none() && dose.get("comparator").is_none() =>
            {
                let value =
                    Decimal::of(&dose["value"]).map(|it| it.to_string()).unwrap_or_default();
                let weight =
                    ["code", "unit"].iter().find_map(|it| milligrams(&value, word(dose, it)));
                weight.map_or((value, String::new()), |it| (String::new(), it))
            }
            _ => return (String::new(), entry.writer.text(&dosage["doseAndRate"]).to_lowercase()),
        };
    if count.is_empty() {
        let amount = if weight.is_empty() { String::new() } else { format!("{weight} mg") };
        return (weight, amount);
    }
    let named = Vec::from_iter(strengths(entry));
    let each = match &named[..] {
        [] => Decimal::parse(&weight),
        [one] => one.strip_suffix(" mg").and_then(Decimal::parse),
        _ => None,
    };
    let total = each.zip(Decimal::parse(&count)).and_then(|(each, count)| each.times(&count));
    (total.map(|it| it.to_string()).unwrap_or_default(), count)
}

fn coded_rate(entry: &Entry<'_>, repeat: &Value) -> String {
    let daily = texts(repeat, "when").len().max(texts(repeat, "timeOfDay").len());
    let times = repeat["frequency"].as_i64().unwrap_or_else(|| daily.max(1) as i64);
    let hours = match Decimal::of(&repeat["period"]) {
        Some(period) => in_hours(&period, word(repeat, "periodUnit")),
        None => (daily > 0).then_some(24),
    };
    let is_range = repeat.get("frequencyMax").or_else(|| repeat.get("periodMax")).is_some();
    match hours.filter(|_| !is_range) {
        Some(hours) => rate(times, hours),
        None if repeat.get("period").is_some() => {
            entry.writer.text(&serde_json::json!({"repeat": repeat}))
        }
        None => String::new(),
    }
}

fn route(concept: &Value) -> String {
    let (name, all) = (concept_name(concept), codes(concept));
    let standard = all.iter().find(|it| it.system == Code::SNOMED).map(|it| it.code.clone());
    if has_phrase(&name, ORAL) {
        SNOMED_ORAL.to_owned()
    } else {
        standard.unwrap_or_else(|| name.to_lowercase())
    }
}
