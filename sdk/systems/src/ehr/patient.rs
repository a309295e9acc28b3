//! One person's chart, out of a server that may leave things out and put others in.

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use serde_json::Value;

use super::files::Heap;
use super::gap::{Cause, Extent, Gap, kind_of};
use super::links::is_patient;
use super::searches::{Fetched, KINDS};
use super::server::{Lookup, Sent, Server, encoded};
use super::who::{MERGES_MAX, Register, linked, related};
use super::{Files, Known, Links};
use crate::resource::{about, word};

/// References are followed so far to what no search for the patient has listed, as a practitioner or a medication.
const STEPS_MAX: usize = 5;

impl Server {
    /// All that may be this person's, and what could not be read. What they had before is gone only if the server says so.
    pub(crate) async fn patient(
        &self,
        person: &Id,
        known: &Known,
        links: &Links,
    ) -> Outcome<Files> {
        let mut fetched = Box::pin(self.registrations(person, known, links)).await?;
        let patients = patients(&fetched);
        let register = Register::new(&patients, links);
        let family = register.family(person).and_then(Result::ok).unwrap_or_default();
        for id in &family {
            Box::pin(self.chart(id, known, &mut fetched)).await?;
        }
        if let Some(id) = family.first() {
            Box::pin(self.complete(known, &family, &mut fetched)).await?;
            if fetched.doubts_token {
                self.read(&format!("Patient/{id}")).await.map_err(|it| it.failure)?;
            }
        }
        let mut heap = Heap::new(&self.http.base);
        let theirs = self.theirs(&fetched, &family);
        let mut unassigned = Vec::new();
        for (name, Sent { text, value }) in &fetched.all {
            let kind = word(value, "resourceType");
            if is_patient(name) || theirs.contains(name.as_str()) {
                heap.add(&self.addresses.with_public_references(text), value, "a resource");
            } else if KINDS.contains(&kind) && !self.named(value).any(is_patient) {
                heap.leave(value, "does not say whose it is");
                unassigned.extend(Gap::unassigned(kind, name));
            }
        }
        let Fetched { mut gaps, searches, .. } = fetched;
        gaps.append(&mut unassigned);
        let mut files = Files { says_who_is_gone: true, gaps, searches, ..Files::default() };
        heap.onto(&mut files).map(|()| files)
    }

    /// The Patients who are said to be this person or were, and those with whom they are merged or linked.
    async fn registrations(&self, person: &Id, known: &Known, links: &Links) -> Outcome<Fetched> {
        let mut fetched = Fetched::default();
        let mut wanted = BTreeSet::from_iter(known.patients.iter().map(|id| named(id)));
        for mark in links.marks(person) {
            if is_patient(&mark) {
                wanted.insert(mark);
                continue;
            }
            let mut pages = self.pages(format!("Patient?identifier={}", encoded(&mark)));
            while let Some(entries) = pages.next().await.map_err(|it| it.failure)? {
                let found = entries.into_iter().filter(|it| is_patient(&it.name));
                let found = found.filter_map(|it| it.resource);
                fetched.extend(found.filter(|it| links.people(&it.value).contains(person)))?;
            }
            if let Some(error) = pages.remarks.into_iter().find(|it| it.cause() != Cause::Withheld)
            {
                return Err(error.failure);
            }
        }
        let (mut asked, mut optional) = (BTreeSet::new(), BTreeSet::new());
        for _ in 0..MERGES_MAX {
            for name in wanted.union(&optional).filter(|it| asked.insert((*it).clone())) {
                self.registration(name, wanted.contains(name), &mut fetched).await?;
            }
            let patients = || fetched.all.values().map(|it| &it.value);
            wanted = patients().flat_map(|it| linked(it, "replaced-by")).map(named).collect();
            optional = patients().flat_map(related).map(named).collect();
        }
        for id in patients(&fetched).keys() {
            fetched.extend(self.replaced_by(id).await?)?;
        }
        Ok(fetched)
    }

    /// Reads a Patient. Without one that `is_needed`, it is not known whose chart this is.
    async fn registration(&self, name: &str, is_needed: bool, to: &mut Fetched) -> Outcome<()> {
        if to.all.contains_key(name) {
            return Ok(());
        }
        match self.read(name).await {
            Ok(Lookup::Found(sent)) => to.extend([sent])?,
            Ok(Lookup::Deleted) => {}
            Ok(Lookup::NotFound) => to.gaps.push(Gap::vanished(name)),
            Err(trouble) if is_needed || trouble.cause() == Cause::Failed => {
                return Err(trouble.failure);
            }
            Err(trouble) => to
                .gaps
                .push(Gap { cause: Cause::Linked, ..trouble.gap(Extent::Unseen(None), name) }),
        }
        Ok(())
    }

    /// Those who were merged into a patient that does not say so itself, if the server can search for them.
    async fn replaced_by(&self, id: &str) -> Outcome<Vec<Sent>> {
        let search = format!("Patient?link={}", encoded(&named(id)));
        let entries = match self.pages(search).next().await {
            Err(trouble) if !trouble.failure.is_of_network() => None,
            page => page.map_err(|it| it.failure)?,
        };
        let found = entries
            .into_iter()
            .flatten()
            .filter(|it| is_patient(&it.name))
            .filter_map(|it| it.resource);
        Ok(found.filter(|it| linked(&it.value, "replaced-by").any(|other| other == id)).collect())
    }

    /// Reads by id what the person had before and no search has listed, and then what their resources refer to.
    async fn complete(&self, known: &Known, family: &[&str], to: &mut Fetched) -> Outcome<()> {
        let is_unsettled = |name: &&String| !to.gaps.iter().any(|gap| gap.covers(name));
        let mut wanted = BTreeSet::from_iter(known.names.iter().filter(is_unsettled).cloned());
        let mut asked = BTreeSet::new();
        for step in 0..=STEPS_MAX {
            wanted.retain(|it| {
                !is_patient(it) && !to.all.contains_key(it) && asked.insert(it.clone())
            });
            if wanted.is_empty() && step > 0 {
                break;
            }
            let found = self.read_missing(&wanted, &mut to.gaps).await?;
            to.extend(found)?;
            let theirs = self.theirs(to, family).into_iter();
            wanted =
                theirs.flat_map(|it| self.named(&to.all[it].value)).map(str::to_owned).collect();
        }
        judge_absences(known, to);
        Ok(())
    }

    /// What is about them, or names them and no other patient, or is of a visit of theirs; and what that refers to and is nobody's.
    fn theirs<'a>(&self, fetched: &'a Fetched, family: &[&str]) -> BTreeSet<&'a str> {
        let is_them =
            |name: &str| name.strip_prefix("Patient/").is_some_and(|id| family.contains(&id));
        let own = |reference| self.addresses.own(reference);
        let verdict = |name: &str, it: &'a Value| {
            if is_patient(name) {
                return Some(is_them(name));
            }
            let is_subject = about(it).into_iter().any(|it| own(it).is_some_and(is_them));
            let named = Vec::from_iter(self.named(it).filter(|it| is_patient(it)).map(is_them));
            let is_theirs = is_subject || (!named.is_empty() && !named.contains(&false));
            (is_theirs || !named.is_empty() || it.get("subject").is_some()).then_some(is_theirs)
        };
        let (mut theirs, mut unsaid) = (BTreeSet::new(), BTreeMap::new());
        for (name, it) in &fetched.all {
            match verdict(name, &it.value) {
                Some(is_theirs) => theirs.extend(is_theirs.then_some(name.as_str())),
                None => {
                    unsaid.insert(name.as_str(), own(word(&it.value["encounter"], "reference")));
                }
            }
        }
        let of_visits = Vec::from_iter(
            unsaid
                .iter()
                .filter(|(_, visit)| visit.is_some_and(|it| theirs.contains(it)))
                .map(|(name, _)| *name),
        );
        theirs.extend(of_visits);
        let mut open = Vec::from_iter(theirs.iter().copied());
        while let Some(name) = open.pop() {
            let more =
                self.named(&fetched.all[name].value).filter(|it| unsaid.get(it) == Some(&None));
            open.extend(more.filter(|it| theirs.insert(it)));
        }
        theirs
    }
}

/// A 404 is no deletion if the search that would list the resource was denied: servers hide what a client may not see.
fn judge_absences(known: &Known, fetched: &mut Fetched) {
    let Fetched { gaps, denied, .. } = fetched;
    for gap in gaps.iter_mut().filter(|it| it.cause == Cause::Vanished) {
        let Extent::Resource(name) = &gap.extent else { continue };
        let denial = denied.iter().find(|((kind, narrower), _)| {
            let was_its_search = known.searches.get(name).is_none_or(|it| it == narrower);
            kind.is_empty() || (kind == kind_of(name) && (narrower.is_empty() || was_its_search))
        });
        if let Some((_, trouble)) = denial.filter(|_| known.names.contains(name)) {
            *gap = trouble.gap(gap.extent.clone(), kind_of(name));
        }
    }
}

fn named(id: &str) -> String {
    format!("Patient/{id}")
}

/// By their ids.
fn patients(fetched: &Fetched) -> BTreeMap<String, Value> {
    let patient = |(name, it): (&String, &Sent)| {
        Some((name.strip_prefix("Patient/")?.to_owned(), it.value.clone()))
    };
    fetched.all.iter().filter_map(patient).collect()
}
