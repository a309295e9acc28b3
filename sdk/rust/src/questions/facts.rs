//! What questions can ask of a person.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::fhir::charts::Charted;
use crate::fhir::date::moments;
use crate::fhir::find;

const KINDS: [&str; 10] = [
    "AllergyIntolerance",
    "Condition",
    "DiagnosticReport",
    "Immunization",
    "MedicationAdministration",
    "MedicationDispense",
    "MedicationRequest",
    "MedicationStatement",
    "Observation",
    "Procedure",
];
/// States of what has not happened, or is not so.
const UNTRUE: [&str; 8] = [
    "entered-in-error",
    "refuted",
    "cancelled",
    "not-done",
    "not-taken",
    "declined",
    "draft",
    "registered",
];

/// A number to its ninth decimal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Decimal(i128);

/// A measurement.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Measured {
    /// When, seconds since 1970.
    pub at: Option<i64>,
    /// How much; none if it is no plain number, as `>14` is not.
    pub value: Option<Decimal>,
    /// Of what, by UCUM.
    pub unit: String,
}

/// One person. Each code stands there alone, and as `system|code`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    /// As FHIR's `gender`.
    pub sex: Option<String>,
    /// The year of birth.
    pub born: Option<i64>,
    /// Whatever they have, or have had: conditions, vaccinations, procedures, drugs, allergies, tests.
    pub codes: BTreeSet<String>,
    /// The newest value of each test.
    pub latest: BTreeMap<String, Measured>,
}

impl Decimal {
    /// Reads a number as JSON writes it.
    pub fn read(text: &str) -> Option<Self> {
        let (digits, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
        let fraction = fraction.get(..fraction.len().min(18))?;
        let number: i128 = format!("{whole}{fraction}").parse().ok()?;
        let shift = 9 + i64::from(exponent.parse::<i16>().ok()?) - fraction.len() as i64;
        let power = 10_i128.checked_pow(shift.unsigned_abs() as u32)?;
        if shift < 0 { Some(number / power) } else { number.checked_mul(power) }.map(Self)
    }

    /// A whole number.
    pub fn whole(number: i64) -> Self {
        Self(i128::from(number) * 1_000_000_000)
    }
}

impl Facts {
    /// Out of a chart; what was entered in error, refuted or not done is none.
    pub fn of<'a>(chart: impl IntoIterator<Item = &'a Charted<'a>>) -> Self {
        let all = Vec::from_iter(
            chart
                .into_iter()
                .map(|it| (it.resource, it.resource.parse::<Value>().unwrap_or_default())),
        );
        let medications = all.iter().filter(|(it, _)| it.kind == "Medication");
        let medications = BTreeMap::from_iter(medications.flat_map(|(it, value)| {
            [it.id, it.full_url.unwrap_or(it.id)].map(|name| (name, value))
        }));
        let mut facts = Self::default();
        for (resource, value) in &all {
            if resource.kind == "Patient" {
                facts.of_patient(value);
            } else if KINDS.contains(&resource.kind) && is_true(value) {
                facts.add(value, drug(value, &medications).unwrap_or(value));
            }
        }
        facts
    }

    /// The first that says it counts.
    fn of_patient(&mut self, patient: &Value) {
        self.sex = self.sex.take().or_else(|| patient["gender"].as_str().map(str::to_owned));
        self.born = self.born.or_else(|| patient["birthDate"].as_str()?.get(..4)?.parse().ok());
    }

    fn add(&mut self, resource: &Value, subject: &Value) {
        self.codes.extend(find::concept(subject).into_iter().flat_map(spellings));
        let at = find::moment(resource).and_then(|it| moments(it).ok()).map(|(begin, _)| begin);
        for part in [resource].into_iter().chain(list(&resource["component"])) {
            let Some((_, told)) = part
                .as_object()
                .and_then(|it| it.iter().find(|(name, _)| name.starts_with("value")))
            else {
                continue;
            };
            let value = Decimal::read(&told["value"].to_string())
                .filter(|_| told.get("comparator").is_none());
            let unit = told["code"]
                .as_str()
                .or_else(|| told["unit"].as_str())
                .unwrap_or_default()
                .to_owned();
            let measured = Measured { at, value, unit };
            for code in spellings(&part["code"]) {
                let latest = self.latest.entry(code).or_insert_with(|| measured.clone());
                *latest = measured.clone().max(latest.clone());
            }
        }
    }
}

fn is_true(resource: &Value) -> bool {
    let mut states = list(&resource["verificationStatus"]["coding"])
        .iter()
        .map(|it| &it["code"])
        .chain([&resource["status"]]);
    resource["doNotPerform"] != true && !states.any(|it| UNTRUE.iter().any(|state| it == state))
}

/// The Medication that a resource names, in it or beside it.
fn drug<'a>(resource: &'a Value, medications: &BTreeMap<&str, &'a Value>) -> Option<&'a Value> {
    let named = resource["medicationReference"]["reference"].as_str()?;
    match named.strip_prefix('#') {
        Some(id) => list(&resource["contained"]).iter().find(|it| it["id"] == id),
        None => medications
            .get(named)
            .or_else(|| medications.get(named.strip_prefix("Medication/")?))
            .copied(),
    }
}

fn spellings(concept: &Value) -> impl Iterator<Item = String> {
    let codes = list(&concept["coding"])
        .iter()
        .filter_map(|it| Some((it["system"].as_str().unwrap_or_default(), it["code"].as_str()?)));
    codes.flat_map(|(system, code)| [code.to_owned(), format!("{system}|{code}")])
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
