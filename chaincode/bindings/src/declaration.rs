//! The contracts' declarations, with Rust names and types.

use std::path::Path;

use serde_json::Value;

use crate::{Result, types};

/// Names that Rust accepts only as raw identifiers.
const KEYWORDS: &str = "abstract as async await become box break const continue do dyn else enum \
    extern false final fn for gen if impl in let loop macro match mod move mut override priv pub \
    ref return static struct trait true try type typeof unsafe unsized use virtual where while yield";

pub(crate) struct Contract {
    pub(crate) name: String,
    pub(crate) purpose: String,
    pub(crate) functions: Vec<Function>,
}

pub(crate) struct Function {
    /// As a transaction names it: `contract:Function`.
    pub(crate) name: String,
    pub(crate) rust_name: String,
    /// `submit` or `evaluate`.
    pub(crate) mode: String,
    pub(crate) parameters: Vec<Parameter>,
    pub(crate) result: String,
    /// The lines of its doc comment.
    pub(crate) doc: String,
}

pub(crate) struct Parameter {
    pub(crate) name: String,
    pub(crate) rust_type: String,
    pub(crate) is_enum: bool,
}

/// All health contracts. `sources` is the source directory of their crate.
pub(crate) fn contracts(sources: &Path) -> Result<Vec<Contract>> {
    let chaincode = carecord_health::chaincode();
    let metadata = chaincode.metadata();
    let mut contracts = Vec::new();
    for (contract, declared) in metadata["contracts"].as_object().into_iter().flatten() {
        let mut functions = Vec::new();
        for function in list(&declared["transactions"]) {
            let name = format!("{contract}:{}", text(&function["name"]));
            let rust = chaincode.rust_types(&name).ok_or_else(|| format!("{name} has no types"))?;
            let parameters = list(&function["parameters"]).zip(&rust.arguments);
            let parameters = parameters.map(|(it, rust_type)| parameter(sources, it, rust_type));
            functions.push(Function {
                name,
                rust_name: identifier(text(&function["name"])),
                mode: text(&function["tag"][0]).to_owned(),
                parameters: parameters.collect::<Result<_>>()?,
                result: types::public(sources, rust.result)?,
                doc: doc(function),
            });
        }
        let purpose = sentence(text(&declared["info"]["description"]));
        contracts.push(Contract { name: contract.clone(), purpose, functions });
    }
    contracts.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(contracts)
}

fn parameter(sources: &Path, declared: &Value, rust_type: &str) -> Result<Parameter> {
    Ok(Parameter {
        name: identifier(text(&declared["name"])),
        rust_type: types::public(sources, rust_type)?,
        is_enum: declared["schema"]["enum"].is_array(),
    })
}

fn doc(function: &Value) -> String {
    let mut doc = format!("/// {}\n///\n", sentence(text(&function["description"])));
    for (label, key) in [("Roles", "x-roles"), ("Transient fields", "x-transient")] {
        let names = Vec::from_iter(list(&function[key]).map(text));
        if !names.is_empty() {
            doc += &format!("/// {label}: `{}`.\n", names.join("`, `"));
        }
    }
    doc
}

fn sentence(phrase: &str) -> String {
    let (first, rest) = phrase.split_at_checked(1).unwrap_or(("", phrase));
    format!("{}{rest}.", first.to_uppercase())
}

/// The snake-case form of a camel-case name.
fn identifier(name: &str) -> String {
    let mut snake = String::new();
    for c in name.chars() {
        if c.is_ascii_uppercase() && !snake.is_empty() {
            snake.push('_');
        }
        snake.push(c.to_ascii_lowercase());
    }
    if KEYWORDS.split(' ').any(|keyword| keyword == snake) { format!("r#{snake}") } else { snake }
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}
