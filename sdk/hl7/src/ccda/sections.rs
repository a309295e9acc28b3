//! A document's sections: the text of each, and the entries of four kinds.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::reader::{Entry, ONLY_A_CODE, Reader, Unread};
use super::xml::Element;
use super::{allergies, concerns, medications, narrative, problems, results};
use crate::Gap;
use crate::fhir::{self, first};

/// The kind of a section that is about somebody else, and of all sections in it.
const OTHER_PERSON: &str = "other person";
const TEMPLATES: &str = "2.16.840.1.113883.10.20.22.2";
/// The sections whose entries are read: their resource type, their LOINC codes and the ends of their template ids.
const READ: [(&str, &[&str], &[&str]); 4] = [
    ("AllergyIntolerance", &["48765-2"], &["6", "6.1"]),
    ("MedicationStatement", &["10160-0", "10183-2", "75311-1"], &["1", "1.1", "11", "11.1"]),
    ("Condition", &["11450-4"], &["5", "5.1"]),
    ("Observation", &["30954-2"], &["3", "3.1"]),
];
/// Sections that have a list of their own in the chart. Their entries stay text, so the reader is told that the list is incomplete.
const TEXT_ONLY: [(&str, &str, &str); 6] = [
    ("11369-6", "Immunization", "immunisations"),
    ("47519-4", "Procedure", "procedures"),
    ("8716-3", "Observation", "vital signs"),
    ("46264-8", "Device", "devices"),
    ("42348-3", "Consent", "advance directives"),
    ("11535-2", "Condition", "discharge diagnoses"),
];

pub(super) struct Section {
    /// A section of a Composition, without its entries and its sections.
    pub(super) head: Value,
    /// The resource type of its entries. Empty if they are not read.
    pub(super) kind: &'static str,
    pub(super) entries: Vec<Entry>,
    pub(super) sections: Vec<Section>,
}

/// The sections in a body or in a section. `outer` is the kind of that section.
pub(super) fn read(
    parent: &Element,
    outer: &'static str,
    reader: &Reader<'_>,
    gaps: &mut BTreeSet<Gap>,
) -> Vec<Section> {
    let mut sections = Vec::new();
    for section in parent.all("component").flat_map(|component| component.all("section")) {
        let code = section.at("code");
        let statements = Vec::from_iter(
            section.all("entry").flat_map(Element::children).filter(|child| is_statement(child)),
        );
        let has_entries =
            statements.iter().any(|statement| !statement.is_null() && !statement.is_negated());
        let mut kind = kind(section);
        if !kind.is_empty() && (section.at("subject").exists() || outer == OTHER_PERSON) {
            gaps.insert(Gap::new(kind, "a section is about another person"));
            kind = "";
        }
        // A heading such as "Stopped" can change what the entries below it mean.
        if kind.is_empty() && has_entries && READ.iter().any(|(known, ..)| *known == outer) {
            gaps.insert(Gap::new(outer, "the entries of a subsection are shown only as text"));
        }
        if let Some((_, affected, what)) =
            TEXT_ONLY.iter().find(|(known, ..)| *known == code.get("code") && has_entries)
        {
            gaps.insert(Gap::new(affected, format!("{what} are shown only as text")));
        }
        let text = section.at("text");
        if text.has("renderMultiMedia") {
            gaps.insert(Gap::new("Media", "an image is only in the original"));
        }
        if !kind.is_empty() && statements.is_empty() && !section.is_null() && !is_empty(text) {
            gaps.insert(Gap::new(kind, "a section has text, but no entries"));
        }
        let (entries, unread) = entries(kind, &statements, reader);
        gaps.extend(unread.into_iter().map(|reason| Gap::new(kind, reason)));
        let div = match narrative::plain(text).is_empty()
            && !text.has("content")
            && !text.has("renderMultiMedia")
        {
            true => {
                narrative::division(if section.is_null() { "No information" } else { "No text" })
            }
            false => narrative::xhtml(text),
        };
        let inner = match kind {
            _ if section.at("subject").exists() => OTHER_PERSON,
            "" => outer,
            _ => kind,
        };
        sections.push(Section {
            head: json!({
                "title": first([narrative::plain(section.at("title")), reader.name(code), "Section".to_owned()]),
                "code": {"coding": reader.concept(code)["coding"]},
                "text": {"status": "additional", "div": div},
            }),
            kind,
            entries,
            sections: read(section, inner, reader, gaps),
        });
    }
    sections
}

fn is_statement(element: &Element) -> bool {
    !matches!(element.name.as_str(), "templateId" | "realmCode" | "typeId")
}

fn is_empty(text: &Element) -> bool {
    let plain = narrative::plain(text);
    plain.is_empty() || (concerns::is_denial(&plain) && !text.has("td") && plain.len() < 60)
}

/// The code decides. The template counts only without one.
fn kind(section: &Element) -> &'static str {
    let code = section.at("code").known("code");
    let has_template = |end: &&str| section.has_template(&format!("{TEMPLATES}.{end}"));
    let found = READ.iter().find(|(_, codes, ends)| {
        codes.contains(&code) || (code.is_empty() && ends.iter().any(has_template))
    });
    found.map_or("", |(kind, ..)| kind)
}

fn entries(kind: &str, statements: &[&Element], reader: &Reader<'_>) -> (Vec<Entry>, Vec<Unread>) {
    let mut entries = Vec::new();
    let mut unread = Vec::new();
    for statement in statements.iter().filter(|_| !kind.is_empty()) {
        let found = match kind {
            "Observation" => {
                results::read(statement, reader, &mut entries, &mut unread);
                continue;
            }
            // A discharge medication is within an act.
            "MedicationStatement" if statement.name == "act" && !statement.is_negated() => {
                let nested = statement.related("substanceAdministration");
                nested.map(|(_, drug)| medications::read(drug, reader)).collect()
            }
            // The steps of a taper, each with its own period.
            "MedicationStatement"
                if statement.name == "organizer" && !statement.at("subject").exists() =>
            {
                let steps =
                    statement.all("component").map(|step| step.at("substanceAdministration"));
                steps.map(|step| medications::read(step, reader)).collect()
            }
            "MedicationStatement" => vec![medications::read(statement, reader)],
            "Condition" => concerns::all(statement)
                .into_iter()
                .map(|concern| problems::read(concern, reader))
                .collect(),
            _ => Vec::from_iter(
                concerns::all(statement)
                    .into_iter()
                    .map(|concern| allergies::read(concern, reader)),
            ),
        };
        if found.is_empty() {
            unread.push("an entry is of an unknown kind");
        }
        for entry in found {
            match entry {
                Ok(entry) => {
                    let is_named = ["code", "medicationCodeableConcept"]
                        .iter()
                        .any(|field| !fhir::text(&entry.resource[field]["text"]).is_empty());
                    if !is_named {
                        unread.push(ONLY_A_CODE);
                    }
                    entries.push(entry);
                }
                Err(reason) => unread.push(reason),
            }
        }
    }
    (entries, unread)
}
