//! What questions can ask of a person.

use std::collections::{BTreeMap, BTreeSet};

use crate::deidentify::fact::{Code, Fact, KINDS, fact};
use crate::fhir::charts::Charted;
use crate::fhir::date::moments;

/// A number to its ninth decimal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Decimal(i128);

/// A measurement.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Measured {
    /// When, seconds since 1970.
    pub at: Option<i64>,
    /// How much.
    pub value: Decimal,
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
        let mut facts = Self::default();
        for charted in chart {
            if charted.resource.kind == "Patient" {
                facts.of_patient(&charted.resource.parse().unwrap_or_default());
            } else if KINDS.contains(&charted.resource.kind) {
                fact(charted, Some(0)).into_iter().flatten().for_each(|fact| facts.add(&fact));
            }
        }
        facts
    }

    /// The first that says it counts.
    fn of_patient(&mut self, patient: &serde_json::Value) {
        self.sex = self.sex.take().or_else(|| patient["gender"].as_str().map(str::to_owned));
        self.born = self.born.or_else(|| patient["birthDate"].as_str()?.get(..4)?.parse().ok());
    }

    fn add(&mut self, fact: &Fact) {
        let at = fact.from.as_deref().and_then(|from| moments(from).ok()).map(|(begin, _)| begin);
        self.codes.extend(spellings(&fact.codes));
        // Beside a number, a code says that the value is beyond it.
        for value in fact.values.iter().filter(|value| value.coded.is_empty()) {
            let number = value.number.as_ref().and_then(|number| Decimal::read(number.get()));
            let Some((number, unit)) = number.zip(value.unit.clone()) else { continue };
            let measured = Measured { at, value: number, unit };
            for code in spellings(if value.of.is_empty() { &fact.codes } else { &value.of }) {
                let latest = self.latest.entry(code).or_insert_with(|| measured.clone());
                *latest = measured.clone().max(latest.clone());
            }
        }
    }
}

fn spellings(codes: &[Code]) -> impl Iterator<Item = String> {
    codes.iter().flat_map(|it| [it.code.clone(), format!("{}|{}", it.system, it.code)])
}
