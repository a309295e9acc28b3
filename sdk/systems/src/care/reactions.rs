//! Which problems and flags describe the patient's own reaction to a substance.

use super::drugs::{has_phrase, words};
use super::entry::Entry;

const REACTIONS: &str = "allergy,allergies,allergie,allergic to,allergic reaction,adverse reaction,hypersensitivity,intolerance";
const SEVERE: &str = "anaphylaxis,anaphylactic,anaphylactoid,anaphylaxie,angioedema,stevens johnson,epidermal necrolysis,\
    induced thrombocytopenia";
/// A family history with one of these words may be about the patient too.
const OWN: &str = "personal,patient,pt,own,self,also";
/// ICD-10's "allergy status to drugs".
const ALLERGY_STATUS: &str = "Z88";

pub(super) fn is_reaction(entry: &Entry<'_>) -> bool {
    let is_coded = entry
        .codes
        .iter()
        .any(|it| it.system.contains("icd-10") && it.code.starts_with(ALLERGY_STATUS));
    let is_named = has_phrase(&entry.name, REACTIONS) || is_severe(entry);
    is_coded || (is_named && !is_family_history(&entry.name))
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
            | ["mother" | "father" | "sister" | "brother", "allergic", ..]
    );
    let mut later = name.split([',', ';', '.', '\n']).skip(1);
    is_of_relative
        && !has_phrase(name, OWN)
        && !later.any(|it| has_phrase(it, REACTIONS) || has_phrase(it, SEVERE))
}
