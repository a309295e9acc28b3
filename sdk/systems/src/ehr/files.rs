//! What was read, sorted into charts. Servers' answers and folders take the same way from here.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use carecord_client::error::{Failure, Outcome};
use carecord_health::ids::Id;
use carecord_sdk::fhir::charts::{Chart, Charted, Charts};
use carecord_sdk::fhir::folder::{self, File, Folder};
use carecord_sdk::fhir::read::{Document, Resource};
use serde_json::{Value, json};

use super::who::{Register, drop_foreign_links};
use super::{Finding, Known, LeftOut, Links, unusable};
use crate::resource::{name, structure, target, text};

#[derive(Default)]
pub(crate) struct Files {
    pub(super) files: Vec<File>,
    pub(super) left_out: Vec<LeftOut>,
    /// Whether all could be read, so that what is missing is gone.
    pub(super) is_whole: bool,
    /// Whether a patient who is not among them is gone, too.
    pub(super) says_who_is_gone: bool,
}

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

/// Resources of a server, of which one that is wrong keeps no other from being read.
pub(super) struct Heap<'a> {
    base: &'a str,
    entries: Vec<String>,
    left_out: Vec<LeftOut>,
}

impl Files {
    pub(super) fn of_folder(path: &Path) -> Outcome<Self> {
        let Folder { files, left_out } =
            Folder::read(path).map_err(|error| Failure::file(path, &error))?;
        let is_whole = !left_out.iter().any(|it| folder::is_named_fhir(Path::new(&it.file)));
        let left_out = left_out.into_iter().map(|it| LeftOut::new(it.file, it.reason)).collect();
        Ok(Self { files, left_out, is_whole, says_who_is_gone: false })
    }

    /// Itself, unless something in it could not be read.
    pub(crate) fn whole(&self) -> Outcome<&Self> {
        let unread = Vec::from_iter(
            self.left_out.iter().take(3).map(|it| format!("{}: {}", it.what, it.reason)),
        )
        .join("; ");
        if self.is_whole {
            Ok(self)
        } else {
            Err(unusable(format!("some files cannot be read: {unread}")))
        }
    }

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

impl<'a> Heap<'a> {
    pub(super) fn new(base: &'a str) -> Self {
        Self { base, entries: Vec::new(), left_out: Vec::new() }
    }

    /// `place` names one that does not name itself.
    pub(super) fn add(&mut self, text: &str, value: &Value, place: &str) {
        let name = name(value);
        let is_named = target(&name) == Some(&name);
        match Document::read(text.as_bytes()) {
            _ if !value.is_object() => self.left_out.push(LeftOut::new(place, "is no JSON object")),
            _ if !is_named => self.left_out.push(LeftOut::new(place, "has no type, or no id")),
            _ if value["resourceType"] == "Bundle" => {
                self.left_out.push(LeftOut::new(name, "is a bundle"))
            }
            Ok(_) => self
                .entries
                .push(text::entry(&json!({"fullUrl": format!("{}/{name}", self.base)}), text)),
            Err(error) => self.left_out.push(LeftOut::new(name, error)),
        }
    }

    pub(super) fn leave(&mut self, resource: &Value, why: &str) {
        let name = name(resource);
        self.left_out.push(LeftOut::new(target(&name).unwrap_or("a resource"), why));
    }

    pub(super) fn onto(self, files: &mut Files) -> Outcome<()> {
        let document =
            Document::read(text::bundle(json!({"type": "collection"}), &self.entries).as_bytes())
                .map_err(unusable)?;
        files.files.push(File { name: "the server's answer".to_owned(), document });
        files.left_out.extend(self.left_out);
        Ok(())
    }
}
