//! All entries of a chart. Two are merged only if every clinical field is equal: a duplicate is better than a loss.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::containers::Containers;
use super::entry::{Entry, is_administrative};
use super::panels::Panels;
use super::text::Writer;
use super::topic::Topic;
use super::when::When;
use super::{corrections, subject, timeline};
use crate::chart::Chart;
use crate::digest;
use crate::resource::{items, word};

/// The entries of the `wanted` topics, the newest first, with what follows from the others.
pub(super) fn entries(chart: &Chart, wanted: impl Fn(Topic) -> bool) -> Vec<Entry<'_>> {
    let mut used = used_devices(chart);
    used.extend(authoring_devices(chart));
    let (panels, mut merged) = (Panels::of(chart), BTreeMap::<String, Entry<'_>>::new());
    let containers = Containers::of(chart);
    for item in chart.items.values() {
        let writer = Writer { chart, container: &item.value };
        // A contained Device is an instrument, or is described by the statement that contains it.
        let contained =
            items(&item.value["contained"]).iter().filter(|it| it["resourceType"] != "Device");
        for resource in [&item.value].into_iter().chain(contained) {
            let topic = Topic::of(resource).filter(|it| wanted(*it));
            let Some(topic) = topic.filter(|_| !used.contains(&std::ptr::from_ref(resource)))
            else {
                continue;
            };
            let mut entry = placed(Entry::new(writer, item, resource, topic), &panels);
            containers.add_context(&mut entry);
            let (sources, flaws) =
                (std::mem::take(&mut entry.sources), std::mem::take(&mut entry.flaws));
            let kept = merged.entry(identity(&entry)).or_insert(entry);
            kept.sources.extend(sources);
            kept.flaws.extend(flaws);
        }
    }
    let mut entries = Vec::from_iter(merged.into_values());
    for entry in &mut entries {
        entry.sources.sort_by_cached_key(|it| (it.role, Reverse(When::parse(it.date)), it.record));
        entry.flaws.sort();
        entry.flaws.dedup();
        containers.add_state(entry);
    }
    entries.sort_by_cached_key(|it| Reverse(it.when()));
    corrections::apply(&mut entries);
    timeline::apply(&mut entries, chart.now);
    entries
}

/// Adds whose fact it is, and what it belongs to. Both must be known before equal entries are merged.
fn placed<'a>(mut entry: Entry<'a>, panels: &Panels<'_>) -> Entry<'a> {
    let Entry { writer, resource, .. } = entry;
    if let Some(person) = subject::other_person(&writer, resource) {
        entry.name = format!("{} (about {})", entry.name, subject::called(&writer, person));
        entry.topic = Topic::OtherPerson;
    }
    entry.finding = panels.finding(writer.chart, resource);
    entry.is_isolated = panels.is_isolated(writer.chart, resource);
    if !entry.finding.is_empty() {
        entry.remarks.push(format!("belongs to {}", entry.finding));
    }
    entry.sources.iter_mut().for_each(|it| it.part_of = panels.parent(resource));
    entry
}

/// Everything that the entry shows, with all codes and attached bytes behind it.
fn identity(entry: &Entry<'_>) -> String {
    let mut hidden = Vec::new();
    let fields = entry.resource.as_object().into_iter().flatten();
    for (_, field) in fields.filter(|(name, _)| !is_administrative(name) && *name != "category") {
        collect_hidden(field, &mut hidden);
    }
    hidden.sort();
    // Without a date of its own, a result or an event is told from its repetition only by when it was recorded.
    let is_standing = matches!(
        entry.topic,
        Topic::Allergy | Topic::Problem | Topic::Medication | Topic::Device | Topic::Flag
    );
    let recorded =
        if is_standing || !entry.date.is_empty() { "" } else { word(entry.resource, "issued") };
    // Nothing shows that two entries without a name are about one thing.
    let unnamed = if entry.is_unnamed() { entry.resource.to_string() } else { String::new() };
    serde_json::to_string(&(entry, entry.topic as u8, hidden, recorded, unnamed))
        .unwrap_or_default()
}

fn collect_hidden(value: &Value, found: &mut Vec<String>) {
    match value {
        Value::Array(all) => all.iter().for_each(|it| collect_hidden(it, found)),
        Value::Object(fields) => {
            found.extend(value["code"].as_str().map(str::to_owned));
            found.extend(
                ["data", "url"].iter().filter_map(|it| value[it].as_str()).map(|it| digest(&[it])),
            );
            fields.values().for_each(|it| collect_hidden(it, found));
        }
        _ => {}
    }
}

/// The software that wrote a document is no device of the patient.
fn authoring_devices(chart: &Chart) -> impl Iterator<Item = *const Value> {
    let documents = chart.of_kind("Composition").chain(chart.of_kind("DocumentReference"));
    let authors = documents.flat_map(|it| items(&it.value["author"]));
    authors
        .filter_map(|it| chart.at(word(it, "reference")))
        .filter(|it| it.kind() == "Device" && it.value.get("patient").is_none())
        .map(|it| std::ptr::from_ref(&it.value))
}

/// The Devices that a DeviceUseStatement describes. They are not listed a second time.
fn used_devices(chart: &Chart) -> BTreeSet<*const Value> {
    let statements =
        chart.of_kind("DeviceUseStatement").filter(|it| it.value["status"] != "entered-in-error");
    let used = statements
        .filter_map(|it| Some((chart.at(it.value["device"]["reference"].as_str()?)?, it)));
    let alike = used.filter(|(device, statement)| device.source == statement.source);
    alike.map(|(device, _)| std::ptr::from_ref(&device.value)).collect()
}
