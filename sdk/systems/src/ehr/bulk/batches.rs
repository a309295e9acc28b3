//! Splits an export or a directory into batches that fit into memory.
//!
//! Resources that refer to each other stay together, so each batch is sorted into the same charts as the whole export would be.
//! A resource that names no patient, and that several patients' resources refer to, is in no chart, and keeps nothing together.

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use carecord_sdk::fhir::charts::COMMON;

use super::export::{Export, Stored};
use super::keys::{Key, key_of, key_of_number};
use crate::ehr::links::is_patient;
use crate::ehr::spool::Slot;
use crate::ehr::{Files, Links, Wanted, kind_of, unusable};
use crate::resource::items;

pub(in crate::ehr) const BATCH_BYTES: usize = 16 << 20;
/// Resources that refer to each other are held in memory together.
const CONNECTED_BYTES_MAX: usize = 1 << 30;

/// Disjoint sets of keys. Each key leads to another of its set, and the root to itself.
struct Sets(BTreeMap<Key, Key>);

/// What each resource refers to.
type References = BTreeMap<Key, Vec<Key>>;

#[derive(Default)]
struct Batch<'a> {
    people: Vec<&'a Id>,
    resources: Vec<&'a Stored>,
    bytes: usize,
}

impl Export {
    /// Each wanted person is in exactly one batch. A batch is read when its turn comes.
    pub(in crate::ehr) fn batches<'a>(
        &'a self,
        wanted: &Wanted<'a>,
        links: &Links,
        batch_bytes: usize,
    ) -> Outcome<impl Iterator<Item = Outcome<(Vec<&'a Id>, Files)>> + use<'a>> {
        let mut sets = self.connected(wanted, links)?;
        let (mut groups, mut common) =
            (BTreeMap::<Key, Batch<'a>>::new(), BTreeMap::<Key, Vec<&Stored>>::new());
        for (name, versions) in &self.resources {
            match is_common(name) {
                true => common.entry(key_of(name)).or_default().extend(versions),
                false => {
                    groups.entry(sets.root(key_of(name))).or_default().resources.extend(versions)
                }
            }
        }
        for person in wanted.keys() {
            groups.entry(sets.root(key_of_person(person))).or_default().people.push(person);
        }
        // Changes lack their Patients, and pages are judged together.
        let is_one = self.findings.is_incremental || self.files.iter().any(|file| file.is_page);
        let batch_bytes = if is_one { usize::MAX } else { batch_bytes };
        // Nothing makes a directory's groups smaller, so they have no limit but the machine's.
        let bytes_max = if self.files.is_empty() { CONNECTED_BYTES_MAX } else { usize::MAX };
        let mut batches = packed(groups.into_values(), batch_bytes, bytes_max)?;
        if let ([only], false) = (batches.as_mut_slice(), self.files.is_empty()) {
            only.resources.extend(common.values().flatten());
        }
        let load = move |batch: Batch<'a>| {
            Ok((batch.people, self.load(&with_common(batch.resources, &common))?))
        };
        Ok(batches.into_iter().map(load))
    }

    fn connected(&self, wanted: &Wanted<'_>, links: &Links) -> Outcome<Sets> {
        let own = || self.resources.iter().filter(|(name, _)| !is_common(name));
        let each = || own().flat_map(|(name, versions)| versions.iter().map(move |it| (name, it)));
        let mut sets = Sets(own().map(|(name, _)| key_of(name)).map(|it| (it, it)).collect());
        let referred = BTreeSet::from_iter(each().flat_map(|(_, it)| &it.refers_to));
        let mut patients = Vec::new();
        for (name, stored) in each().filter(|(name, _)| is_patient(name)) {
            patients.push(key_of(name));
            let (_, patient) = self.read(stored.slot)?;
            let numbers = items(&patient["identifier"]).iter().filter_map(key_of_number);
            let linked =
                items(&patient["link"]).iter().filter_map(|it| it["other"]["reference"].as_str());
            let people = links.people(&patient);
            let others = people.iter().map(key_of_person).chain(linked.map(key_of));
            for key in numbers.filter(|it| referred.contains(it)).chain(others) {
                sets.join(key, key_of(name));
                patients.push(key);
            }
        }
        let mut references = References::new();
        for (name, stored) in each() {
            references.entry(key_of(name)).or_default().extend(&stored.refers_to);
        }
        let personal = leading_to(patients, &references);
        for (key, targets) in references.iter().filter(|(key, _)| personal.contains(key)) {
            sets.join_present(*key, targets.iter().copied().filter(|to| personal.contains(to)));
        }
        sets.join_unshared(&personal, &references);
        for (person, known) in wanted.iter().filter_map(|(person, known)| Some((person, (*known)?)))
        {
            let patients = known.patients.iter().map(|id| key_of(&format!("Patient/{id}")));
            sets.join_present(
                key_of_person(person),
                known.names.iter().map(|it| key_of(it)).chain(patients),
            );
        }
        Ok(sets)
    }
}

impl Sets {
    fn root(&mut self, mut key: Key) -> Key {
        loop {
            let parent = *self.0.entry(key).or_insert(key);
            if parent == key {
                return key;
            }
            let grandparent = self.0[&parent];
            self.0.insert(key, grandparent);
            key = grandparent;
        }
    }

    fn join(&mut self, one: Key, other: Key) {
        let (one, other) = (self.root(one), self.root(other));
        self.0.insert(one, other);
    }

    /// A common or absent resource does not connect those that refer to it.
    fn join_present(&mut self, one: Key, others: impl Iterator<Item = Key>) {
        for other in others {
            if self.0.contains_key(&other) {
                self.join(one, other);
            }
        }
    }

    /// Adds each resource that is not `personal` to the set that leads to it, if only one does.
    fn join_unshared(&mut self, personal: &BTreeSet<Key>, references: &References) {
        let targets = |key: &Key| {
            let all = references.get(key).into_iter().flatten().copied();
            all.filter(|to| references.contains_key(to) && !personal.contains(to))
        };
        // No set stands for several of them.
        let mut open = Vec::<(Key, Option<Key>)>::new();
        for key in personal {
            let set = Some(self.root(*key));
            open.extend(targets(key).map(|target| (target, set)));
        }
        let mut users = BTreeMap::<Key, Option<Key>>::new();
        while let Some((key, set)) = open.pop() {
            let set = match users.get(&key) {
                None => set,
                Some(known) if known.is_some() && *known != set => None,
                Some(_) => continue,
            };
            users.insert(key, set);
            open.extend(targets(&key).map(|target| (target, set)));
        }
        for (key, set) in users {
            if let Some(set) = set {
                self.join(key, set);
            }
        }
    }
}

/// These keys, and every resource from which references lead to one of them.
fn leading_to(mut open: Vec<Key>, references: &References) -> BTreeSet<Key> {
    let mut referrers = References::new();
    for (key, targets) in references {
        for target in targets {
            referrers.entry(*target).or_default().push(*key);
        }
    }
    let mut found = BTreeSet::new();
    while let Some(key) = open.pop() {
        if found.insert(key) {
            open.extend(referrers.remove(&key).unwrap_or_default());
        }
    }
    found
}

fn packed<'a>(
    groups: impl Iterator<Item = Batch<'a>>,
    batch_bytes: usize,
    bytes_max: usize,
) -> Outcome<Vec<Batch<'a>>> {
    let mut batches = Vec::<Batch<'a>>::new();
    for group in groups {
        let bytes: usize = group.resources.iter().map(|it| it.slot.size).sum();
        if bytes > bytes_max {
            let cause = format!(
                "more than {} MiB of the export's resources refer to each other",
                bytes_max >> 20
            );
            return Err(unusable(cause).hint("export a smaller --group, or omit --via"));
        }
        match batches.last_mut().filter(|it| it.bytes + bytes <= batch_bytes) {
            Some(batch) => {
                batch.people.extend(group.people);
                batch.resources.extend(group.resources);
                batch.bytes += bytes;
            }
            None => batches.push(Batch { bytes, ..group }),
        }
    }
    Ok(batches)
}

/// These resources and the common ones that they lead to, by their slots.
fn with_common<'a>(
    mut open: Vec<&'a Stored>,
    common: &BTreeMap<Key, Vec<&'a Stored>>,
) -> BTreeMap<Slot, &'a Stored> {
    let mut chosen = BTreeMap::new();
    let mut followed = BTreeSet::new();
    while let Some(stored) = open.pop() {
        chosen.insert(stored.slot, stored);
        for key in &stored.refers_to {
            open.extend(common.get(key).filter(|_| followed.insert(*key)).into_iter().flatten());
        }
    }
    chosen
}

fn is_common(name: &str) -> bool {
    COMMON.contains(&kind_of(name))
}

fn key_of_person(person: &Id) -> Key {
    key_of(person.as_str())
}
