//! What has changed at a server since a moment: by its history, which tells of deletions too, or by `_lastUpdated`.

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use carecord_sdk::fhir::date::{date_time, moments};

use super::Links;
use super::pages::Entry;
use super::server::{Server, encoded};
use crate::resource::{references, target};

/// A change, and whom it may concern.
pub(crate) struct Change {
    /// The same each time that it is listed.
    pub(crate) mark: String,
    /// By the server's clock, seconds since 1970.
    pub(crate) at: Option<i64>,
    /// The resource, and the patients and encounters that it refers to.
    pub(crate) names: Vec<String>,
    /// Who it is here, if it is a Patient.
    pub(crate) people: Vec<Id>,
}

/// What a server lists as changed.
pub(crate) struct Feed {
    pub(crate) changes: Vec<Change>,
    /// The server's clock before they were listed.
    pub(crate) clock: i64,
    pub(crate) lists: Lists,
}

/// Which changes a server lists. The others are found only by reading a chart again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lists {
    All,
    AllButDeletions,
    /// Those of some types.
    Some,
    Nothing,
}

impl Server {
    /// What has changed since a second of the server's clock. `history_only` skips the searches by `_lastUpdated`.
    pub(crate) async fn changes(
        &self,
        since: i64,
        links: &Links,
        history_only: bool,
    ) -> Outcome<Feed> {
        let moment = encoded(&date_time(since).unwrap_or_default());
        let mut feed = Feed { changes: Vec::new(), clock: self.clock(), lists: Lists::All };
        let history = format!("_history?_since={moment}&_count=1000");
        if self.has_history && self.follow(history, (since, links), &mut feed).await? {
            return Ok(feed);
        }
        if history_only || !self.searches_across_patients().await? {
            return Ok(Feed { lists: Lists::Nothing, ..feed });
        }
        feed.lists = Lists::AllButDeletions;
        for kind in ["Patient"].into_iter().chain(self.kinds.iter().map(|(kind, _)| *kind)) {
            let search = format!("{kind}?_lastUpdated=ge{moment}&_count=1000");
            if !self.follow(search, (since, links), &mut feed).await? {
                feed.lists = Lists::Some;
            }
        }
        Ok(feed)
    }

    /// Most US Core servers refuse a search that names no patient, and some answer it with nothing.
    async fn searches_across_patients(&self) -> Outcome<bool> {
        let search = "Patient?_lastUpdated=ge1970-01-01T00:00:00Z&_count=1";
        match self.pages(search.to_owned()).next().await {
            Err(trouble) if trouble.failure.is_of_network() => Err(trouble.failure),
            page => Ok(page.is_ok_and(|it| it.is_some_and(|entries| !entries.is_empty()))),
        }
    }

    /// Adds the changes that a search lists, and answers whether it was complete.
    async fn follow(
        &self,
        search: String,
        (since, links): (i64, &Links),
        feed: &mut Feed,
    ) -> Outcome<bool> {
        let is_history = search.starts_with("_history");
        let mut pages = self.pages(search);
        loop {
            let entries = match pages.next().await {
                Ok(Some(entries)) => entries,
                Ok(None) => break,
                Err(trouble) if trouble.failure.is_of_network() => return Err(trouble.failure),
                Err(_) => return Ok(false),
            };
            let before = feed.changes.len();
            let changes = entries.iter().map(|it| change(it, links));
            feed.changes.extend(changes.filter(|it| it.at.is_none_or(|at| at >= since)));
            // A history has the newest first; some forget `_since` in their links, and go on to their first day.
            if is_history && !entries.is_empty() && feed.changes.len() == before {
                break;
            }
        }
        feed.clock = pages.clock.map_or(feed.clock, |it| it.min(feed.clock));
        Ok(pages.remarks.is_empty())
    }
}

fn change(Entry { resource, name, changed }: &Entry, links: &Links) -> Change {
    let named = resource.iter().flat_map(|it| references(&it.value)).filter_map(target);
    let owners = named.filter(|it| it.starts_with("Patient/") || it.starts_with("Encounter/"));
    Change {
        mark: crate::digest(&[
            name,
            changed.as_deref().unwrap_or_default(),
            resource.as_ref().map_or("", |it| &it.text),
        ]),
        at: changed.as_deref().and_then(|it| moments(it).ok()).map(|(begin, _)| begin),
        names: owners.chain([name.as_str()]).map(str::to_owned).collect(),
        people: resource
            .iter()
            .filter(|_| name.starts_with("Patient/"))
            .flat_map(|it| links.people(&it.value))
            .collect(),
    }
}
