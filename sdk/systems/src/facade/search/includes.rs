//! `_include` and `_revinclude`.

use std::collections::{BTreeMap, BTreeSet};

use super::parameters::{self, Parameter};
use crate::chart::{Chart, Item};
use crate::facade::answer::{Answer, refuse};
use crate::facade::door::Parameters;
use crate::facade::types::is_fhir_type;

/// How many references in a row `:iterate` follows.
const ROUNDS_MAX: usize = 8;

/// Such as `Observation:subject:Patient`.
pub(super) struct Include<'a> {
    kind: &'a str,
    parameters: Vec<&'static Parameter>,
    target: Option<&'a str>,
    is_reverse: bool,
    /// Whether it also applies to included resources.
    iterates: bool,
}

/// Whether a search parameter is an include.
pub(super) fn is_one(name: &str) -> bool {
    matches!(name.strip_suffix(":iterate").unwrap_or(name), "_include" | "_revinclude")
}

/// The includes of a search for `kind`.
pub(super) fn read<'a>(kind: &'a str, given: &'a Parameters) -> Answer<Vec<Include<'a>>> {
    let named = given.0.iter().filter(|(name, _)| is_one(name));
    let all = named.flat_map(|(name, value)| {
        value.split(',').map(move |value| Include::read(kind, name, value))
    });
    all.collect::<Option<_>>().ok_or_else(|| {
        refuse(
            400,
            "an include must name a type and one of its references, as in Observation:subject",
        )
    })
}

/// The resources that `includes` add to a page, each once, and whether `:iterate` stopped at its limit.
pub(super) fn added<'c>(
    includes: &[Include<'_>],
    page: &[(&'c Chart, &'c Item)],
) -> (Vec<&'c Item>, bool) {
    let mut known = BTreeSet::from_iter(page.iter().map(|(_, it)| it.name()));
    let (mut added, mut newest) = (Vec::new(), page.to_vec());
    for round in 0..=ROUNDS_MAX {
        let active = includes.iter().filter(|it| round == 0 || it.iterates);
        let found = active.flat_map(|it| it.follow(&newest));
        newest = found.filter(|(_, it)| known.insert(it.name())).collect();
        added.extend(newest.iter().map(|(_, it)| *it));
    }
    (added, !newest.is_empty())
}

impl<'a> Include<'a> {
    fn read(searched: &'a str, name: &str, value: &'a str) -> Option<Self> {
        let is_reverse = name.starts_with("_revinclude");
        let (kind, wanted, target) = match Vec::from_iter(value.split(':'))[..] {
            ["*"] if !is_reverse => (searched, "*", None),
            [kind, wanted] => (kind, wanted, None),
            [kind, wanted, target] if is_fhir_type(target) => (kind, wanted, Some(target)),
            _ => return None,
        };
        let references = parameters::of(kind).iter().filter(|it| it.kind == "reference");
        let parameters = Vec::from_iter(references.filter(|it| ["*", it.name].contains(&wanted)));
        let iterates = name.ends_with(":iterate");
        (is_fhir_type(kind) && !parameters.is_empty()).then_some(Self {
            kind,
            parameters,
            target,
            is_reverse,
            iterates,
        })
    }

    /// A reverse include goes through each chart once, however long the page is.
    fn follow<'c>(&self, from: &[(&'c Chart, &'c Item)]) -> Vec<(&'c Chart, &'c Item)> {
        let mut found = Vec::new();
        if self.is_reverse {
            let names = BTreeSet::from_iter(from.iter().map(|(_, it)| it.name()));
            for chart in BTreeMap::from_iter(from.iter().map(|(it, _)| (&it.patient, *it))).values()
            {
                let refers = |item: &&Item| {
                    self.targets(chart, item).iter().any(|it| names.contains(&it.name()))
                };
                found.extend(chart.of_kind(self.kind).filter(refers).map(|it| (*chart, it)));
            }
        } else {
            for (chart, item) in from.iter().filter(|(_, it)| it.kind() == self.kind) {
                found.extend(self.targets(chart, item).into_iter().map(|it| (*chart, it)));
            }
        }
        found
    }

    fn targets<'c>(&self, chart: &'c Chart, from: &Item) -> Vec<&'c Item> {
        let references = self.parameters.iter().flat_map(|it| it.references(&from.value));
        let found = references.filter_map(|it| chart.at(it));
        found.filter(|it| self.target.is_none_or(|kind| it.kind() == kind)).collect()
    }
}
