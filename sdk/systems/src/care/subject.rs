//! Whether a resource is about somebody other than the patient: a donor, a relative, or another patient of the record.

use carecord_sdk::fhir::charts::{have_common_number, have_different_numbers};
use serde_json::{Value, json};

use super::drugs::{has_phrase, words};
use super::names;
use super::reactions::is_family_history;
use super::text::{Code, Writer, codes, concept_name};
use crate::resource::{about, at, items, target, texts, word};
use crate::tables::{FAMILY_CODES, FAMILY_ICD, OTHER_PEOPLE};

/// The Reference to the other person. None if the resource is about the patient.
pub(super) fn other_person<'a>(writer: &Writer<'_>, resource: &'a Value) -> Option<&'a Value> {
    let subjects = ["subject", "patient"].into_iter().flat_map(|it| items(&resource[it]));
    let is_person = |it: &&Value| {
        let kind = writer.resolve(it).map(|it| word(it, "resourceType"));
        let named = || target(word(it, "reference"))?.split('/').next();
        matches!(kind.or_else(named), Some("Patient" | "RelatedPerson"))
            || word(it, "reference").is_empty()
    };
    let focus = items(&resource["focus"]).iter().filter(is_person);
    let focus = focus.filter(|_| resource["resourceType"] == "Observation");
    subjects.chain(focus).find(|it| is_other(writer, it, resource))
}

/// `Donor`, or `another person`.
pub(super) fn called(writer: &Writer<'_>, person: &Value) -> String {
    let name = names::of_target(writer, person);
    if name.is_empty() || name == "patient" { "another person".to_owned() } else { name }
}

/// Whether a Condition says what relatives have.
pub(super) fn is_of_relatives(condition: &Value) -> bool {
    let concepts = items(&condition["category"]).iter().chain([&condition["code"]]);
    let is_family = |it: Code| match it.system.as_str() {
        Code::SNOMED | Code::LOINC => {
            FAMILY_CODES.contains(&&*it.code) || is_family_history(&it.display)
        }
        system => {
            system.contains("icd-10") && FAMILY_ICD.iter().any(|code| it.code.starts_with(code))
        }
    };
    concepts.flat_map(codes).any(is_family) || is_family_history(&concept_name(&condition["code"]))
}

/// Whether a Reference has a record number that the patient does not have.
pub(super) fn has_other_number(writer: &Writer<'_>, subject: &Value) -> bool {
    let patient = || writer.follow(&format!("Patient/{}", writer.chart.patient));
    subject.get("identifier").is_some_and(|number| {
        patient().is_some_and(|it| have_different_numbers(&json!({"identifier": number}), it))
    })
}

fn is_other(writer: &Writer<'_>, subject: &Value, resource: &Value) -> bool {
    let own = format!("Patient/{}", writer.chart.patient);
    let patient = writer.follow(&own).unwrap_or(&Value::Null);
    let (address, outer) = (word(subject, "reference"), about(writer.container));
    if address.is_empty() {
        return has_other_number(writer, subject) || names_other(subject, patient);
    }
    if !address.starts_with('#') {
        // A container without a subject gives no reason to doubt what it contains.
        let is_unchecked = outer.is_empty() && !std::ptr::eq(resource, writer.container);
        return target(address) != Some(&own) && !is_unchecked;
    }
    writer.follow(address).is_some_and(|person| {
        let [born, own_birth] = [person, patient].map(|it| word(it, "birthDate"));
        let is_born_alike = born.starts_with(own_birth) || own_birth.starts_with(born);
        let is_presumed = outer.contains(&address)
            && is_born_alike
            && !names_other(&json!({"display": names::of_target(writer, subject)}), patient);
        person["resourceType"] != "Patient"
            || have_different_numbers(person, patient)
            || !(is_presumed || have_common_number(person, patient))
    })
}

fn names_other(subject: &Value, patient: &Value) -> bool {
    let name = word(subject, "display");
    let parts = at(patient, "name").into_iter();
    let parts =
        parts.flat_map(|it| ["given", "family", "text"].map(|part| texts(it, part)).concat());
    let own = Vec::from_iter(parts.flat_map(words));
    has_phrase(name, OTHER_PEOPLE) && !words(name).any(|it| own.contains(&it))
}
