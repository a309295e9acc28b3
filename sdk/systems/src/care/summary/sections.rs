//! Which entries go into which section of the summary.

use std::collections::{BTreeMap, BTreeSet};

use super::line::line;
use crate::care::entry::Entry;
use crate::care::model::Model;
use crate::care::series::Series;
use crate::care::status::Phase;
use crate::care::topic::Topic;
use crate::chart::Item;
use crate::tables::{ORDERS, PAST};

#[derive(Default)]
pub(super) struct Section {
    pub(super) title: &'static str,
    /// By LOINC, where the IPS has such a section.
    pub(super) code: Option<&'static str>,
    /// The types whose gaps the section reports.
    pub(super) kinds: &'static [&'static str],
    pub(super) is_required: bool,
    pub(super) lines: Vec<String>,
    /// `Type/id` of the resources behind the lines, each once.
    pub(super) entries: Vec<String>,
}

/// `issues` are the model's alerts as DetectedIssues.
pub(super) fn sections(model: &Model<'_>, issues: &[Item]) -> Vec<Section> {
    let ips = |title, code, kinds| Section { title, code: Some(code), kinds, ..Section::default() };
    let required = |title, code, kinds| Section { is_required: true, ..ips(title, code, kinds) };
    let own = |title| Section { title, ..Section::default() };
    let alerts = Section {
        lines: model.alerts.iter().map(|it| it.text.clone()).collect(),
        entries: issues.iter().map(Item::name).collect(),
        ..ips("Alerts", "104605-1", &["Flag"])
    };
    let comparisons = Section {
        lines: model.comparisons.iter().map(|comparison| comparison.rows.join(" | ")).collect(),
        ..own("Entries to compare")
    };
    let refuted =
        in_phase(&model.allergies, Phase::Refuted).chain(in_phase(&model.problems, Phase::Refuted));
    vec![
        alerts.with(open(&model.flags)),
        comparisons,
        required("Allergies and intolerances", "48765-2", &["AllergyIntolerance"])
            .with(open(&model.allergies)),
        required("Problems", "11450-4", &["Condition"]).with(open(&model.problems)),
        required("Medication", "10160-0", &ORDERS)
            .with(open(&model.medications).filter(|it| ORDERS.contains(&it.kind))),
        own("Replaced orders").with(replaced(model)),
        own("Medication that has run out or ended").with(lapsed(model)),
        own("Medication last dispensed or given").with(last_given(model)),
        ips("Advance directives", "42348-3", &["Consent"]).with(model.directives.iter()),
        ips("Medical devices", "46264-8", &["Device", "DeviceUseStatement"])
            .with(model.devices.iter()),
        ips("Past illnesses", "11348-0", &[]).with(in_phase(&model.problems, Phase::Past)),
        own("Inactive allergies").with(in_phase(&model.allergies, Phase::Past)),
        own("Ruled out").with(refuted),
        ips("Immunizations", "11369-6", &["Immunization"]).with(model.immunizations.iter()),
        ips("Procedures", "47519-4", &["Procedure"]).with(model.procedures.iter()),
        ips("Results", "30954-2", &["Observation", "DiagnosticReport"]).with_latest(&model.results),
        ips("Vital signs", "8716-3", &["Observation"]).with_latest(&model.vital_signs),
        own("Family history and other people").with(about_others(model)),
    ]
}

/// How many entries of each sort no section lists.
pub(super) fn left_out(model: &Model<'_>) -> [(usize, &'static str); 7] {
    let listed = open(&model.medications).filter(|it| ORDERS.contains(&it.kind)).count()
        + replaced(model).count()
        + lapsed(model).count()
        + last_given(model).count();
    let earlier = model.results.iter().chain(&model.vital_signs).map(|it| it.earlier.len());
    [
        (model.medications.len() - listed, "past medication"),
        (earlier.sum(), "earlier results"),
        (in_phase(&model.flags, Phase::Past).count(), "inactive flags"),
        (model.encounters.len(), "visits"),
        (model.notes.len(), "notes"),
        (
            model.other.len() - about_others(model).count(),
            "other entries such as care plans and family history",
        ),
        (model.entered_in_error.len(), "entered in error"),
    ]
}

impl Section {
    fn with<'e, 'a: 'e>(self, entries: impl Iterator<Item = &'e Entry<'a>>) -> Self {
        self.with_trends(entries.map(|it| (it, None)))
    }

    /// The trend is told with the newest result that has a number.
    fn with_latest(self, all: &[Series<'_>]) -> Self {
        self.with_trends(all.iter().flat_map(|series| {
            let newest = series.latest.iter().position(|it| it.measurement.quantity.is_some());
            let entries = series.latest.iter().enumerate();
            entries.map(move |(place, it)| (it, series.trend.filter(|_| Some(place) == newest)))
        }))
    }

    fn with_trends<'e, 'a: 'e>(
        mut self,
        entries: impl Iterator<Item = (&'e Entry<'a>, Option<&'static str>)>,
    ) -> Self {
        let (entries, mut known) = (Vec::from_iter(entries), BTreeSet::new());
        let mut codings = BTreeMap::<&str, BTreeSet<_>>::new();
        for (entry, _) in &entries {
            codings.entry(&entry.name).or_default().insert(&entry.codes);
        }
        for (entry, trend) in &entries {
            let is_ambiguous = codings.get(entry.name.as_str()).is_some_and(|it| it.len() > 1);
            self.lines.push(line(entry, *trend, is_ambiguous));
            let first = entry.sources.first().map(|it| it.resource.clone());
            self.entries.extend(first.filter(|it| known.insert(it.clone())));
        }
        self
    }
}

fn open<'e, 'a>(entries: &'e [Entry<'a>]) -> impl Iterator<Item = &'e Entry<'a>> {
    entries.iter().filter(|it| it.status.may_apply())
}

fn in_phase<'e, 'a>(entries: &'e [Entry<'a>], phase: Phase) -> impl Iterator<Item = &'e Entry<'a>> {
    entries.iter().filter(move |it| it.status.phase == phase)
}

/// Orders that their source still calls open.
fn replaced<'e, 'a>(model: &'e Model<'a>) -> impl Iterator<Item = &'e Entry<'a>> {
    model.medications.iter().filter(|it| it.is_replaced && ORDERS.contains(&it.kind))
}

/// The same for those that their course, their hospital stay or a list has ended.
fn lapsed<'e, 'a>(model: &'e Model<'a>) -> impl Iterator<Item = &'e Entry<'a>> {
    model.medications.iter().filter(|entry| {
        entry.has_lapsed
            && !entry.is_replaced
            && ORDERS.contains(&entry.kind)
            && !PAST.contains(&entry.status.text.as_str())
    })
}

fn about_others<'e, 'a>(model: &'e Model<'a>) -> impl Iterator<Item = &'e Entry<'a>> {
    model.other.iter().filter(|it| it.topic == Topic::OtherPerson)
}

/// The last dispense and the last administration of each drug, and any that is still in progress.
fn last_given<'e, 'a>(model: &'e Model<'a>) -> impl Iterator<Item = &'e Entry<'a>> {
    let mut last = BTreeMap::new();
    model.medications.iter().filter(move |it| {
        let newest =
            || (it.kind, it.name.as_str(), it.is_by_practitioner(), it.status.text.as_str());
        !ORDERS.contains(&it.kind)
            && (it.status.may_apply()
                || *last.entry(newest()).or_insert_with(|| it.when()) == it.when())
    })
}
