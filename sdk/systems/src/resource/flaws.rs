//! Resources that break FHIR's rules are kept, and marked with a tag that says how.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde_json::value::RawValue;
use serde_json::{Value, json};

use super::{items, text};

/// The system of the tag that marks a flawed resource.
const SYSTEM: &str = "urn:carecord:flaw";

/// The resource, changed only if its `id` or `meta` has a form that would make a whole file or record unreadable.
pub(crate) fn readable(resource: &str) -> Cow<'_, str> {
    let fields: BTreeMap<String, &RawValue> = serde_json::from_str(resource).unwrap_or_default();
    let field = |name: &str| -> Value {
        fields.get(name).and_then(|it| serde_json::from_str(it.get()).ok()).unwrap_or_default()
    };
    let is_text = |it: &Value| it.is_string() || it.is_null();
    let (id, meta) = (field("id"), field("meta"));
    if is_text(&id) && (meta.is_object() || meta.is_null()) && is_text(&meta["versionId"]) {
        return Cow::Borrowed(resource);
    }
    let as_text = |it: &Value| it.as_str().map_or_else(|| it.to_string(), str::to_owned).into();
    let mut meta = items(&meta).iter().find(|it| it.is_object()).cloned().unwrap_or_default();
    if !is_text(&meta["versionId"]) {
        meta["versionId"] = as_text(&meta["versionId"]);
    }
    let meta = tagged(meta, "wrong-type", "Its id or its metadata had the wrong JSON type.");
    let id = (!id.is_null()).then(|| ("id", as_text(&id)));
    Cow::Owned(text::with_fields(resource, &Vec::from_iter(id.into_iter().chain([("meta", meta)]))))
}

fn tagged(meta: Value, code: &str, display: &str) -> Value {
    let mut meta = if meta.is_object() { meta } else { json!({}) };
    let tag = json!({"system": SYSTEM, "code": code, "display": display});
    let others = items(&meta["tag"]).iter().filter(|it| **it != tag).cloned();
    meta["tag"] = Vec::from_iter(others.chain([tag.clone()])).into();
    meta
}
