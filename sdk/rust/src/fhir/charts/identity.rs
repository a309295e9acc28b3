//! Whether two Patient resources are one person.
//!
//! Two hospitals may each have a patient `1`: an id says who somebody is only on one server, or if it is a UUID.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::names::items;
use crate::fhir::read::Resource;
use crate::fhir::tables::{ACCOUNT_SYSTEM, LASTING_TYPES};

const UUID_CHARS: usize = 36;

/// Whether one issuer knows two Patients under different record numbers, and under no common one.
pub fn have_different_numbers(one: &Value, other: &Value) -> bool {
    let (all, others) = (numbers(one, |_| true), numbers(other, |_| true));
    let lasting = numbers(other, is_lasting);
    numbers(one, is_lasting)
        .keys()
        .any(|system| lasting.contains_key(system) && all[system].is_disjoint(&others[system]))
}

/// Whether two Patients have an identifier in common.
pub fn have_common_number(one: &Value, other: &Value) -> bool {
    let others = numbers(other, |_| true);
    let is_common = |(system, own): (&&str, &BTreeSet<&str>)| {
        others.get(system).is_some_and(|it| !it.is_disjoint(own))
    };
    numbers(one, |_| true).iter().any(is_common)
}

/// Whether `one` and `other`, which have the same id, are one person for certain.
pub(super) fn is_one_person(one: &Resource<'_>, other: &Resource<'_>) -> bool {
    if one.text == other.text {
        return true;
    }
    let [first, second] = [one, other].map(|it| it.parse::<Value>().unwrap_or_default());
    let is_one_address = match (one.server(), other.server()) {
        (Some(one), Some(other)) if one != other => return false,
        (Some(_), Some(_)) => true,
        _ => one.id.len() == UUID_CHARS,
    };
    // Exporters reuse an address for different people. Only a later version of one Patient can have another number.
    if have_different_numbers(&first, &second) {
        return is_one_address && are_versions(&first, &second);
    }
    is_one_address || is_known_alike(&first, &second)
}

fn are_versions(one: &Value, other: &Value) -> bool {
    let [one, other] = [one, other].map(|it| it["meta"]["versionId"].as_str());
    one.zip(other).is_some_and(|(one, other)| one != other)
}

/// By a number, or by the whole name and the birthday. Twins differ only in their given names.
fn is_known_alike(one: &Value, other: &Value) -> bool {
    let name = |person: &Value| {
        let name = &person["name"][0];
        let given = name["given"][0].as_str().map(str::to_lowercase);
        Some((name["family"].as_str()?.to_lowercase(), given))
    };
    let is_born_alike = one["birthDate"].is_string() && one["birthDate"] == other["birthDate"];
    have_common_number(one, other)
        || (is_born_alike && name(one).is_some() && name(one) == name(other))
}

/// The values of a Patient's identifiers, by their systems.
fn numbers(person: &Value, counts: fn(&Value) -> bool) -> BTreeMap<&str, BTreeSet<&str>> {
    let mut all = BTreeMap::<_, BTreeSet<_>>::new();
    for identifier in items(&person["identifier"]).iter().filter(|it| counts(it)) {
        if let Some((system, value)) =
            identifier["system"].as_str().zip(identifier["value"].as_str())
        {
            all.entry(system).or_default().insert(value.trim());
        }
    }
    all
}

fn is_lasting(identifier: &Value) -> bool {
    let codings = items(&identifier["type"]["coding"]).iter();
    let types = Vec::from_iter(codings.filter_map(|it| it["code"].as_str()));
    !matches!(identifier["use"].as_str(), Some("old" | "temp"))
        && identifier["period"]["end"].is_null()
        && identifier["system"] != ACCOUNT_SYSTEM
        && (types.is_empty() || types.iter().any(|it| LASTING_TYPES.contains(it)))
}
