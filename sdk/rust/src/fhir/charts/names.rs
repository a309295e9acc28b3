//! Which references of a resource say whose it is, and which only what it has to do with.

use serde_json::Value;

/// Fields in which FHIR R4 has the patient whom a resource is about.
const ABOUT: [&str; 6] = ["subject", "patient", "beneficiary", "for", "individual", "candidate"];
/// Fields with something that is itself a patient's, for resources that name none.
const THROUGH: [&str; 5] = ["encounter", "context", "target", "focus", "actor"];

/// What stands between the type and the identifier in a conditional reference.
pub(super) const BY_NUMBER: &str = "?identifier=";

/// The references of a resource.
#[derive(Default)]
pub(super) struct Names {
    /// Whom it is about.
    pub(super) about: Vec<String>,
    /// Through what it is a patient's.
    pub(super) through: Vec<String>,
    /// During what it came about.
    pub(super) encounter: Option<String>,
    /// All.
    pub(super) all: Vec<String>,
    /// Under which numbers it is known itself.
    pub(super) numbers: Vec<String>,
}

// === impl Names ===

impl Names {
    pub(super) fn of(resource: &Value) -> Self {
        let through = THROUGH.iter().flat_map(|field| direct(&resource[*field]));
        let mut all = Vec::new();
        references(resource, &mut all);
        Self {
            about: ABOUT.iter().flat_map(|field| whom(&resource[*field])).collect(),
            through: through.chain(comers(resource)).collect(),
            encounter: encounter(resource),
            all,
            numbers: items(&resource["identifier"]).iter().filter_map(number).collect(),
        }
    }

    /// The server in the reference to its Patient. Empty if that reference is relative.
    pub(super) fn server(&self) -> Option<&str> {
        self.about.iter().find_map(|it| Some(it.rsplit_once("Patient/")?.0))
    }
}

/// Who comes to an appointment: patients, and others who are nobody's.
fn comers(resource: &Value) -> Vec<String> {
    let comers = resource["participant"].as_array().into_iter().flatten();
    comers.flat_map(|one| direct(&one["actor"])).collect()
}

fn encounter(resource: &Value) -> Option<String> {
    let items = resource["item"].as_array().into_iter().flatten().map(|item| &item["encounter"]);
    let context = &resource["context"];
    [&resource["encounter"], context, &context["encounter"]]
        .into_iter()
        .chain(items)
        .find_map(|field| direct(field).into_iter().next())
}

/// Whom a field names: by reference, or by a number as a conditional reference does; by neither it leads nowhere.
fn whom(field: &Value) -> Vec<String> {
    let named = items(field).iter().filter(|one| one.is_object());
    let by_number = |one: &Value| {
        let number = number(&one["identifier"]).unwrap_or_default();
        format!("Patient{BY_NUMBER}{number}")
    };
    let name =
        |one: &Value| one["reference"].as_str().map_or_else(|| by_number(one), str::to_owned);
    named.map(name).collect()
}

/// An identifier as a search for it has it.
fn number(identifier: &Value) -> Option<String> {
    let system = identifier["system"].as_str().unwrap_or_default();
    Some(format!("{system}|{}", identifier["value"].as_str()?))
}

/// The references that a field has itself, one or a list.
fn direct(field: &Value) -> Vec<String> {
    let named = items(field).iter().filter_map(|one| one["reference"].as_str());
    named.map(str::to_owned).collect()
}

pub(super) fn items(field: &Value) -> &[Value] {
    field.as_array().map_or_else(|| std::slice::from_ref(field), Vec::as_slice)
}

fn references(value: &Value, found: &mut Vec<String>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| references(item, found)),
        Value::Object(fields) => {
            found.extend(fields.get("reference").and_then(Value::as_str).map(str::to_owned));
            fields.values().for_each(|field| references(field, found));
        }
        _ => {}
    }
}
