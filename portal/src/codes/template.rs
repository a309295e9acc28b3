//! Placeholders such as `{{text}}`. They are filled in before the request is encoded, so no value can break its syntax.

use std::collections::BTreeMap;

use serde_json::Value;

pub(super) type Values<'a> = BTreeMap<&'a str, &'a str>;

/// Inserted values are not searched for placeholders again.
pub(super) fn fill(template: &str, values: &Values<'_>) -> Result<String, String> {
    let (mut filled, mut rest) = (String::new(), template);
    while let Some((before, after)) = rest.split_once("{{") {
        let (name, after) = after.split_once("}}").ok_or("a placeholder is not closed with }}")?;
        let value = values.get(name).ok_or_else(|| {
            let known = Vec::from_iter(values.keys().copied()).join(", ");
            format!("{{{{{name}}}}} is not a placeholder; these are: {known}")
        })?;
        filled.extend([before, *value]);
        rest = after;
    }
    Ok(filled + rest)
}

/// Fills in every string, at any depth.
pub(super) fn fill_all(template: &mut Value, values: &Values<'_>) -> Result<(), String> {
    match template {
        Value::String(text) => fill(text, values).map(|filled| *text = filled),
        Value::Array(items) => items.iter_mut().try_for_each(|it| fill_all(it, values)),
        Value::Object(fields) => fields.values_mut().try_for_each(|it| fill_all(it, values)),
        _ => Ok(()),
    }
}

/// As `application/x-www-form-urlencoded`.
pub(super) fn as_form(body: &Value) -> Result<String, String> {
    let mut form = form_urlencoded::Serializer::new(String::new());
    for (name, value) in body.as_object().into_iter().flatten() {
        match value {
            Value::String(text) => form.append_pair(name, text),
            Value::Number(_) | Value::Bool(_) => form.append_pair(name, &value.to_string()),
            _ => return Err(format!("{name} is a table or a list, which a form cannot hold")),
        };
    }
    Ok(form.finish())
}
