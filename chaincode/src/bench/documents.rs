//! Functions for trying out and measuring rich queries.

use std::collections::BTreeMap;

use super::{Entry, FILL_MAX, KEY_BYTES_MAX, VALUE_BYTES_MAX};
use crate::{Context, Contract, ContractError, Function, KeyValue, Raw, codes, json_object};

json_object! {
    /// The results of a rich query.
    pub struct Page {
        /// The matching entries.
        pub rows: Vec<Entry>,
        /// Continues a paginated query.
        pub bookmark: String,
    }
}

pub(super) fn add_to(contract: Contract) -> Contract {
    let about = "writes each string of a JSON object under its name; an empty one deletes the key";
    let put_all = Function::submit("putAll", about, &["entries"], put_all).errors(&[codes::VALUE]);
    let about = "runs a rich query on the public state";
    let query = Function::evaluate("query", about, &["query", "pageSize", "bookmark"], query);
    contract.function(put_all).function(query)
}

fn put_all(context: &mut Context<'_>, Raw(json): Raw) -> Result<(), ContractError> {
    let refused = || {
        let reason = format!(
            "expected an object of up to {FILL_MAX} strings and {VALUE_BYTES_MAX} bytes, \
             with names of up to {KEY_BYTES_MAX} bytes"
        );
        codes::VALUE.because(reason).at("/entries")
    };
    if json.len() > VALUE_BYTES_MAX {
        return Err(refused());
    }
    let entries: BTreeMap<String, String> = serde_json::from_slice(&json).map_err(|_| refused())?;
    if entries.len() > FILL_MAX as usize || entries.keys().any(|key| key.len() > KEY_BYTES_MAX) {
        return Err(refused());
    }
    entries.into_iter().try_for_each(|(key, value)| context.put_bytes(&key, value))
}

fn query(
    context: &mut Context<'_>,
    query: String,
    page_size: Option<u32>,
    bookmark: Option<String>,
) -> Result<Page, ContractError> {
    let size = i32::try_from(page_size.unwrap_or_default()).unwrap_or(i32::MAX);
    let page = context.stub().query("", &query, size, &bookmark.unwrap_or_default())?;
    let entry =
        |KeyValue { key, value }| Entry { key, value: String::from_utf8_lossy(&value).into() };
    Ok(Page { rows: page.rows.into_iter().map(entry).collect(), bookmark: page.bookmark })
}
