//! The pages of a search. They go on while there is a `next`, and while they bring something new.

use std::collections::BTreeSet;

use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

use super::server::{Sent, Server, body, malformed};
use super::trouble::Trouble;
use super::{http, unusable};
use crate::resource::{items, name, word};

const PAGES_MAX: usize = 10_000;
/// So many pages in a row may be empty, or repeat others.
const IDLE_PAGES_MAX: usize = 20;
const ENTRIES_MAX: usize = 1_000_000;
const REMARKS_MAX: usize = 5;

pub(super) struct Pages<'a> {
    server: &'a Server,
    /// What is searched, such as `Observation`.
    path: String,
    next: Option<String>,
    seen: BTreeSet<String>,
    /// How many pages have been read.
    pub(super) count: usize,
    /// What the server has said is missing from them.
    pub(super) remarks: Vec<Trouble>,
    idle: usize,
    /// The last `total` that a page has given.
    total: u64,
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
    #[serde(default)]
    total: Value,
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
            path: first.split('?').next().unwrap_or_default().to_owned(),
            next: Some(first),
            remarks: Vec::new(),
            seen: BTreeSet::new(),
            count: 0,
            idle: 0,
            total: 0,
            clock: None,
        }
    }
}

impl Pages<'_> {
    /// What the next page has and no page before it had; none behind the last, or behind one that failed.
    pub(super) async fn next(&mut self) -> Result<Option<Vec<Entry>>, Trouble> {
        let Some(address) = self.next.take() else { return Ok(None) };
        if self.count == PAGES_MAX || self.idle == IDLE_PAGES_MAX || self.seen.len() > ENTRIES_MAX {
            let (path, count) = (&self.path, self.count);
            let cause = "the server's paging does not terminate";
            return Err(unusable(format!("GET {path}: {cause}: {count} pages were read")).into());
        }
        let answer = self.server.get(&address).await?;
        let text = body(&answer)?;
        let page = serde_json::from_str::<Page<'_>>(text).ok();
        let Some(page) = page.filter(|it| it.resource_type == "Bundle") else {
            let why = "the server's search response is not a Bundle, or is truncated";
            let said = Trouble::of_outcome(&Sent::new(text).value, &answer);
            return Err(said.unwrap_or_else(|| malformed(&answer, why).into()));
        };
        self.next = self.follow(&page.link);
        let is_new = |raw: &&RawValue| self.seen.insert(crate::digest(&[raw.get()]));
        let entries = page.entry.unwrap_or_default().into_iter().filter(is_new);
        let (outcomes, entries): (Vec<_>, Vec<_>) = entries
            .map(|it| entry(it, self.server))
            .partition(|it| it.name.starts_with("OperationOutcome/"));
        let outcomes = outcomes.iter().filter_map(|it| it.resource.as_ref());
        self.remarks.extend(outcomes.filter_map(|it| Trouble::of_outcome(&it.value, &answer)));
        self.total = page.total.as_u64().unwrap_or(self.total);
        self.remarks.extend(self.shortfall());
        self.remarks.truncate(REMARKS_MAX);
        (self.count, self.idle) =
            (self.count + 1, if entries.is_empty() { self.idle + 1 } else { 0 });
        self.clock.get_or_insert_with(|| http::clock(&answer));
        Ok(Some(entries))
    }

    /// After the last page, whether there were fewer entries than `total`. Some servers lose a `next` link, or skip entries.
    fn shortfall(&self) -> Option<Trouble> {
        let Self { path, total, .. } = self;
        let count = self.seen.len() as u64;
        let cause = || format!("GET {path}: the server announced {total} results and sent {count}");
        (self.next.is_none() && count < *total).then(|| Trouble::withheld(cause()))
    }

    /// The address of the next page.
    fn follow(&self, links: &Value) -> Option<String> {
        let link = |relation: &str| {
            let found = items(links).iter().find(|it| it["relation"] == relation);
            found.map(|it| word(it, "url")).filter(|it| !it.is_empty())
        };
        let addresses = &self.server.addresses;
        for url in link("self").into_iter().chain(link("next")) {
            addresses.learn(url, &self.path);
        }
        link("next").map(|url| match url.starts_with('?') {
            true => format!("{}{url}", self.path),
            false => addresses.page(url),
        })
    }
}

/// An entry that cannot be read is a resource of nothing, which is reported later.
fn entry(raw: &RawValue, server: &Server) -> Entry {
    let Written { resource, request, response } =
        serde_json::from_str(raw.get()).unwrap_or_default();
    let Sent { text, mut value } = Sent::new(resource.map_or("null", RawValue::get));
    server.addresses.drop_foreign_links(&mut value);
    let changed = value["meta"]["lastUpdated"]
        .as_str()
        .or_else(|| response["lastModified"].as_str())
        .map(str::to_owned);
    match crate::resource::target(word(&request, "url")).filter(|_| request["method"] == "DELETE") {
        Some(gone) => Entry { resource: None, name: gone.to_owned(), changed },
        None => Entry { name: name(&value), resource: Some(Sent { text, value }), changed },
    }
}
