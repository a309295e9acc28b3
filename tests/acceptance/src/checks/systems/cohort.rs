//! The 615 people of the test data: as FHIR for the product, and counted plainly for comparison.

use std::collections::BTreeMap;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord_sdk::questions::Wording;
use rand::RngExt;
use rand::seq::IndexedRandom;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::ledgers::data;

const UNITS: [(&str, &str); 4] =
    [("2093-3", "mg/dL"), ("29463-7", "kg"), ("39156-5", "kg/m2"), ("8302-2", "cm")];
const SEXES: [&str; 4] = ["female", "male", "other", "unknown"];

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Row {
    id: String,
    pub(super) gender: String,
    birth_date: String,
    pub(super) conditions: Vec<String>,
    immunizations: Vec<String>,
    latest_obs: BTreeMap<String, f64>,
}

#[derive(Clone)]
pub(super) enum Test {
    Sex(String),
    Born(i64),
    BornFrom(i64),
    Has(String),
    Lacks(String),
    /// By its place in [`UNITS`].
    AtLeast(usize, f64),
}

/// Who is counted; then, if there are `years`, a table by sex, by those years of birth, and by a measure.
pub(super) struct Plain {
    pub(super) all: Vec<Test>,
    pub(super) table: Option<(Vec<i64>, Test)>,
}

pub(super) fn rows() -> Outcome<Vec<Row>> {
    let file = data("cohort/synthea-615.ndjson")?;
    let text = std::fs::read_to_string(&file).map_err(|error| Failure::file(&file, &error))?;
    text.lines()
        .map(|it| serde_json::from_str(it).map_err(|error| Failure::new(Code::Short, error)))
        .collect()
}

impl Row {
    pub(super) fn born(&self) -> i64 {
        self.birth_date[..4].parse().unwrap_or_default()
    }

    /// A resource on each line; `known_as` is their id on the ledger.
    pub(super) fn fhir(&self, known_as: &str) -> String {
        let concept =
            |system: &str, code: &str| json!({"coding": [{"system": system, "code": code}]});
        let (own, day) = (json!({"reference": format!("Patient/{}", self.id)}), "2019-01-01");
        let identifier = [json!({"system": "urn:carecord:id", "value": known_as})];
        let patient = json!({"resourceType": "Patient", "id": self.id, "identifier": identifier, "gender": self.gender, "birthDate": self.birth_date});
        let condition = |code: &String| json!({"resourceType": "Condition", "subject": own, "code": concept("http://snomed.info/sct", code)});
        let vaccination = |code: &String| {
            let code = concept("http://hl7.org/fhir/sid/cvx", code);
            json!({"resourceType": "Immunization", "status": "completed", "patient": own, "vaccineCode": code, "occurrenceDateTime": day})
        };
        let measured = |(code, unit): &(&str, &str)| {
            let value = json!({"value": self.latest_obs.get(*code)?, "system": "http://unitsofmeasure.org", "code": unit});
            let code = concept("http://loinc.org", code);
            Some(
                json!({"resourceType": "Observation", "status": "final", "subject": own, "code": code, "effectiveDateTime": day, "valueQuantity": value}),
            )
        };
        let rest =
            self.conditions.iter().map(condition).chain(self.immunizations.iter().map(vaccination));
        [patient]
            .into_iter()
            .chain(rest)
            .chain(UNITS.iter().filter_map(measured))
            .map(|it: Value| format!("{it}\n"))
            .collect()
    }
}

impl Test {
    /// One that is about somebody of the cohort, or about their opposite.
    pub(super) fn about(row: &Row, chance: &mut impl RngExt) -> Self {
        let place = chance.random_range(0..UNITS.len());
        let code = [&row.conditions[..], &row.immunizations[..]]
            .concat()
            .choose(chance)
            .cloned()
            .unwrap_or_else(|| "0".to_owned());
        match (chance.random_range(0..6), row.latest_obs.get(UNITS[place].0)) {
            (0, _) => Self::Sex(row.gender.clone()),
            (1, _) => Self::Born(row.born()),
            (2, _) => Self::Has(code),
            (3, _) => Self::Lacks(code),
            (4, Some(value)) => Self::AtLeast(place, *value),
            _ => Self::BornFrom(row.born()),
        }
    }

    fn words(&self) -> String {
        match self {
            Self::Sex(sex) => format!("sex={sex}"),
            Self::Born(year) => format!("born={year}"),
            Self::BornFrom(year) => format!("born>={year}"),
            Self::Has(code) => format!("has={code}"),
            Self::Lacks(code) => format!("lacks={code}"),
            Self::AtLeast(place, value) => {
                format!("{}>={value} {}", UNITS[*place].0, UNITS[*place].1)
            }
        }
    }

    fn fits(&self, row: &Row) -> bool {
        let has = |code| row.conditions.contains(code) || row.immunizations.contains(code);
        match self {
            Self::Sex(sex) => row.gender == *sex,
            Self::Born(year) => row.born() == *year,
            Self::BornFrom(year) => row.born() >= *year,
            Self::Has(code) => has(code),
            Self::Lacks(code) => !has(code),
            Self::AtLeast(place, least) => {
                row.latest_obs.get(UNITS[*place].0).is_some_and(|it| it >= least)
            }
        }
    }
}

impl Plain {
    pub(super) fn wording(&self) -> Wording {
        let born = |years: &[i64]| {
            format!("born={}", Vec::from_iter(years.iter().map(i64::to_string)).join(","))
        };
        Wording {
            all: self.all.iter().map(Test::words).collect(),
            by: self.table.iter().flat_map(|(years, _)| ["sex".to_owned(), born(years)]).collect(),
            measure: self.table.as_ref().map(|(_, it)| it.words()),
        }
    }

    pub(super) fn counts(&self, rows: &[Row]) -> Vec<i64> {
        let counted =
            Vec::from_iter(rows.iter().filter(|row| self.all.iter().all(|it| it.fits(row))));
        let Some((years, measure)) = &self.table else { return vec![counted.len() as i64] };
        let cells = SEXES.iter().flat_map(|sex| {
            (0..=years.len()).flat_map(move |band| [true, false].map(|met| (*sex, band, met)))
        });
        let cell =
            |row: &Row| (years.iter().filter(|it| row.born() >= **it).count(), measure.fits(row));
        cells
            .map(|(sex, band, met)| {
                counted.iter().filter(|it| it.gender == sex && cell(it) == (band, met)).count()
                    as i64
            })
            .collect()
    }
}
