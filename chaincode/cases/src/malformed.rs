//! A good call with something wrong in its form, made from the schemas that the metadata publish.

use carecord_chaincode::{ARGUMENT_BYTES_MAX, schema::is_of_type};
use serde_json::{Value, json};

use crate::Call;

/// How deep in an argument something is put wrong.
const DEPTH_MAX: usize = 3;
/// What no vocabulary has and no identifier looks like.
const FREE_TEXT: &str = "Jane Roe, born 1970-01-01";

/// One wrong call, and the argument that a refusal has to point at; none if their number is wrong.
pub(crate) struct Wrong {
    pub(crate) call: Call,
    pub(crate) argument: Option<String>,
    pub(crate) what: String,
}

/// Every wrong form of a good call: missing, extra, too long, of another type, with a field too many or too few.
pub(crate) fn variants(parameters: &[(String, Value)], good: &Call) -> Vec<Wrong> {
    let mut all = vec![arity(good, "one argument too many", |args| args.push("x".to_owned()))];
    if parameters.last().is_some_and(|(_, schema)| !is_of_type(schema, "null")) {
        all.push(arity(good, "one argument too few", |args| drop(args.pop())));
    }
    let mut transient = Call { commit: false, ..good.clone() };
    transient.transient.insert("unknown".to_owned(), "x".into());
    let what = "an unknown transient field".to_owned();
    all.push(Wrong { call: transient, argument: None, what });
    for (at, (name, schema)) in parameters.iter().enumerate() {
        let mut put = |arg: String, what: String| {
            let mut call = Call { commit: false, ..good.clone() };
            call.args[at] = arg;
            all.push(Wrong { call, argument: Some(name.clone()), what: format!("{name}: {what}") });
        };
        put("x".repeat(ARGUMENT_BYTES_MAX + 1), "too long".to_owned());
        if closed(schema) {
            put(FREE_TEXT.to_owned(), "free text".to_owned());
        }
        let Ok(value) = serde_json::from_str::<Value>(&good.args[at]) else { continue };
        for (place, wrong) in wrongs(schema, &value, DEPTH_MAX) {
            put(wrong.to_string(), place);
        }
    }
    all
}

fn arity(good: &Call, what: &str, change: impl Fn(&mut Vec<String>)) -> Wrong {
    let mut call = Call { commit: false, ..good.clone() };
    change(&mut call.args);
    Wrong { call, argument: None, what: what.to_owned() }
}

/// Whether a schema leaves no room for free text.
fn closed(schema: &Value) -> bool {
    !is_of_type(schema, "string") || schema["pattern"].is_string() || schema["enum"].is_array()
}

/// The value with one thing wrong at one place, for each thing and place.
fn wrongs(schema: &Value, good: &Value, depth: usize) -> Vec<(String, Value)> {
    let mut all = Vec::new();
    let (Some(fields), Some(known)) = (good.as_object(), schema["properties"].as_object()) else {
        return all;
    };
    let mut with = |place: String, change: &dyn Fn(&mut serde_json::Map<String, Value>)| {
        let mut fields = fields.clone();
        change(&mut fields);
        all.push((place, Value::Object(fields)));
    };
    if schema["additionalProperties"] == json!(false) {
        with("an unknown field".to_owned(), &|fields| {
            fields.insert("note".to_owned(), json!(FREE_TEXT));
        });
    }
    for name in schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str) {
        with(format!("{name} is missing"), &|fields| drop(fields.remove(name)));
    }
    for (name, value) in fields {
        with(format!("{name} has another type"), &|fields| {
            fields.insert(name.clone(), other_type(value));
        });
        let inner = known.get(name).unwrap_or(&Value::Null);
        if value.is_string() && closed(inner) && is_of_type(inner, "string") {
            with(format!("{name} is free text"), &|fields| {
                fields.insert(name.clone(), json!(FREE_TEXT));
            });
        }
        if depth > 1 {
            for (place, wrong) in wrongs(inner, value, depth - 1) {
                with(format!("{name}/{place}"), &|fields| {
                    fields.insert(name.clone(), wrong.clone());
                });
            }
        }
    }
    all
}

fn other_type(value: &Value) -> Value {
    match value {
        Value::String(_) => json!({"a": 1}),
        Value::Array(_) => json!(7),
        _ => json!("x"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_field_is_left_out_doubled_and_given_another_type() {
        let schema = json!({"type": "object", "additionalProperties": false, "required": ["id"],
            "properties": {"id": {"type": "string", "pattern": "^x$"}, "n": {"type": "integer"}}});
        let all = wrongs(&schema, &json!({"id": "x", "n": 1}), 1);
        let places: Vec<&str> = all.iter().map(|(place, _)| place.as_str()).collect();
        let expected = [
            "an unknown field",
            "id is missing",
            "id has another type",
            "id is free text",
            "n has another type",
        ];
        assert_eq!(places, expected);
    }
}
