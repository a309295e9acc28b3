//! Where a hospital's data comes from: a server that is asked patient by patient, its bulk export, a folder, or a feed.

mod absences;
mod addresses;
mod attachments;
mod bulk;
mod changes;
mod contents;
mod directory;
mod files;
mod gap;
pub(crate) mod hl7;
mod http;
mod links;
mod login;
mod names;
mod pages;
mod patient;
mod people;
mod redact;
mod searches;
mod server;
mod spool;
mod trouble;
pub(crate) mod versions;
mod who;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use carecord_client::codes::Code;
use carecord_client::commands::target::Caller;
use carecord_client::error::{Failure, Outcome};
use carecord_client::restored::Marker;
use carecord_client::session::Session;
use carecord_client::state::remove_if_present;
use carecord_health::ids::Id;
use carecord_hl7::Settings;
use carecord_sdk::fhir::charts::Charted;
use clap::{Args, ValueEnum};
use serde::{Deserialize, Serialize};

use crate::feed::{self, Inbox};
pub(crate) use absences::Absences;
pub(crate) use attachments::{Content, Fetcher, Unfetched};
pub(crate) use bulk::Export;
pub(crate) use changes::{Change, Feed, Lists};
pub(crate) use directory::{bytes_of, fingerprint};
pub(crate) use files::Files;
pub(crate) use gap::{Cause, Extent, Gap, kind_of};
pub(crate) use hl7::{Gathered, Sender};
pub(crate) use links::Links;
pub(crate) use names::is_somebody_else;
pub(crate) use people::{DELETED, NOBODY, People, hashed_name, name_of};
pub(crate) use searches::KINDS;
pub(crate) use server::Server;

/// Which system, and how it is reached.
#[derive(Debug, Args)]
pub(crate) struct Ehr {
    /// Base URL of a FHIR R4 server, or a directory that holds each patient's complete data as FHIR, C-CDA or HL7 v2. For
    /// `sync`, also mllp://IP:PORT, on which it listens for an HL7 v2 feed.
    pub(crate) source: String,
    /// How to read a server. Default: $everything if the server supports it, otherwise search.
    #[arg(long, value_enum)]
    via: Option<Via>,
    /// With --via bulk, export this Group instead of all patients.
    #[arg(long, value_name = "ID")]
    group: Option<String>,
    /// Patient mapping file, for an EHR without urn:carecord:id identifiers. Each line has a Carecord id, a comma, and
    /// Patient/ID or SYSTEM|VALUE.
    #[arg(long, value_name = "FILE")]
    patients: Option<PathBuf>,
    /// Identifier system of the EHR's record numbers. Links every account that the hospital has confirmed in its portal,
    /// if the date of birth matches.
    #[arg(long, value_name = "URI")]
    record_number_system: Option<String>,
    /// Directory of that portal. Default: portals/ORGANISATION in the network directory.
    #[arg(long, value_name = "DIR", requires = "record_number_system")]
    portal_dir: Option<PathBuf>,
    #[command(flatten)]
    access: http::Access,
    #[command(flatten)]
    pub(crate) sender: Sender,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Via {
    /// Call Patient/ID/$everything for each patient.
    Everything,
    /// Run one search for each resource type.
    Search,
    /// Run a Bulk Data $export of all patients.
    Bulk,
}

/// An open source.
pub(crate) enum Source {
    Patients(Server),
    Export(Server, Option<String>),
    Folder(PathBuf, Settings),
    Feed(Arc<Inbox>),
}

/// The people whose charts are read, each with what was there before.
pub(crate) type Wanted<'a> = BTreeMap<&'a Id, Option<&'a Known>>;
/// Files, each time with the people whose charts they have in full.
type Batches<'a> = Box<dyn Iterator<Item = Outcome<(Vec<&'a Id>, Files)>> + 'a>;

/// What was there when somebody was read last.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Known {
    /// The system's ids of them.
    pub(crate) patients: BTreeSet<String>,
    /// Their resources, as `Type/id`.
    pub(crate) names: BTreeSet<String>,
    /// Whether a list was given.
    pub(crate) by_list: bool,
    /// The narrower search that listed a resource, by the resource's name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) searches: BTreeMap<String, String>,
    /// When the export was made, if it said so. Seconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) exported: Option<i64>,
    /// Their confirmed record number as `system|value`, if nothing else maps them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) confirmed: Option<String>,
}

/// What a source has of somebody.
pub(crate) enum Finding<'a> {
    Chart(Vec<Charted<'a>>),
    /// Nothing any more, and why: what was taken from it is withdrawn.
    Gone(&'static str),
    /// Nothing that can be trusted, and why: what was taken from it stays.
    Unclear(&'static str),
}

/// Something that is not taken. It names a resource, and has nothing of what stands there.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct LeftOut {
    pub(crate) what: String,
    pub(crate) reason: String,
}

impl Ehr {
    pub(crate) fn registration(&self) -> Outcome<serde_json::Value> {
        self.access.credentials.registration()
    }

    /// The same for each spelling of one source.
    pub(crate) fn address(&self) -> String {
        // A feed's messages are in its journal, whatever port it listens on.
        if self.is_feed() {
            return feed::SCHEME.to_owned();
        }
        let folder =
            (!self.is_server()).then(|| std::fs::canonicalize(&self.source).ok()).flatten();
        folder.map_or_else(
            || self.source.trim_end_matches('/').to_owned(),
            |it| it.display().to_string(),
        )
    }

    pub(crate) async fn open(&self) -> Outcome<Source> {
        if self.group.is_some() && self.via != Some(Via::Bulk) {
            return Err(Failure::new(Code::Argument, "--group needs --via bulk"));
        }
        if self.is_feed() {
            return Err(Failure::new(Code::Argument, "only `carecord sync` reads an MLLP feed"));
        }
        if !self.is_server() {
            let folder = PathBuf::from(&self.source);
            let unread = |error| {
                Failure::file(&folder, &error).hint("a server's address begins with https://")
            };
            return std::fs::metadata(&folder)
                .map_err(unread)
                .map(|_| Source::Folder(folder.clone(), self.sender.settings()));
        }
        let server =
            Server::open(http::Http::new(&self.address(), &self.access)?, self.via).await?;
        Ok(if self.via == Some(Via::Bulk) {
            Source::Export(server, self.group.clone())
        } else {
            Source::Patients(server)
        })
    }

    pub(crate) fn links(&self, session: &Session, caller: &Caller) -> Outcome<Links> {
        let file = self.patients.as_deref();
        let links = file.map_or_else(|| Ok(Links::default()), |it| Links::read(it, session))?;
        let Some(system) = &self.record_number_system else { return Ok(links) };
        let user = caller.user(session)?;
        let own = session.dir().root().join("portals").join(&user.organisation);
        let portal = self.portal_dir.as_ref().unwrap_or(&own);
        if Marker::is_in(portal) {
            return Err(Failure::new(Code::Waiting, "the restored portal has not caught up yet")
                .at(portal.display())
                .hint("start the portal. Until then its record numbers may be out of date"));
        }
        links.with_confirmed(portal, system, user)
    }

    pub(crate) fn is_feed(&self) -> bool {
        self.source.starts_with(feed::SCHEME)
    }

    fn is_server(&self) -> bool {
        self.source.contains("://")
    }
}

impl Source {
    /// None if the source is asked patient by patient.
    ///
    /// `export` is the last export, to which only changes are added. A running one is saved in `job_file`, so that it can be resumed.
    pub(crate) async fn batches<'a>(
        &self,
        (wanted, links): (&Wanted<'a>, &Links),
        export: &'a mut Option<Export>,
        job_file: Option<&Path>,
    ) -> Outcome<Option<Batches<'a>>> {
        // An export that is resumed after another way of reading would bring older data back.
        job_file.filter(|_| !matches!(self, Self::Export(..))).map_or(Ok(()), remove_if_present)?;
        let current = match self {
            Self::Patients(_) | Self::Feed(_) => return Ok(None),
            Self::Export(server, group) => {
                let request =
                    bulk::Request { server, group: group.as_deref(), wanted, links, job_file };
                Box::pin(request.run(export.take())).await?
            }
            Self::Folder(folder, settings) => {
                directory::at_rest(folder).await?;
                directory::read(
                    folder,
                    links.file.as_deref(),
                    &spool_directory(job_file),
                    settings,
                )?
            }
        };
        Ok(Some(Box::new(export.insert(current).batches(wanted, links, bulk::BATCH_BYTES)?)))
    }
}

impl LeftOut {
    pub(crate) fn new(what: impl ToString, reason: impl ToString) -> Self {
        Self { what: what.to_string(), reason: reason.to_string() }
    }
}

/// Where temporary files go.
fn spool_directory(job_file: Option<&Path>) -> PathBuf {
    job_file.and_then(Path::parent).map_or_else(std::env::temp_dir, Path::to_owned)
}

/// A server's answer that cannot be used.
fn unusable(cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::EhrAnswer, cause)
}
