//! An HL7 v2 feed over MLLP (decision 115).
//!
//! ```text
//! sender ─▶ listener ─▶ store ─▶ ACK          store ─▶ one patient's messages ─▶ fold ─▶ sync
//! ```
//!
//! The listener only stores. It waits neither for the ledger nor for a mapping, so nothing of either stops the sender's queue.

mod framing;
mod listener;
mod store;
mod tls;

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use carecord_client::clock::now_unix_s;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_hl7::Settings;
use carecord_hl7::ccda::Replacements;
use clap::Args;
use data_encoding::BASE64;
use serde_json::{Value, json};

use crate::ehr::{Cause, Extent, Files, Gap, LeftOut};
use store::Store;
pub(crate) use store::note_restore;

/// How a source begins that is a feed.
pub(crate) const SCHEME: &str = "mllp://";
/// Most identifiers of changed patients that wait for a round. Past it, that round reads everybody.
const CHANGED_MAX: usize = 100_000;
/// Most different problems that one round reports.
const PROBLEMS_MAX: usize = 20;

/// The options of a feed.
#[derive(Debug, Args)]
pub(crate) struct Listening {
    /// For an MLLP feed: the listener's certificate chain, as PEM. A renewed file applies to new connections.
    #[arg(long, value_name = "FILE", requires_all = ["tls_key", "client_ca"])]
    tls_cert: Option<PathBuf>,
    /// The private key of --tls-cert, as PEM.
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// The CA certificates of the senders, as PEM. Whoever has a certificate from one of them can write into charts.
    #[arg(long, value_name = "FILE", requires = "tls_cert")]
    client_ca: Option<PathBuf>,
    /// Minutes without a message after which an MLLP feed raises an alert.
    #[arg(long, default_value_t = 720, value_name = "MINUTES", value_parser = clap::value_parser!(u32).range(1..))]
    silent_after: u32,
}

/// What a feed has received since its process began.
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct FeedFigures {
    /// New messages that name a patient.
    pub stored: u64,
    /// Messages that were stored already.
    pub repeated: u64,
    /// Messages that are stored, but name no patient.
    pub unassigned: u64,
    /// Messages that were refused, or could not be written to the disk.
    pub refused: u64,
    /// Whether no message has arrived for longer than `--silent-after`.
    pub is_silent: bool,
}

pub(crate) struct Inbox {
    store: Store,
    settings: Settings,
    silent_after_s: i64,
    news: Mutex<News>,
}

/// What the listener tells the rounds.
#[derive(Default)]
struct News {
    /// Identifier values and Patient ids. None stands for everybody.
    changed: Option<BTreeSet<String>>,
    /// When the last message arrived, in seconds since 1970.
    last_message: Option<i64>,
    problems: BTreeSet<LeftOut>,
    figures: FeedFigures,
}

impl Listening {
    /// Refuses options that do not fit the source. It returns the address of a feed that is to listen.
    pub(crate) fn check(
        &self,
        source: &str,
        settings: &Settings,
        is_once: bool,
    ) -> Outcome<Option<SocketAddr>> {
        let refuse = |cause: &str| Err(Failure::new(Code::Argument, cause));
        let Some(address) = source.strip_prefix(SCHEME) else {
            return if self.tls_cert.is_some() {
                refuse("--tls-cert is for a source such as mllp://0.0.0.0:2575")
            } else {
                Ok(None)
            };
        };
        match address.trim_end_matches('/').parse() {
            Err(_) => refuse(
                "a feed's source is the IP address and port to listen on, such as mllp://0.0.0.0:2575",
            ),
            Ok(_) if settings.zone.is_none() => {
                refuse("a feed needs its sender's --time-zone, such as Europe/London")
            }
            Ok(_) if is_once => Ok(None),
            Ok(_) if self.tls_cert.is_none() => refuse(
                "MLLP has no authentication, so a feed needs --tls-cert, --tls-key and --client-ca",
            ),
            Ok(address) => Ok(Some(address)),
        }
    }
}

impl Inbox {
    /// Opens the messages in a journal's directory, whose lock the caller holds.
    pub(crate) fn open(
        journal: &Path,
        secret: &[u8],
        options: &Listening,
        settings: Settings,
    ) -> Outcome<Arc<Self>> {
        let store = Store::open(journal, secret, now_unix_s())?;
        Ok(Arc::new(Self {
            store,
            settings,
            silent_after_s: i64::from(options.silent_after) * 60,
            news: Mutex::default(),
        }))
    }

    /// Receives messages on a thread of its own, because a round can block this one. It returns the bound address.
    pub(crate) fn listen(
        self: &Arc<Self>,
        address: SocketAddr,
        options: &Listening,
    ) -> Outcome<SocketAddr> {
        listener::start(address, tls::Tls::read(options)?, Arc::clone(self))
    }

    /// The identifier values and Patient ids that messages have named since the last call. None stands for everybody.
    pub(crate) fn take_changed(&self) -> Option<BTreeSet<String>> {
        self.news().changed.replace(BTreeSet::new())
    }

    /// When the last message arrived, if one has arrived since the process began.
    pub(crate) fn last_message(&self) -> Option<i64> {
        self.news().last_message
    }

    pub(crate) fn take_problems(&self) -> BTreeSet<LeftOut> {
        std::mem::take(&mut self.news().problems)
    }

    /// `noted` is when the last message arrived, according to the journal.
    pub(crate) fn figures(&self, noted: Option<i64>) -> FeedFigures {
        let last = self.last_message().or(noted).unwrap_or(self.store.since);
        FeedFigures {
            is_silent: now_unix_s().saturating_sub(last) > self.silent_after_s,
            ..self.news().figures
        }
    }

    /// The charts of all patients who have an identifier with one of these values, and of those merged with them.
    pub(crate) fn files(&self, values: BTreeSet<String>) -> Outcome<Files> {
        let mut files = Files::default();
        let (originals, damaged) = self.store.messages(values, &self.settings)?;
        let why = "a stored message is damaged; restore this file from a backup, or remove it and send the message again";
        files.gaps.extend(
            damaged
                .iter()
                .map(|file| Gap::new(Extent::Anything, Cause::Unreadable, file.display(), why)),
        );
        if let Some(marker) = self.store.restore_marker() {
            let why = "the messages were restored from a backup; have the later ones sent again, then remove this file";
            files.gaps.push(Gap::new(Extent::Anything, Cause::Skipped, marker.display(), why));
        }
        if let Some(directory) = self.store.unassigned() {
            let why = "some messages name no patient in PID-3; have them sent again with an identifier, then remove this directory";
            let gap = Gap::new(Extent::Unseen(None), Cause::Unassigned, directory.display(), why);
            files.gaps.push(gap);
        }
        for mut chart in carecord_hl7::fold(&originals, &Replacements::default(), &self.settings) {
            chart.resources.push(self.beginning(&chart.patient));
            files.add_chart(&chart)?;
        }
        Ok(files)
    }

    /// The note that says from which day a chart is complete.
    fn beginning(&self, patient: &str) -> Value {
        let day = carecord_sdk::fhir::date::date_time(self.store.since).unwrap_or_default();
        let day = day.get(..10).unwrap_or_default();
        let text = format!(
            "This system's messages have been received since {day}. What it recorded before that day is included only if it was sent again."
        );
        json!({
            "resourceType": "DocumentReference", "id": &crate::digest(&["beginning", patient])[..32], "status": "current",
            "subject": {"reference": format!("Patient/{patient}")},
            "type": {"text": format!("This source is complete from {day}")},
            "content": [{"attachment": {"contentType": "text/plain", "data": BASE64.encode(text.as_bytes())}}],
        })
    }

    /// `named` has the identifiers of those whose charts the message changes. None stands for everybody.
    fn note_message(&self, named: Option<Vec<String>>, count: impl FnOnce(&mut FeedFigures)) {
        let mut news = self.news();
        news.last_message = Some(now_unix_s());
        count(&mut news.figures);
        match (&mut news.changed, named) {
            (Some(changed), Some(named)) => changed.extend(named),
            (changed, _) => *changed = None,
        }
        news.changed.take_if(|changed| changed.len() > CHANGED_MAX);
    }

    /// The reason has no health data.
    fn note_problem(&self, what: &str, reason: impl ToString) {
        let mut news = self.news();
        if news.problems.len() < PROBLEMS_MAX {
            news.problems.insert(LeftOut::new(what, reason));
        }
    }

    fn news(&self) -> MutexGuard<'_, News> {
        self.news.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
