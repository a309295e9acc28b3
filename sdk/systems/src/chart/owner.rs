//! Which of a record's Patients are its owner. A document can also describe a mother, a donor or a twin.

use std::collections::BTreeSet;

use carecord_sdk::fhir::charts::{have_common_number, have_different_numbers};
use carecord_sdk::fhir::read::{Document, Resource};
use serde_json::Value;

use super::Sheet;
use super::ids::plain;
use crate::resource::{about, texts};
use crate::tables::PATIENTS_MAX;

/// How well a record shows that one of its Patients is the owner.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Certainty {
    /// One of several people, without entries.
    Mentioned,
    /// One of several people, with entries.
    Subject,
    Owner,
}

type Patient<'a> = (Resource<'a>, Value);

/// The Patients of one record.
pub(super) struct Patients<'a> {
    pub(super) own: Vec<Patient<'a>>,
    others: Vec<Patient<'a>>,
    /// Whom the entries refer to, if the record describes several people and none is known to be the owner.
    undecided: Option<BTreeSet<String>>,
}

impl<'a> Patients<'a> {
    /// All count as the owner until [`Self::separate`] is called.
    pub(super) fn of(sheet: &'a Sheet) -> Self {
        let own = parsed(sheet, "Patient").collect();
        Self { own, others: Vec::new(), undecided: None }
    }

    /// Sets apart those who are certainly somebody else. The owner is the subject of the record's document, or
    /// else has a number of one of the `known` registrations. If neither holds, the chart raises an alert instead.
    pub(super) fn separate(&mut self, sheet: &Sheet, known: &[Value]) {
        if !(2..=PATIENTS_MAX).contains(&self.own.len()) {
            return;
        }
        let documents = Vec::from_iter(parsed(sheet, "Composition").map(|(_, it)| it));
        let subjects =
            Vec::from_iter(documents.iter().flat_map(|it| texts(it, "subject.reference")));
        let is_owner = |(resource, value): &&Patient<'a>| match subjects.is_empty() {
            true => known.iter().any(|it| is_same_person(it, value)),
            false => subjects.iter().any(|it| leads_to(it, resource)),
        };
        let owners = Vec::from_iter(self.own.iter().filter(is_owner).cloned());
        if !owners.is_empty() {
            (self.own, self.others) = (std::mem::take(&mut self.own).into_iter())
                .partition(|one| owners.iter().any(|it| belong_together(it, one)));
        } else if !self.own.iter().any(|one| self.own.iter().all(|it| belong_together(it, one))) {
            self.undecided = Some(subjects_of_entries(sheet));
        }
    }

    pub(super) fn certainty(&self, resource: &Resource<'_>) -> Certainty {
        match self.undecided.as_ref().filter(|_| resource.kind == "Patient") {
            None => Certainty::Owner,
            Some(subjects) if subjects.iter().any(|it| leads_to(it, resource)) => {
                Certainty::Subject
            }
            Some(_) => Certainty::Mentioned,
        }
    }

    pub(super) fn is_other(&self, resource: &Resource<'_>) -> bool {
        resource.kind == "Patient" && self.others.iter().any(|(it, _)| it.text == resource.text)
    }

    /// Whether a subject that leads to no resource can be the owner.
    pub(super) fn may_be_owner(&self, subject: &str) -> bool {
        self.own.is_empty() || self.own.iter().any(|(it, _)| leads_to(subject, it))
    }
}

fn parsed<'a>(sheet: &'a Sheet, kind: &'a str) -> impl Iterator<Item = (Resource<'a>, Value)> {
    let all = sheet.document.iter().flat_map(Document::resources);
    all.filter(move |it| it.kind == kind).map(|it| (it, it.parse().unwrap_or_default()))
}

fn subjects_of_entries(sheet: &Sheet) -> BTreeSet<String> {
    let mut references = BTreeSet::new();
    for entry in sheet.document.iter().flat_map(Document::resources) {
        let value: Value = entry.parse().unwrap_or_default();
        references.extend(about(&value).into_iter().map(str::to_owned));
    }
    references
}

fn belong_together(one: &Patient<'_>, other: &Patient<'_>) -> bool {
    let links = |(_, from): &Patient<'_>, (to, _): &Patient<'_>| {
        texts(from, "link.other.reference").iter().any(|it| leads_to(it, to))
    };
    one.0.text == other.0.text
        || is_same_person(&one.1, &other.1)
        || links(one, other)
        || links(other, one)
}

fn is_same_person(one: &Value, other: &Value) -> bool {
    have_common_number(one, other) && !have_different_numbers(one, other)
}

/// Documents mix the spellings of an address, so the id decides. A Patient without one answers to any.
fn leads_to(reference: &str, patient: &Resource<'_>) -> bool {
    patient.full_url == Some(reference)
        || (patient.id.is_empty() && patient.full_url.is_none())
        || plain(reference).rsplit(['/', ':']).next() == Some(patient.id)
}
