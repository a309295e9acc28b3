//! What is absent from the charts of a source, indexed so that each patient's share is found quickly.

use std::collections::{BTreeMap, BTreeSet};

use carecord_sdk::fhir::attachment;
use carecord_sdk::fhir::charts::Chart;
use carecord_sdk::fhir::folder::{File, LeftOut};
use carecord_sdk::fhir::read::Resource;

use super::gap::{Cause, Extent, Gap, kind_of};
use super::people::{name_of, patient_id};
use super::searches::KINDS;
use super::{Files, Known};
use crate::resource::{target, word};

#[derive(Default)]
pub(crate) struct Absences<'a> {
    /// The gaps that affect every chart.
    pub(crate) common: Vec<Gap>,
    /// The gaps of single resources, by `Type/id`.
    by_resource: BTreeMap<String, Gap>,
    /// The resources that are in no chart, by the ids of the Patients to whom they may belong.
    by_patient: BTreeMap<&'a str, BTreeSet<Gap>>,
    /// The Binary resources that are in no chart, by `Binary/id` and by address. None if several differ.
    binaries: BTreeMap<String, Option<Resource<'a>>>,
    deleted: Option<&'a BTreeSet<String>>,
}

impl<'a> Absences<'a> {
    pub(super) fn new(files: &'a Files, charts: &[Chart<'a>], left_out: &[LeftOut]) -> Self {
        let mut absences = Self { deleted: Some(&files.deleted), ..Self::default() };
        for gap in &files.gaps {
            match &gap.extent {
                Extent::Resource(name) => {
                    drop(absences.by_resource.insert(name.clone(), gap.clone()))
                }
                _ => absences.common.push(gap.clone()),
            }
        }
        for (patient, gaps) in &files.gaps_by_patient {
            absences.by_patient.entry(patient).or_default().extend(gaps.iter().cloned());
        }
        // Only a file that is one page of a longer list is left out without a line number.
        let pages = left_out.iter().filter(|it| it.line.is_none());
        absences.common.extend(pages.map(|it| {
            Gap::new(Extent::Anything, Cause::Withheld, &it.file, "its other pages are missing")
        }));
        let resources = charts.iter().flat_map(|it| &it.resources);
        let placed = BTreeSet::from_iter(resources.map(|it| it.resource.text));
        let only = charts.first().filter(|_| charts.len() == 1).map(|it| patient_id(&it.patient));
        for file in &files.files {
            let only = only.or_else(|| only_patient(file));
            for resource in file.document.resources().filter(|it| !placed.contains(it.text)) {
                absences.add_unplaced(resource, only);
            }
        }
        absences
    }

    /// Whether the source says that it has deleted a resource.
    pub(crate) fn is_deleted(&self, name: &str) -> bool {
        self.deleted.is_some_and(|it| it.contains(name))
    }

    /// The Binary that an attachment's URL leads to, among those that are in no patient's chart.
    pub(crate) fn binary(&self, url: &str) -> Option<Resource<'a>> {
        let find = |key: &str| *self.binaries.get(key)?;
        find(url).or_else(|| find(target(url)?))
    }

    /// The names of the Binaries that are in no chart, and that no attachment in a chart refers to.
    pub(super) fn loose_binaries(&self, charts: &[Chart<'a>]) -> BTreeSet<String> {
        let mut loose = BTreeSet::from_iter(self.binaries.values().flatten().map(name_of));
        for placed in charts.iter().flat_map(|chart| &chart.resources) {
            if loose.is_empty() {
                break;
            }
            let value = placed.resource.parse().unwrap_or_default();
            for attachment in attachment::all(&value) {
                if let Some(binary) = self.binary(word(attachment, "url")) {
                    loose.remove(&name_of(&binary));
                }
            }
        }
        loose
    }

    /// The gaps of the resources that name no patient of the source, and so may be anybody's.
    pub(crate) fn unassigned(&self) -> impl Iterator<Item = &Gap> {
        self.by_resource.values().filter(|it| it.cause == Cause::Unassigned)
    }

    pub(super) fn has_vanished(&self, name: &str) -> bool {
        self.by_resource.get(name).is_some_and(|it| it.cause == Cause::Vanished)
    }

    /// The gaps of what a chart had `before` or refers to, and of what may belong to its Patients or to `linked` ones.
    pub(super) fn of_chart(
        &self,
        before: &Known,
        now: &Known,
        referred: &BTreeSet<&str>,
        linked: &BTreeSet<&str>,
    ) -> Vec<Gap> {
        let names = before.names.iter().map(String::as_str).chain(referred.iter().copied());
        let absent = BTreeSet::from_iter(names.filter(|it| !now.names.contains(*it)));
        let gaps = absent.into_iter().filter_map(|name| Some((name, self.by_resource.get(name)?)));
        let search = |name| (kind_of(name), now.searches.get(name));
        let fruitful = BTreeSet::from_iter(now.names.iter().map(|it| search(it.as_str())));
        let (mut kept, mut vanished) = (Vec::new(), BTreeMap::<_, Vec<&Gap>>::new());
        for (name, gap) in gaps {
            if gap.cause != Cause::Vanished {
                kept.push(gap);
            } else if before.names.contains(name) && KINDS.contains(&kind_of(name)) {
                vanished.entry(search(name)).or_default().push(gap);
            }
        }
        // If all that one search had listed answers 404, a permission may have been lost.
        vanished.retain(|search, _| !fruitful.contains(search));
        let patients = now.patients.iter().map(String::as_str).chain(linked.iter().copied());
        let unplaced = patients.filter_map(|id| self.by_patient.get(id)).flatten();
        kept.into_iter().chain(vanished.into_values().flatten()).chain(unplaced).cloned().collect()
    }

    /// `only` is the one Patient of the resource's file or source.
    fn add_unplaced(&mut self, resource: Resource<'a>, only: Option<&'a str>) {
        let name = name_of(&resource);
        if resource.kind == "Binary" {
            for key in resource.full_url.map(str::to_owned).into_iter().chain([name]) {
                let known = self.binaries.entry(key).or_insert(Some(resource));
                *known = known.filter(|it| it.text == resource.text);
            }
        } else if KINDS.contains(&resource.kind) {
            let [of_kind, of_resource] = Gap::unassigned(resource.kind, &name);
            let mentioned = Vec::from_iter(mentioned_patients(resource.text));
            // In a bundle, a subject that leads nowhere is more likely a broken reference than another patient.
            let only = only.filter(|_| mentioned.is_empty() || resource.full_url.is_some());
            if mentioned.is_empty() {
                self.by_resource.insert(name, of_resource.clone());
            }
            for id in &mentioned {
                self.by_patient.entry(id).or_default().insert(of_resource.clone());
            }
            if let Some(id) = only {
                self.by_patient.entry(id).or_default().insert(of_kind);
            }
        }
    }
}

fn only_patient(file: &File) -> Option<&str> {
    let patients = file.document.resources().filter(|it| it.kind == "Patient");
    let ids = BTreeSet::from_iter(patients.map(|it| patient_id(&it)));
    ids.first().copied().filter(|_| ids.len() == 1)
}

/// The ids after `Patient/`, also where a reference has the wrong form.
fn mentioned_patients(resource: &str) -> impl Iterator<Item = &str> {
    resource.split("Patient/").skip(1).filter_map(|rest| rest.split(['"', '/']).next())
}
