//! The chart by topic. Its JSON is the answer of `$chart` and the expected output of the test vectors.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use super::alert::Alert;
use super::comparison::Comparison;
use super::entry::Entry;
use super::open_orders::Review;
use super::person::Person;
use super::series::{Series, series};
use super::status::ENTERED_IN_ERROR;
use super::topic::Topic;
use super::{conflicts, gaps, merging};
use crate::chart::{Chart, Missing, Origin};

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Model<'a> {
    pub(super) patient: Person<'a>,
    pub(super) alerts: Vec<Alert<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) comparisons: Vec<Comparison<'a>>,
    pub(super) missing: Vec<Missing>,
    pub(super) sources: &'a [Origin],
    pub(super) allergies: Vec<Entry<'a>>,
    pub(super) problems: Vec<Entry<'a>>,
    pub(super) medications: Vec<Entry<'a>>,
    pub(super) results: Vec<Series<'a>>,
    pub(super) vital_signs: Vec<Series<'a>>,
    pub(super) immunizations: Vec<Entry<'a>>,
    pub(super) procedures: Vec<Entry<'a>>,
    pub(super) devices: Vec<Entry<'a>>,
    pub(super) directives: Vec<Entry<'a>>,
    pub(super) flags: Vec<Entry<'a>>,
    pub(super) encounters: Vec<Entry<'a>>,
    pub(super) notes: Vec<Entry<'a>>,
    /// Care plans, goals, orders for tests, any type that has no topic, and then what is about other people.
    pub(super) other: Vec<Entry<'a>>,
    pub(super) entered_in_error: Vec<Entry<'a>>,
}

impl<'a> Model<'a> {
    pub(crate) fn of(chart: &'a Chart) -> Self {
        let (entered_in_error, entries): (Vec<_>, Vec<_>) = merging::entries(chart, |_| true)
            .into_iter()
            .partition(|it| it.status.text == ENTERED_IN_ERROR);
        let Review { mut alerts, mut comparisons, .. } = Review::of(&entries);
        comparisons.extend(conflicts::retractions(&entries, &entered_in_error));
        let missing =
            BTreeSet::from_iter(chart.missing().iter().cloned().chain(gaps::gaps(&entries)));
        let mut by_topic = BTreeMap::<Topic, Vec<Entry<'a>>>::new();
        for entry in entries {
            by_topic.entry(entry.topic).or_default().push(entry);
        }
        let mut take = |topic| by_topic.remove(&topic).unwrap_or_default();
        let [allergies, problems, medications] =
            [Topic::Allergy, Topic::Problem, Topic::Medication].map(&mut take);
        let [results, vital_signs] = [Topic::Result, Topic::VitalSign].map(|it| series(take(it)));
        let patient = Person::of(chart);
        alerts.extend(patient.alerts());
        alerts.extend(conflicts::stop_alerts(&medications));
        let all_series = Vec::from_iter(results.iter().chain(&vital_signs));
        alerts.extend(conflicts::critical_results(&all_series));
        alerts.sort_by(|one, other| (one.kind, &one.text).cmp(&(other.kind, &other.text)));
        comparisons.extend(patient.comparisons());
        for entries in [&allergies, &problems] {
            comparisons.extend(conflicts::standing(entries));
            comparisons.extend(conflicts::denials(entries));
        }
        comparisons.extend(conflicts::of_drugs(&medications, chart.now));
        comparisons.extend(conflicts::denials(&medications));
        comparisons.extend(all_series.into_iter().flat_map(conflicts::of_results));
        Self {
            patient,
            comparisons: Comparison::beside(comparisons, &alerts),
            alerts,
            missing: missing.into_iter().collect(),
            sources: &chart.origins,
            allergies,
            problems,
            medications,
            results,
            vital_signs,
            immunizations: take(Topic::Immunization),
            procedures: take(Topic::Procedure),
            devices: take(Topic::Device),
            directives: take(Topic::Directive),
            flags: take(Topic::Flag),
            encounters: take(Topic::Encounter),
            notes: take(Topic::Note),
            other: [take(Topic::Other), take(Topic::OtherPerson)].concat(),
            entered_in_error,
        }
    }
}
