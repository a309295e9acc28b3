//! One person's chart, out of a server that may leave things out and put others in.

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use serde_json::Value;

use super::files::Heap;
use super::links::is_patient;
use super::server::{Sent, Server, encoded};
use super::who::{MERGES_MAX, is_own, linked};
use super::{Files, Known, Links, unusable};
use crate::resource::{about, name, references, target, word};

/// References are followed so far to what no search for the patient has listed, as a practitioner or a medication.
const STEPS: usize = 2;
const CHART_BYTES_MAX: usize = 128 << 20;

/// Resources by `Type/id`; of two versions the later page's counts.
#[derive(Default)]
struct Fetched {
    all: BTreeMap<String, Sent>,
    bytes: usize,
}

impl Server {
    /// All that may be this person's. What they had before is gone only if the server says so when asked for it.
    pub(crate) async fn patient(
        &self,
        person: &Id,
        known: &Known,
        links: &Links,
    ) -> Outcome<Files> {
        let mut fetched = self.registrations(person, known, links).await?;
        let patients = fetched.patients();
        let register = super::who::Register::new(&patients, links);
        let family = register.family(person).and_then(Result::ok).unwrap_or_default();
        for id in &family {
            self.chart(id, &mut fetched).await?;
        }
        if !family.is_empty() {
            self.complete(known.names.iter().cloned().collect(), &mut fetched).await?;
            for _ in 0..STEPS {
                let named = self
                    .theirs(&fetched, &family)
                    .into_iter()
                    .flat_map(|it| self.named(&fetched.all[it].value));
                let wanted = named.filter(|it| !is_patient(it)).map(str::to_owned).collect();
                self.complete(wanted, &mut fetched).await?;
            }
        }
        let mut heap = Heap::new(&self.http.base);
        let theirs = self.theirs(&fetched, &family);
        for (name, Sent { text, value }) in &fetched.all {
            match is_patient(name) || theirs.contains(name.as_str()) {
                true => heap.add(text, value, "a resource"),
                false if self.named(value).any(is_patient) => {}
                false => heap.leave(value, "does not say whose it is"),
            }
        }
        let mut files = Files { is_whole: true, says_who_is_gone: true, ..Files::default() };
        heap.onto(&mut files).map(|()| files)
    }

    /// The Patients who are said to be this person or were, and those with whom they are merged.
    async fn registrations(&self, person: &Id, known: &Known, links: &Links) -> Outcome<Fetched> {
        let (mut fetched, mut wanted) = (
            Fetched::default(),
            BTreeSet::from_iter(known.patients.iter().map(|id| format!("Patient/{id}"))),
        );
        for mark in links.marks(person) {
            if is_patient(&mark) {
                wanted.insert(mark);
                continue;
            }
            let mut pages = self.pages(format!("Patient?identifier={}", encoded(&mark)));
            while let Some(entries) = pages.next().await? {
                let found = entries
                    .into_iter()
                    .filter(|it| is_patient(&it.name))
                    .filter_map(|it| it.resource);
                fetched.extend(found.filter(|it| links.people(&it.value).contains(person)))?;
            }
        }
        for _ in 0..MERGES_MAX {
            self.complete(wanted, &mut fetched).await?;
            let merged = fetched.all.values().flat_map(|it| {
                linked(&it.value, "replaced-by").chain(linked(&it.value, "replaces"))
            });
            wanted = merged
                .map(|id| format!("Patient/{id}"))
                .filter(|it| !fetched.all.contains_key(it))
                .collect();
        }
        for id in fetched.patients().keys() {
            fetched.extend(self.replaced_by(id).await?)?;
        }
        Ok(fetched)
    }

    /// Those who were merged into a patient that does not say so itself, if the server can search for them.
    async fn replaced_by(&self, id: &str) -> Outcome<Vec<Sent>> {
        let entries = match self.pages(format!("Patient?link=Patient/{id}")).next().await {
            Err(failure) if !failure.is_of_network() => None,
            page => page?,
        };
        let found = entries
            .into_iter()
            .flatten()
            .filter(|it| is_patient(&it.name))
            .filter_map(|it| it.resource);
        Ok(found.filter(|it| linked(&it.value, "replaced-by").any(|other| other == id)).collect())
    }

    async fn chart(&self, id: &str, fetched: &mut Fetched) -> Outcome<()> {
        let searches = match self.has_everything {
            true => vec![format!("Patient/{id}/$everything?_count=1000")],
            false => {
                self.kinds.iter().map(|kind| format!("{kind}?patient={id}&_count=1000")).collect()
            }
        };
        for search in searches {
            let mut pages = self.pages(search);
            while let Some(entries) = pages.next().await? {
                fetched.extend(
                    entries
                        .into_iter()
                        .filter(|it| !it.name.starts_with("Patient/"))
                        .filter_map(|it| it.resource),
                )?;
            }
        }
        Ok(())
    }

    /// Reads those that are not there yet.
    async fn complete(&self, names: BTreeSet<String>, fetched: &mut Fetched) -> Outcome<()> {
        for name in names {
            if !fetched.all.contains_key(&name) && target(&name) == Some(&name) {
                fetched.extend(self.read(&name).await?)?;
            }
        }
        Ok(())
    }

    /// What is about them, or names them and no other patient, or is of a visit of theirs; and what that refers to and is nobody's.
    fn theirs<'a>(&self, fetched: &'a Fetched, family: &[&str]) -> BTreeSet<&'a str> {
        let is_them =
            |name: &str| name.strip_prefix("Patient/").is_some_and(|id| family.contains(&id));
        let verdict = |it: &Value| {
            let subjects =
                Vec::from_iter(about(it).into_iter().map(|it| self.own(it).is_some_and(is_them)));
            let named = Vec::from_iter(self.named(it).filter(|it| is_patient(it)).map(is_them));
            let is_theirs =
                subjects.contains(&true) || (!named.is_empty() && !named.contains(&false));
            (is_theirs || !named.is_empty() || it.get("subject").is_some()).then_some(is_theirs)
        };
        let (mut theirs, mut unsaid) = (BTreeSet::new(), BTreeMap::new());
        for (name, it) in &fetched.all {
            match verdict(&it.value) {
                Some(is_theirs) => theirs.extend(is_theirs.then_some(name.as_str())),
                None => unsaid
                    .extend([(name.as_str(), self.own(word(&it.value["encounter"], "reference")))]),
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

    /// What a resource refers to at this server, as `Type/id`.
    pub(super) fn named<'a>(&self, resource: &'a Value) -> impl Iterator<Item = &'a str> {
        references(resource).into_iter().filter_map(|it| self.own(it))
    }

    fn own<'a>(&self, reference: &'a str) -> Option<&'a str> {
        target(reference).filter(|_| is_own(reference, Some(&self.http.base)))
    }
}

impl Fetched {
    fn extend(&mut self, more: impl IntoIterator<Item = Sent>) -> Outcome<()> {
        for sent in more {
            self.bytes += sent.text.len();
            let name = if word(&sent.value, "id").is_empty() {
                crate::digest(&[&sent.text])
            } else {
                name(&sent.value)
            };
            self.all.insert(name, sent);
        }
        if self.bytes > CHART_BYTES_MAX {
            Err(unusable(format!("a chart has more than {} MiB", CHART_BYTES_MAX >> 20)))
        } else {
            Ok(())
        }
    }

    fn patients(&self) -> BTreeMap<String, Value> {
        self.all
            .iter()
            .filter_map(|(name, it)| {
                Some((name.strip_prefix("Patient/")?.to_owned(), it.value.clone()))
            })
            .collect()
    }
}
