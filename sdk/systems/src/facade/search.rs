//! Search. A parameter that is not understood is refused: passed over, it would find too much.

mod criteria;
pub(super) mod parameters;
mod values;

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::Facade;
use super::answer::{Answer, refuse, searchset};
use super::door::Parameters;
use super::scopes::Access;
use super::shelf::Reading;
use crate::chart::{Chart, Item};
use criteria::Criteria;
use parameters::{Parameter, find};

/// Which page.
pub(super) struct Paging {
    count: usize,
    offset: usize,
}

/// `Observation:subject`, and whether it is followed backwards.
struct Include<'a> {
    kind: &'a str,
    parameter: &'static Parameter,
    is_reverse: bool,
}

impl Facade {
    pub(super) async fn search(
        &self,
        reading: &Reading<'_>,
        kind: &str,
        given: &Parameters,
    ) -> Answer {
        reading.access.needs(kind, 's')?;
        let (paging, includes, criteria) =
            (Paging::of(given, 50)?, includes(given)?, Criteria::read(kind, given)?);
        let needs_others = kind == "Patient" && !(includes.is_empty() && criteria.is_plain());
        let own_kind = if needs_others { Vec::new() } else { vec![kind] };
        let charts = reading.charts(criteria.patients(), &own_kind).await?;
        let all = criteria.found(&charts);
        let page = paging.page(&all);
        let mut known = BTreeSet::from_iter(page.iter().map(|(_, it)| it.name()));
        let more =
            page.iter().flat_map(|(chart, item)| includes.iter().flat_map(|it| it.of(chart, item)));
        let more = more.filter(|it| known.insert(it.name())).map(|it| (it, "include"));
        let missing = reading.missing();
        let mut entries = Vec::from_iter(page.iter().map(|(_, it)| (*it, "match")).chain(more));
        entries.extend(missing.iter().map(|it| (it, "outcome")));
        reading.tell(entries.iter().map(|(it, _)| *it)).await?;
        Ok(searchset(
            &self.base,
            all.len(),
            paging.links(&format!("{}/{kind}", self.base), given, all.len()),
            &entries,
        ))
    }

    /// All that a search finds, as shown.
    pub(super) async fn found(
        reading: &Reading<'_>,
        kind: &str,
        given: &Parameters,
    ) -> Answer<Vec<Item>> {
        let criteria = Criteria::read(kind, given)?;
        let charts = reading
            .charts(criteria.patients(), &Vec::from_iter(criteria.is_plain().then_some(kind)))
            .await?;
        let found = Vec::from_iter(criteria.found(&charts).into_iter().map(|(_, it)| it.clone()));
        reading.tell(&found).await.map(|()| found)
    }

    pub(super) async fn patients(&self) -> Answer<Vec<Item>> {
        Self::found(&self.shelf.reading(Access::User), "Patient", &Parameters::of("_sort=family"))
            .await
    }
}

impl Paging {
    pub(super) const COUNT_MAX: usize = 1000;

    pub(super) fn of(given: &Parameters, usual: usize) -> Answer<Self> {
        let number = |name| {
            given
                .get(name)
                .map(str::parse::<usize>)
                .transpose()
                .map_err(|_| refuse(400, format!("{name} is not a whole number")))
        };
        let count = if given.get("_summary") == Some("count") {
            0
        } else {
            number("_count")?.unwrap_or(usual)
        };
        Ok(Self { count: count.min(Self::COUNT_MAX), offset: number("_offset")?.unwrap_or(0) })
    }

    pub(super) fn page<'a, T>(&self, all: &'a [T]) -> &'a [T] {
        let rest = all.get(self.offset..).unwrap_or_default();
        &rest[..self.count.min(rest.len())]
    }

    pub(super) fn links(&self, address: &str, given: &Parameters, total: usize) -> Value {
        let next = Some(self.offset.saturating_add(self.count))
            .filter(|next| self.count > 0 && *next < total);
        let previous = (self.offset > 0).then(|| self.offset.saturating_sub(self.count));
        let links =
            [("self", Some(self.offset)), ("next", next), ("previous", previous)].into_iter();
        links.filter_map(|(relation, offset)| Some(json!({"relation": relation, "url": format!("{address}?{}", given.with("_offset", offset?))}))).collect()
    }
}

fn includes(given: &Parameters) -> Answer<Vec<Include<'_>>> {
    let named = [("_include", false), ("_revinclude", true)]
        .into_iter()
        .flat_map(|(name, is_reverse)| given.all(name).map(move |it| (it, is_reverse)));
    let all = named.map(|(text, is_reverse)| {
        let mut parts = text.split(':');
        let (kind, name) = parts.next().zip(parts.next())?;
        Some(Include {
            kind,
            parameter: find(kind, name).filter(|it| it.kind == "reference")?,
            is_reverse,
        })
    });
    all.collect::<Option<_>>().ok_or_else(|| {
        refuse(
            400,
            "an include must name a type and one of its references, as in Observation:subject",
        )
    })
}

impl Include<'_> {
    fn of<'c>(&self, chart: &'c Chart, item: &'c Item) -> Vec<&'c Item> {
        let targets = |from: &'c Item| self.parameter.targets(chart, from);
        match self.is_reverse {
            true => chart
                .of_kind(self.kind)
                .filter(|it| targets(it).iter().any(|to| std::ptr::eq(*to, item)))
                .collect(),
            false if item.kind() == self.kind => targets(item),
            false => Vec::new(),
        }
    }
}
