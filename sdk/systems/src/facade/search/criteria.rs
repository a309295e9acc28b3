//! What a search asks for: criteria that must all hold, and an order.

use std::cmp::Reverse;

use carecord_health::ids::Id;
use carecord_sdk::fhir::date::date_time;
use serde_json::Value;

use super::parameters::{ALL, Parameter, code_systems, find};
use super::values::{Sought, sort_key};
use crate::chart::{Chart, Item, patient_of};
use crate::facade::answer::{Answer, refuse};
use crate::facade::door::Parameters;
use crate::resource::{items, target, texts, word};

/// They say how the answer looks. `_elements` and `_summary` ask for less, which a server may exceed.
pub(super) const PRESENTATION: [&str; 9] = [
    "_count",
    "_offset",
    "_snapshot",
    "_summary",
    "_elements",
    "_format",
    "_pretty",
    "_total",
    "_totalMethod",
];
/// Types whose resources can be in a chart without being about its patient, such as a laboratory's analyser.
const SHARED: [&str; 2] = ["Device", "Provenance"];

pub(in crate::facade) struct Criteria {
    all: Vec<Criterion>,
    /// Each with whether it descends.
    order: Vec<(&'static Parameter, bool)>,
}

struct Criterion {
    parameter: &'static Parameter,
    test: Test,
}

enum Test {
    Missing(bool),
    /// One of them, or none of them.
    Any {
        sought: Vec<Sought>,
        is_negated: bool,
    },
    /// Of what it refers to, by that one's type.
    Chain(Vec<(&'static str, Criterion)>),
}

/// Whether a resource matches. "And" is the minimum, and "or" the maximum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::facade) enum Verdict {
    No,
    /// Its date cannot be read, it has no clinical status, or a chain leads to a resource that is not available.
    Unknown,
    Yes,
}

/// A resource that is compared. A contained one, or one that is about to be written, has no place in a chart.
#[derive(Clone, Copy)]
struct Candidate<'c> {
    value: &'c Value,
    place: Option<(&'c Chart, &'c Item)>,
}

impl Criteria {
    pub(in crate::facade) fn read(kind: &str, given: &Parameters) -> Answer<Self> {
        let unknown = |name: &str| {
            let name = String::from_iter(name.chars().filter(char::is_ascii_graphic).take(64));
            refuse(
                400,
                format!(
                    "{kind} cannot be searched by {name}, or not with this value. `metadata` lists the parameters"
                ),
            )
        };
        let is_criterion = |name: &str| {
            name != "_sort" && !PRESENTATION.contains(&name) && !super::includes::is_one(name)
        };
        let all = (given.0.iter().filter(|(name, _)| is_criterion(name)))
            .map(|(name, value)| Criterion::read(kind, name, value).ok_or_else(|| unknown(name)))
            .collect::<Answer<_>>()?;
        let order = given.all("_sort").flat_map(|it| it.split(',')).map(|name| {
            let parameter =
                find(kind, name.trim_start_matches('-')).filter(|it| it.kind != "special");
            Ok((parameter.ok_or_else(|| unknown(name))?, name.starts_with('-')))
        });
        Ok(Self { all, order: order.collect::<Answer<_>>()? })
    }

    /// The condition of a SMART scope. It must be decided by the resource alone.
    pub(in crate::facade) fn of_scope(kind: &str, query: &str) -> Option<Self> {
        let given = Parameters::of(query);
        let all = given.0.iter().map(|(name, value)| Criterion::read(kind, name, value));
        let criteria = Self { all: all.collect::<Option<_>>()?, order: Vec::new() };
        (criteria.is_plain() && !criteria.all.is_empty()).then_some(criteria)
    }

    /// Whether it looks at no other type.
    pub(super) fn is_plain(&self) -> bool {
        !self.all.iter().any(|it| matches!(it.test, Test::Chain(_)))
    }

    /// Whose records are enough to look at, if an id says so.
    pub(super) fn patients(&self) -> Option<Vec<Id>> {
        self.all.iter().find_map(|Criterion { parameter, test }| {
            let Test::Any { sought, is_negated: false } = test else { return None };
            let ids = sought.iter().map(Sought::id).collect::<Option<Vec<_>>>()?;
            // An EHR's id in a reference that leads nowhere can look like a patient's.
            let is_served =
                |id: &&str| id.split_once('-').is_some_and(|(it, _)| Id::new(it).is_some());
            match parameter.name {
                "_id" | "patient" => Some(ids.into_iter().filter_map(patient_of).collect()),
                "subject" | "beneficiary" => ids.into_iter().map(patient_of).collect(),
                _ if parameter.kind == "reference" && ids.iter().all(is_served) => {
                    ids.into_iter().map(patient_of).collect()
                }
                _ => None,
            }
        })
    }

    /// Whether a resource matches by itself.
    pub(in crate::facade) fn matches(&self, value: &Value) -> bool {
        self.decide(Candidate { value, place: None }) == Verdict::Yes
    }

    /// Whether a resource of a chart matches.
    pub(in crate::facade) fn verdict(&self, chart: &Chart, item: &Item) -> Verdict {
        self.decide(Candidate { value: &item.value, place: Some((chart, item)) })
    }

    /// Sorts by the least value, or descending by the greatest. Resources without a value come last.
    pub(super) fn sort(&self, found: &mut [(&Chart, &Item)]) {
        for (parameter, descends) in self.order.iter().rev() {
            let keys = |item: &Item| {
                let changed = Value::from(date_time(item.changed()));
                let mut values = parameter.values(&item.value);
                if parameter.name == "_lastUpdated" && values.is_empty() {
                    values.push(&changed);
                }
                Vec::from_iter(values.iter().filter_map(|it| sort_key(parameter.kind, it)))
                    .into_iter()
            };
            if *descends {
                found.sort_by_cached_key(|(_, it)| Reverse(keys(it).max()));
            } else {
                found.sort_by_cached_key(|(_, it)| Reverse(keys(it).min().map(Reverse)));
            }
        }
    }

    fn decide(&self, candidate: Candidate<'_>) -> Verdict {
        let mut verdict = Verdict::Yes;
        for criterion in &self.all {
            verdict = verdict.min(criterion.decide(candidate));
            if verdict == Verdict::No {
                break;
            }
        }
        verdict
    }
}

impl Criterion {
    fn read(kind: &str, name: &str, value: &str) -> Option<Self> {
        let (own, chained) =
            name.split_once('.').map_or((name, None), |(own, chained)| (own, Some(chained)));
        let (own, modifier) = own.split_once(':').unwrap_or((own, ""));
        let parameter = find(kind, own)?;
        let sought = |modifier: &str| {
            let (all, systems) =
                (Sought::all(parameter.kind, modifier, value)?, code_systems(kind, own));
            Some(Vec::from_iter(all.into_iter().filter(|it| it.allows(&systems))))
        };
        let test = match (chained, modifier) {
            (Some(chained), _) if parameter.kind == "reference" && !chained.contains('.') => {
                let only = if own == "patient" { "Patient" } else { modifier };
                let kinds = ALL.keys().filter(|it| only.is_empty() || **it == only);
                let inner = kinds.filter_map(|it| Some((*it, Self::read(it, chained, value)?)));
                Test::Chain(Some(Vec::from_iter(inner)).filter(|it| !it.is_empty())?)
            }
            (Some(_), _) => return None,
            (None, "missing") => Test::Missing(value.parse().ok()?),
            (None, "not") if parameter.kind == "token" => {
                Test::Any { sought: sought("")?, is_negated: true }
            }
            (None, _) => Test::Any { sought: sought(modifier)?, is_negated: false },
        };
        Some(Self { parameter, test })
    }

    fn decide(&self, candidate: Candidate<'_>) -> Verdict {
        let implied = self.implied(candidate);
        let own = self.parameter.values(candidate.value);
        let values = || own.iter().copied().chain(&implied);
        let any = match &self.test {
            Test::Missing(is_missing) => Some((own.is_empty() == *is_missing).into()),
            Test::Any { sought, is_negated: true } => {
                Some(sought.iter().all(|it| values().all(|own| it.fits(own) != Some(true))).into())
            }
            Test::Any { .. } if own.is_empty() && self.needs_status(candidate.value) => {
                Some(Verdict::Unknown)
            }
            Test::Any { sought, .. } => (sought.iter())
                .flat_map(|it| values().map(|own| it.fits(own)))
                .map(|fits| fits.map_or(Verdict::Unknown, Verdict::from))
                .max(),
            Test::Chain(inner) => values()
                .filter_map(|it| it["reference"].as_str())
                .map(|reference| candidate.follow(reference, inner))
                .max(),
        };
        any.unwrap_or(Verdict::No)
    }

    /// An allergy or a problem without a clinical status may be active, unless it is ruled out.
    fn needs_status(&self, resource: &Value) -> bool {
        let is_ruled_out = |code: &&str| matches!(*code, "refuted" | "entered-in-error");
        self.parameter.name == "clinical-status"
            && !texts(resource, "verificationStatus.coding.code").iter().any(is_ruled_out)
    }

    /// Values that the ledger adds to those of the resource.
    fn implied(&self, Candidate { value, place }: Candidate<'_>) -> Option<Value> {
        let (chart, item) = place?;
        match self.parameter.name {
            // A client that asks for what is new must not miss an old result that arrived late.
            "_lastUpdated" => Some(date_time(chart.arrival(item)).into()),
            // A flawed resource that does not name its patient is about the owner of its record.
            "patient" | "subject" => (self.parameter.references(value).is_empty()
                && ALL.contains_key(item.kind())
                && !SHARED.contains(&item.kind()))
            .then(|| chart.reference()),
            _ => None,
        }
    }
}

impl Candidate<'_> {
    /// Applies the criterion for its type to the resource behind a reference, which may be a contained one.
    fn follow(self, reference: &str, inner: &[(&str, Criterion)]) -> Verdict {
        let found = match reference.strip_prefix('#') {
            Some(id) => (items(&self.value["contained"]).iter().find(|it| it["id"] == id))
                .map(|value| Self { value, place: None }),
            None => self.place.and_then(|(chart, _)| {
                let item = chart.at(reference)?;
                Some(Self { value: &item.value, place: Some((chart, item)) })
            }),
        };
        let kind = found
            .map(|it| word(it.value, "resourceType"))
            .or_else(|| target(reference)?.split('/').next());
        match (found, inner.iter().find(|(own, _)| kind.is_none_or(|it| it == *own))) {
            (Some(found), Some((_, criterion))) => criterion.decide(found),
            (None, Some(_)) => Verdict::Unknown,
            (_, None) => Verdict::No,
        }
    }
}

impl From<bool> for Verdict {
    fn from(is_match: bool) -> Self {
        if is_match { Self::Yes } else { Self::No }
    }
}
