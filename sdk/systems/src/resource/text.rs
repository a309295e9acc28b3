//! Resources as texts. They are changed and put together without being read as numbers: `1.10` stays what it is.

use std::collections::BTreeMap;

use serde_json::value::RawValue;
use serde_json::{Value, json};

/// The resource with these fields in the place of its own. A null removes a field.
pub(crate) fn with_fields(text: &str, fields: &[(&str, Value)]) -> String {
    let mut all: BTreeMap<String, &RawValue> = serde_json::from_str(text).unwrap_or_default();
    all.retain(|own, _| fields.iter().all(|(name, _)| name != own));
    let field = |name: &str, value: &dyn std::fmt::Display| format!("{}:{value}", json!(name));
    let kind = all.remove("resourceType").map(|kind| field("resourceType", &kind));
    let new = fields.iter().filter(|(_, it)| !it.is_null()).map(|(name, value)| field(name, value));
    let fields =
        kind.into_iter().chain(new).chain(all.iter().map(|(name, value)| field(name, value)));
    format!("{{{}}}", Vec::from_iter(fields).join(","))
}

/// The JSON text with `change` applied to the value at a path of field names and list positions. None if there is no such value.
pub(crate) fn with_change(
    text: &str,
    path: &[&str],
    change: &dyn Fn(&str) -> Option<String>,
) -> Option<String> {
    let Some((step, rest)) = path.split_first() else { return change(text) };
    if let Ok(items) = serde_json::from_str::<Vec<&RawValue>>(text) {
        let (mut items, at) =
            (Vec::from_iter(items.iter().map(|it| it.get())), step.parse::<usize>().ok()?);
        let changed = with_change(items.get(at)?, rest, change)?;
        items[at] = &changed;
        return Some(format!("[{}]", items.join(",")));
    }
    let mut fields: BTreeMap<String, &RawValue> = serde_json::from_str(text).ok()?;
    let changed =
        RawValue::from_string(with_change(fields.get(*step)?.get(), rest, change)?).ok()?;
    fields.insert((*step).to_owned(), &changed);
    serde_json::to_string(&fields).ok()
}

/// The resource in one line, with each reference that `change` has another for.
pub(crate) fn with_references(text: &str, change: impl Fn(&str) -> Option<String>) -> String {
    with_strings(text, "reference", change)
}

/// The same for the strings in all fields with this name.
pub(crate) fn with_strings(
    text: &str,
    field: &str,
    change: impl Fn(&str) -> Option<String>,
) -> String {
    let keys = ['{', ','].map(|before| format!("{before}\"{field}\":"));
    let (mut written, mut rest) = (String::with_capacity(text.len()), text);
    while let Some(begin) = rest.find('"') {
        written.extend(rest[..begin].split_whitespace());
        let (string, after) = rest[begin..].split_at(string_length(&rest[begin..]));
        let is_wanted = keys.iter().any(|it| written.ends_with(it.as_str()));
        let changed =
            is_wanted.then(|| change(&serde_json::from_str::<String>(string).ok()?)).flatten();
        written.push_str(&changed.map_or_else(|| string.to_owned(), |it| json!(it).to_string()));
        rest = after;
    }
    written + &String::from_iter(rest.split_whitespace())
}

/// Of the JSON string with which a text begins.
pub(crate) fn string_length(text: &str) -> usize {
    let mut bytes = text.bytes().enumerate().skip(1);
    while let Some((at, byte)) = bytes.next() {
        match byte {
            b'"' => return at + 1,
            b'\\' => drop(bytes.next()),
            _ => {}
        }
    }
    text.len()
}

/// An entry of a bundle: these fields, and the resource.
pub(crate) fn entry(fields: &Value, resource: &str) -> String {
    holding(fields, "resource", resource)
}

/// A bundle with these fields and entries.
pub(crate) fn bundle(mut fields: Value, entries: &[String]) -> String {
    fields["resourceType"] = "Bundle".into();
    let head = if entries.is_empty() {
        fields.to_string()
    } else {
        holding(&fields, "entry", &format!("[{}]", entries.join(",")))
    };
    with_fields(&head, &[])
}

fn holding(fields: &Value, name: &str, text: &str) -> String {
    let known = fields.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null());
    format!(
        "{{{}\"{name}\":{text}}}",
        String::from_iter(known.map(|(name, value)| format!("{}:{value},", json!(name))))
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_references_change_and_numbers_keep_their_digits() {
        let text = r#"{ "value": 1.10, "note": "a \"reference\": \"x\\", "subject": {"reference" : "urn:uuid:1"}, "resourceType": "Basic" }"#;
        let changed = with_references(&with_fields(text, &[("id", json!("7"))]), |it| {
            Some(it.replace("urn:uuid:", "Patient/"))
        });
        let expected = r#"{"resourceType":"Basic","id":"7","note":"a \"reference\": \"x\\","subject":{"reference":"Patient/1"},"value":1.10}"#;
        assert_eq!(changed, expected);
    }
}
