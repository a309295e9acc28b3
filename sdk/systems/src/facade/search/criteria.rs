//! What a search asks for: criteria that must all hold, and an order.

use carecord_health::ids::Id;
use carecord_sdk::fhir::date::date_time;
use serde_json::Value;

use super::parameters::{ALL, Parameter, find};
use super::values::{Sought, sort_key};
use crate::chart::{Chart, Item, patient_of};
use crate::facade::answer::{Answer, refuse};
use crate::facade::door::Parameters;

/// They say how the answer looks. `_elements` and `_summary` ask for less, which a server may exceed.
const NO_CRITERIA: [&str; 11] = [
    "_count",
    "_offset",
    "_sort",
    "_include",
    "_revinclude",
    "_summary",
    "_elements",
    "_format",
    "_pretty",
    "_total",
    "_totalMethod",
];

pub(super) struct Criteria<'a> {
    kind: &'a str,
    all: Vec<Criterion<'a>>,
    /// Each with whether it descends.
    order: Vec<(&'static Parameter, bool)>,
}

struct Criterion<'a> {
    parameter: &'static Parameter,
    test: Test<'a>,
}

enum Test<'a> {
    Missing(bool),
    /// One of them, or none of them.
    Any {
        sought: Vec<Sought>,
        is_negated: bool,
    },
    /// Of what it refers to, by that one's type.
    Chain(Vec<(&'a str, Criterion<'a>)>),
}

impl<'a> Criteria<'a> {
    pub(super) fn read(kind: &'a str, given: &'a Parameters) -> Answer<Self> {
        let unknown = |name: &str| {
            let name = String::from_iter(name.chars().filter(char::is_ascii_graphic).take(64));
            refuse(
                400,
                format!(
                    "{kind} cannot be searched by {name}, or not with this value. `metadata` lists the parameters"
                ),
            )
        };
        let named = given.0.iter().filter(|(name, _)| !NO_CRITERIA.contains(&name.as_str()));
        let all = named
            .map(|(name, value)| Criterion::read(kind, name, value).ok_or_else(|| unknown(name)))
            .collect::<Answer<_>>()?;
        let order = given.all("_sort").flat_map(|it| it.split(',')).map(|name| {
            let parameter = find(kind, name.trim_start_matches('-'))
                .filter(|it| matches!(it.kind, "date" | "string" | "token"));
            Ok((parameter.ok_or_else(|| unknown(name))?, name.starts_with('-')))
        });
        Ok(Self { kind, all, order: order.collect::<Answer<_>>()? })
    }

    /// Whether it looks at no other type.
    pub(super) fn is_plain(&self) -> bool {
        !self.all.iter().any(|it| matches!(it.test, Test::Chain(_)))
    }

    /// Whose records are enough to look at, if an id says so.
    pub(super) fn patients(&self) -> Option<Vec<Id>> {
        self.all.iter().find_map(|Criterion { parameter, test }| match test {
            Test::Any { sought, is_negated: false }
                if parameter.name == "_id" || parameter.kind == "reference" =>
            {
                let named = Vec::from_iter(sought.iter().map(|it| it.id().and_then(patient_of)));
                (named.iter().all(Option::is_some) || ["_id", "patient"].contains(&parameter.name))
                    .then(|| named.into_iter().flatten().collect())
            }
            _ => None,
        })
    }

    pub(super) fn found<'c>(&self, charts: &'c [Chart]) -> Vec<(&'c Chart, &'c Item)> {
        let all =
            charts.iter().flat_map(|chart| chart.of_kind(self.kind).map(move |item| (chart, item)));
        let mut found = Vec::from_iter(
            all.filter(|(chart, item)| self.all.iter().all(|it| it.holds(chart, item))),
        );
        for (parameter, descends) in self.order.iter().rev() {
            let key = |(_, item): &(_, &Item)| {
                with_values(parameter, item, |values| sort_key(parameter.kind, values))
            };
            if *descends {
                found.sort_by_cached_key(|it| std::cmp::Reverse(key(it)))
            } else {
                found.sort_by_cached_key(key)
            }
        }
        found
    }
}

impl<'a> Criterion<'a> {
    fn read(kind: &str, name: &'a str, value: &str) -> Option<Self> {
        let (own, chained) =
            name.split_once('.').map_or((name, None), |(own, chained)| (own, Some(chained)));
        let (own, modifier) = own.split_once(':').unwrap_or((own, ""));
        let parameter = find(kind, own)?;
        let test = match (chained, modifier) {
            (Some(chained), _) if parameter.kind == "reference" && !chained.contains('.') => {
                let kinds = ALL.keys().filter(|it| modifier.is_empty() || **it == modifier);
                Test::Chain(
                    Some(Vec::from_iter(
                        kinds.filter_map(|it| Some((*it, Self::read(it, chained, value)?))),
                    ))
                    .filter(|it| !it.is_empty())?,
                )
            }
            (Some(_), _) => return None,
            (None, "missing") => Test::Missing(value.parse().ok()?),
            (None, "not") if parameter.kind == "token" => {
                Test::Any { sought: Sought::all(parameter.kind, "", value)?, is_negated: true }
            }
            (None, _) => Test::Any {
                sought: Sought::all(parameter.kind, modifier, value)?,
                is_negated: false,
            },
        };
        Some(Self { parameter, test })
    }

    fn holds(&self, chart: &Chart, item: &Item) -> bool {
        with_values(self.parameter, item, |values| match &self.test {
            Test::Missing(is_missing) => values.is_empty() == *is_missing,
            Test::Any { sought, is_negated } => {
                sought.iter().any(|it| values.iter().any(|value| it.fits(value))) != *is_negated
            }
            Test::Chain(inner) => {
                self.parameter.targets(chart, item).iter().any(|to| {
                    inner.iter().any(|(kind, it)| to.kind() == *kind && it.holds(chart, to))
                })
            }
        })
    }
}

/// A resource was last updated when it says so, and also when it came here: who asks for what is new must not miss an old result.
fn with_values<T>(parameter: &Parameter, item: &Item, look: impl FnOnce(&[&Value]) -> T) -> T {
    match parameter.name {
        "_lastUpdated" => {
            look(&[&date_time(item.changed()).into(), &date_time(item.stored()).into()])
        }
        _ => look(&parameter.values(&item.value)),
    }
}
