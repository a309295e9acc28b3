//! Changes one value of a JSON document.

use serde_json::Value;

use super::Mutation;

const FRACTIONS: [f64; 7] = [-1.0, -0.0, 0.005, 0.333_333_333_333_333_3, 1e17, 1e300, 1e-300];

pub(super) fn change(mutation: &mut Mutation, bytes: &[u8]) -> Option<Vec<u8>> {
    let mut document: Value = serde_json::from_slice(bytes).ok()?;
    let size = count(&document);
    let other = nth(&mut document, &mut mutation.below(size))?.clone();
    let value = nth(&mut document, &mut mutation.below(size))?;
    match mutation.below(5) {
        0 => *value = other,
        _ => change_value(mutation, value, other)?,
    }
    serde_json::to_vec(&document).ok()
}

fn change_value(mutation: &mut Mutation, value: &mut Value, other: Value) -> Option<()> {
    let heads = mutation.below(2) == 0;
    match (&mut *value, other) {
        (Value::String(text), _) => {
            *text = String::from_utf8_lossy(&mutation.blindly(text.as_bytes())).into_owned();
        }
        (Value::Number(_), _) if heads => *value = mutation.edge().into(),
        (Value::Number(_), _) => *value = FRACTIONS[mutation.below(FRACTIONS.len())].into(),
        (Value::Bool(truth), _) => *truth = !*truth,
        (Value::Array(items), _) if heads => {
            items.push(items.get(mutation.below(items.len()))?.clone());
        }
        (Value::Array(items), _) if !items.is_empty() => {
            items.remove(mutation.below(items.len()));
        }
        (Value::Object(fields), Value::Object(more)) => fields.extend(more),
        (Value::Object(fields), _) => {
            let name = fields.keys().nth(mutation.below(fields.len()))?.clone();
            fields.remove(&name);
        }
        (_, other) => *value = other,
    }
    Some(())
}

fn count(value: &Value) -> usize {
    1 + match value {
        Value::Array(items) => items.iter().map(count).sum(),
        Value::Object(fields) => fields.values().map(count).sum(),
        _ => 0,
    }
}

fn nth<'a>(value: &'a mut Value, left: &mut usize) -> Option<&'a mut Value> {
    let Some(fewer) = left.checked_sub(1) else { return Some(value) };
    *left = fewer;
    match value {
        Value::Array(items) => items.iter_mut().find_map(|item| nth(item, left)),
        Value::Object(fields) => fields.values_mut().find_map(|field| nth(field, left)),
        _ => None,
    }
}
