//! Keeps what an EHR labels as not for the patient out of the records, because patients can read all of theirs.

use std::collections::{BTreeMap, BTreeSet};

use carecord_sdk::fhir::attachment;
use carecord_sdk::fhir::charts::Charted;
use serde::Deserialize;
use serde_json::{Value, json};

use super::Resources;
use crate::ehr::{Cause, Extent, Gap, kind_of, name_of};
use crate::resource::{is_not_for_patient, texts, word};
use crate::sync::placing::is_supporting;

/// The names of the resources that are in a labelled Bundle.
fn in_labelled_bundles(chart: &[Charted<'_>]) -> BTreeSet<String> {
    #[derive(Deserialize)]
    struct Head {
        meta: Value,
    }
    let mut known = BTreeMap::new();
    let mut is_labelled = |text: &str| {
        let head = || serde_json::from_str::<Head>(text);
        *known
            .entry(text.as_ptr())
            .or_insert_with(|| head().is_ok_and(|it| is_not_for_patient(&json!({"meta": it.meta}))))
    };
    let clinical =
        chart.iter().filter(|it| it.resource.kind != "Patient" && !is_supporting(it.resource.kind));
    clinical.filter(|it| is_labelled(it.document.json())).map(|it| name_of(&it.resource)).collect()
}

impl Resources {
    /// Removes what is labelled as not for the patient, with its results, its visit's entries, and what only they refer to.
    pub(in crate::sync) fn withhold(&mut self, chart: &[Charted<'_>]) -> Vec<Gap> {
        let labelled = in_labelled_bundles(chart);
        let is_labelled =
            |name: &String| labelled.contains(name) || is_not_for_patient(&self.all[name].1);
        let mut open =
            Vec::from_iter(self.all.keys().filter(|it| is_labelled(it)).map(String::as_str));
        let visits = BTreeSet::from_iter(open.iter().copied());
        let of_visits = self
            .all
            .iter()
            .filter(|(_, (it, _))| it.visit.as_deref().is_some_and(|it| visits.contains(it)));
        open.extend(of_visits.map(|(name, _)| name.as_str()));
        let mut withheld = BTreeSet::new();
        while let Some(name) = open.pop() {
            if withheld.insert(name) {
                let members = ["result.reference", "hasMember.reference"]
                    .map(|it| texts(&self.all[name].1, it));
                open.extend(members.concat().into_iter().filter_map(|it| self.resolve(it)));
            }
        }
        if withheld.is_empty() {
            return Vec::new();
        }
        let why = "is labelled as not for the patient, so it is not copied";
        let gap = |name: &&str| Gap::new(Extent::unseen(kind_of(name)), Cause::Withheld, name, why);
        let gaps = withheld.iter().map(gap).collect();
        let others = self
            .all
            .keys()
            .map(String::as_str)
            .filter(|it| !is_supporting(it) && !withheld.contains(it));
        let (theirs, needed) = (self.supporting(withheld.iter().copied()), self.supporting(others));
        let gone = BTreeSet::from_iter(
            theirs.difference(&needed).chain(&withheld).map(|it| (*it).to_owned()),
        );
        self.all.retain(|name, _| !gone.contains(name));
        self.by_address.retain(|_, name| !gone.contains(name));
        gaps
    }

    /// The drugs, attachments, people and places that these resources lead to.
    fn supporting<'a>(&'a self, from: impl Iterator<Item = &'a str>) -> BTreeSet<&'a str> {
        let (mut open, mut found) = (Vec::from_iter(from), BTreeSet::new());
        while let Some(name) = open.pop() {
            let attachments =
                attachment::all(&self.all[name].1).into_iter().map(|it| word(it, "url"));
            let next = self.referred_by(name).chain(attachments.filter_map(|it| self.resolve(it)));
            open.extend(next.filter(|it| is_supporting(it) && found.insert(*it)));
        }
        found
    }
}
