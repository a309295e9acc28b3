//! Holds what a chaincode does against what its metadata say.

use std::collections::BTreeMap;
use std::panic::AssertUnwindSafe;
use std::sync::OnceLock;

use serde_json::Value;

use super::Simulation;
use crate::schema::is_of_type;
use crate::{Contracts, Glossary, metadata};

/// The functions of a chaincode's metadata, by `contract:Function`.
pub struct Published {
    functions: BTreeMap<String, OnceLock<Value>>,
    /// What describes the functions that have no value yet. It is only read.
    source: Option<AssertUnwindSafe<(Contracts, Glossary)>>,
}

impl Published {
    /// Reads the metadata.
    pub fn of(metadata: &Value) -> Self {
        let mut functions = BTreeMap::new();
        for (contract, declared) in metadata["contracts"].as_object().into_iter().flatten() {
            for function in list(&declared["transactions"]) {
                let name = function["name"].as_str().unwrap_or_default();
                functions.insert(format!("{contract}:{name}"), OnceLock::from(function.clone()));
            }
        }
        Self { functions, source: None }
    }

    /// Describes each function when it is first called. Writing the whole metadata takes longer than most tests.
    pub fn on_demand(chaincode: Contracts) -> Self {
        let mut functions = BTreeMap::new();
        for (contract, name, _) in chaincode.table() {
            functions.insert(format!("{contract}:{name}"), OnceLock::new());
        }
        let glossary = (chaincode.glossary)();
        Self { functions, source: Some(AssertUnwindSafe((chaincode, glossary))) }
    }

    fn declaration(&self, name: &str) -> Option<&Value> {
        let declaration = self.functions.get(name)?;
        let Some(AssertUnwindSafe((chaincode, glossary))) = &self.source else {
            return declaration.get();
        };
        let (contract, _) = name.split_once(':')?;
        let function = chaincode.find(name).ok()?;
        Some(declaration.get_or_init(|| metadata::function(contract, function, glossary)))
    }

    /// What a call did that its function does not declare.
    pub fn undeclared(&self, function: &str, call: &Simulation) -> Option<String> {
        let (declared, response) = (self.declaration(function)?, call.response.as_ref()?);
        if !response.is_endorsable() {
            let code = response.message.split(' ').next()?;
            let is_listed = list(&declared["x-errors"]).iter().any(|error| error["code"] == code);
            return (!is_listed).then(|| format!("the error {code}"));
        }
        let read = |bytes: &[u8]| serde_json::from_slice(bytes).unwrap_or(Value::Null);
        let event = call.event.as_ref().and_then(|(name, payload)| {
            let schema = declared["x-event-schemas"].get(name);
            let misfit =
                schema.map_or_else(|| Some(String::new()), |it| misfit(it, &read(payload)));
            Some(format!("the event {name}{}", misfit?))
        });
        event.or_else(|| {
            Some(format!("the answer{}", misfit(&declared["returns"], &read(&response.payload))?))
        })
    }
}

/// Where a value is not as its schema says, as a JSON pointer; patterns are not looked at.
fn misfit(schema: &Value, value: &Value) -> Option<String> {
    let kind = match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "integer",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    };
    let lacks =
        |name: &Value| value.is_object() && name.as_str().is_none_or(|it| value.get(it).is_none());
    let is_wrong = (schema.is_null() && !value.is_null())
        || (schema.get("type").is_some() && !is_of_type(schema, kind))
        || schema["enum"].as_array().is_some_and(|words| !words.contains(value))
        || schema["oneOf"]
            .as_array()
            .is_some_and(|all| all.iter().filter(|it| misfit(it, value).is_none()).count() != 1)
        || list(&schema["required"]).iter().any(lacks);
    if is_wrong {
        return Some(String::new());
    }
    let items = list(value)
        .iter()
        .filter_map(|item| Some(format!("/-{}", misfit(schema.get("items")?, item)?)));
    let fields = value.as_object().into_iter().flatten().filter_map(|(name, field)| {
        Some(format!("/{name}{}", misfit(&schema.get("properties")?[name], field)?))
    });
    items.chain(fields).next()
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
