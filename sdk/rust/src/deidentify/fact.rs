//! What happened to the patient: of each resource the fields that may be told, and only if it is a fact.

use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use super::terminology;
use super::when::moved;
use crate::fhir::Error;
use crate::fhir::charts::Charted;

/// The kinds of resources that become facts.
pub const KINDS: [&str; 7] = [
    "Condition",
    "Observation",
    "Procedure",
    "Immunization",
    "MedicationRequest",
    "AllergyIntolerance",
    "Encounter",
];

/// Words of `status` for what did not come about, or not yet, whatever kind of resource has them.
const NOT_DONE: [&str; 7] =
    ["entered-in-error", "not-done", "cancelled", "draft", "planned", "preparation", "registered"];
/// Words of `verificationStatus` for what is not so.
const NOT_SO: [&str; 2] = ["refuted", "entered-in-error"];
/// Words of `verificationStatus` for what may be so: they are told.
const MAYBE: [&str; 4] = ["unconfirmed", "provisional", "differential", "presumed"];
/// Units of age, and the highest that may be told.
const AGES: [(&[&str], f64); 2] =
    [(&["a", "y", "yr", "year"], 89.0), (&["mo", "month"], 89.0 * 12.0 + 11.0)];
const COMPARATORS: [&str; 4] = ["<", "<=", ">=", ">"];
const COMPARATOR: &str = "http://hl7.org/fhir/quantity-comparator";
const CONDITION_STATUS: &str = "http://terminology.hl7.org/CodeSystem/condition-ver-status";
const ALLERGY_STATUS: &str =
    "http://terminology.hl7.org/CodeSystem/allergyintolerance-verification";

/// A code: never its text, which somebody may have typed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Code {
    /// The code system.
    pub system: String,
    /// The code.
    pub code: String,
}

/// A measured value, its digits as they stood.
#[derive(Clone, Debug, Serialize)]
pub struct Value {
    /// The number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub number: Option<Box<RawValue>>,
    /// Its unit, as a code.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// What was measured, for parts of a measurement.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub of: Vec<Code>,
    /// A coded value; beside a number `<`, `<=`, `>=` or `>`, if the value itself is beyond it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub coded: Vec<Code>,
}

/// Something that happened to the patient.
#[derive(Clone, Debug, Serialize)]
pub struct Fact {
    /// The resource type.
    pub kind: String,
    /// What it was.
    pub codes: Vec<Code>,
    /// When it began, moved; a year or a month if no more was known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// When it ended, moved.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<String>,
    /// What was measured; and, coded, how certain it is if it is not: `unconfirmed`, `provisional`, `differential` or `presumed`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub values: Vec<Value>,
}

#[derive(Deserialize)]
struct Coding {
    system: Option<String>,
    code: Option<String>,
}

#[derive(Default, Deserialize)]
struct Concept {
    #[serde(default)]
    coding: Vec<Coding>,
}

#[derive(Deserialize)]
struct Quantity {
    comparator: Option<String>,
    value: Option<Box<RawValue>>,
    code: Option<String>,
    unit: Option<String>,
}

#[derive(Default, Deserialize)]
struct Period {
    start: Option<String>,
    end: Option<String>,
}

#[derive(Deserialize)]
struct Reference {
    reference: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Part {
    code: Option<Concept>,
    value_quantity: Option<Quantity>,
    value_codeable_concept: Option<Concept>,
}

/// The fields that may be told, and those that say whether there is something to tell; no others are read.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Told {
    status: Option<String>,
    verification_status: Option<Concept>,
    do_not_perform: Option<bool>,
    modifier_extension: Option<Vec<serde::de::IgnoredAny>>,
    code: Option<Concept>,
    vaccine_code: Option<Concept>,
    medication_codeable_concept: Option<Concept>,
    medication_reference: Option<Reference>,
    #[serde(rename = "type")]
    kinds: Option<Box<RawValue>>,
    onset_date_time: Option<String>,
    abatement_date_time: Option<String>,
    effective_date_time: Option<String>,
    effective_instant: Option<String>,
    occurrence_date_time: Option<String>,
    performed_date_time: Option<String>,
    authored_on: Option<String>,
    onset_period: Option<Period>,
    effective_period: Option<Period>,
    performed_period: Option<Period>,
    period: Option<Period>,
    value_quantity: Option<Quantity>,
    value_codeable_concept: Option<Concept>,
    #[serde(default)]
    component: Vec<Part>,
}

/// What a resource tells; none if it says that nothing happened. Without `shift` no dates are told.
pub(super) fn fact(charted: &Charted<'_>, shift: Option<i64>) -> Result<Option<Fact>, Error> {
    let mut told: Told = charted.resource.parse()?;
    let kind = charted.resource.kind;
    if !told.is_a_fact() {
        return Ok(None);
    }
    let (from, until) = told.when();
    let [from, until] = [from, until].map(|date| moved(date?, shift?));
    let doubt = told.doubt(kind);
    let mut codes = told.codes(charted)?;
    if kind == "Encounter"
        && let Some(kinds) = &told.kinds
    {
        let kinds: Vec<Concept> = serde_json::from_str(kinds.get())?;
        codes.extend(kinds.into_iter().flat_map(codes_of));
    }
    let whole = value(None, told.value_quantity, told.value_codeable_concept);
    let parts = told.component.into_iter();
    let parts = parts.filter_map(|p| value(p.code, p.value_quantity, p.value_codeable_concept));
    let values = whole.into_iter().chain(parts).chain(doubt).collect();
    Ok(Some(Fact { kind: kind.to_owned(), codes, from, until, values }))
}

// === impl Told ===

impl Told {
    /// By FHIR's rule that a modifier which somebody does not know may turn everything into its opposite.
    fn is_a_fact(&self) -> bool {
        let is_done = self.status.as_deref().is_none_or(|status| !NOT_DONE.contains(&status));
        let is_so = !NOT_SO.iter().any(|word| self.is_verified_as(word));
        let is_plain = self.modifier_extension.as_ref().is_none_or(Vec::is_empty);
        is_done && is_so && is_plain && self.do_not_perform != Some(true)
    }

    fn doubt(&self, kind: &str) -> Option<Value> {
        let word = MAYBE.into_iter().find(|word| self.is_verified_as(word))?;
        let system = if kind == "Condition" { CONDITION_STATUS } else { ALLERGY_STATUS };
        let coded = vec![Code { system: system.to_owned(), code: word.to_owned() }];
        Some(Value { number: None, unit: None, of: Vec::new(), coded })
    }

    fn is_verified_as(&self, word: &str) -> bool {
        let status = self.verification_status.iter().flat_map(|status| &status.coding);
        status.filter_map(|coding| coding.code.as_deref()).any(|code| code == word)
    }

    fn when(&self) -> (Option<&str>, Option<&str>) {
        let periods =
            [&self.onset_period, &self.effective_period, &self.performed_period, &self.period];
        let period = periods.into_iter().flatten().next();
        let days = [
            &self.onset_date_time,
            &self.effective_date_time,
            &self.effective_instant,
            &self.occurrence_date_time,
            &self.performed_date_time,
        ];
        let begin = days.into_iter().flatten().next();
        let begin = begin.or_else(|| period?.start.as_ref()).or(self.authored_on.as_ref());
        let end = self.abatement_date_time.as_ref().or_else(|| period?.end.as_ref());
        (begin.map(String::as_str), end.map(String::as_str))
    }

    /// What it was; a medication may be a resource of its own.
    fn codes(&mut self, charted: &Charted<'_>) -> Result<Vec<Code>, Error> {
        let named = self.code.take().or_else(|| self.vaccine_code.take());
        if let Some(concept) = named.or_else(|| self.medication_codeable_concept.take()) {
            return Ok(codes_of(concept));
        }
        let medication = self.medication_reference.as_ref().and_then(|to| to.reference.as_deref());
        let medication = medication.and_then(|to| charted.document.resolve(&charted.resource, to));
        let coded: Option<Part> = medication.map(|medication| medication.parse()).transpose()?;
        Ok(coded.and_then(|medication| medication.code).map(codes_of).unwrap_or_default())
    }
}

fn value(of: Option<Concept>, quantity: Option<Quantity>, coded: Option<Concept>) -> Option<Value> {
    let quantity =
        quantity.filter(|quantity| quantity.is_a_number() && !quantity.is_an_age_over_89());
    if quantity.is_none() && coded.is_none() {
        return None;
    }
    let comparator = quantity.as_ref().and_then(Quantity::comparator);
    let (number, unit) =
        quantity.map_or((None, None), |q| (q.value, q.code.as_deref().and_then(terminology::unit)));
    let [of, mut coded] = [of, coded].map(|concept| concept.map(codes_of).unwrap_or_default());
    coded.extend(comparator);
    Some(Value { number, unit, of, coded })
}

// === impl Quantity ===

impl Quantity {
    /// The value is copied as it was written, and anything but a number may be a name.
    fn is_a_number(&self) -> bool {
        self.value.as_ref().is_none_or(|value| value.get().parse::<f64>().is_ok())
    }

    fn comparator(&self) -> Option<Code> {
        let code = self.comparator.clone().filter(|sign| COMPARATORS.contains(&sign.as_str()))?;
        Some(Code { system: COMPARATOR.to_owned(), code })
    }

    fn is_an_age_over_89(&self) -> bool {
        let number = self.value.as_ref().and_then(|value| value.get().parse::<f64>().ok());
        let unit = self.code.as_ref().or(self.unit.as_ref()).map(|unit| unit.to_lowercase());
        let unit = unit.as_deref().map(|unit| unit.trim_end_matches(['s', '.']));
        let most = AGES.iter().find(|(units, _)| unit.is_some_and(|unit| units.contains(&unit)));
        number.zip(most).is_some_and(|(number, (_, most))| number > *most)
    }
}

fn codes_of(concept: Concept) -> Vec<Code> {
    let code = |coding: Coding| terminology::code(&coding.system?, &coding.code?);
    concept.coding.into_iter().filter_map(code).collect()
}
