//! Who the patient is, and where the hospitals disagree about that.

use std::collections::BTreeSet;

use carecord_sdk::fhir::charts::have_different_numbers;
use serde::Serialize;
use serde_json::Value;

use super::alert::{Alert, Kind, Severity};
use super::comparison::Comparison;
use super::entry::Source;
use super::given_names;
use super::text::{Writer, clean, human_name, joined};
use crate::chart::{Certainty, Chart, Item};
use crate::resource::{date_of_death, items, word};
use crate::tables::COMPARED_MAX;

#[derive(Serialize)]
pub(super) struct Person<'a> {
    /// From the hospitals' registrations. The patient's own entry counts only if there is no other.
    #[serde(flatten)]
    pub(super) combined: Demographics,
    /// The most authoritative first.
    registrations: Vec<Registration<'a>>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Demographics {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) name: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) birth_date: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    gender: String,
    /// The date of death, or `true` if it has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    deceased: Option<Value>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    identifiers: Vec<Identifier>,
}

#[derive(Serialize)]
struct Identifier {
    #[serde(skip_serializing_if = "String::is_empty")]
    system: String,
    value: String,
}

#[derive(Serialize)]
struct Registration<'a> {
    #[serde(flatten)]
    said: Demographics,
    source: Source<'a>,
}

impl<'a> Person<'a> {
    pub(super) fn of(chart: &'a Chart) -> Self {
        let registration = |item: &'a Item| {
            let source = Source::of(&Writer { chart, container: &item.value }, item, &item.value)?;
            Some(Registration { said: Demographics::of(&item.value), source })
        };
        let combined = chart.of_kind("Patient").next().map_or(&Value::Null, |it| &it.value);
        let registrations = chart.registrations.iter().rev().filter_map(registration).collect();
        Self { combined: Demographics::of(combined), registrations }
    }

    /// What patients enter raises no alert against a hospital's registration.
    pub(super) fn alerts(&self) -> Vec<Alert<'a>> {
        let [born, gender] = Field::ALL.map(|field| self.difference(field));
        [self.death(), born, gender, self.numbers(), self.names()].into_iter().flatten().collect()
    }

    /// Where a patient's own entry differs from the hospitals'.
    pub(super) fn comparisons(&self) -> Vec<Comparison<'a>> {
        let mut all = Vec::new();
        for field in Field::ALL {
            let given = field.given_in(self.registrations.iter());
            let (of_hospitals, own): (Vec<_>, Vec<_>) =
                given.iter().copied().partition(|it| it.source.item.is_by_practitioner());
            if of_hospitals.is_empty() || own.is_empty() || field.agrees(&given) {
                continue;
            }
            let rows = [of_hospitals, own]
                .map(|side| format!("{}: {}", field.heading(), joined(field.quotes(&side), "; ")));
            let implicated = given.iter().map(|registration| registration.source.item).collect();
            all.push(Comparison { rows, implicated });
        }
        all
    }

    fn death(&self) -> Option<Alert<'a>> {
        let (know, others): (Vec<_>, Vec<_>) =
            self.registrations.iter().partition(|it| it.said.deceased.is_some());
        let report = |it: &&Registration<'a>| {
            let date = it.said.deceased.as_ref().and_then(Value::as_str);
            format!(
                "{} {}",
                date.map_or_else(|| "has died".to_owned(), |it| format!("died on {it}")),
                it.whence("according to")
            )
        };
        let reports = BTreeSet::from_iter(know.iter().map(report));
        let informed = BTreeSet::from_iter(know.iter().map(|it| it.source.organisation));
        let unaware = others
            .iter()
            .filter(|it| it.source.item.is_by_practitioner())
            .map(|it| it.source.organisation);
        let unaware = joined(
            BTreeSet::from_iter(unaware).difference(&informed).map(|it| (*it).to_owned()),
            ", ",
        );
        let rest = if unaware.is_empty() {
            unaware
        } else {
            format!(" The death is not recorded at {unaware}.")
        };
        let is_certain = know.iter().any(|it| it.source.item.certainty == Certainty::Owner);
        let who = if is_certain { "The patient" } else { "Somebody who may be the patient" };
        let text = format!("{who} {}.{rest}", joined(reports, ", and "));
        (!know.is_empty()).then(|| {
            Alert::new(Kind::Death, Severity::High, text, know.iter().map(|it| it.source.item))
        })
    }

    /// One issuer gives a person one number. A merge explains a second one.
    fn numbers(&self) -> Option<Alert<'a>> {
        let all = self.registrations.iter().filter(|it| it.source.item.is_by_practitioner());
        let all = Vec::from_iter(all.take(COMPARED_MAX));
        let linked = |it: &&&Registration<'a>| it.source.item.value.get("link").is_some();
        let merging =
            BTreeSet::from_iter(all.iter().filter(linked).map(|it| it.source.organisation));
        let all =
            Vec::from_iter(all.into_iter().filter(|it| !merging.contains(it.source.organisation)));
        let differs = |one: &&Registration<'a>| {
            all.iter()
                .any(|it| have_different_numbers(&one.source.item.value, &it.source.item.value))
        };
        let differing = Vec::from_iter(all.iter().copied().filter(differs));
        let sources = Vec::from_iter(differing.iter().map(|it| it.source.clone()));
        let text = format!(
            "The patient has different record numbers of one issuer {}. Check that all records are of one person.",
            Source::whence(&sources)
        );
        let items = differing.iter().map(|it| it.source.item);
        (!differing.is_empty()).then(|| Alert::new(Kind::Identity, Severity::High, text, items))
    }

    fn names(&self) -> Option<Alert<'a>> {
        let all = self.registrations.iter().map(|it| it.source.item);
        let all = Vec::from_iter(all.filter(|it| it.is_by_practitioner()).take(COMPARED_MAX));
        let differs = |one: &&Item| all.iter().any(|it| may_be_two(&one.value, &it.value));
        let differing = Vec::from_iter(all.iter().copied().filter(differs));
        let text = "The patient's registrations differ in name or birth order. Check that all records are of one person.";
        (!differing.is_empty())
            .then(|| Alert::new(Kind::Identity, Severity::High, text.to_owned(), differing))
    }

    /// Two registrations that differ in this may be of two people.
    fn difference(&self, field: Field) -> Option<Alert<'a>> {
        let has_hospital = self.registrations.first()?.source.item.is_by_practitioner();
        let leading = self.registrations.iter();
        let given = field
            .given_in(leading.filter(|it| it.source.item.is_by_practitioner() == has_hospital));
        let mut said = field.quotes(&given);
        let text = format!(
            "The patient's {} is {}, but {}. Check that all records are of one person.",
            field.heading().to_lowercase(),
            said.pop_first().unwrap_or_default(),
            joined(said, " and ")
        );
        (!field.agrees(&given)).then(|| {
            Alert::new(Kind::Identity, Severity::High, text, given.iter().map(|it| it.source.item))
        })
    }
}

/// What two registrations of one person have in common.
#[derive(Clone, Copy)]
enum Field {
    BirthDate,
    Gender,
}

impl Field {
    const ALL: [Self; 2] = [Self::BirthDate, Self::Gender];

    fn heading(self) -> &'static str {
        match self {
            Self::BirthDate => "Date of birth",
            Self::Gender => "Gender",
        }
    }

    fn value<'r>(self, registration: &'r Registration<'_>) -> &'r str {
        match self {
            Self::BirthDate => &registration.said.birth_date,
            Self::Gender => &registration.said.gender,
        }
    }

    fn given_in<'r, 'a>(
        self,
        registrations: impl Iterator<Item = &'r Registration<'a>>,
    ) -> Vec<&'r Registration<'a>> {
        registrations.filter(|one| !matches!(self.value(one), "" | "unknown")).collect()
    }

    /// `1960` and `1960-02-03` do not differ.
    fn agrees(self, given: &[&Registration<'_>]) -> bool {
        let values = given.iter().map(|one| self.value(one));
        let longest = values.max_by_key(|value| value.len()).unwrap_or_default();
        given.iter().all(|one| longest.starts_with(self.value(one)))
    }

    fn quotes(self, given: &[&Registration<'_>]) -> BTreeSet<String> {
        given.iter().map(|one| format!("{} {}", self.value(one), one.whence("at"))).collect()
    }
}

/// Another family name is usually a marriage. Another given name may be that of a twin, whom few systems mark as one.
fn may_be_two(one: &Value, other: &Value) -> bool {
    let is_merged = one.get("link").is_some() || other.get("link").is_some();
    let is_twin =
        |it: &Value| it["multipleBirthBoolean"] == true || it["multipleBirthInteger"].is_u64();
    let names_differ = |is_twin| given_names::differ(one, other, is_twin);
    let differs = match [one, other].map(|it| it["multipleBirthInteger"].as_u64()) {
        [Some(one), Some(other)] => one != other || names_differ(false),
        _ => names_differ(is_twin(one) || is_twin(other)),
    };
    differs && !is_merged
}

impl Registration<'_> {
    /// `before_hospital` is the word before a hospital's name.
    fn whence(&self, before_hospital: &str) -> String {
        let before =
            if self.source.item.is_by_practitioner() { before_hospital } else { "according to" };
        format!("{before} {}", self.source.role.called(self.source.organisation))
    }
}

impl Demographics {
    fn of(patient: &Value) -> Self {
        let identifier = |it: &Value| {
            Some(Identifier {
                system: clean(word(it, "system")),
                value: clean(it["value"].as_str()?),
            })
        };
        let is_dead = (patient["deceasedBoolean"] == true).then_some(Value::Bool(true));
        Self {
            name: human_name(patient),
            birth_date: clean(word(patient, "birthDate")),
            gender: clean(word(patient, "gender")),
            deceased: date_of_death(patient).map(|date| clean(date).into()).or(is_dead),
            identifiers: items(&patient["identifier"]).iter().filter_map(identifier).collect(),
        }
    }
}
