//! Tests that the result of every contract function can grow (decision 104).

use std::collections::BTreeSet;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

use super::model::audit::Kind;
use super::model::claims::api::{Accumulator, BenefitRules, Coordination, CopayUnit};
use super::model::consent::NewGrant;
use super::{calls, model, parse};

/// Reads a result as the SDK does, and writes it again.
pub(super) type Reread = fn(&Value) -> Result<Value, String>;

const LATER_WORD: &str = "laterWord";
/// No choice in a schema has more forms.
const FORMS: usize = 4;

pub(super) fn reread<T: Serialize + DeserializeOwned>(result: &Value) -> Result<Value, String> {
    let read: T = parse(&result.to_string().into()).map_err(|error| error.to_string())?;
    Ok(json!(read))
}

/// Makes values that have every field of a schema.
struct Sampler {
    form: usize,
    has_later_field: bool,
    has_later_word: bool,
}

impl Sampler {
    fn sample(&self, schema: &Value) -> Value {
        if let Some(forms) = schema["oneOf"].as_array() {
            return self.sample(&forms[self.form % forms.len()]);
        }
        if let Some(words) = schema["enum"].as_array() {
            let is_planted = self.has_later_word && is_open(words);
            return if is_planted { json!(LATER_WORD) } else { words[0].clone() };
        }
        match schema["type"].as_str().or_else(|| schema["type"][0].as_str()) {
            Some("object") => self.object(schema),
            Some("array") => json!([self.sample(&schema["items"])]),
            Some("string") => json!(text(schema["pattern"].as_str())),
            Some("integer") => json!(1),
            Some("boolean") => json!(true),
            _ => Value::Null,
        }
    }

    fn object(&self, schema: &Value) -> Value {
        let mut object = Map::new();
        for (name, field) in schema["properties"].as_object().unwrap() {
            object.insert(name.clone(), self.sample(field));
        }
        if self.has_later_field {
            object.insert("laterField".to_owned(), json!({"with": ["anything", 1.5]}));
        }
        Value::Object(object)
    }
}

fn is_open(words: &[Value]) -> bool {
    let open = [json!(CopayUnit::ALL), json!(Coordination::ALL), json!(Accumulator::ALL)];
    let words = Vec::from_iter(words.iter().filter(|word| !word.is_null()));
    open.contains(&json!(words)) || words.contains(&&json!(Kind::PassKey))
}

fn text(pattern: Option<&str>) -> String {
    match pattern {
        None | Some("^[a-z]{2}$") => "en".to_owned(),
        Some("^[0-9a-f]{32}$" | "^([0-9a-f]{16})+$") => "a".repeat(32),
        Some("^[0-9a-f]{64}$") => "a".repeat(64),
        Some("^[0-9a-f]{160}$") => "a".repeat(160),
        Some("^b[a-z2-7]{58}$") => carecord_proto::content::id(b""),
        Some("^[A-Za-z0-9._-]{1,64}$" | "^[A-Z]{2}(-[A-Z0-9]{1,3})?$") => "US".to_owned(),
        Some("^[a-z]{2}-[a-z]{1,8}[0-9]?$") => "en-law".to_owned(),
        Some(pattern) if pattern.starts_with("^(0|") => "1".to_owned(),
        Some(pattern) if pattern.starts_with("^(https") => "https://a.example".to_owned(),
        Some(pattern) => panic!("add a sample for {pattern}"),
    }
}

/// Each function's name, the schema of its result, and the SDK's reader.
fn results() -> Vec<(&'static str, Value, Reread)> {
    let metadata = model::chaincode().metadata();
    let mut results = Vec::new();
    for (name, reread) in calls::RESULTS {
        let (contract, function) = name.split_once(':').unwrap();
        let declared = metadata["contracts"][contract]["transactions"].as_array().unwrap();
        let declared = declared.iter().find(|declared| declared["name"] == function).unwrap();
        results.push((*name, declared["returns"].clone(), *reread));
    }
    results
}

#[test]
fn a_later_field_in_every_object_of_every_result_is_ignored() {
    let mut planted = BTreeSet::new();
    for (name, schema, reread) in results() {
        for form in 0..FORMS {
            let today = Sampler { form, has_later_field: false, has_later_word: false };
            let later = Sampler { has_later_field: true, ..today }.sample(&schema);
            let today = today.sample(&schema);
            assert_eq!(reread(&later), Ok(today.clone()), "{name}");
            if later != today {
                planted.insert(name);
            }
        }
    }
    assert!(planted.len() > calls::RESULTS.len() / 2, "{}", planted.len());
}

#[test]
fn a_later_word_of_an_open_vocabulary_is_read_as_unknown() {
    let mut planted = Vec::new();
    for (name, schema, reread) in results() {
        let later = Sampler { form: 0, has_later_field: true, has_later_word: true };
        let later = later.sample(&schema);
        let read = reread(&later).unwrap_or_else(|error| panic!("{name}: {error}")).to_string();
        let count = later.to_string().matches(LATER_WORD).count();
        if count > 0 {
            let kept = read.matches(LATER_WORD).count() + read.matches("\"unknown\"").count();
            assert_eq!(kept, count, "{name}: no known word is guessed");
            planted.push(name);
        }
    }
    assert!(planted.contains(&"audit:ListActions") && planted.len() > 2, "{planted:?}");
}

#[test]
fn arguments_and_state_still_refuse_what_they_do_not_know() {
    for word in [LATER_WORD, "unknown"] {
        let mut rules = json!(BenefitRules::default());
        rules["coordination"] = json!(word);
        serde_json::from_value::<BenefitRules>(rules).unwrap_err();
    }
    let grant = |grantee: &str| {
        let id = "a".repeat(32);
        serde_json::from_str::<NewGrant>(&format!(
            r#"{{"id": "{id}", "grantee": {grantee}, "verbs": [], "purposes": [], "until": 1}}"#
        ))
    };
    grant(r#"{"org": "A"}"#).unwrap();
    grant(r#"{"org": "A", "ward": "3"}"#).unwrap_err();
    grant(r#"{"org": "A", "org": "B"}"#).unwrap_err();
    grant(r#"{"org": "A", "role": null}"#).unwrap_err();
}
