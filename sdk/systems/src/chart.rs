//! A patient's open records as one set of FHIR resources, with ids that are unique and references that lead there.
//!
//! Nothing here reads a clock or the ledger. [`crate::care`] turns this set into what a clinician reads.

mod ids;
mod item;
mod missing;
mod owner;
mod patient;
mod sheet;
mod sources;

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use carecord_health::ids::Id;
use carecord_sdk::fhir::date::moments;
use carecord_sdk::fhir::read::Document;
use serde_json::{Value, json};

use crate::resource::{target, word};
use ids::{address, served_as};
pub(crate) use ids::{id_of, patient_of};
pub(crate) use item::Item;
pub(crate) use missing::{Missing, Reason};
pub(crate) use owner::Certainty;
use owner::Patients;
pub(crate) use sheet::{Author, Role, Sheet, Unread};
pub(crate) use sources::{DEPARTED, Feeds, Origin};

pub(crate) struct Chart {
    pub(crate) patient: Id,
    /// By `Type/id`.
    pub(crate) items: BTreeMap<String, Item>,
    /// What each system says of the person, the most authoritative last. The Patient among the items combines them.
    pub(crate) registrations: Vec<Item>,
    /// Earlier versions, the newest first, and what is deleted.
    pub(crate) older: Vec<Item>,
    /// The number of records that are not FHIR, are too large, or do not open.
    pub(crate) unread: usize,
    pub(crate) origins: Vec<Origin>,
    /// The reader's time, in seconds since 1970.
    pub(crate) now: i64,
    /// When records became readable for this reader, where that is known.
    pub(crate) arrivals: BTreeMap<Id, i64>,
    missing: Vec<Missing>,
    /// The OperationOutcomes, in which sources report what they could not deliver.
    notices: Vec<Item>,
}

impl Chart {
    pub(crate) fn new(patient: &Id, sheets: &[Arc<Sheet>], feeds: &Feeds, now: i64) -> Self {
        let mut sheets = Vec::from_iter(sheets);
        sheets.sort_by_key(|it| (it.record.created, &it.record.id));
        let mut chart = Self {
            patient: patient.clone(),
            items: BTreeMap::new(),
            registrations: Vec::new(),
            older: Vec::new(),
            unread: sheets.iter().filter(|it| it.document.is_err()).count(),
            origins: Vec::new(),
            now,
            arrivals: BTreeMap::new(),
            notices: Vec::new(),
            missing: Vec::from_iter(sheets.iter().flat_map(|it| Missing::of_record(it))),
        };
        chart.add(&sheets);
        let current = Vec::from_iter(chart.items.values().chain(&chart.registrations));
        let loose = Missing::loose_files(&current);
        chart.missing.extend(loose);
        let person = patient::combined(patient, &mut chart.registrations);
        chart.items.insert(person.name(), person);
        chart.origins =
            sources::origins(&sheets, &chart.registrations, &chart.notices, (feeds, now));
        chart.missing.extend(chart.origins.iter().filter_map(Origin::gap));
        chart
    }

    fn add(&mut self, sheets: &[&Arc<Sheet>]) {
        let patients = patients_of(sheets);
        let written = || {
            sheets.iter().zip(&patients).flat_map(|(sheet, patients)| {
                let all = sheet.document.iter().flat_map(Document::versions);
                all.filter(|it| !patients.is_other(it)).map(move |it| (*sheet, it, patients))
            })
        };
        // Within its record a resource also answers to `Type/id`, whatever its address is.
        let mut served = BTreeMap::from_iter(written().flat_map(|(sheet, it, _)| {
            let addresses =
                [format!("{}/{}/{}", sheet.record.id, it.kind, it.id), address(sheet, &it)];
            let name = served_as(sheet, &it);
            addresses.map(|address| ((&sheet.record.author, address), name.clone()))
        }));
        // Synchronisation spreads a system's resources over records. An id that two of them share leads nowhere.
        let mut synchronised = BTreeMap::<_, BTreeSet<String>>::new();
        for (sheet, it, _) in written() {
            if let Some(system) = sheet.system() {
                let key = (&sheet.record.author, format!("{system} {}/{}", it.kind, it.id));
                synchronised.entry(key).or_default().insert(served_as(sheet, &it));
            }
        }
        let unique = synchronised.into_iter().filter(|(_, names)| names.len() == 1);
        served.extend(unique.filter_map(|(key, mut names)| Some((key, names.pop_first()?))));
        let current = sheets.iter().flat_map(|it| it.document.iter().flat_map(Document::resources));
        let current = BTreeSet::from_iter(current.map(|it| it.text.as_ptr()));
        for (sheet, resource, patients) in written() {
            let item = item::item(sheet, (&resource, patients), |address| {
                served.get(&(&sheet.record.author, address)).cloned()
            });
            match (current.contains(&resource.text.as_ptr()), resource.kind) {
                _ if item.value.is_null() => {
                    self.missing.push(Missing::malformed(sheet, resource.kind))
                }
                (false, _) => self.older.push(item),
                (_, "Patient") => self.registrations.push(item),
                (_, "OperationOutcome") => {
                    self.missing.extend(Missing::reported(sheet, &item.value));
                    self.notices.push(item);
                }
                _ => self.insert(item),
            }
        }
    }

    /// When the last of an item's records reached the reader, in seconds since 1970.
    pub(crate) fn arrival(&self, item: &Item) -> i64 {
        let arrival = |it: &Arc<Sheet>| {
            self.arrivals.get(&it.record.id).map_or(it.stored, |at| it.stored.max(*at))
        };
        item.sheets().map(arrival).max().unwrap_or_default()
    }

    /// Notes whether records wait for the patient's screening.
    pub(crate) fn withholding(mut self, is_withheld: bool) -> Self {
        self.missing.extend(is_withheld.then(|| Missing::unscreened(&self.patient)));
        self
    }

    /// All that the chart is known to lack.
    pub(crate) fn missing(&self) -> &[Missing] {
        &self.missing
    }

    pub(crate) fn of_kind<'a>(&'a self, kind: &str) -> impl Iterator<Item = &'a Item> + use<'a> {
        self.items.range(format!("{kind}/")..format!("{kind}0")).map(|(_, item)| item)
    }

    /// Where a reference leads in this chart.
    pub(crate) fn at(&self, reference: &str) -> Option<&Item> {
        self.items.get(target(reference)?)
    }

    pub(crate) fn reference(&self) -> Value {
        json!({"reference": format!("Patient/{}", self.patient)})
    }

    /// Of two resources with one address, the later version is current. If neither is known to be later, both are.
    fn insert(&mut self, item: Item) {
        let order = self.items.get(&item.name()).map(|known| later(&item, known));
        match order {
            Some(Some(Ordering::Less)) => self.older.push(item),
            Some(Some(Ordering::Greater)) => {
                self.older.extend(self.items.insert(item.name(), item))
            }
            Some(None) => {
                let author = item.sheet.as_ref().map_or(&self.patient, |it| &it.record.author);
                let id = id_of(&self.patient, author, &item.text);
                let renamed = Item { is_native: false, ..item.with_fields(&[("id", id.into())]) };
                self.items.insert(renamed.name(), renamed);
            }
            Some(Some(Ordering::Equal)) | None => drop(self.items.insert(item.name(), item)),
        }
    }
}

/// The Patients of each record. A record with a single Patient says who the owner is.
fn patients_of<'a>(sheets: &[&'a Arc<Sheet>]) -> Vec<Patients<'a>> {
    let mut all = Vec::from_iter(sheets.iter().map(|it| Patients::of(it)));
    let single = all.iter().filter(|it| it.own.len() == 1).flat_map(|it| &it.own);
    let known = Vec::from_iter(single.map(|(_, value)| value.clone()));
    all.iter_mut().zip(sheets).for_each(|(it, sheet)| it.separate(sheet, &known));
    all
}

/// How `new` relates to `known`, which is from the same record or an earlier one. None if they differ and nothing orders them.
fn later(new: &Item, known: &Item) -> Option<Ordering> {
    if new.source != known.source && new.is_by_practitioner() != known.is_by_practitioner() {
        return None;
    }
    if new.value == known.value {
        return Some(Ordering::Equal);
    }
    let updated = |it: &Item| moments(word(&it.value["meta"], "lastUpdated")).ok();
    let number = |it: &Item| word(&it.value["meta"], "versionId").parse::<u64>().ok();
    let record = |it: &Item| it.sheet.as_ref().map(|sheet| sheet.record.id.clone());
    let orders = [
        updated(new).zip(updated(known)).map(|(new, known)| new.cmp(&known)),
        number(new).zip(number(known)).map(|(new, known)| new.cmp(&known)),
        (record(new) != record(known)).then_some(Ordering::Greater),
    ];
    orders.into_iter().flatten().find(|it| it.is_ne())
}
