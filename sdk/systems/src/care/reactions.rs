//! Which entries, other than allergies, describe the patient's own reaction to a substance.

use super::drugs::{has_phrase, ingredients, words};
use super::entry::Entry;
use super::topic::Topic;

const REACTIONS: &str = "allergy,allergies,allergie,allergic to,allergic reaction,adverse reaction,hypersensitivity,intolerance";
const SEVERE: &str = "anaphylaxis,anaphylactic,anaphylactoid,anaphylaxie,angioedema,stevens johnson,epidermal necrolysis,\
    induced thrombocytopenia";
/// These are reactions if the name also gives a known drug as their cause.
const HARMS: &str = "dress,agranulocytosis,neutropenia,rhabdomyolysis,myopathy,rash,eruption,urticaria,hives,hepatitis,\
    liver injury,pancreatitis,bronchospasm,torsades,malignant hyperthermia,neuroleptic malignant";
const CAUSES: &str = "due to,induced,caused by,secondary to";
/// A clause that begins like this says that there is no reaction.
const TOLERATED: &str = "tolerates,not allergic,no allergy,no allergic,no known allergy,no history of allergy,no adverse,no rash,\
    no side effects,allergy ruled out";
/// The usual treatments of a reaction. Any other drug that the patient was "treated with" may be its cause.
const REMEDIES: &str = "adrenaline,epinephrine,epipen,hydrocortisone,prednisolone,prednisone,methylprednisolone,dexamethasone,\
    betamethasone,steroids,antihistamine,antihistamines,cetirizine,loratadine,diphenhydramine,chlorphenamine,salbutamol,albuterol";
/// Another reason for a stop that is a reaction. A drug that is stopped for "side effects" is often started again on purpose.
const INTOLERANCES: &str = "not tolerated";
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
    let is_harm = has_phrase(name, HARMS)
        && has_phrase(name, CAUSES)
        && !ingredients(&untolerated(name)).is_empty();
    is_coded || ((names_reaction(name) || is_harm) && !is_family_history(name))
}

/// Whether a drug is no longer taken because of a reaction to it.
pub(super) fn is_stopped_for_reaction(entry: &Entry<'_>) -> bool {
    let is_reason = |reason: String| {
        names_reaction(&reason) || has_phrase(&reason, HARMS) || has_phrase(&reason, INTOLERANCES)
    };
    entry.topic == Topic::Medication
        && !entry.status.may_apply()
        && is_reason(untolerated(&entry.detail("status reason")))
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
    let Some(opening) = TOLERATED.split(',').find(|it| said.starts_with(&format!("{it} "))) else {
        return Some(clause);
    };
    // "Not allergic to X but anaphylaxis with Y" clears X. "Tolerates X but only with Y" does not.
    let names_another = |rest: &&str| {
        opening.contains("allerg") && names_reaction(rest) && !ingredients(rest).is_empty()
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
