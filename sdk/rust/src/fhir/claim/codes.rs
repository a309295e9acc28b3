//! Codes: all codings of a concept, and the spellings under which a plan may know each.

use carecord_health::claims::outcome::{CODES_MAX, DIAGNOSES_MAX};

use super::Tariff;
use super::field::{Element, Refusal};
pub(super) use crate::fhir::code_systems::distinct;
use crate::fhir::code_systems::{canonical, spellings, split};
use crate::words;

/// Most codings of one concept.
const CODINGS_MAX: usize = 16;

/// `system|code` of each coding of the concept in a field.
pub(super) fn of(element: &Element<'_>, name: &str) -> Result<Vec<String>, Refusal> {
    let Some(concept) = element.element(name)? else { return Ok(Vec::new()) };
    of_concept(&concept)
}

pub(super) fn of_concept(concept: &Element<'_>) -> Result<Vec<String>, Refusal> {
    let mut codes = Vec::new();
    for coding in concept.elements("coding")? {
        codes.extend(of_coding(&coding)?);
    }
    if codes.len() > CODINGS_MAX {
        return Err(concept.refuse(format_args!("has more than {CODINGS_MAX} codings")));
    }
    Ok(codes)
}

pub(super) fn of_coding(coding: &Element<'_>) -> Result<Option<String>, Refusal> {
    let system = coding.text("system")?.unwrap_or_default();
    Ok(coding.text("code")?.map(|code| format!("{system}|{code}")))
}

/// The codes of a concept. If it has none, its text counts as a code without a system.
pub(super) fn or_text(concept: &Element<'_>) -> Result<Vec<String>, Refusal> {
    let mut codes = of_concept(concept)?;
    if codes.is_empty() {
        codes.extend(concept.text("text")?.map(|it| format!("|{}", words::words(&it).join(" "))));
    }
    Ok(codes)
}

/// The bare codes, the display names and the text of the concept in a field.
pub(super) fn labels(element: &Element<'_>, name: &str) -> Result<Vec<String>, Refusal> {
    let Some(concept) = element.element(name)? else { return Ok(Vec::new()) };
    let mut labels = Vec::from_iter(concept.text("text")?);
    for coding in concept.elements("coding")? {
        labels.extend(coding.text("code")?.into_iter().chain(coding.text("display")?));
    }
    Ok(labels)
}

/// Whether the concept in a field has a code of a space-separated list, in any system.
pub(super) fn is_one_of(element: &Element<'_>, name: &str, list: &str) -> Result<bool, Refusal> {
    let Some(concept) = element.element(name)? else { return Ok(false) };
    Ok(or_text(&concept)?.iter().any(|it| words::is_one_of(split(it).1, list)))
}

/// The codes of a choice `name[x]`: a concept, or a reference to a resource of that kind.
pub(super) fn of_choice(
    element: &Element<'_>,
    name: &str,
    kind: &str,
) -> Result<Vec<String>, Refusal> {
    match element.referred(&format!("{name}Reference"), kind)? {
        Some(resource) => of(&resource, "code"),
        None => of(element, &format!("{name}CodeableConcept")),
    }
}

/// Those of `codes` for which the plan has a rule, as the plan spells them.
pub(super) fn ruled(codes: &[String], tariff: &Tariff) -> Vec<String> {
    if tariff.schedule.services.is_empty() {
        return Vec::new();
    }
    codes.iter().flat_map(|code| spellings(code)).filter(|it| tariff.rule(it).is_some()).collect()
}

/// The codes of a line: the standard spellings, then the plan's.
///
/// The spellings as written follow if there is room. Stored claims may have them, and duplicates are found by equal codes.
pub(super) fn of_line(written: &[String], ruled: Vec<String>) -> Vec<String> {
    let needed = distinct(written.iter().map(|it| canonical(it)).chain(ruled));
    let room = needed.len().max(CODES_MAX);
    distinct(needed.into_iter().chain(written.iter().cloned())).into_iter().take(room).collect()
}

/// The diagnoses of a line. Those that the plan excludes come first, as it spells them, so that the limit never drops them.
pub(super) fn of_diagnoses(written: &[String], tariff: &Tariff) -> Vec<String> {
    let candidates = written.iter().filter(|_| !tariff.schedule.excluded.is_empty());
    let excluded = candidates.flat_map(|code| spellings(code)).filter(|it| tariff.excludes(it));
    distinct(excluded.chain(written.iter().cloned())).into_iter().take(DIAGNOSES_MAX).collect()
}

/// Whether any says which system it is of; a bare number could be any service.
pub(super) fn have_a_system(codes: &[String]) -> bool {
    codes.iter().any(|code| !code.starts_with('|'))
}
