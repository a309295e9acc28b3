//! What was read, sorted into the charts of the ledger's patients.

use std::collections::{BTreeMap, BTreeSet};

use carecord_health::ids::Id;
use carecord_sdk::fhir::charts::{Chart, Charted, Charts};
use carecord_sdk::fhir::read::Resource;
use serde_json::Value;

use super::who::{Register, drop_foreign_links};
use super::{Files, Finding, Known, LeftOut, Links};
use crate::resource::structure;

/// The charts of some files.
pub(crate) struct Sorted<'a> {
    files: &'a Files,
    /// By the ids of their patients.
    charts: BTreeMap<String, Chart<'a>>,
    patients: BTreeMap<String, Value>,
    pub(crate) left_out: Vec<LeftOut>,
}

/// Who is who in them.
pub(crate) struct People<'s, 'a> {
    sorted: &'s Sorted<'a>,
    register: Register<'s>,
}

impl Files {
    pub(crate) fn sorted(&self) -> Sorted<'_> {
        let Charts { charts, left_out } = Charts::sort(&self.files);
        let left_out = left_out
            .into_iter()
            .map(|it| LeftOut::new(it.file, it.reason))
            .chain(self.left_out.iter().cloned());
        let mut sorted = Sorted {
            files: self,
            charts: BTreeMap::new(),
            patients: BTreeMap::new(),
            left_out: left_out.collect(),
        };
        for (place, chart) in charts.into_iter().enumerate() {
            let id = chart
                .patient
                .full_url
                .and_then(|it| it.strip_prefix("urn:uuid:"))
                .filter(|_| chart.patient.id.is_empty());
            let id = id.unwrap_or(chart.patient.id);
            // Two files may each have a patient `1`.
            let id = if sorted.charts.contains_key(id) {
                format!("{id} {place}")
            } else {
                id.to_owned()
            };
            let (mut patient, address) = (
                chart.patient.parse().unwrap_or_default(),
                chart.patient.full_url.unwrap_or_default(),
            );
            drop_foreign_links(
                &mut patient,
                address.rsplit_once("/Patient/").map(|(base, _)| base),
            );
            sorted.patients.insert(id.clone(), patient);
            sorted.charts.insert(id, chart);
        }
        sorted
    }
}

impl<'a> Sorted<'a> {
    pub(crate) fn people<'s>(&'s self, links: &'s Links) -> People<'s, 'a> {
        People { sorted: self, register: Register::new(&self.patients, links) }
    }
}

impl<'a> People<'_, 'a> {
    /// Somebody's chart, each resource once; `known` becomes what is there now.
    pub(crate) fn find(
        &self,
        person: &Id,
        known: &mut Known,
        left_out: &mut Vec<LeftOut>,
    ) -> Finding<'a> {
        let Sorted { files, charts, .. } = self.sorted;
        let family = match self.register.family(person) {
            Some(Ok(family)) => family,
            Some(Err(finding)) => return finding,
            None if known.patients.iter().any(|id| self.register.has_let_go(id, known.by_list)) => {
                return Finding::Gone("their Patient in the EHR is no longer mapped to them");
            }
            None if files.says_who_is_gone
                && !known.patients.is_empty()
                && known.patients.iter().all(|id| !charts.contains_key(id)) =>
            {
                return Finding::Gone("their patient is deleted in the system");
            }
            None => return Finding::Unclear("no patient of the system is said to be them"),
        };
        let (mut names, mut chart) = (BTreeSet::new(), Vec::<Charted<'a>>::new());
        for charted in family.iter().flat_map(|id| &charts[*id].resources) {
            let name = name_of(&charted.resource);
            if names.insert(name.clone()) {
                chart.push(*charted);
            } else if chart.iter().all(|it| it.resource.text != charted.resource.text) {
                left_out.push(LeftOut::new(name, "another resource has this id, and is taken"));
            }
        }
        if !files.is_whole && !known.names.is_subset(&names) {
            return Finding::Unclear(
                "some of their resources are missing, and a file cannot be read",
            );
        }
        *known = Known {
            patients: family.into_iter().map(str::to_owned).collect(),
            names,
            by_list: self.register.links.is_list,
        };
        Finding::Chart(chart)
    }
}

/// `Type/id`; one without an id goes by its address, or by what it says.
pub(crate) fn name_of(resource: &Resource<'_>) -> String {
    match structure::is_id(resource.id) {
        true => format!("{}/{}", resource.kind, resource.id),
        false => format!(
            "{} {}",
            resource.kind,
            &crate::digest(&[resource.full_url.unwrap_or(resource.text)])[..16]
        ),
    }
}
