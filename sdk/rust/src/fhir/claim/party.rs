//! The names by which a claim refers to a provider, an insurer or a coverage.

use super::field::{Element, Refusal};
use crate::fhir::code_systems::{distinct, split};

/// The identifiers, the reference and the display names of a Reference's target, in that order.
pub(super) fn names(reference: &Element<'_>) -> Result<Vec<String>, Refusal> {
    let (target, address) = (reference.target()?, reference.text("reference")?);
    let mut identifiers = Vec::from_iter(reference.element("identifier")?);
    let mut labels = Vec::from_iter(reference.text("display")?);
    if let Some(target) = &target {
        identifiers.extend(target.elements("identifier")?);
        if target.resource().kind == "Organization" {
            labels.extend(target.text("name")?);
        }
    }
    let mut numbers = Vec::from_iter(address.as_deref().and_then(searched));
    for it in &identifiers {
        numbers.extend(identifier(it)?);
    }
    let numbers = numbers.iter().flat_map(|it| [it.trim_start_matches('|'), split(it).1]);
    // The id of a contained resource means nothing outside its claim.
    let address = address.filter(|it| !it.starts_with('#') && searched(it).is_none());
    let found = target.map(|it| it.resource()).filter(|it| address.is_some() && !it.id.is_empty());
    let by_id = found.map(|it| format!("{}/{}", it.kind, it.id));
    let addresses = by_id.into_iter().chain(address.as_deref().map(relative));
    Ok(distinct(numbers.map(str::to_owned).chain(addresses).chain(labels)))
}

/// The same for the Reference in a field.
pub(super) fn names_in(element: &Element<'_>, name: &str) -> Result<Vec<String>, Refusal> {
    element.element(name)?.as_ref().map(names).transpose().map(Option::unwrap_or_default)
}

/// Whether a Reference leads to a patient or to somebody related to one.
pub(super) fn is_private_person(reference: &Element<'_>) -> Result<bool, Refusal> {
    let mut kinds = Vec::from_iter(reference.text("type")?);
    kinds.extend(reference.target()?.map(|it| it.resource().kind.to_owned()));
    kinds.extend(reference.text("reference")?.as_deref().map(relative));
    Ok(kinds
        .iter()
        .any(|it| matches!(it.split(['/', '?']).next(), Some("Patient" | "RelatedPerson"))))
}

/// Whether two References have the same target, as far as the file shows.
pub(super) fn is_same(one: &Element<'_>, other: &Element<'_>) -> Result<bool, Refusal> {
    if let (Some(one), Some(other)) = (one.target()?, other.target()?) {
        return Ok(one.resource().text == other.resource().text);
    }
    let others = names(other)?;
    Ok(names(one)?.iter().any(|it| others.contains(it)))
}

/// An Identifier as `system|value`.
pub(super) fn identifier(identifier: &Element<'_>) -> Result<Option<String>, Refusal> {
    let system = identifier.text("system")?.unwrap_or_default();
    Ok(identifier.text("value")?.map(|value| format!("{system}|{value}")))
}

/// The identifier in a conditional reference, such as `Organization?identifier=system|value`.
pub(super) fn searched(reference: &str) -> Option<String> {
    let (_, identifier) = reference.split_once("?identifier=")?;
    Some(identifier.replace("%7C", "|").replace("%7c", "|"))
}

/// A reference without its server, version and query.
pub(super) fn relative(reference: &str) -> String {
    let path = reference.split('?').next().and_then(|it| it.split("/_history/").next());
    let path = path.unwrap_or(reference);
    path.rmatch_indices('/').nth(1).map_or(path, |(at, _)| &path[at + 1..]).to_owned()
}
