//! The names of a claim, and when it was created.

use carecord_health::claims::api::NumberSystems;

use super::field::{Element, Refusal};
use super::{codes, party};
use crate::fhir::code_systems::{distinct, split};
use crate::fhir::date;

/// Most names in one list: a claim's aliases, or the names of its provider.
const NAMES_MAX: usize = 8;
/// The longest claim number or other name.
const NAME_BYTES_MAX: usize = 128;
/// Types of identifiers that many claims share: of the patient, the member, the visit or the provider.
const SHARED_IDENTIFIERS: &str = "mr mb sn ss vn npi tax";

/// The values of the identifiers that can be the claim's number.
pub(super) fn identifiers(claim: &Element<'_>) -> Result<Vec<String>, Refusal> {
    own_identifiers(claim)?.iter().filter_map(|it| it.text("value").transpose()).collect()
}

fn own_identifiers<'a>(claim: &Element<'a>) -> Result<Vec<Element<'a>>, Refusal> {
    let mut own = Vec::new();
    for identifier in claim.elements("identifier")? {
        let is_old = identifier.text("use")?.as_deref() == Some("old");
        if !is_old && !codes::is_one_of(&identifier, "type", SHARED_IDENTIFIERS)? {
            own.push(identifier);
        }
    }
    Ok(own)
}

/// The systems that the claim states for its own number, and for the number that it replaces.
pub(super) fn systems(
    claim: &Element<'_>,
    number: &str,
    replaced: Option<&String>,
) -> Result<NumberSystems, Refusal> {
    let coded = |all: Vec<Element<'_>>| -> Result<Vec<String>, Refusal> {
        all.iter().filter_map(|it| party::identifier(it).transpose()).collect()
    };
    let mut referred = Vec::new();
    for related in claim.elements("related")?.iter().filter(|_| replaced.is_some()) {
        let Some(other) = related.element("claim")? else { continue };
        referred.extend(coded(Vec::from_iter(other.element("identifier")?))?);
        referred.extend(other.text("reference")?.as_deref().and_then(party::searched));
        if let Some(found) = other.follow("Claim")? {
            referred.extend(coded(own_identifiers(&found)?)?);
        }
    }
    let own = system_of(&coded(own_identifiers(claim)?)?, number);
    Ok(NumberSystems { own, replaced: replaced.and_then(|it| system_of(&referred, it)) })
}

/// The same with `http` or `https`, and with or without a final slash.
fn system_of(identifiers: &[String], value: &str) -> Option<String> {
    let (system, _) = identifiers.iter().map(|it| split(it)).find(|it| it.1 == value)?;
    let system = system.split_once("://").map_or(system, |it| it.1).trim_end_matches('/');
    (!system.is_empty()).then(|| system.to_ascii_lowercase())
}

/// The first identifier, or else the resource id.
pub(super) fn number(claim: &Element<'_>) -> Result<Option<String>, Refusal> {
    match identifiers(claim)?.into_iter().chain(claim.text("id")?).next() {
        Some(number) if !is_usable(&number) => Err(claim.refuse(format_args!(
            "has an identifier or id with a control character, or of more than {NAME_BYTES_MAX} bytes"
        ))),
        number => Ok(number),
    }
}

/// The names other than its number by which a later claim may refer to this one.
pub(super) fn aliases(claim: &Element<'_>) -> Result<Vec<String>, Refusal> {
    let by_id = claim.text("id")?.map(|id| format!("Claim/{id}"));
    let by_url = claim.resource().full_url.map(party::relative);
    Ok(bounded(by_id.into_iter().chain(by_url).chain(identifiers(claim)?.into_iter().skip(1))))
}

/// The names of the claim that an entry of `related` refers to, the most reliable first.
pub(super) fn of_related(related: &Element<'_>) -> Result<Vec<String>, Refusal> {
    let value = |of: &Element<'_>, name: &str| -> Result<Option<String>, Refusal> {
        of.element(name)?.map_or(Ok(None), |identifier| identifier.text("value"))
    };
    let mut names = Vec::new();
    if let Some(claim) = related.element("claim")? {
        names.extend(value(&claim, "identifier")?);
        if let Some(found) = claim.follow("Claim")? {
            names.extend(number(&found)?);
        }
        match claim.text("reference")?.filter(|it| !it.starts_with('#')) {
            Some(reference) => names.extend(of_reference(&reference, names.is_empty())),
            None if names.is_empty() => names.extend(claim.text("display")?),
            None => {}
        }
    }
    if names.is_empty() {
        names.extend(value(related, "reference")?);
    }
    if names.first().is_some_and(|it| !is_usable(it)) {
        return Err(related.refuse("refers to a claim by something that is not a claim number"));
    }
    Ok(bounded(names))
}

fn of_reference(reference: &str, may_be_number: bool) -> Vec<String> {
    if let Some(identifier) = party::searched(reference) {
        return vec![split(&identifier).1.to_owned()];
    }
    let reference = party::relative(reference);
    // An id of digits is probably a server's counter, and may equal the number of an unrelated claim.
    let is_number = |id: &&str| may_be_number && !id.bytes().all(|it| it.is_ascii_digit());
    let id = reference.rsplit(['/', ':']).next().filter(is_number).map(str::to_owned);
    [reference].into_iter().chain(id).collect()
}

/// In seconds since 1970. A time without a zone counts as UTC.
pub(super) fn created(claim: &Element<'_>) -> Result<Option<i64>, Refusal> {
    let Some(text) = claim.text("created")? else { return Ok(None) };
    let forms = [text.clone(), format!("{text}Z"), text.chars().take("2024-03-31".len()).collect()];
    match forms.iter().find_map(|it| date::moments(it).ok()) {
        Some((first, _)) => Ok(Some(first)),
        None => Err(claim.refuse_field("created", "is not a date such as 2024-03-31")),
    }
}

/// The first distinct names that the contract accepts.
pub(super) fn bounded(names: impl IntoIterator<Item = String>) -> Vec<String> {
    distinct(names).into_iter().filter(|it| is_usable(it)).take(NAMES_MAX).collect()
}

fn is_usable(name: &str) -> bool {
    (1..=NAME_BYTES_MAX).contains(&name.len()) && !name.contains(char::is_control)
}
