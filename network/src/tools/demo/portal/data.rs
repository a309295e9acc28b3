//! The synthetic patients, as the files in `data/` describe them. Times are days before the demo was created.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::{Number, Value, json};

const CATALOGUE: &str = include_str!("data/catalogue.toml");
const PATIENTS: [&str; 3] = [
    include_str!("data/alice.toml"),
    include_str!("data/ben.toml"),
    include_str!("data/clara.toml"),
];

#[derive(Deserialize)]
pub(super) struct Catalogue {
    pub(super) hospitals: BTreeMap<String, Hospital>,
    pub(super) doctors: BTreeMap<String, Doctor>,
    pub(super) tests: BTreeMap<String, Test>,
}

#[derive(Deserialize)]
pub(super) struct Hospital {
    pub(super) name: String,
    pub(super) domain: String,
    pub(super) writer: String,
}

#[derive(Deserialize)]
pub(super) struct Doctor {
    pub(super) given: String,
    pub(super) family: String,
    pub(super) hospital: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Test {
    pub(super) loinc: String,
    pub(super) name: String,
    pub(super) category: String,
    pub(super) unit: String,
    /// The unit as people write it, if that differs from UCUM.
    pub(super) label: Option<String>,
    pub(super) low: Option<Number>,
    pub(super) high: Option<Number>,
    pub(super) critical: Option<Number>,
}

#[derive(Deserialize)]
pub(super) struct Patient {
    pub(super) user: String,
    pub(super) given: String,
    pub(super) family: String,
    pub(super) gender: String,
    pub(super) born: String,
    /// Medical record numbers, by organisation.
    pub(super) numbers: BTreeMap<String, String>,
    /// The doctors who have a grant.
    pub(super) readers: Vec<String>,
    pub(super) allergies: Vec<Allergy>,
    pub(super) visits: Vec<Visit>,
}

#[derive(Deserialize)]
pub(super) struct Allergy {
    pub(super) to: Concept,
    pub(super) category: String,
    pub(super) reaction: Concept,
    pub(super) severity: String,
    pub(super) criticality: String,
    pub(super) hospital: String,
    pub(super) days_ago: i64,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Visit {
    pub(super) days_ago: i64,
    pub(super) doctor: String,
    pub(super) title: String,
    pub(super) emergency: bool,
    pub(super) results: BTreeMap<String, Number>,
    /// Systolic and diastolic.
    pub(super) pressure: Option<[Number; 2]>,
    pub(super) conditions: Vec<Condition>,
    pub(super) medications: Vec<Medication>,
    pub(super) vaccines: Vec<Concept>,
    pub(super) note: String,
    /// ASCII text of a letter that is attached as a PDF.
    pub(super) letter: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Condition {
    pub(super) is: Concept,
    pub(super) ended: Option<i64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Medication {
    pub(super) drug: Concept,
    pub(super) dose: String,
    pub(super) reason: String,
    pub(super) ended: Option<i64>,
    /// A medication that has ended without this is a completed course.
    pub(super) stopped_because: Option<String>,
}

/// A FHIR CodeableConcept, written `SYSTEM CODE Name`.
#[derive(Deserialize)]
#[serde(try_from = "String")]
pub(super) struct Concept(pub(super) Value);

pub(super) fn catalogue() -> Catalogue {
    toml::from_str(CATALOGUE).expect("the built-in catalogue is valid")
}

pub(super) fn patients() -> [Patient; 3] {
    PATIENTS.map(|text| toml::from_str(text).expect("the built-in patients are valid"))
}

impl Doctor {
    pub(super) fn name(&self) -> String {
        format!("Dr. {} {}", self.given, self.family)
    }
}

impl Patient {
    pub(super) fn name(&self) -> String {
        format!("{} {}", self.given, self.family)
    }
}

impl TryFrom<String> for Concept {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let (system, code, name) = match Vec::from_iter(text.splitn(3, ' '))[..] {
            ["snomed", code, name] => ("http://snomed.info/sct", code, name),
            ["rxnorm", code, name] => ("http://www.nlm.nih.gov/research/umls/rxnorm", code, name),
            ["cvx", code, name] => ("http://hl7.org/fhir/sid/cvx", code, name),
            _ => return Err(format!("{text:?} is not `SYSTEM CODE Name`")),
        };
        Ok(Self(json!({"coding": [{"system": system, "code": code}], "text": name})))
    }
}
