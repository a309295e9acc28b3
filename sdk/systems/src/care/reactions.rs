//! Which entries, other than allergies, describe the patient's own reaction to a substance.

use super::drugs::{has_phrase, ingredients, words};
use super::entry::Entry;
use super::text::joined;
use super::topic::Topic;

const REACTIONS: &str = "allergy,allergies,allergie,allergic to,allergic reaction,adverse reaction,hypersensitivity,intolerance";
const SEVERE: &str = "anaphylaxis,anaphylactic,anaphylactoid,anaphylaxie,angioedema,stevens johnson,epidermal necrolysis,\
    induced thrombocytopenia";
/// These are reactions if the name also gives a known drug as their cause.
const HARMS: &str = "dress,agranulocytosis,neutropenia,rhabdomyolysis,myopathy,rash,eruption,urticaria,hives,hepatitis,\
    liver injury,pancreatitis,bronchospasm,torsades,malignant hyperthermia,neuroleptic malignant";
const CAUSES: &str = "due to,induced,caused by,secondary to,after,from,following";
/// A clause that begins like this says that there is no reaction.
const TOLERATED: &str = "tolerates,not allergic,no allergy,no allergic,no known allergy,no history of allergy,no adverse,no rash,\
    no side effects,allergy ruled out";
/// The usual treatments of a reaction. Any other drug that the patient was "treated with" may be its cause.
const REMEDIES: &str = "adrenaline,epinephrine,epipen,hydrocortisone,prednisolone,prednisone,methylprednisolone,dexamethasone,\
    betamethasone,steroids,antihistamine,antihistamines,cetirizine,loratadine,diphenhydramine,chlorphenamine,salbutamol,albuterol";
/// Further reasons for a stop that are reactions, and the codes of two. A drug that is stopped for "side effects" is often
/// started again on purpose.
const INTOLERANCES: &str = "not tolerated,allergic,adr,sjs,hit,tongue swelling,lip swelling,facial swelling,throat swelling,\
    tendon rupture,salg,39579001 snomed";
/// A note with one of these words gives the reason for a stop.
const STOPPED: &str = "stopped,discontinued,ceased,abgesetzt";
/// An adverse event that is named like this is no reaction to the drug.
const OMISSIONS: &str = "omitted,omission,missed,delayed,not given,not administered";
/// "Mother has noticed a rash" is about the patient.
const REPORTED: &str = "noticed,observed,reported,said,seen,told";
/// A family history with one of these words may be about the patient too.
const OWN: &str = "personal,patient,pt,own,self,also";
/// ICD-10's "allergy status to drugs".
const ALLERGY_STATUS: &str = "Z88";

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
    joined([entry.detail("status reason"), note.unwrap_or_default()], "; ")
}

/// Whether a drug is no longer taken because of a reaction to it.
pub(super) fn is_stopped_for_reaction(entry: &Entry<'_>) -> bool {
    let is_reason = |reason: String| {
        names_reaction(&reason) || names_harm(&reason) || has_phrase(&reason, INTOLERANCES)
    };
    entry.topic == Topic::Medication
        && !entry.status.may_apply()
        && is_reason(untolerated(&stop_reason(entry)))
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
