//! The contract reference, from the metadata that the health chaincode publishes.

use serde_json::Value;

use super::{code_list, sentence, table};

const INTRODUCTION: &str = "# Contract functions

The chaincode `health` consists of the contracts below. Call a function as `contract:Function`, with an SDK, with
`carecord tx submit` or `carecord tx evaluate`, or with any Fabric client. Strings are passed as they are, and all other
arguments as JSON.

* **Mode.** A `submit` function changes the ledger, and must be ordered and committed. An `evaluate` function is a query.
* **Roles.** The caller's certificate must have one of these roles in its attribute `carecord.role`.
* **Paging.** A function with the arguments `after` and `limit` returns `items` and `next`. Start with an empty `after`,
  then pass `next` until it is empty.
* **Errors.** A refused call has one of the `CR-CC` [error codes](errors.md), and changes nothing.

Evaluate `org.hyperledger.fabric:GetMetadata` for the JSON schema of every argument, result and event, and for each
function's error codes and endorsers. `sdk/javascript/src/health/model.d.ts` has the same types in TypeScript.
[Limits](limits.md) explains the main limits.
";

pub(super) fn page() -> String {
    let metadata = carecord_health::chaincode().metadata();
    let mut contracts = Vec::from_iter(metadata["contracts"].as_object().into_iter().flatten());
    contracts.sort_by_key(|(name, _)| *name);
    let rows = contracts.iter().map(|(name, contract)| {
        [format!("[`{name}`](#{name})"), sentence(text(&contract["info"]["description"]))]
    });
    let mut page = format!("{INTRODUCTION}\n{}", table(["Contract", "Purpose"], rows));
    page.extend(contracts.iter().map(|(name, contract)| section(name, contract)));
    page
}

fn section(name: &str, contract: &Value) -> String {
    let functions = items(&contract["transactions"]).map(row);
    let limits = contract["x-limits"].as_object().into_iter().flatten();
    let mut limits = Vec::from_iter(limits.map(|(name, value)| format!("{name} = {value}")));
    limits.sort();
    format!(
        "## {name}\n\n{}Limits: {}.\n\n",
        table(["Function", "Mode", "Roles", "Description"], functions),
        code_list(limits)
    )
}

fn row(function: &Value) -> [String; 4] {
    let parameters = Vec::from_iter(items(&function["parameters"]).map(|it| text(&it["name"])));
    let roles = Vec::from_iter(items(&function["x-roles"]).map(text)).join(", ");
    let mut description = sentence(text(&function["description"]));
    for (label, field) in [("Transient data", "x-transient"), ("Events", "x-events")] {
        let names = code_list(items(&function[field]).map(text));
        if !names.is_empty() {
            description += &format!(" {label}: {names}.");
        }
    }
    [
        format!("`{}({})`", text(&function["name"]), parameters.join(", ")),
        text(&function["tag"][0]).to_owned(),
        if roles.is_empty() { "any".to_owned() } else { roles },
        description,
    ]
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
