//! Where an entry comes from, and who wrote it.

use std::collections::BTreeSet;

use carecord_health::ids::Id;
use serde::Serialize;
use serde_json::Value;

use crate::care::names;
use crate::care::text::{Writer, joined};
use crate::chart::{Item, Role};
use crate::resource::{at, texts};
use crate::tables::{PEOPLE, RECORDED};

#[derive(Clone, Serialize)]
pub(in crate::care) struct Source<'a> {
    /// `Type/id` in the FHIR API.
    pub(in crate::care) resource: String,
    pub(in crate::care) record: &'a Id,
    /// The ledger vouches for this and for the role.
    pub(in crate::care) organisation: &'a str,
    pub(in crate::care) role: Role,
    #[serde(skip_serializing_if = "str::is_empty")]
    pub(in crate::care) date: &'a str,
    /// The prescriber, performer or author that the resource names. Only its writer vouches for this.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(in crate::care) by: String,
    /// The `resource` of the report or panel that a result is in.
    #[serde(rename = "partOf", skip_serializing_if = "String::is_empty")]
    pub(in crate::care) part_of: String,
    #[serde(skip)]
    pub(in crate::care) item: &'a Item,
    /// Whether the entry is made from a resource inside `item`.
    #[serde(skip)]
    pub(in crate::care) is_contained: bool,
}

impl<'a> Source<'a> {
    /// None for a resource that is in no record.
    pub(in crate::care) fn of(
        writer: &Writer<'_>,
        item: &'a Item,
        resource: &'a Value,
    ) -> Option<Self> {
        let sheet = item.sheet.as_ref()?;
        let named = |path: &&str| {
            joined(at(resource, path).into_iter().map(|it| names::of_target(writer, it)), ", ")
        };
        Some(Self {
            resource: item.name(),
            record: &sheet.record.id,
            organisation: &sheet.author.org,
            role: sheet.author.role,
            date: RECORDED
                .iter()
                .find_map(|it| texts(resource, it).first().copied())
                .unwrap_or_default(),
            by: PEOPLE.iter().map(named).find(|it| !it.is_empty()).unwrap_or_default(),
            part_of: String::new(),
            is_contained: !std::ptr::eq(resource, &item.value),
            item,
        })
    }

    /// `at HospitalAMSP and according to the patient`.
    pub(in crate::care) fn whence(sources: &[Self]) -> String {
        Self::listed(sources, " and ", |role, who| match role {
            Role::Practitioner => format!("at {who}"),
            _ => format!("according to {who}"),
        })
    }

    /// Each hospital and each lay author once.
    pub(in crate::care) fn listed(
        sources: &[Self],
        between: &str,
        phrase: impl Fn(Role, &str) -> String,
    ) -> String {
        let distinct = BTreeSet::from_iter(
            sources.iter().map(|it| (it.role, it.role.called(it.organisation))),
        );
        joined(distinct.into_iter().map(|(role, who)| phrase(role, who)), between)
    }
}
