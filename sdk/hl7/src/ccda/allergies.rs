//! Allergies and intolerances.

use serde_json::{Value, json};

use super::concerns::{Concern, is_denial};
use super::reader::{Entry, Reader, Unread, codings};
use super::xml::{ABSENT, Element};
use crate::fhir::{self, first, snomed};

/// The codes of an observation's value that give a kind of allergy and no substance, each with its category.
const KINDS: [(&str, &str); 11] = [
    ("419199007", ""),
    ("420134006", ""),
    ("418038007", ""),
    ("416098002", "medication"),
    ("419511003", "medication"),
    ("59037007", "medication"),
    ("414285001", "food"),
    ("418471000", "food"),
    ("235719002", "food"),
    ("426232007", "environment"),
    ("232347008", "environment"),
];
/// Parts of the names of those kinds.
const KIND_WORDS: [&str; 8] =
    ["allerg", "intoler", "adverse", "drug", "medic", "food", "environment", "substance"];
/// The template of a reaction.
const REACTION: &str = "2.16.840.1.113883.10.20.22.4.9";
/// "Substance" and "drug or medicament".
const ANY_SUBSTANCE: [&str; 2] = ["105590001", "410942007"];

pub(super) fn read(concern: Concern<'_>, reader: &Reader<'_>) -> Result<Entry, Unread> {
    concern.check()?;
    let observation = concern.observation;
    let value = observation.at("value");
    let kind = KINDS.iter().find(|(code, _)| *code == value.known("code"));
    let category = kind.map_or("", |(_, category)| category);
    let mut agents = observation
        .all("participant")
        .filter(|participant| matches!(participant.get("typeCode"), "CSM" | ""));
    let agent = agents.next().map_or(&ABSENT, |agent| agent.at("participantRole/playingEntity"));
    if agents.next().is_some() {
        return Err("an allergy has several substances");
    }
    let mut code = reader.concept(agent.at("code"));
    let mut name = reader.substance(agent);
    // The value can name the allergy itself, as in "allergy to penicillin".
    let is_assertion = observation.at("code").get("code") == "ASSERTION";
    if name.is_empty() && code.is_null() && kind.is_none() && is_assertion {
        code = reader.concept(value);
        name = reader.name(value);
    }
    if name.is_empty() && !code.is_null() {
        // The words for the kind of allergy can name its substance instead.
        let words = reader.text(value.at("originalText"));
        let is_kind = KIND_WORDS.iter().any(|word| words.to_lowercase().contains(word));
        name = first(
            [reader.text(observation.at("text"))].into_iter().chain((!is_kind).then_some(words)),
        );
    }
    let is_general =
        codings(agent.at("code")).any(|coding| ANY_SUBSTANCE.contains(&coding.get("code")));
    let names_nothing = (name.is_empty() && code.is_null()) || is_general || is_denial(&name);
    if names_nothing && observation.is_negated() && !observation.is_null() {
        // "Unknown" or "other" stands for one substance that is not coded, and only the text says which.
        let is_uncoded =
            matches!(agent.at("code").get("nullFlavor"), "OTH" | "UNK") && !is_denial(&name);
        if is_uncoded && !is_general && !is_denial(&reader.text(observation.at("text"))) {
            return Err("a negated allergy does not name its substance");
        }
        code = no_known_allergy(if agent.at("code").get("code") == "410942007" {
            "medication"
        } else {
            category
        });
    } else if (names_nothing && !is_denial(&name))
        || (observation.is_null() && code["coding"].is_null())
    {
        return Err("an allergy names no substance");
    } else {
        code["text"] = name.as_str().into();
    }
    let is_refuted = observation.is_negated() && !names_nothing;
    let mut allergy = json!({
        "resourceType": "AllergyIntolerance",
        "category": [category],
        "code": code,
        "onsetDateTime": reader.start(observation.at("effectiveTime")).filter(|_| !observation.is_negated()),
        "recordedDate": reader.time(observation.at("author/time")),
    });
    if !names_nothing {
        reader.note_wording(&mut allergy, agent.at("code"), &name);
    }
    if !observation.is_negated() {
        add_reactions(&mut allergy, concern, reader);
    }
    let systems = ["allergyintolerance-clinical", "allergyintolerance-verification"];
    concern.set_status(&mut allergy, systems, is_refuted, reader);
    Ok(Entry::standing(allergy, &code, ""))
}

fn no_known_allergy(category: &str) -> Value {
    match category {
        "medication" => snomed("409137002", "No known drug allergy"),
        "food" => snomed("429625007", "No known food allergy"),
        "environment" => snomed("428607008", "No known environmental allergy"),
        _ => snomed("716186003", "No known allergy"),
    }
}

fn add_reactions(
    allergy: &mut Value,
    Concern { act, observation }: Concern<'_>,
    reader: &Reader<'_>,
) {
    let overall = first([severity(observation, reader), severity(act, reader)]);
    let beside = act
        .related("observation")
        .filter(|(link, _)| act.name == "act" && link.get("typeCode") == "MFST");
    for (link, related) in observation
        .related("observation")
        .chain(beside)
        .filter(|(link, related)| !link.is_negated() && !related.is_negated())
    {
        if related.at("code").get("code") == "82606-5" {
            allergy["criticality"] = match related.at("value").known("code") {
                "CRITH" => "high",
                "CRITL" => "low",
                "CRITU" => "unable-to-assess",
                _ => "",
            }
            .into();
        } else if (link.get("typeCode") == "MFST" || related.has_template(REACTION))
            && related.at("code").get("code") != "SEV"
        {
            let mut sign = reader.concept(related.at("value"));
            sign["text"] =
                first([reader.name(related.at("value")), reader.text(related.at("text"))]).into();
            let sign = fhir::pruned(sign);
            if sign.is_null() {
                continue;
            }
            let own = severity(related, reader);
            let reaction = match own.as_str() {
                "mild" | "moderate" | "severe" => json!({"manifestation": [sign], "severity": own}),
                "" => json!({"manifestation": [sign]}),
                _ => json!({"manifestation": [sign], "description": format!("severity: {own}")}),
            };
            fhir::push(&mut allergy["reaction"], reaction);
        }
    }
    if !overall.is_empty() {
        fhir::add_note(allergy, &format!("Severity: {overall}"));
    }
}

fn severity(statement: &Element, reader: &Reader<'_>) -> String {
    let mut related = statement.related("observation").map(|(_, observation)| observation);
    let found = related.find(|observation| {
        observation.at("code").get("code") == "SEV" && !observation.is_negated()
    });
    let Some(found) = found else { return String::new() };
    let value = found.at("value");
    match value.known("code") {
        "255604002" => "mild".to_owned(),
        "6736007" => "moderate".to_owned(),
        "24484000" => "severe".to_owned(),
        _ => first([reader.name(value), reader.text(found.at("text"))]).to_lowercase(),
    }
}
