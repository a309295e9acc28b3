//! A patient's open records as one set of FHIR resources, with ids that are unique and references that lead there.
//!
//! A Patient's id is the person's on the ledger. Any other is that, a dash, a mark of the record's author, and a hash of the resource's own
//! address: so an id says whose records to open, and no author can put a resource in the place of another's.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_sdk::fhir::date::moments;
use carecord_sdk::fhir::read::{Document, Resource};
use serde_json::{Value, json};

use crate::digest;
use crate::resource::{about, items, name, target, text, word};

const ID_CHARS: usize = 32;

/// A record, and what it holds if that is FHIR.
pub(crate) struct Sheet {
    pub(crate) record: Record,
    pub(crate) document: Option<Document>,
    /// When this version came onto the ledger, seconds since 1970.
    pub(crate) stored: i64,
}

/// A resource as it is served.
#[derive(Clone)]
pub(crate) struct Item {
    pub(crate) text: String,
    pub(crate) value: Value,
    /// None for the Patient of a chart that has none.
    pub(crate) sheet: Option<Arc<Sheet>>,
    /// The same for all that one system says.
    pub(crate) source: String,
    /// Whether it was written through a facade, and so can be changed through one.
    pub(crate) is_native: bool,
}

pub(crate) struct Chart {
    pub(crate) patient: Id,
    /// By `Type/id`.
    pub(crate) items: BTreeMap<String, Item>,
    /// What each system says of the person, the newest last; that one is among the items.
    pub(crate) registrations: Vec<Item>,
    /// Earlier versions, the newest first, and what is deleted.
    pub(crate) older: Vec<Item>,
    /// Records that are no FHIR, are too large, or do not open.
    pub(crate) unread: usize,
}

impl Chart {
    pub(crate) fn new(patient: &Id, sheets: &[Arc<Sheet>]) -> Self {
        let mut sheets = Vec::from_iter(sheets);
        sheets.sort_by_key(|it| (it.record.created, &it.record.id));
        let written = || {
            sheets.iter().flat_map(|sheet| {
                sheet.document.iter().flat_map(Document::versions).map(move |it| (*sheet, it))
            })
        };
        let served = BTreeMap::from_iter(written().map(|(sheet, it)| {
            ((&sheet.record.author, address(sheet, &it)), served_as(sheet, &it))
        }));
        let current = sheets.iter().flat_map(|it| it.document.iter().flat_map(Document::resources));
        let current = BTreeSet::from_iter(current.map(|it| it.text.as_ptr()));
        let unread = sheets.iter().filter(|it| it.document.is_none()).count();
        let mut chart = Self {
            patient: patient.clone(),
            items: BTreeMap::new(),
            registrations: Vec::new(),
            older: Vec::new(),
            unread,
        };
        for (sheet, resource) in written() {
            let item = item(sheet, &resource, |address| {
                served.get(&(&sheet.record.author, address)).cloned()
            });
            match (current.contains(&resource.text.as_ptr()), resource.kind) {
                (false, _) => chart.older.push(item),
                (_, "Patient") => chart.registrations.push(item),
                _ => drop(chart.items.insert(name(&item.value), item)),
            }
        }
        chart.registrations.sort_by_key(|it| (!is_replaced(&it.value), it.changed()));
        let person = chart.registrations.last().cloned().unwrap_or_else(|| nameless(patient));
        chart.items.insert(name(&person.value), person);
        chart
    }

    pub(crate) fn of_kind<'a>(&'a self, kind: &str) -> impl Iterator<Item = &'a Item> + use<'a> {
        self.items.range(format!("{kind}/")..format!("{kind}0")).map(|(_, item)| item)
    }

    /// Where a reference leads in this chart.
    pub(crate) fn at(&self, reference: &str) -> Option<&Item> {
        self.items.get(target(reference)?)
    }

    pub(crate) fn reference(&self) -> Value {
        json!({"reference": format!("Patient/{}", self.patient)})
    }
}

impl Item {
    /// One that is made here, and in no record.
    pub(crate) fn made(value: Value) -> Self {
        Self {
            text: value.to_string(),
            value,
            sheet: None,
            source: String::new(),
            is_native: false,
        }
    }

    pub(crate) fn kind(&self) -> &str {
        word(&self.value, "resourceType")
    }

    pub(crate) fn name(&self) -> String {
        name(&self.value)
    }

    pub(crate) fn version(&self) -> String {
        let own = self.value["meta"]["versionId"]
            .as_str()
            .filter(|it| crate::resource::structure::is_id(it));
        own.map_or_else(
            || self.sheet.as_ref().map_or(0, |it| it.record.version).to_string(),
            str::to_owned,
        )
    }

    /// When it was changed last, seconds since 1970; if it does not say, when it came here.
    pub(crate) fn changed(&self) -> i64 {
        let said = self.value["meta"]["lastUpdated"].as_str().and_then(|it| moments(it).ok());
        said.map_or_else(|| self.stored(), |(begin, _)| begin)
    }

    /// When it came here, which may be much later.
    pub(crate) fn stored(&self) -> i64 {
        self.sheet.as_ref().map_or(0, |it| it.stored)
    }

    /// The organisation whose people wrote it.
    pub(crate) fn org(&self) -> &str {
        self.sheet.as_ref().map_or("", |it| it.record.org.as_str())
    }
}

/// Whose resource has this id.
pub(crate) fn patient_of(id: &str) -> Option<Id> {
    Id::new(id.get(..ID_CHARS)?)
}

/// The id of a resource that `author` has written for `patient` under this address.
pub(crate) fn id_of(patient: &Id, author: &Id, address: &str) -> String {
    format!("{}{}", prefix(patient, author), &digest(&[address])[..18])
}

fn prefix(patient: &Id, author: &Id) -> String {
    format!("{patient}-{}", &digest(&[author.as_str()])[..12])
}

fn is_native(Sheet { record, .. }: &Sheet, resource: &Resource<'_>) -> bool {
    let is_marked = resource.id == record.owner.as_str()
        || resource.id.starts_with(&prefix(&record.owner, &record.author));
    is_marked && resource.full_url.is_none() && crate::resource::structure::is_id(resource.id)
}

/// `Type/id`.
fn served_as(sheet: &Sheet, resource: &Resource<'_>) -> String {
    let Record { owner, author, .. } = &sheet.record;
    match resource.kind {
        "Patient" => format!("Patient/{owner}"),
        kind if is_native(sheet, resource) => format!("{kind}/{}", resource.id),
        kind => format!("{kind}/{}", id_of(owner, author, &address(sheet, resource))),
    }
}

/// An id without a server means something only in its own record, unless it is a UUID.
fn address(sheet: &Sheet, resource: &Resource<'_>) -> String {
    match resource.full_url {
        Some(url) => plain(url).to_owned(),
        None if uuid::Uuid::try_parse(resource.id).is_ok_and(|_| resource.id.contains('-')) => {
            format!("urn:uuid:{}", resource.id)
        }
        None if resource.id.is_empty() => {
            format!("{}/{}", sheet.record.id, digest(&[resource.text]))
        }
        None => format!("{}/{}/{}", sheet.record.id, resource.kind, resource.id),
    }
}

fn item(
    sheet: &Arc<Sheet>,
    resource: &Resource<'_>,
    served: impl Fn(String) -> Option<String>,
) -> Item {
    let (own, is_native) =
        (resource.parse::<Value>().unwrap_or_default(), is_native(sheet, resource));
    let server = resource.full_url.and_then(|url| plain(url).strip_suffix(target(url)?));
    let lead = |reference: &str| {
        let (whole, name) =
            (plain(reference).to_owned(), target(reference).filter(|_| !reference.contains("://")));
        let nearby = name.into_iter().flat_map(|name| {
            let id = name.rsplit('/').next().unwrap_or_default();
            [
                format!("{}{name}", server.unwrap_or_default()),
                format!("{}/{name}", sheet.record.id),
                format!("urn:uuid:{id}"),
            ]
        });
        // The ledger says whose a record is, also where its Patient is in none.
        let is_subject = about(&own).contains(&reference)
            && target(reference).is_none_or(|it| it.starts_with("Patient/"))
            && !reference.starts_with('#');
        [whole]
            .into_iter()
            .chain(nearby)
            .find_map(&served)
            .or_else(|| is_subject.then(|| format!("Patient/{}", sheet.record.owner)))
    };
    let id = served_as(sheet, resource).split_off(resource.kind.len() + 1);
    let text = text::with_references(&text::with_fields(resource.text, &[("id", id.into())]), lead);
    let system = server
        .map(str::to_owned)
        .or_else(|| is_native.then(String::new))
        .unwrap_or_else(|| sheet.record.id.to_string());
    let source = format!("{}{system}", sheet.record.author);
    Item {
        value: serde_json::from_str(&text).unwrap_or_default(),
        text,
        sheet: Some(Arc::clone(sheet)),
        source,
        is_native,
    }
}

fn plain(address: &str) -> &str {
    address.split("/_history/").next().unwrap_or(address)
}

fn is_replaced(patient: &Value) -> bool {
    items(&patient["link"]).iter().any(|it| it["type"] == "replaced-by")
}

fn nameless(patient: &Id) -> Item {
    Item::made(json!({"resourceType": "Patient", "id": patient}))
}
