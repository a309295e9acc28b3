//! What a reader must see first: doubt about identity, warnings against orders, critical results and explicit stops.

use std::collections::BTreeSet;

use serde::{Serialize, Serializer};
use serde_json::json;

use crate::chart::{Chart, Item, id_of};

const ACT_CODES: &str = "http://terminology.hl7.org/CodeSystem/v3-ActCode";

/// In the order in which alerts are listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Kind {
    Death,
    Identity,
    Allergy,
    Prohibition,
    CriticalResult,
    Conflict,
    RepeatedTest,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Severity {
    High,
    Moderate,
}

#[derive(Serialize)]
pub(super) struct Alert<'a> {
    pub(super) kind: Kind,
    pub(super) severity: Severity,
    pub(super) text: String,
    #[serde(rename = "resources", serialize_with = "names")]
    pub(super) implicated: Vec<&'a Item>,
}

impl<'a> Alert<'a> {
    pub(super) fn new(
        kind: Kind,
        severity: Severity,
        text: String,
        implicated: impl IntoIterator<Item = &'a Item>,
    ) -> Self {
        Self { kind, severity, text, implicated: implicated.into_iter().collect() }
    }

    /// The same, with an order that is in no record as the first thing that it implicates.
    pub(super) fn about(mut self, order: &'a Item) -> Self {
        self.implicated.insert(0, order);
        self
    }

    /// As a DetectedIssue.
    pub(super) fn issue(&self, chart: &Chart) -> Item {
        let code = match self.kind {
            Kind::Allergy => "ALGY",
            Kind::Prohibition => "DRG",
            Kind::CriticalResult => "LAB",
            Kind::RepeatedTest => "DUPTHPY",
            Kind::Death | Kind::Identity | Kind::Conflict => "VALIDAT",
        };
        let names = distinct(&self.implicated);
        let made = Item::made(json!({
            "resourceType": "DetectedIssue",
            "id": id_of(&chart.patient, &chart.patient, &format!("{code} {} {}", names.join(" "), self.text)),
            "status": "preliminary",
            "code": {"coding": [{"system": ACT_CODES, "code": code}]},
            "severity": self.severity,
            "patient": chart.reference(),
            "implicated": Vec::from_iter(names.iter().map(|name| json!({"reference": name}))),
            "detail": self.text,
        }));
        Item { also: self.implicated.iter().flat_map(|it| it.sheets()).cloned().collect(), ..made }
    }
}

fn distinct(items: &[&Item]) -> Vec<String> {
    let mut seen = BTreeSet::new();
    items.iter().map(|it| it.name()).filter(|it| seen.insert(it.clone())).collect()
}

pub(super) fn names<S: Serializer>(items: &[&Item], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(distinct(items))
}
