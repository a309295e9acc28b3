//! Generates `methods`: the named shortcuts that [`METHODS`] lists.

use std::collections::BTreeMap;

use crate::Result;
use crate::declaration::{Contract, Function};
use crate::method_names::{METHODS, Method, Route};
use crate::output::Files;
use crate::types::{borrowed, inner};

const IMPORTS: &str = "use crate::Error;\nuse crate::health::{calls, model};\n";

pub(crate) fn files(contracts: &[Contract]) -> Result<Files> {
    // The free functions and the methods of each contract.
    let mut modules = BTreeMap::<&str, (String, String)>::new();
    for method @ (called, name, _, route) in METHODS {
        let (contract, function) = find(contracts, called)
            .ok_or_else(|| format!("method {name} calls {called}, which is not declared"))?;
        let text = source(contract, function, method)
            .ok_or_else(|| format!("the parameters of method {name} do not match {called}"))?;
        let (free, members) = modules.entry(contract).or_default();
        if route.is_free() {
            *free += &format!("\n{text}\n");
        } else {
            *members += &format!("\n    {}\n", text.replace('\n', "\n    "));
        }
    }
    let mut files = Files::new();
    let mut index = String::from("//! Named shortcuts that send one call each.\n\n");
    for (name, (free, members)) in modules {
        index += &format!("mod {name};\n");
        if !free.is_empty() {
            index += &format!("pub use {name}::*;\n");
        }
        let text = format!("{IMPORTS}{free}\nimpl crate::health::Person {{{members}}}\n");
        files.insert(format!("methods/{name}.rs").into(), text);
    }
    files.insert("methods/mod.rs".into(), index);
    Ok(files)
}

fn find<'a>(contracts: &'a [Contract], called: &str) -> Option<(&'a str, &'a Function)> {
    contracts.iter().find_map(|contract| {
        Some((contract.name.as_str(), contract.functions.iter().find(|it| it.name == called)?))
    })
}

/// The source of one method, unless its parameters do not match the function's.
fn source(contract: &str, function: &Function, method: &Method) -> Option<String> {
    let &(called, name, names, route) = method;
    let mut names = names.split_whitespace();
    let sender = if route.is_free() { names.next()? } else { "self" };
    let receiver =
        if route.is_free() { format!("{sender}: &crate::Contract") } else { "&self".to_owned() };
    let (declared, passed) = parameters(function, route, names)?;
    let body = body(route, sender, &format!("calls::{contract}::{}({passed})", function.rust_name));
    let result = match route {
        Route::Unit | Route::UnitNoRetry | Route::FreeUnit => "()".to_owned(),
        _ if route.is_list() => format!("Vec<{}>", inner(&function.result, "model::page::Page")?),
        _ => function.result.clone(),
    };
    let (doc, remark) = (&function.doc, remark(route));
    Some(format!(
        "{doc}/// Calls `{called}`.{remark}
pub async fn {name}({receiver}{declared}) -> Result<{result}, Error> {{
    {body}.await
}}"
    ))
}

/// The parameters that a method declares after its receiver, and the arguments that it passes.
fn parameters<'a>(
    function: &Function,
    route: Route,
    mut names: impl Iterator<Item = &'a str>,
) -> Option<(String, String)> {
    let (mut declared, mut passed) = (String::new(), Vec::new());
    for parameter in &function.parameters {
        if route.is_list() && ["after", "limit"].contains(&parameter.name.as_str()) {
            passed.push(parameter.name.clone());
            continue;
        }
        let optional = inner(&parameter.rust_type, "Option");
        let Some(name) = names.next() else {
            passed.push(optional.map(|_| "None".to_owned())?);
            continue;
        };
        let rust_type = optional.unwrap_or(&parameter.rust_type);
        let (rust_type, value) = match parameter.is_enum || rust_type == "model::token::Amount" {
            true => (rust_type.to_owned(), format!("&{name}")),
            false => (borrowed(rust_type), name.to_owned()),
        };
        declared += &format!(", {name}: {rust_type}");
        passed.push(if optional.is_some() { format!("Some({value})") } else { value });
    }
    names.next().is_none().then(|| (declared, passed.join(", ")))
}

fn body(route: Route, sender: &str, call: &str) -> String {
    let closure = format!("|after, limit| {call}");
    let page = call.strip_suffix("(after, limit)").unwrap_or(&closure);
    match route {
        Route::Call => format!("self.call({call})"),
        Route::Unit => format!("self.call({call}.ignore_result())"),
        Route::UnitNoRetry => format!("{call}.ignore_result().send(self.contract())"),
        Route::Preview => format!("self.preview({call})"),
        Route::List => format!("self.all_pages({page})"),
        Route::Agreed => format!("self.agreed_call({call})"),
        Route::AgreedList => format!("self.agreed_pages({page})"),
        Route::Free => format!("{call}.send({sender})"),
        Route::FreeUnit => format!("{call}.ignore_result().send({sender})"),
    }
}

fn remark(route: Route) -> &'static str {
    match route {
        Route::Preview => " This is a preview: the call is evaluated, and nothing changes.",
        Route::List => " Reads all pages.",
        Route::Agreed => " Peers of two organisations must give the same answer.",
        Route::AgreedList => " Reads all pages. Peers of two organisations must agree on each.",
        _ => "",
    }
}
