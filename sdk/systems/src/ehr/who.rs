//! Which Patients of a system are one person of the ledger, merges included. In doubt nobody gets anything.

use std::collections::{BTreeMap, BTreeSet};

use carecord_health::ids::Id;
use serde_json::Value;

use super::names::have_different_given_names;
use super::{Finding, Links};
use crate::resource::{items, target, word};

/// Most merges in a row.
pub(super) const MERGES_MAX: usize = 10;

/// Patients by their ids, and what is known of who they are.
pub(super) struct Register<'a> {
    patients: &'a BTreeMap<String, Value>,
    pub(super) links: &'a Links,
    /// Who stands for somebody after all merges, and for whom else.
    families: BTreeMap<&'a str, BTreeSet<&'a str>>,
    survivors: BTreeMap<Id, BTreeSet<&'a str>>,
    /// For each survivor, those to whom their family has a link that is no merge, in either direction.
    neighbours: BTreeMap<&'a str, BTreeSet<&'a str>>,
}

impl<'a> Register<'a> {
    pub(super) fn new(patients: &'a BTreeMap<String, Value>, links: &'a Links) -> Self {
        let (families, survivors, neighbours) = Default::default();
        let mut register = Self { patients, links, families, survivors, neighbours };
        let mut survivor_of = BTreeMap::new();
        for (id, patient) in patients {
            let next = |id: &&str| {
                linked(&patients[*id], "replaced-by")
                    .find_map(|it| Some(patients.get_key_value(it)?.0.as_str()))
            };
            let survivor = std::iter::successors(Some(id.as_str()), next)
                .take(MERGES_MAX)
                .last()
                .unwrap_or(id);
            survivor_of.insert(id.as_str(), survivor);
            register.families.entry(survivor).or_default().insert(id);
            for person in links.people(patient) {
                register.survivors.entry(person).or_default().insert(survivor);
            }
        }
        for (id, patient) in patients {
            let one = survivor_of[id.as_str()];
            for other in related(patient).filter_map(|it| survivor_of.get(it).copied()) {
                register.neighbours.entry(one).or_default().insert(other);
                register.neighbours.entry(other).or_default().insert(one);
            }
        }
        register
    }

    /// Whether a Patient, who is no longer said to be somebody, says so clearly: a list may be half written, or forgotten.
    pub(super) fn has_let_go(&self, id: &str, was_by_list: bool) -> bool {
        self.patients.get(id).is_some_and(|it| !was_by_list || !self.links.people(it).is_empty())
    }

    /// The ids of somebody's Patients, the survivor first; none if the system has nobody who is said to be them.
    pub(super) fn family(&self, person: &Id) -> Option<Result<Vec<&'a str>, Finding<'static>>> {
        let survivors = self.survivors.get(person)?;
        let (survivor, family) = self.families.get_key_value(survivors.first()?)?;
        let own = self.links.people(&self.patients[*survivor]);
        let said = BTreeSet::from_iter(
            family.iter().flat_map(|it| self.links.people(&self.patients[*it])),
        );
        let circle = self.circle(survivor, person);
        Some(if !survivors.is_subset(&circle) {
            Err(Finding::Unclear(
                "several patients in the EHR are mapped to them, and are not merged",
            ))
        } else if own.len() > 1 || (own.is_empty() && said.len() > 1) {
            Err(Finding::Unclear("their Patient in the EHR is also mapped to somebody else"))
        } else if own.first().is_some_and(|other| other != person) {
            Err(Finding::Gone("they were merged into a patient who has a different Carecord id"))
        } else {
            let all = circle.iter().flat_map(|it| &self.families[it]).copied();
            let born = circle.iter().find_map(|id| self.patients[*id]["birthDate"].as_str());
            let patients = Vec::from_iter(all.clone().map(|id| &self.patients[id]));
            match self.links.check_confirmation(person, &patients, born.unwrap_or_default()) {
                Ok(()) => {
                    Ok([*survivor].into_iter().chain(all.filter(|it| it != survivor)).collect())
                }
                Err(why) => Err(Finding::Unclear(why)),
            }
        })
    }

    /// The ids of the Patients to whom a family has links, and who are not taken for the same person.
    pub(super) fn strangers(&self, family: &BTreeSet<String>) -> BTreeSet<&'a str> {
        let own = family.iter().filter_map(|id| self.patients.get(id)).flat_map(related);
        let others = family.iter().filter_map(|id| self.neighbours.get(id.as_str())).flatten();
        own.chain(others.copied()).filter(|id| !family.contains(*id)).collect()
    }

    /// A survivor and all who are linked to them, if nothing speaks against their being one person. Otherwise the survivor alone.
    fn circle(&self, survivor: &'a str, person: &Id) -> BTreeSet<&'a str> {
        let (mut circle, mut open) = (BTreeSet::from([survivor]), vec![survivor]);
        while let Some(id) = open.pop().filter(|_| circle.len() <= MERGES_MAX) {
            let next = self.neighbours.get(id).into_iter().flatten().copied();
            open.extend(next.filter(|it| circle.insert(it)));
        }
        let patients = || circle.iter().map(|id| &self.patients[*id]);
        let agree = |field: &&str| {
            let values = patients().filter_map(|it| it[*field].as_str());
            BTreeSet::from_iter(values.filter(|it| *it != "unknown")).len() <= 1
        };
        let is_one_person = circle.len() <= MERGES_MAX
            && patients().flat_map(|it| self.links.people(it)).all(|it| it == *person)
            && ["birthDate", "gender"].iter().all(agree)
            && !have_different_given_names(patients());
        if is_one_person { circle } else { BTreeSet::from([survivor]) }
    }
}

/// The ids of the Patients that, as one says, are the same person, but that have not replaced it.
pub(super) fn related(patient: &Value) -> impl Iterator<Item = &str> {
    ["seealso", "refer", "replaces"].into_iter().flat_map(|kind| linked(patient, kind))
}

/// The ids of the Patients to which one has a link of this type.
pub(super) fn linked<'a>(patient: &'a Value, kind: &'a str) -> impl Iterator<Item = &'a str> {
    let links = items(&patient["link"]).iter().filter(move |it| it["type"] == kind);
    links.filter_map(|it| {
        let other = word(&it["other"], "reference");
        other.strip_prefix("urn:uuid:").or_else(|| target(other)?.strip_prefix("Patient/"))
    })
}

/// A Bundle links its Patients by their entries' UUIDs, which need not be their ids. `ids` has those by address.
pub(super) fn link_by_id(patient: &mut Value, ids: &BTreeMap<&str, &str>) {
    let links = patient.get_mut("link").and_then(Value::as_array_mut).into_iter().flatten();
    for reference in links.filter_map(|it| it.pointer_mut("/other/reference")) {
        if let Some(id) =
            reference.as_str().filter(|it| it.starts_with("urn:")).and_then(|it| ids.get(it))
        {
            *reference = format!("urn:uuid:{id}").into();
        }
    }
}

/// Another server's `Patient/2` is not this one's.
pub(super) fn drop_foreign_links(patient: &mut Value, base: Option<&str>) {
    if let Some(Value::Array(links)) = patient.get_mut("link") {
        links.retain(|it| is_own(word(&it["other"], "reference"), base));
    }
}

pub(super) fn is_own(reference: &str, base: Option<&str>) -> bool {
    !reference.contains("://")
        || base.and_then(|base| reference.strip_prefix(base)).is_some_and(|it| it.starts_with('/'))
}
