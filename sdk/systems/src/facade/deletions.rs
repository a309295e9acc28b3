//! Which resources of a chart are deleted. A hidden, retracted or erased record leaves no trace here: its readers must not learn of it.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Deserialize;
use serde_json::json;

use super::shelf::Reading;
use crate::chart::{Chart, Item, Sheet, id_of};
use crate::resource::structure::is_kind;

/// Synchronisation marks a deleted resource with a link to its former address. The relation is this, followed by the type.
const RELATION: &str = "urn:carecord:deleted:";

#[derive(Deserialize)]
struct Bundle {
    link: Vec<Link>,
}

#[derive(Deserialize)]
struct Link {
    relation: String,
    url: String,
}

/// The deleted resources by name. Each is the last version, or only a type and an id if no version is left.
pub(super) fn of(reading: &Reading<'_>, chart: &Chart) -> BTreeMap<String, Item> {
    let marked = reading.sheets_of(&chart.patient).into_iter().flat_map(|it| marked(&it));
    let marked = marked.filter(|it| reading.access.covers_some(it.kind(), "rs"));
    let all = marked.chain(chart.older.iter().rev().cloned()).map(|it| (it.name(), it));
    all.filter(|(name, _)| !chart.items.contains_key(name)).collect()
}

/// Removes the placeholder of a chart whose Patient is deleted, unless other resources refer to it.
pub(super) fn remove_deleted_patient(chart: &mut Chart) {
    let was_there = chart.older.iter().any(|it| it.kind() == "Patient");
    if was_there && chart.registrations.is_empty() && chart.items.len() == 1 {
        chart.items.clear();
    }
}

fn marked(sheet: &Arc<Sheet>) -> Vec<Item> {
    let texts = sheet.document.iter().map(|it| it.json()).filter(|it| it.contains(RELATION));
    let links =
        texts.filter_map(|it| serde_json::from_str::<Bundle>(it).ok()).flat_map(|it| it.link);
    let item = |Link { relation, url }: Link| {
        let kind = relation.strip_prefix(RELATION).filter(|it| is_kind(it) && *it != "Patient")?;
        let address = url.split("/_history/").next()?;
        let id = id_of(&sheet.record.owner, &sheet.record.author, address);
        let stub = Item::made(json!({"resourceType": kind, "id": id}));
        Some(Item { sheet: Some(Arc::clone(sheet)), ..stub })
    };
    links.filter_map(item).collect()
}
