//! Which resources `$everything` and `$export` return.

use super::answer::{Answer, refuse};
use super::door::Parameters;
use super::omissions::Omissions;
use super::search::{Criteria, Moment, Verdict};
use super::shelf::Reading;
use super::types::is_fhir_type;
use crate::chart::{Chart, Item};
use crate::resource::structure::is_kind;

/// The types that `start` and `end` apply to, each with the search parameter of its care date. Allergies, problems and orders
/// outlast the day on which they were recorded, so they are always returned.
const CARE_DATES: [(&str, &str); 9] = [
    ("Appointment", "date"),
    ("DiagnosticReport", "date"),
    ("DocumentReference", "date"),
    ("Encounter", "date"),
    ("ImagingStudy", "started"),
    ("Immunization", "date"),
    ("MedicationAdministration", "effective-time"),
    ("Observation", "date"),
    ("Procedure", "date"),
];

pub(super) struct Selection<'a> {
    /// None stands for all.
    kinds: Vec<&'a str>,
    pub(super) since: i64,
    /// A resource must pass one of the filters for its type, if there are any.
    filters: Vec<(&'a str, Criteria)>,
}

pub(super) struct Selected<'c> {
    pub(super) items: Vec<&'c Item>,
    pub(super) omissions: Omissions,
}

impl<'a> Selection<'a> {
    pub(super) fn read(given: &'a Parameters) -> Answer<Self> {
        let kinds = given.all("_type").flat_map(|it| it.split(',')).map(str::trim);
        let kinds = Vec::from_iter(kinds.filter(|it| !it.is_empty()));
        if !kinds.iter().all(|it| is_fhir_type(it)) {
            return Err(refuse(400, "_type must list resource types, separated by commas"));
        }
        let mut filters = care_dates(given)?;
        for filter in given.all("_typeFilter").flat_map(type_filters) {
            let (kind, query) =
                filter.split_once('?').filter(|(it, _)| is_fhir_type(it)).ok_or_else(|| {
                    refuse(400, "a _typeFilter must be a search, as in Observation?status=final")
                })?;
            filters.push((kind, Criteria::read(kind, &Parameters::of(query))?));
        }
        Ok(Self { kinds, since: since(given)?, filters })
    }

    /// A resource that a filter cannot rule out is returned.
    pub(super) fn of<'c>(&self, charts: &'c [Chart], reading: &Reading<'_>) -> Selected<'c> {
        let passes = |chart: &Chart, item: &Item| {
            let own = self.filters.iter().filter(|(kind, _)| *kind == item.kind());
            own.map(|(_, it)| it.verdict(chart, item)).max() != Some(Verdict::No)
        };
        let items = charts.iter().flat_map(|chart| {
            chart
                .items
                .values()
                .filter(move |it| self.has_type_and_age(chart, it) && passes(chart, it))
        });
        let mut omissions = Omissions::of(reading, charts, &self.kinds);
        let asked = if self.kinds.is_empty() { &["*"][..] } else { &self.kinds };
        if !asked.iter().all(|kind| reading.access.covers_all(kind, "rs")) {
            omissions.add("Resources that the app's scopes do not cover are left out.");
        }
        Selected { items: items.collect(), omissions }
    }

    pub(super) fn has_type_and_age(&self, chart: &Chart, item: &Item) -> bool {
        (self.kinds.is_empty() || self.kinds.contains(&item.kind()))
            && item.changed().max(chart.arrival(item)) >= self.since
    }
}

/// `_since` in seconds since 1970, or the earliest time if it is not given.
pub(super) fn since(given: &Parameters) -> Answer<i64> {
    let since = given.get("_since").map_or(Some(i64::MIN), Moment::first_second);
    since.ok_or_else(|| refuse(400, "_since is not a date"))
}

/// The filters for `start` and `end`. A resource without a date passes.
fn care_dates(given: &Parameters) -> Answer<Vec<(&'static str, Criteria)>> {
    let limits = [("start", "ge"), ("end", "le")];
    let limits = Vec::from_iter(
        limits.iter().filter_map(|(name, prefix)| Some(format!("{prefix}{}", given.get(name)?))),
    );
    let mut filters = Vec::new();
    for (kind, name) in CARE_DATES.into_iter().filter(|_| !limits.is_empty()) {
        let within = Parameters(limits.iter().map(|it| (name.to_owned(), it.clone())).collect());
        for query in [within, Parameters::of(&format!("{name}:missing=true"))] {
            let criteria = Criteria::read(kind, &query);
            filters.push((kind, criteria.map_err(|_| refuse(400, "start and end must be dates"))?));
        }
    }
    Ok(filters)
}

/// Splits at the commas that begin another search. Other commas separate the values of a parameter.
fn type_filters(text: &str) -> Vec<&str> {
    let (mut filters, mut begin, mut at) = (Vec::new(), 0, 0);
    for part in text.split(',') {
        if at > 0 && part.split_once('?').is_some_and(|(kind, _)| is_kind(kind)) {
            filters.push(&text[begin..at - 1]);
            begin = at;
        }
        at += part.len() + 1;
    }
    filters.push(&text[begin..]);
    filters
}
