//! A document's header: its patient, its identity, and the documents that it replaces.

use serde_json::{Value, json};

use super::Document;
use super::narrative::{one_line, plain};
use super::reader::Reader;
use super::xml::Element;
use crate::fhir::{self, first};
use crate::person::gender;
use crate::{Identifier, time};

const SOCIAL_SECURITY: &str = "urn:oid:2.16.840.1.113883.4.1";

/// The patient's identifiers, a record number first. An OID without an extension names an authority, and no person.
pub(super) fn identifiers(root: &Element) -> Vec<Identifier> {
    let mut all = Vec::new();
    for id in
        root.at("recordTarget/patientRole").all("id").filter(|id| !id.known("root").is_empty())
    {
        let authority = id.get("root");
        all.extend(match id.get("extension") {
            "" if authority.contains('-') => Identifier::new(
                "urn:ietf:rfc:3986".to_owned(),
                &format!("urn:uuid:{}", authority.to_lowercase()),
            ),
            extension => Identifier::new(fhir::uri(authority), extension),
        });
    }
    all.sort_by_key(|identifier| identifier.system == SOCIAL_SECURITY);
    all
}

/// The Identifier of a document or of a set of versions. Null if there is none.
pub(super) fn identifier(id: &Element) -> Value {
    match (id.known("root"), id.get("extension")) {
        ("", _) => Value::Null,
        (root, "") => {
            json!({"system": "urn:ietf:rfc:3986", "value": fhir::uri(&root.to_lowercase())})
        }
        (root, extension) => json!({"system": fhir::uri(root), "value": extension}),
    }
}

pub(super) fn patient(root: &Element, id: &str) -> Value {
    let role = root.at("recordTarget/patientRole");
    let person = role.at("patient");
    let parts = |parent: &Element, name: &str| Vec::from_iter(parent.all(name).map(plain));
    let name = |name: &Element| json!({"text": one_line(&name.own_text()), "family": fhir::joined(parts(name, "family"), " "), "given": parts(name, "given")});
    let address = |address: &Element| {
        let [city, state, code, country] =
            ["city", "state", "postalCode", "country"].map(|name| plain(address.at(name)));
        json!({"line": parts(address, "streetAddressLine"), "city": city, "state": state, "postalCode": code, "country": country})
    };
    let died = time::date(person.at("sdtc:deceasedTime").known("value"));
    let is_dead = person.at("sdtc:deceasedInd").known("value") == "true";
    fhir::pruned(json!({
        "resourceType": "Patient",
        "id": id,
        "identifier": Value::from_iter(identifiers(root).iter().map(Identifier::json)),
        "name": Value::from_iter(person.all("name").map(name)),
        "gender": gender(person.at("administrativeGenderCode").known("code")),
        "birthDate": time::date(person.at("birthTime").known("value")),
        "deceasedBoolean": (is_dead && died.is_none()).then_some(true),
        "deceasedDateTime": died,
        "address": Value::from_iter(role.all("addr").map(address)),
    }))
}

pub(super) fn version(root: &Element) -> u64 {
    root.at("versionNumber").known("value").parse().unwrap_or(1)
}

/// The organisation that keeps the document.
pub(super) fn custodian(root: &Element) -> String {
    let organisation = root.at("custodian/assignedCustodian/representedCustodianOrganization");
    let id = organisation.at("id");
    first([
        plain(organisation.at("name")),
        fhir::joined([id.get("root"), id.get("extension")], " "),
    ])
}

/// The identifiers of the documents that it names as replaced.
pub(super) fn replaced(root: &Element) -> Vec<Value> {
    let links = root.all("relatedDocument").filter(|link| link.get("typeCode") == "RPLC");
    links
        .flat_map(|link| link.at("parentDocument").all("id"))
        .map(identifier)
        .filter(|id| !id.is_null())
        .collect()
}

pub(super) fn is_withdrawn(root: &Element) -> bool {
    matches!(root.at("sdtc:statusCode").get("code"), "nullified" | "obsolete" | "cancelled")
}

pub(super) fn title(root: &Element) -> String {
    first([&plain(root.at("title")), root.at("code").get("displayName"), "Clinical document"])
}

/// A Composition without its id, its subject and its sections.
pub(super) fn composition(root: &Element, reader: &Reader<'_>) -> Value {
    let set = identifier(root.at("setId"));
    let mut targets = replaced(root);
    targets.extend((version(root) > 1 && !set.is_null()).then(|| set.clone()));
    let mut kind = reader.concept(root.at("code"));
    kind["text"] = title(root).into();
    json!({
        "resourceType": "Composition",
        "identifier": set,
        "status": if is_withdrawn(root) { "entered-in-error" } else { "final" },
        "type": kind,
        "title": title(root),
        "date": reader.time(root.at("effectiveTime")),
        "author": [{"display": first([&custodian(root), "not stated"])}],
        "relatesTo": Value::from_iter(targets.into_iter().map(|target| json!({"code": "replaces", "targetIdentifier": target}))),
    })
}

/// The DocumentReference that holds the original, without its id and its subject.
pub(super) fn original(document: &Document, is_current: bool, reader: &Reader<'_>) -> Value {
    let root = &document.root;
    // The chart takes an attachment for read if it also comes as text.
    let readable = match root.at("component/nonXMLBody/text") {
        body if body.exists() => unstructured(body),
        _ => Some(fhir::plain_text("", super::READ_NOTE)),
    };
    json!({
        "resourceType": "DocumentReference",
        "meta": {"source": super::SOURCE},
        "status": if is_current { "current" } else { "superseded" },
        "type": {"text": format!("Original of: {}", title(root))},
        "date": reader.clock.instant(root.at("effectiveTime").known("value")),
        "content": [{"attachment": fhir::attachment(super::CONTENT_TYPE, "", &document.bytes)}, {"attachment": readable}],
    })
}

/// The letter or the scan that a document without sections wraps.
pub(super) fn unstructured(body: &Element) -> Option<Value> {
    let content = body.own_text();
    if content.trim().is_empty() || !body.get("compression").is_empty() {
        return None;
    }
    let bytes = if body.get("representation") == "B64" {
        fhir::from_base64(&content)?
    } else {
        content.into_bytes()
    };
    Some(fhir::attachment(&first([body.get("mediaType"), "text/plain"]), "", &bytes))
}
