//! The JSON schemas of objects, out of their declarations.

use serde_json::{Map, Value, json};

use crate::camel_case;

/// How documentation names a number's unit; the first that it has counts.
const UNITS: [&str; 12] = [
    "microseconds since 1970",
    "milliseconds since 1970",
    "seconds since 1970",
    "days since 1970",
    "minor units",
    "basis points",
    "thousandths",
    "milliseconds",
    "seconds",
    "minutes",
    "days",
    "bytes",
];

/// A field as it is declared.
pub struct Field {
    /// In Rust.
    pub name: &'static str,
    /// Its documentation.
    pub doc: &'static str,
    /// That of its type.
    pub schema: fn() -> Value,
    /// Whether it may be left out.
    pub optional: bool,
}

/// The schema of an object with these fields.
pub fn object(title: &str, doc: &str, fields: &[Field]) -> Value {
    let property = |field: &Field| (camel_case(field.name), described((field.schema)(), field.doc));
    let required = fields.iter().filter(|field| !field.optional);
    let required = Vec::from_iter(required.map(|field| camel_case(field.name)));
    json_object([
        ("type", "object".into()),
        ("title", title.into()),
        ("description", prose(doc).into()),
        ("additionalProperties", false.into()),
        ("properties", Map::from_iter(fields.iter().map(property)).into()),
        ("required", required.into()),
    ])
}

/// An object that takes its values as they are. `json!` copies them, and so would copy a schema once for each level above it.
pub(crate) fn json_object<const N: usize>(fields: [(&str, Value); N]) -> Value {
    Value::Object(Map::from_iter(fields.map(|(name, value)| (name.to_owned(), value))))
}

/// One of the forms of a `oneOf`: an object with exactly these properties.
pub fn choice(properties: Value) -> Value {
    let required = Vec::from_iter(properties.as_object().into_iter().flat_map(Map::keys));
    json!({"type": "object", "required": required, "properties": properties, "additionalProperties": false})
}

/// The schema that takes `null`, too.
pub fn or_null(mut schema: Value) -> Value {
    if let Some(kind) = schema.get_mut("type").filter(|kind| kind.is_string()) {
        *kind = json!([kind, "null"]);
    }
    for (list, null) in [("enum", Value::Null), ("oneOf", json!({"type": "null"}))] {
        if let Some(Value::Array(choices)) = schema.get_mut(list) {
            choices.push(null);
        }
    }
    schema
}

/// Whether the schema's type is `kind`, alone or beside another.
pub fn is_of_type(schema: &Value, kind: &str) -> bool {
    let named = &schema["type"];
    named == kind || named.as_array().is_some_and(|kinds| kinds.iter().any(|it| it == kind))
}

fn described(mut schema: Value, doc: &str) -> Value {
    let (text, is_number) = (prose(doc), is_of_type(&schema, "integer"));
    if let Some(unit) = UNITS.iter().find(|unit| is_number && text.to_lowercase().contains(**unit))
    {
        schema["x-unit"] = json!(unit);
    }
    schema["description"] = text.into();
    schema
}

/// Documentation in one line, with a link's last name in its place.
fn prose(doc: &str) -> String {
    let plain = |word: &str| match word
        .split_once("[`")
        .and_then(|(before, rest)| Some((before, rest.split_once("`]")?)))
    {
        Some((before, (path, after))) => {
            format!("{before}`{}`{after}", path.rsplit("::").next().unwrap_or(path))
        }
        None => word.to_owned(),
    };
    Vec::from_iter(doc.split_whitespace().map(plain)).join(" ")
}
