//! Generates `calls`: one constructor of a typed `Call` for each contract function.

use crate::declaration::{Contract, Function};
use crate::output::Files;
use crate::types::borrowed;

const INDEX_DOC: &str =
    "//! A typed [`Call`](super::Call) for every function of the health contracts.\n\n";
const IMPORTS: &str = "use crate::health::call::{Call, encode};\nuse crate::health::model;\n";

pub(crate) fn files(contracts: &[Contract]) -> Files {
    let mut files = Files::new();
    let mut index = String::from(INDEX_DOC);
    for Contract { name, purpose, functions } in contracts {
        index += &format!("pub mod {name};\n");
        let constructors = String::from_iter(functions.iter().map(constructor));
        let text = format!("//! {purpose}\n\n{IMPORTS}{constructors}");
        files.insert(format!("calls/{name}.rs").into(), text);
    }
    files.insert("calls/mod.rs".into(), index + &result_table(contracts));
    files
}

/// For the SDK's test that every result can grow.
fn result_table(contracts: &[Contract]) -> String {
    let mut rows = String::new();
    for Function { name, result, .. } in contracts.iter().flat_map(|contract| &contract.functions) {
        rows += &format!("        ({name:?}, reread::<{result}>),\n");
    }
    format!(
        "
#[cfg(test)]
pub(super) const RESULTS: &[(&str, super::results::Reread)] = {{
    use super::{{model, results::reread}};
    &[
{rows}    ]
}};
"
    )
}

fn constructor(function: &Function) -> String {
    let Function { name, rust_name, mode, parameters, result, doc } = function;
    let declared = parameters.iter().map(|it| format!("{}: {}", it.name, borrowed(&it.rust_type)));
    let declared = Vec::from_iter(declared).join(", ");
    let encoded = parameters.iter().map(|it| format!("encode({})", it.name));
    let encoded = Vec::from_iter(encoded).join(", ");
    format!(
        "
{doc}/// The call {mode}s `{name}`.
pub fn {rust_name}({declared}) -> Call<{result}> {{
    Call::{mode}({name:?}, vec![{encoded}])
}}
"
    )
}
