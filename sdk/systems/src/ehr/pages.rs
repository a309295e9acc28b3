//! The pages of a search. `total` is never read: they go on while there is a `next`, and while they bring something new.

use std::collections::BTreeSet;

use carecord_client::error::Outcome;
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

use super::server::{Sent, Server, body};
use super::{http, unusable};
use crate::resource::{items, name, word};

const PAGES_MAX: usize = 10_000;
/// So many pages in a row may be empty, or repeat others.
const IDLE_PAGES_MAX: usize = 20;
const ENTRIES_MAX: usize = 1_000_000;

pub(super) struct Pages<'a> {
    server: &'a Server,
    next: Option<String>,
    seen: BTreeSet<String>,
    count: usize,
    idle: usize,
    /// The server's clock at the first page, seconds since 1970.
    pub(super) clock: Option<i64>,
}

pub(super) struct Entry {
    /// None for a deletion in a history.
    pub(super) resource: Option<Sent>,
    /// `Type/id`, as far as it says.
    pub(super) name: String,
    /// When it was changed, as it says.
    pub(super) changed: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Page<'a> {
    resource_type: String,
    #[serde(default)]
    link: Value,
    #[serde(borrow)]
    entry: Option<Vec<&'a RawValue>>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Written<'a> {
    #[serde(borrow)]
    resource: Option<&'a RawValue>,
    request: Value,
    response: Value,
}

impl Server {
    pub(super) fn pages(&self, first: String) -> Pages<'_> {
        Pages {
            server: self,
            next: Some(first),
            seen: BTreeSet::new(),
            count: 0,
            idle: 0,
            clock: None,
        }
    }
}

impl Pages<'_> {
    /// What the next page has and no page before it had; none behind the last.
    pub(super) async fn next(&mut self) -> Outcome<Option<Vec<Entry>>> {
        let Some(address) = self.next.take() else { return Ok(None) };
        if self.count == PAGES_MAX || self.idle == IDLE_PAGES_MAX || self.seen.len() > ENTRIES_MAX {
            return Err(unusable(format!(
                "the server's paging does not terminate: {} pages were read",
                self.count
            )));
        }
        let answer = self.server.http.ask(http::get, &address).await?;
        let page = serde_json::from_str::<Page<'_>>(body(&answer)?)
            .ok()
            .filter(|it| it.resource_type == "Bundle");
        let page = page.ok_or_else(|| {
            unusable("the server's search response is not a Bundle, or is truncated")
        })?;
        let is_new = |raw: &&RawValue| self.seen.insert(crate::digest(&[raw.get()]));
        let entries = page
            .entry
            .unwrap_or_default()
            .into_iter()
            .filter(is_new)
            .map(|it| entry(it, &self.server.http.base));
        let (remarks, entries): (Vec<_>, Vec<_>) =
            entries.partition(|it| it.name.starts_with("OperationOutcome/"));
        if remarks.iter().filter_map(|it| it.resource.as_ref()).any(is_error) {
            return Err(unusable("the server's response reports an error"));
        }
        self.next = items(&page.link)
            .iter()
            .find(|it| it["relation"] == "next")
            .map(|it| word(it, "url").to_owned());
        (self.count, self.idle) =
            (self.count + 1, if entries.is_empty() { self.idle + 1 } else { 0 });
        self.clock.get_or_insert_with(|| http::clock(&answer));
        Ok(Some(entries))
    }
}

fn is_error(outcome: &Sent) -> bool {
    items(&outcome.value["issue"])
        .iter()
        .any(|it| matches!(word(it, "severity"), "error" | "fatal"))
}

/// An entry that cannot be read is a resource of nothing, which is refused with its reason later.
fn entry(raw: &RawValue, base: &str) -> Entry {
    let Written { resource, request, response } =
        serde_json::from_str(raw.get()).unwrap_or_default();
    let text = resource.map_or("null", RawValue::get);
    let mut value: Value = serde_json::from_str(text).unwrap_or_default();
    super::who::drop_foreign_links(&mut value, Some(base));
    let changed = value["meta"]["lastUpdated"]
        .as_str()
        .or_else(|| response["lastModified"].as_str())
        .map(str::to_owned);
    match crate::resource::target(word(&request, "url")).filter(|_| request["method"] == "DELETE") {
        Some(gone) => Entry { resource: None, name: gone.to_owned(), changed },
        None => Entry {
            name: name(&value),
            resource: Some(Sent { text: text.to_owned(), value }),
            changed,
        },
    }
}
