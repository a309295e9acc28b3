//! One person's chart, out of a server that may leave things out and put others in.

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use serde_json::Value;

use super::files::Heap;
use super::links::is_patient;
use super::server::{Sent, Server, encoded};
use super::who::{MERGES_MAX, linked};
use super::{Files, Known, Links, unusable};
use crate::resource::{about, name, references, target, word};

/// What charts refer to and no search for a patient finds.
const COMMON: [&str; 5] =
    ["Medication/", "Practitioner/", "PractitionerRole/", "Organization/", "Location/"];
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
            let named = fetched
                .all
                .values()
                .flat_map(|it| references(&it.value))
                .filter(|it| self.is_own(it))
                .filter_map(target);
            let common = named
                .filter(|it| COMMON.iter().any(|kind| it.starts_with(kind)))
                .map(str::to_owned)
                .collect();
            self.complete(common, &mut fetched).await?;
        }
        let mut heap = Heap::new(&self.http.base);
        for Sent { text, value } in
            fetched.all.values().filter(|it| !is_of_others(&it.value, &patients, &family))
        {
            heap.add(text, value, "a resource");
        }
        heap.into_file().map(|(file, left_out)| Files {
            files: vec![file],
            left_out,
            is_whole: true,
            says_who_is_gone: true,
        })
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

    fn is_own(&self, reference: &str) -> bool {
        !reference.contains("://") || reference.starts_with(&self.http.base)
    }
}

/// A Patient who has nothing to do with them, or what names other patients and is about nobody, as a ward's list is.
fn is_of_others(resource: &Value, patients: &BTreeMap<String, Value>, family: &[&str]) -> bool {
    if word(resource, "resourceType") == "Patient" {
        return !patients.contains_key(word(resource, "id"));
    }
    let mut named =
        references(resource).into_iter().filter_map(|it| target(it)?.strip_prefix("Patient/"));
    about(resource).is_empty() && named.any(|id| !family.contains(&id))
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
