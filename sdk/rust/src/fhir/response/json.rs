//! FHIR's data types, and JSON text with exact decimals and without empty elements.

use serde::ser::{Error as _, Serialize, SerializeMap, Serializer};
use serde_json::value::RawValue;
use serde_json::{Value, json};

use crate::fhir::amount::Currency;
use crate::fhir::code_systems::{canonical, distinct, split};

/// Serialises a value by FHIR's rules.
struct Fhir<'a>(&'a Value);

pub(super) fn text(resource: &Value) -> String {
    serde_json::to_string_pretty(&Fhir(resource)).expect("a formatted amount is a JSON number")
}

/// The value is a string until [`text`] writes it, so that it is never a float.
pub(super) fn money(minor: u64, currency: &Currency) -> Value {
    json!({"value": currency.format(minor), "currency": currency.code})
}

pub(super) fn concept(system: &str, code: &str) -> Value {
    json!({"coding": [{"system": system, "code": code}]})
}

/// A concept of one of HL7's own code systems.
pub(super) fn term(system: &str, code: &str) -> Value {
    concept(&format!("http://terminology.hl7.org/CodeSystem/{system}"), code)
}

pub(super) fn unknown() -> Value {
    term("data-absent-reason", "unknown")
}

/// A concept from a claim's codes, each once. None if there is no code.
pub(super) fn coded(codes: &[impl AsRef<str>]) -> Option<Value> {
    let coding = |coded: &String| {
        let (system, code) = split(coded);
        let join = |text: &str, space| Vec::from_iter(text.split_whitespace()).join(space);
        (!code.is_empty()).then(|| json!({"system": join(system, "%20"), "code": join(code, " ")}))
    };
    let codes = distinct(codes.iter().map(|it| canonical(it.as_ref())));
    let codings = Vec::from_iter(codes.iter().filter_map(coding));
    (!codings.is_empty()).then(|| json!({"coding": codings}))
}

/// The fields of two objects.
pub(super) fn merged(mut base: Value, more: Value) -> Value {
    if let (Value::Object(base), Value::Object(more)) = (&mut base, more) {
        base.extend(more);
    }
    base
}

fn has_content(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::String(text) => !text.trim().is_empty(),
        Value::Array(entries) => entries.iter().any(has_content),
        Value::Object(fields) => fields.values().any(has_content),
        Value::Bool(_) | Value::Number(_) => true,
    }
}

impl Serialize for Fhir<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let fields = match self.0 {
            Value::Object(fields) => fields,
            Value::Array(all) => {
                return serializer.collect_seq(all.iter().filter(|it| has_content(it)).map(Fhir));
            }
            Value::String(text) => {
                return text.replace(char::is_control, " ").serialize(serializer);
            }
            other => return other.serialize(serializer),
        };
        let mut filled = Vec::from_iter(fields.iter().filter(|(_, value)| has_content(value)));
        filled.sort_by_key(|(name, _)| *name != "resourceType");
        let mut map = serializer.serialize_map(Some(filled.len()))?;
        for (name, value) in filled {
            match value.as_str().filter(|_| name == "value" && fields.contains_key("currency")) {
                Some(decimal) => {
                    let number =
                        RawValue::from_string(decimal.to_owned()).map_err(S::Error::custom)?;
                    map.serialize_entry(name, &number)?;
                }
                None => map.serialize_entry(name, &Fhir(value))?,
            }
        }
        map.end()
    }
}
