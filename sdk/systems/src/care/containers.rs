//! What an entry inherits from the document, report or list that it is in, and from its visit.

mod documents;
mod visit;

use std::collections::BTreeMap;

use serde_json::Value;

use super::entry::Entry;
use super::status::{ENTERED_IN_ERROR, Phase};
use super::text::{codes, concept_name};
use super::when::When;
use crate::chart::{Chart, Item};
use crate::resource::{items, texts, word};
use crate::tables::ENDING_FLAGS;
pub(super) use visit::is_of_past_visit;

/// The state of a document or report. An entry has the highest of those that it is in.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    Withdrawn,
    Replaced,
    /// One of those two, of a document that only refers to its entries.
    Doubted,
    Preliminary,
    Standing,
}

pub(super) struct Containers<'a> {
    chart: &'a Chart,
    /// By the name of an item.
    states: BTreeMap<String, State>,
    /// What the newest list says about an item.
    listed: BTreeMap<String, &'a Value>,
}

impl<'a> Containers<'a> {
    pub(super) fn of(chart: &'a Chart) -> Self {
        let mut containers = Self { chart, states: BTreeMap::new(), listed: BTreeMap::new() };
        let reports = || chart.of_kind("DiagnosticReport").chain(chart.of_kind("Observation"));
        let mut roots = documents::states(chart);
        for report in reports().filter(|report| is_in_error(report)) {
            roots.push((State::Withdrawn, report));
        }
        for note in chart.of_kind("DocumentReference") {
            if is_in_error(note) {
                roots.push((State::Withdrawn, note));
            } else {
                roots.extend(containers.replaced_by(note).map(|older| (State::Replaced, older)));
            }
        }
        roots.sort_by_key(|(state, _)| *state);
        for (state, root) in roots {
            containers.spread(state, root);
        }
        // A report that was issued again vouches for its results.
        let mut standing = Vec::from_iter(reports());
        standing.retain(|report| {
            !members(&report.value).is_empty() && !containers.states.contains_key(&report.name())
        });
        for report in standing {
            containers.spread(State::Standing, report);
        }
        let mut lists = Vec::from_iter(chart.of_kind("List"));
        lists.retain(|list| list.value["status"] == "current");
        lists.sort_by_key(|list| date(list));
        for list in lists {
            for row in items(&list.value["entry"]) {
                if let Some(member) = containers.own(list, word(&row["item"], "reference")) {
                    containers.listed.insert(member.name(), row);
                }
            }
        }
        containers
    }

    /// Adds what its visit and its list say. That must be known before equal entries are merged.
    pub(super) fn add_context(&self, entry: &mut Entry<'_>) {
        visit::add(entry, self.chart.now);
        let source = entry.sources.first().filter(|source| !source.is_contained);
        if let Some(row) = source.and_then(|source| self.listed.get(&source.resource)) {
            add_flag(entry, row);
        }
    }

    /// A merged entry stands while any of its sources does.
    pub(super) fn add_state(&self, entry: &mut Entry<'_>) {
        if entry.status.text == ENTERED_IN_ERROR {
            return;
        }
        let states = entry.sources.iter().map(|source| self.states.get(&source.resource));
        match states.map(|state| state.copied().unwrap_or(State::Standing)).max() {
            Some(State::Withdrawn) => {
                entry.end();
                entry.remarks.push("its document or report was entered in error".to_owned());
                ENTERED_IN_ERROR.clone_into(&mut entry.status.text);
            }
            Some(State::Replaced) => entry.replace("its document has been replaced".to_owned()),
            Some(State::Doubted) => {
                if entry.status.may_apply() {
                    entry.status.phase = Phase::Unknown;
                }
                entry.remarks.push("a document that lists it was replaced or withdrawn".to_owned());
            }
            Some(State::Preliminary) => {
                entry.remarks.push("its document is preliminary".to_owned())
            }
            Some(State::Standing) | None => {}
        }
    }

    /// Gives a state to a container and to everything in it. The states must come in rising order.
    fn spread(&mut self, state: State, root: &'a Item) {
        let mut open = vec![root];
        while let Some(item) = open.pop() {
            let is_root = std::ptr::eq(item, root);
            let is_done = !is_root && self.states.get(&item.name()) == Some(&state);
            let stays_withdrawn = state != State::Withdrawn && !is_root && is_in_error(item);
            if is_done || stays_withdrawn {
                continue;
            }
            let earlier = self.states.insert(item.name(), state);
            debug_assert!(earlier <= Some(state), "a state never falls");
            for reference in members(&item.value) {
                open.extend(
                    self.own(item, reference).filter(|member| !std::ptr::eq(*member, root)),
                );
            }
        }
    }

    /// The notes that a note replaces, whether or not their own status says so.
    fn replaced_by(&self, note: &'a Item) -> impl Iterator<Item = &'a Item> {
        let links =
            items(&note.value["relatesTo"]).iter().filter(|link| link["code"] == "replaces");
        let targets = links.filter_map(|link| self.own(note, word(&link["target"], "reference")));
        targets.filter(move |older| {
            !std::ptr::eq(*older, note) && older.value["status"] == "current" && !is_in_error(older)
        })
    }

    /// Nobody's document or list changes another author's entries.
    fn own(&self, container: &Item, reference: &str) -> Option<&'a Item> {
        self.chart.at(reference).filter(|member| author(member) == author(container))
    }
}

/// The references to the entries of a document or a section, or to the results of a report.
fn members(container: &Value) -> Vec<&str> {
    let paths = ["entry.reference", "result.reference", "hasMember.reference"];
    let mut all = paths.map(|path| texts(container, path)).concat();
    all.extend(items(&container["section"]).iter().flat_map(members));
    all
}

fn add_flag(entry: &mut Entry<'_>, row: &Value) {
    let name = concept_name(&row["flag"]);
    let ends = |said: &str| ENDING_FLAGS.contains(&said);
    if !name.is_empty() {
        entry.remarks.push(format!("marked in a list as {name}"));
    }
    if row["deleted"] == true {
        entry.end();
        entry.remarks.push("removed from a list".to_owned());
    } else if ends(&name.to_lowercase())
        || codes(&row["flag"]).iter().any(|code| ends(&code.token()))
    {
        entry.end();
    }
}

fn is_in_error(item: &Item) -> bool {
    item.value["status"] == "entered-in-error" || item.value["docStatus"] == "entered-in-error"
}

fn author(item: &Item) -> &str {
    item.sheet.as_ref().map_or("", |sheet| sheet.author.called())
}

fn date(item: &Item) -> Option<When> {
    When::parse(word(&item.value, "date"))
}
