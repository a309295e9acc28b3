//! One resource as it is served: with its id in the chart, and references that lead into the chart.

use std::sync::Arc;

use carecord_sdk::fhir::date::moments;
use carecord_sdk::fhir::read::Resource;
use serde_json::{Value, json};

use super::ids::{is_native, plain, served_as};
use super::owner::{Certainty, Patients};
use super::{Role, Sheet};
use crate::resource::{about, items, name, target, text, word};
use crate::tables::PROVENANCE_LABELS;

/// A resource as it is served.
#[derive(Clone)]
pub(crate) struct Item {
    pub(crate) text: String,
    pub(crate) value: Value,
    /// None for a resource that is made here.
    pub(crate) sheet: Option<Arc<Sheet>>,
    /// Further records that it shows something of.
    pub(crate) also: Vec<Arc<Sheet>>,
    /// The same for all that one system says.
    pub(crate) source: String,
    /// Whether it was written through a facade, and so can be changed through one.
    pub(crate) is_native: bool,
    /// For a Patient, how well its record shows that it is the owner.
    pub(crate) certainty: Certainty,
}

impl Item {
    /// One that is made here, and in no record.
    pub(crate) fn made(value: Value) -> Self {
        Self {
            text: value.to_string(),
            value,
            sheet: None,
            also: Vec::new(),
            source: String::new(),
            is_native: false,
            certainty: Certainty::Owner,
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

    pub(crate) fn is_by_practitioner(&self) -> bool {
        self.sheet.as_ref().is_some_and(|it| it.author.role == Role::Practitioner)
    }

    /// All records that it shows something of.
    pub(crate) fn sheets(&self) -> impl Iterator<Item = &Arc<Sheet>> {
        self.sheet.iter().chain(&self.also)
    }

    /// The same resource with these fields replaced.
    pub(crate) fn with_fields(&self, fields: &[(&str, Value)]) -> Self {
        let text = text::with_fields(&self.text, fields);
        Self { value: serde_json::from_str(&text).unwrap_or_default(), text, ..self.clone() }
    }
}

/// `served` gives the name in the chart of the resource with an address.
pub(super) fn item(
    sheet: &Arc<Sheet>,
    (resource, patients): (&Resource<'_>, &Patients<'_>),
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
                format!("{} {name}", sheet.system().unwrap_or_default()),
            ]
        });
        // The ledger says whose a record is, also where its Patient is in none.
        let is_subject = about(&own).contains(&reference)
            && target(reference).is_none_or(|it| it.starts_with("Patient/"))
            && !reference.starts_with('#')
            && patients.may_be_owner(reference);
        [whole]
            .into_iter()
            .chain(nearby)
            .find_map(&served)
            .or_else(|| is_subject.then(|| format!("Patient/{}", sheet.record.owner)))
    };
    let id = served_as(sheet, resource).split_off(resource.kind.len() + 1);
    let fields = Vec::from_iter([("id", id.into())].into_iter().chain(labelled(sheet, &own)));
    let text = with_links(&text::with_fields(resource.text, &fields), &lead);
    let system = server
        .map(str::to_owned)
        .or_else(|| is_native.then(String::new))
        .unwrap_or_else(|| sheet.system().unwrap_or_else(|| sheet.record.id.as_str()).to_owned());
    let source = format!("{}{system}", sheet.author.id);
    Item {
        value: serde_json::from_str(&text).unwrap_or_default(),
        text,
        sheet: Some(Arc::clone(sheet)),
        also: Vec::new(),
        source,
        is_native,
        certainty: patients.certainty(resource),
    }
}

/// The text with its references leading into the chart. An attachment refers to its Binary by `url`.
fn with_links(text: &str, lead: &dyn Fn(&str) -> Option<String>) -> String {
    let text = text::with_references(text, lead);
    if !text.contains("\"url\":") {
        return text;
    }
    text::with_strings(&text, "url", |url| lead(url).filter(|it| it.starts_with("Binary/")))
}

/// The `meta` of a resource that no practitioner wrote. Its security label lets apps tell it from a hospital's.
fn labelled(sheet: &Sheet, resource: &Value) -> Option<(&'static str, Value)> {
    let (code, display) = match sheet.author.role {
        Role::Practitioner => return None,
        Role::Patient => ("PATAST", "patient asserted"),
        Role::Representative => ("PACQAST", "patient acquaintance asserted"),
    };
    let mut meta = resource["meta"].as_object().cloned().unwrap_or_default();
    let others = items(&resource["meta"]["security"]).iter().filter(|it| it["code"] != code);
    let label = json!({"system": PROVENANCE_LABELS, "code": code, "display": display});
    meta.insert("security".to_owned(), others.cloned().chain([label]).collect());
    Some(("meta", meta.into()))
}
