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

impl Server {
    /// The changes, and the server's clock before they were listed.
    pub(crate) async fn changes(&self, since: i64, links: &Links) -> Outcome<(Vec<Change>, i64)> {
        let moment = encoded(&date_time(since).unwrap_or_default());
        let searches = match self.has_history {
            true => vec![format!("_history?_since={moment}&_count=1000")],
            false => ["Patient"]
                .iter()
                .chain(&self.kinds)
                .map(|kind| format!("{kind}?_lastUpdated=ge{moment}&_count=1000"))
                .collect(),
        };
        let (mut changes, mut clock) = (Vec::new(), None);
        for search in searches {
            let mut pages = self.pages(search);
            while let Some(entries) = pages.next().await? {
                let (listed, before) = (entries.len(), changes.len());
                changes.extend(
                    entries
                        .iter()
                        .map(|it| change(it, links))
                        .filter(|it| it.at.is_none_or(|at| at >= since)),
                );
                // A history has the newest first; some forget `_since` in their links, and go on to their first day.
                if self.has_history && listed > 0 && changes.len() == before {
                    break;
                }
            }
            clock = clock.or(pages.clock);
        }
        Ok((changes, clock.unwrap_or(since)))
    }

    /// The server's clock, seconds since 1970.
    pub(crate) async fn clock(&self) -> Outcome<i64> {
        Ok(super::http::clock(&self.http.ask(super::http::get, "metadata").await?))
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
