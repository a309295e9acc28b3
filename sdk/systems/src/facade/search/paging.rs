//! Pages that stay whole while a chart changes.
//!
//! A result with several pages is remembered as a snapshot: the names of its resources, in their order. An offset counts positions in
//! the snapshot, so a deletion, an insertion or an update moves nothing. Each page still shows what the user may read now.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::criteria::PRESENTATION;
use crate::digest;
use crate::facade::answer::{Answer, refuse};
use crate::facade::door::Parameters;

/// Beyond either limit, the snapshot that was used least recently is dropped.
const SNAPSHOTS_MAX: usize = 1_000;
const NAMES_MAX: usize = 1_000_000;
const SNAPSHOT_IDLE: Duration = Duration::from_secs(3600);

/// The snapshots by search and id, each with its last use.
#[derive(Default)]
pub(in crate::facade) struct Snapshots(RefCell<BTreeMap<String, (Rc<[String]>, Instant)>>);

/// Which page is asked for.
pub(in crate::facade) struct Paging<'a> {
    address: String,
    given: &'a Parameters,
    count: usize,
    offset: usize,
}

/// One page of a result.
pub(in crate::facade) struct Page<T> {
    pub(in crate::facade) entries: Vec<T>,
    pub(in crate::facade) total: usize,
    pub(in crate::facade) links: Value,
}

impl<'a> Paging<'a> {
    pub(in crate::facade) fn of(
        address: String,
        given: &'a Parameters,
        usual: usize,
    ) -> Answer<Self> {
        let number = |name| {
            given
                .get(name)
                .map(str::parse::<usize>)
                .transpose()
                .map_err(|_| refuse(400, format!("{name} is not a whole number")))
        };
        let count = if given.get("_summary") == Some("count") {
            0
        } else {
            number("_count")?.unwrap_or(usual).min(super::COUNT_MAX)
        };
        Ok(Self { address, given, count, offset: number("_offset")?.unwrap_or(0) })
    }

    /// Cuts the page out of `all`, which is the result as it is now.
    pub(in crate::facade) fn page<T: Copy>(
        &self,
        snapshots: &Snapshots,
        all: &[T],
        name: impl Fn(&T) -> String,
    ) -> Answer<Page<T>> {
        let names = Rc::<[String]>::from_iter(all.iter().map(name));
        // The id is a digest, so the links of an unchanged result also work after a restart.
        let own = digest(&[&names.join(" ")]).split_off(32);
        let id = self.given.get("_snapshot").unwrap_or(&own);
        let key = self.key(id);
        let snapshot = if id == own { Some(Rc::clone(&names)) } else { snapshots.get(&key) };
        let snapshot = snapshot.ok_or_else(|| {
            refuse(410, "this page has expired, and the result has changed: repeat the search")
        })?;
        let current = BTreeMap::from_iter(names.iter().zip(all));
        let present = Vec::from_iter(
            snapshot.iter().enumerate().filter_map(|(at, name)| Some((at, **current.get(name)?))),
        );
        let first = present.partition_point(|(at, _)| *at < self.offset);
        let position = |index: usize| present.get(index).filter(|_| self.count > 0).map(|it| it.0);
        let next = position(first + self.count);
        let previous = position(first.saturating_sub(self.count)).filter(|_| first > 0);
        if next.or(previous).is_some() {
            snapshots.keep(key, snapshot);
        }
        let paged = self.given.with("_snapshot", id);
        let links = [
            self.link("self", self.given, Some(self.offset)),
            self.link("next", &paged, next),
            self.link("previous", &paged, previous),
        ];
        Ok(Page {
            entries: present[first..].iter().take(self.count).map(|(_, it)| *it).collect(),
            total: present.len(),
            links: links.into_iter().flatten().collect(),
        })
    }

    /// A snapshot serves only the search that made it. Clients may reorder the parameters of a link.
    fn key(&self, id: &str) -> String {
        let mut search = self.given.clone();
        search.0.retain(|(name, _)| !PRESENTATION.contains(&name.as_str()));
        search.0.sort();
        digest(&[&self.address, &search.to_string(), id])
    }

    fn link(&self, relation: &str, given: &Parameters, offset: Option<usize>) -> Option<Value> {
        let url = format!("{}?{}", self.address, given.with("_offset", offset?));
        Some(json!({"relation": relation, "url": url}))
    }
}

impl Snapshots {
    fn get(&self, key: &str) -> Option<Rc<[String]>> {
        let all = self.0.borrow();
        all.get(key).filter(|(_, used)| used.elapsed() < SNAPSHOT_IDLE).map(|it| Rc::clone(&it.0))
    }

    fn keep(&self, key: String, names: Rc<[String]>) {
        let mut all = self.0.borrow_mut();
        all.retain(|own, (_, used)| *own != key && used.elapsed() < SNAPSHOT_IDLE);
        while all.len() >= SNAPSHOTS_MAX
            || all.values().map(|(it, _)| it.len()).sum::<usize>() + names.len() > NAMES_MAX
        {
            let oldest = all.iter().min_by_key(|(_, (_, used))| *used).map(|(key, _)| key.clone());
            let Some(oldest) = oldest else { break };
            all.remove(&oldest);
        }
        all.insert(key, (names, Instant::now()));
    }
}
