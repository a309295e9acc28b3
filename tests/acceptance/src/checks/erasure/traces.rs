//! Where on the nodes' disks something of a record is.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::scan::{self, Options, Terms};
use carecord::state::{NetworkDir, NodeEntry};

use super::ward::Stored;
use crate::trial::Trial;

/// Organisations that keep a content.
const COPIES: usize = 3;
/// The patient's home, whose vault has the contents first.
const HOME: &str = "hospital-a";
/// All findings are needed, since each term is judged by itself.
const LISTED: usize = 100_000;

/// What a search of all disks found.
#[derive(Debug, Default)]
pub(super) struct Found {
    terms: BTreeSet<String>,
    /// Pieces and wraps of the erased record.
    pub(super) doomed: usize,
    /// Data keys of either record.
    pub(super) keys: usize,
    /// Where the first piece or wrap of the erased record lies.
    pub(super) first: Option<String>,
}

// === impl Found ===

impl Found {
    /// Whether every piece and wrap of a record was found: the search sees what is there.
    pub(super) fn saw_all(&self, stored: &Stored) -> bool {
        stored.traces.iter().all(|trace| self.terms.contains(&hex::encode(trace)))
    }
}

/// Looks through the disks of a stopped network.
pub(super) fn search(trial: &Trial, doomed: &Stored, kept: &Stored) -> Outcome<Found> {
    let mut terms = Terms::new();
    for bytes in
        [doomed, kept].into_iter().flat_map(|stored| stored.traces.iter().chain(&stored.keys))
    {
        terms.add_key(bytes);
    }
    let dir = NetworkDir::new(trial.dir())?;
    let report = scan::network(&dir, &terms, Options { show: true, listed: LISTED })?;
    if !report.complete {
        return Err(Failure::new(Code::Short, "not everything could be searched"));
    }
    let of = |traces: &[Vec<u8>]| traces.iter().map(hex::encode).collect::<BTreeSet<_>>();
    let (doomed_traces, doomed_keys, kept_keys) =
        (of(&doomed.traces), of(&doomed.keys), of(&kept.keys));
    let shown = |hit: &&scan::Hit| hit.shown.clone().unwrap_or_default();
    let found: BTreeSet<String> = report.hits.iter().map(|hit| shown(&hit)).collect();
    let first = report.hits.iter().find(|hit| doomed_traces.contains(&shown(hit)));
    Ok(Found {
        doomed: found.intersection(&doomed_traces).count(),
        keys: found.intersection(&doomed_keys).count() + found.intersection(&kept_keys).count(),
        first: first.map(|hit| format!("{} {} {}", hit.owner, hit.path, hit.place)),
        terms: found,
    })
}

/// Waits until enough nodes have all contents; answers one beside the home.
pub(super) async fn copies(
    trial: &Trial,
    cids: &[String],
    deadline: Instant,
    pause: Duration,
) -> Outcome<String> {
    loop {
        let holders: Vec<Vec<String>> = cids.iter().map(|cid| holders(trial, cid)).collect();
        let other = holders.first().and_then(|names| names.iter().find(|name| *name != HOME));
        if let Some(other) = other
            && holders.iter().all(|names| names.len() >= COPIES)
        {
            return Ok(other.clone());
        }
        if Instant::now() >= deadline {
            return Err(Failure::new(Code::Short, "the contents have fewer than three copies"));
        }
        tokio::time::sleep(pause).await;
    }
}

/// The nodes that have a file of this content.
pub(super) fn holders(trial: &Trial, cid: &str) -> Vec<String> {
    let has =
        |node: &&NodeEntry| node.config_file.parent().is_some_and(|folder| has_file(folder, cid));
    trial.nodes().iter().filter(has).map(|node| node.name.clone()).collect()
}

fn has_file(folder: &Path, name: &str) -> bool {
    let Ok(entries) = std::fs::read_dir(folder) else { return false };
    let paths: Vec<PathBuf> = entries.filter_map(Result::ok).map(|entry| entry.path()).collect();
    paths.iter().any(|path| {
        let is_named = path.file_stem().is_some_and(|stem| stem == name);
        is_named || (path.is_dir() && has_file(path, name))
    })
}
