//! The contract metadata: the document that Fabric's tools ask a chaincode for, drawn from the declaration.
//!
//! Fabric's own fields are kept; all else stands in `x-` fields, which its schema leaves free.

mod titles;

use serde_json::{Map, Value, json};

use crate::schema::{is_of_type, json_object};
use crate::{Contract, ErrorCode, Function, Mode, codes};

/// The function under which Fabric's contract APIs publish metadata.
pub const METADATA_FUNCTION: &str = "org.hyperledger.fabric:GetMetadata";

const SCHEMA: &str =
    "https://hyperledger.github.io/fabric-chaincode-node/main/api/contract-schema.json";
/// What any call can end with, whatever the function does.
const ANY_CALL: [&ErrorCode; 9] = [
    codes::ARITY,
    codes::TYPE,
    codes::PEER,
    codes::TRANSIENT,
    codes::CREATOR,
    codes::STALE,
    codes::FAILED,
    codes::CHANNEL,
    codes::MOVING,
];

/// What functions name and do not explain.
#[derive(Default)]
pub struct Glossary {
    /// The schema of each event's payload.
    pub events: Vec<(&'static str, Value)>,
    /// The schema of each transient field.
    pub transients: Vec<(&'static str, Value)>,
    /// Each limit, as `contract::NAME`; `*` is every contract, here and below.
    pub limits: Vec<(&'static str, i64)>,
    /// Rules of who endorses: a word, what it means, and the contracts or `contract:Function`s whose changes can need it.
    /// `contract:*transient` stands for each function of the contract that declares transient fields.
    pub endorsers: Vec<(&'static str, &'static str, &'static [&'static str])>,
}

/// Writes the whole document.
pub(crate) fn document(
    (name, version): (&str, &str),
    default: Option<&str>,
    contracts: &[Contract],
    glossary: &Glossary,
) -> Value {
    let mut titles = titles::Titles::default();
    let mut written = |it: &Contract| {
        let mut contract = contract(it, version, default == Some(it.name), glossary);
        titles.make_unique(it.name, &mut contract);
        (it.name.to_owned(), contract)
    };
    let contracts = Map::from_iter(contracts.iter().map(&mut written));
    let rules =
        glossary.endorsers.iter().map(|(word, meaning, _)| ((*word).to_owned(), json!(meaning)));
    json_object([
        ("$schema", SCHEMA.into()),
        ("info", json!({"title": name, "version": version})),
        ("contracts", contracts.into()),
        ("components", json_object([("schemas", Map::from_iter(titles.schemas()).into())])),
        ("x-endorsers", Map::from_iter(rules).into()),
    ])
}

fn contract(contract: &Contract, version: &str, default: bool, glossary: &Glossary) -> Value {
    let own = |(path, value): &(&str, i64)| {
        let (module, name) = path.split_once("::")?;
        ["*", contract.name].contains(&module).then(|| (name.to_owned(), json!(value)))
    };
    let functions = contract.functions.iter().map(|it| function(contract.name, it, glossary));
    let info = json!({"title": contract.name, "description": contract.purpose, "version": version});
    json_object([
        ("name", contract.name.into()),
        ("info", info),
        ("default", default.into()),
        ("transactions", functions.collect()),
        ("x-limits", Map::from_iter(glossary.limits.iter().filter_map(own)).into()),
    ])
}

/// Describes one function of a contract.
pub(crate) fn function(contract: &str, function: &Function, glossary: &Glossary) -> Value {
    let parameter = |(name, schema): (&&str, Value)| {
        let is_required = !is_of_type(&schema, "null");
        json_object([("name", json!(name)), ("schema", schema), ("required", is_required.into())])
    };
    let tag = match function.mode {
        Mode::Submit => "submit",
        Mode::Evaluate => "evaluate",
    };
    let parameters = function.arguments.iter().zip((function.signature.arguments)());
    let transients = explained(function.transient.unwrap_or_default(), &glossary.transients);
    json_object([
        ("name", function.name.into()),
        ("description", function.purpose.into()),
        ("tag", json!([tag])),
        ("parameters", parameters.map(parameter).collect()),
        ("returns", (function.signature.result)()),
        ("x-roles", json!(function.roles)),
        ("x-errors", errors(function).into()),
        ("x-events", json!(function.events)),
        ("x-event-schemas", explained(function.events, &glossary.events).into()),
        ("x-transient", json!(function.transient)),
        ("x-transient-schemas", transients.into()),
        ("x-endorsers", endorsers(contract, function, glossary).into()),
    ])
}

fn errors(function: &Function) -> Vec<Value> {
    let role = (!function.roles.is_empty()).then_some(codes::ROLE);
    let common = ANY_CALL.into_iter().chain(role).filter(|it| !function.errors.contains(it));
    let told =
        |it: &ErrorCode| json!({"code": it.id, "class": it.class.to_string(), "hint": it.hint});
    function.errors.iter().copied().chain(common).map(told).collect()
}

fn explained(names: &[&str], schemas: &[(&str, Value)]) -> Map<String, Value> {
    let named = schemas.iter().filter(|(name, _)| names.contains(name));
    named.map(|(name, schema)| ((*name).to_owned(), schema.clone())).collect()
}

fn endorsers(contract: &str, function: &Function, glossary: &Glossary) -> Vec<&'static str> {
    let name = format!("{contract}:{}", function.name);
    let has_transient = function.transient.is_some_and(|fields| !fields.is_empty());
    let is_meant = |it: &&str| {
        *it == name
            || (has_transient && it.strip_suffix(":*transient") == Some(contract))
            || (function.mode == Mode::Submit && ["*", contract].contains(it))
    };
    let rules = glossary.endorsers.iter().filter(|(_, _, places)| places.iter().any(is_meant));
    rules.map(|(word, ..)| *word).collect()
}
