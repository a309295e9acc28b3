//! What was read, sorted into the charts of the ledger's patients.

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::clock::{is_in_future, now_unix_s};
use carecord_health::ids::Id;
use carecord_sdk::fhir::charts::{Chart, Charted, Charts};
use carecord_sdk::fhir::read::Resource;
use serde_json::Value;

use super::absences::Absences;
use super::gap::{Cause, Extent, Gap};
use super::who::{Register, drop_foreign_links, link_by_id};
use super::{Files, Finding, Known, LeftOut, Links, versions};
use crate::resource::structure;

/// Why there is no chart for somebody whom the source does not have.
pub(crate) const NOBODY: &str = "no patient of the system is said to be them";
/// The same for somebody whom it had before.
pub(crate) const DELETED: &str = "their patient is deleted in the system";

/// The charts of some files.
pub(crate) struct Sorted<'a> {
    files: &'a Files,
    /// By the ids of their patients.
    charts: BTreeMap<String, Chart<'a>>,
    patients: BTreeMap<String, Value>,
    pub(crate) absences: Absences<'a>,
    pub(crate) left_out: Vec<LeftOut>,
}

/// Who is who in them.
pub(crate) struct People<'s, 'a> {
    pub(crate) sorted: &'s Sorted<'a>,
    register: Register<'s>,
}

impl Files {
    pub(crate) fn sorted(&self) -> Sorted<'_> {
        let Charts { charts, left_out } = Charts::sort(&self.files);
        let absences = Absences::new(self, &charts, &left_out);
        // A Binary reaches a chart inside the attachment that refers to it.
        let loose = absences.loose_binaries(&charts).into_iter();
        let left_out = left_out
            .into_iter()
            .filter(|line| !line.reason.ends_with(" Binary, without a patient"))
            .map(|it| LeftOut::new(it.file, it.reason))
            .chain(loose.map(|name| LeftOut::new(name, "no patient's attachment refers to it")))
            .chain(self.left_out.iter().cloned());
        let mut sorted = Sorted {
            files: self,
            charts: BTreeMap::new(),
            patients: BTreeMap::new(),
            absences,
            left_out: left_out.collect(),
        };
        for (place, chart) in charts.into_iter().enumerate() {
            let id = patient_id(&chart.patient);
            // Two files may each have a patient `1`.
            let id = if sorted.charts.contains_key(id) {
                format!("{id} {place}")
            } else {
                id.to_owned()
            };
            let versions = chart.resources.iter().map(|it| &it.resource);
            let versions = versions.filter(|it| it.kind == "Patient" && it.id == chart.patient.id);
            let parsed = versions.map(|it| it.parse::<Value>().unwrap_or_default());
            let newest =
                parsed.reduce(|newest, it| match versions::compare(&it, &newest).is_gt() {
                    true => it,
                    false => newest,
                });
            let mut patient = newest.unwrap_or_default();
            if let (Some(fields), "") = (patient.as_object_mut(), chart.patient.id) {
                fields.insert("id".to_owned(), patient_id(&chart.patient).into());
            }
            let address = chart.patient.full_url.unwrap_or_default();
            drop_foreign_links(&mut patient, server_of(address));
            sorted.patients.insert(id.clone(), patient);
            sorted.charts.insert(id, chart);
        }
        let addresses =
            sorted.charts.iter().filter_map(|(id, it)| Some((it.patient.full_url?, id.as_str())));
        let ids = BTreeMap::from_iter(addresses);
        sorted.patients.values_mut().for_each(|it| link_by_id(it, &ids));
        sorted
    }
}

impl<'a> Sorted<'a> {
    pub(crate) fn people<'s>(&'s self, links: &'s Links) -> People<'s, 'a> {
        People { sorted: self, register: Register::new(&self.patients, links) }
    }
}

impl<'a> People<'_, 'a> {
    /// The accounts to which the Patient with this id is mapped.
    pub(crate) fn accounts_of(&self, patient: &str) -> Vec<Id> {
        let patient = self.sorted.patients.get(patient).into_iter();
        patient.flat_map(|patient| self.register.links.people(patient)).collect()
    }

    /// Somebody's chart, with the newest version of each resource; `known` becomes what is there now.
    ///
    /// Different resources with one id are all in it, unless they say which is the newer.
    pub(crate) fn find(
        &self,
        person: &Id,
        known: &mut Known,
        left_out: &mut Vec<LeftOut>,
    ) -> Finding<'a> {
        let Sorted { files, charts, .. } = self.sorted;
        // A time in the future came from a wrong clock, and must not keep every later export out.
        let last = known.exported.filter(|time| !is_in_future(*time, now_unix_s()));
        if files.exported.is_some() && files.exported < last {
            return Finding::Unclear(
                "the export is older than the last one; to apply a directory anyway, remove its manifest and log",
            );
        }
        let family = match self.register.family(person) {
            Some(Ok(family)) => family,
            Some(Err(Finding::Unclear(why))) if self.has_undone_copy(person, known) => {
                return Finding::Gone(why);
            }
            Some(Err(finding)) => return finding,
            None => return self.absent(person, known),
        };
        let mut by_name = BTreeMap::<String, Vec<Charted<'a>>>::new();
        for charted in family.iter().flat_map(|id| &charts[*id].resources) {
            let name = name_of(&charted.resource);
            // An OperationOutcome is a remark on a search or an export.
            if charted.resource.kind != "OperationOutcome"
                && add_version(by_name.entry(name.clone()).or_default(), charted)
            {
                left_out.push(LeftOut::new(name, "an older version; the newer one is taken"));
            }
        }
        let earlier = known.searches.iter().filter(|(name, _)| known.names.contains(*name));
        let searches = earlier.chain(&files.searches).map(|(name, it)| (name.clone(), it.clone()));
        let patients = Vec::from_iter(family.iter().filter_map(|it| self.sorted.patients.get(*it)));
        *known = Known {
            confirmed: self.register.links.sole_confirmation(person, &patients),
            patients: family.into_iter().map(str::to_owned).collect(),
            names: by_name.keys().cloned().collect(),
            by_list: self.register.links.is_from_file(person),
            searches: searches.collect(),
            exported: files.exported,
        };
        Finding::Chart(by_name.into_values().flatten().collect())
    }

    /// The gaps of one person's chart, apart from those that affect every chart of the source.
    pub(crate) fn gaps(&self, before: &Known, now: &Known, referred: &BTreeSet<&str>) -> Vec<Gap> {
        let strangers = self.register.strangers(&now.patients);
        let mut gaps = self.sorted.absences.of_chart(before, now, referred, &strangers);
        let present = strangers.iter().filter(|id| self.sorted.patients.contains_key(**id));
        gaps.extend(present.map(|id| {
            let why =
                "is linked to this patient, but may be somebody else, so its data is not taken";
            Gap::new(Extent::Unseen(None), Cause::Linked, format!("Patient/{id}"), why)
        }));
        gaps.extend(now.patients.intersection(&self.sorted.files.not_exported).map(|id| {
            let why =
                "is not in the export, so new data does not arrive; check the Group's members";
            Gap::new(Extent::Unseen(None), Cause::Withheld, format!("Patient/{id}"), why)
        }));
        gaps.extend(now.names.intersection(&self.sorted.files.deleted).map(|name| {
            let why = "is both in the files and among the deletions; remove the outdated file";
            Gap::new(Extent::Resource(name.clone()), Cause::Vanished, name, why)
        }));
        gaps
    }

    /// Whether the Patients that were copied have turned out not to be this person. A deletion or a merge does not show that.
    pub(crate) fn is_misfiled(&self, person: &Id, known: &Known) -> bool {
        let links = self.register.links;
        let is_unmapped = |id: &String| {
            let patient = self.sorted.patients.get(id);
            !patient.is_some_and(|patient| links.people(patient).contains(person))
                && (links.is_undone(person, patient) || self.register.has_let_go(id, known.by_list))
        };
        links.is_misfiled(person, known) || known.patients.iter().any(is_unmapped)
    }

    /// Whether the server answers 404 for the person's Patients, which it may also do for a patient it hides.
    pub(crate) fn has_vanished(&self, known: &Known) -> bool {
        let Sorted { absences, charts, .. } = self.sorted;
        known.patients.iter().all(|id| !charts.contains_key(id))
            && known.patients.iter().any(|id| absences.has_vanished(&format!("Patient/{id}")))
    }

    /// Whether the person's records were copied under a confirmation that has been undone and not repeated.
    fn has_undone_copy(&self, person: &Id, known: &Known) -> bool {
        let links = self.register.links;
        let mut patients = known.patients.iter().filter_map(|id| self.sorted.patients.get(id));
        patients.any(|it| links.is_undone(person, Some(it)) && !links.people(it).contains(person))
    }

    /// For somebody to whom no Patient is mapped.
    fn absent(&self, person: &Id, known: &Known) -> Finding<'static> {
        let Sorted { files, charts, patients, .. } = self.sorted;
        let is_gone = |id: &String| {
            !charts.contains_key(id)
                && (files.says_who_is_gone || files.deleted.contains(&format!("Patient/{id}")))
        };
        if known.patients.iter().any(|id| self.register.links.is_undone(person, patients.get(id))) {
            Finding::Gone("the hospital has undone the confirmation of their account")
        } else if known.patients.iter().any(|id| self.register.has_let_go(id, known.by_list)) {
            Finding::Gone("their Patient in the EHR is no longer mapped to them")
        } else if !known.patients.is_empty() && known.patients.iter().all(is_gone) {
            Finding::Gone(DELETED)
        } else {
            Finding::Unclear(NOBODY)
        }
    }
}

/// Adds a resource to those with its name, and answers whether an older version was dropped.
fn add_version<'a>(alike: &mut Vec<Charted<'a>>, new: &Charted<'a>) -> bool {
    /// Beyond this many resources with one id, they are no longer compared.
    const COMPARED_MAX: usize = 16;
    let parsed = |it: &Charted<'_>| it.resource.parse::<Value>().unwrap_or_default();
    let server = |it: &Charted<'a>| it.resource.full_url.and_then(server_of);
    for other in alike.iter_mut().take(COMPARED_MAX) {
        if server(other).zip(server(new)).is_some_and(|(one, other)| one != other) {
            continue;
        }
        let (mut old_value, mut new_value) = (parsed(other), parsed(new));
        let order = versions::compare(&new_value, &old_value);
        if order.is_gt() {
            *other = *new;
        }
        for value in [&mut old_value, &mut new_value] {
            value.as_object_mut().map(|it| it.remove("meta"));
        }
        if order.is_ne() || old_value == new_value {
            return old_value != new_value;
        }
    }
    alike.push(*new);
    false
}

/// The base URL in a resource's address.
fn server_of(address: &str) -> Option<&str> {
    let name = crate::resource::target(address).filter(|_| address.contains("://"))?;
    address.rsplit_once(name).map(|(base, _)| base.trim_end_matches('/'))
}

/// The id of a Patient, or the UUID of its entry if it has none.
pub(super) fn patient_id<'a>(patient: &Resource<'a>) -> &'a str {
    let uuid = patient.full_url.and_then(|it| it.strip_prefix("urn:uuid:"));
    uuid.filter(|_| patient.id.is_empty()).unwrap_or(patient.id)
}

/// `Type/id`; one without a usable id goes by its address, or by what it says.
pub(crate) fn name_of(resource: &Resource<'_>) -> String {
    match structure::is_source_id(resource.id) {
        true => format!("{}/{}", resource.kind, resource.id),
        false => hashed_name(resource),
    }
}

/// The name of a resource without a usable id. Release 0.2.0 also used it for long ids.
pub(crate) fn hashed_name(resource: &Resource<'_>) -> String {
    let hash = crate::digest(&[resource.full_url.unwrap_or(resource.text)]);
    format!("{} {}", resource.kind, &hash[..16])
}
