//! Bulk Data: the files of a finished export, and the resources that it leaves out.

mod job;

use std::collections::BTreeSet;
use std::path::Path;

use carecord_client::codes::Code;
use carecord_client::error::Outcome;
use carecord_proto::outside::Class;
use serde_json::Value;

use super::contents::{Contents, Format};
use super::files::Heap;
use super::links::is_patient;
use super::searches::KINDS;
use super::server::Server;
use super::trouble::Trouble;
use super::{Cause, Extent, Files, Gap, unusable, who};
use crate::resource::structure::is_kind;
use crate::resource::{items, name, target, word};
use job::Job;

/// An export is held in memory.
const EXPORT_BYTES_MAX: usize = 1 << 30;
/// Most resources that are read one by one because the export lacks them.
const MISSING_MAX: usize = 100_000;

/// An export while its files are being fetched.
struct Download<'a> {
    server: &'a Server,
    files: Files,
    bytes: usize,
    /// The resources in its files, as `Type/id`.
    present: BTreeSet<String>,
    /// What the charts had before, and what the files refer to.
    wanted: BTreeSet<String>,
    /// Whether a file failed that a later round may get.
    can_retry: bool,
}

/// Runs an export, or resumes the one that `job_file` names. The `known` resources are read by id if the export lacks them.
pub(super) async fn export(
    server: &Server,
    group: Option<&str>,
    known: BTreeSet<String>,
    job_file: Option<&Path>,
) -> Outcome<Files> {
    let (job, manifests) = Job::run(&server.http, group, job_file).await?;
    let (files, present) = Default::default();
    let mut download =
        Download { server, files, bytes: 0, present, wanted: known, can_retry: false };
    let fetched = Box::pin(download.fetch(&manifests)).await;
    match &fetched {
        // After an outage, or with the right --file-host, the same export can still be fetched.
        Err(failure) if failure.is_of_network() || failure.code() == Code::EhrLogin.text() => {}
        Ok(()) if download.can_retry => job.keep(&server.http, job_file).await?,
        _ => job.end(&server.http, job_file).await?,
    }
    fetched.map(|()| download.files)
}

impl Download<'_> {
    async fn fetch(&mut self, manifests: &[Value]) -> Outcome<()> {
        for (place, entry, needs_token) in listed(manifests, "output") {
            let contents = self.file(entry, needs_token).await?;
            self.add_output(&place, entry, &contents)?;
        }
        // What was in an unreadable file stays as it is stored. Reading it by id could take a request per resource.
        let unread = &self.files.gaps;
        self.wanted.retain(|name| is_patient(name) || !unread.iter().any(|it| it.covers(name)));
        // Version 3 of the specification calls `error` `outcome`.
        for list in ["error", "outcome", "deleted"] {
            for (place, entry, needs_token) in listed(manifests, list) {
                let contents = self.file(entry, needs_token).await?;
                self.add_outcomes(&place, &contents);
                self.files.deleted.extend(&contents.deletions() - &self.present);
                let gap = |fault| Gap::new(Extent::Anything, Cause::Unreadable, &place, fault);
                self.files.gaps.extend(contents.fault.map(gap));
            }
        }
        self.add_missing().await
    }

    /// A file that cannot be fetched has a fault in place of its contents.
    async fn file(&mut self, entry: &Value, needs_token: bool) -> Outcome<Contents> {
        let Some(url) = entry["url"].as_str() else {
            return Ok(Contents::unreadable("the manifest gives no URL for it"));
        };
        let contents = match self.server.http.download(url, needs_token).await {
            Ok(answer) => match Trouble::of(&answer) {
                Some(trouble) => {
                    self.can_retry |=
                        Class::of_status(answer.status().as_u16()) != Class::Permanent;
                    Contents::unreadable(trouble.failure.cause())
                }
                None => Contents::read(answer.body(), Format::Ndjson),
            },
            Err(failure) if failure.code() == Code::EhrLogin.text() => return Err(failure),
            Err(failure) => {
                self.can_retry |= failure.is_of_network();
                Contents::unreadable(failure.placed_cause())
            }
        };
        self.bytes += contents.document.as_ref().map_or(0, |it| it.json().len());
        if self.bytes > EXPORT_BYTES_MAX {
            let cause = format!("the export has more than {} MiB", EXPORT_BYTES_MAX >> 20);
            return Err(unusable(cause).hint("export one --group, or omit --via"));
        }
        Ok(contents)
    }

    fn add_output(&mut self, place: &str, entry: &Value, contents: &Contents) -> Outcome<()> {
        let mut heap = Heap::new(&self.server.http.base);
        for resource in contents.resources().filter(|it| it.kind != "OperationOutcome") {
            let value: Value = resource.parse().unwrap_or_default();
            let referred = self.server.named(&value).filter(|it| !is_patient(it));
            self.wanted.extend(referred.map(str::to_owned));
            self.present.insert(name(&value));
            heap.add(resource.text, &value, &format!("{place}, line {}", resource.line));
        }
        self.add_outcomes(place, contents);
        let count = contents.resources().count() as u64;
        let shortfall = entry["count"].as_u64().filter(|listed| *listed > count);
        let shortfall = shortfall
            .map(|listed| format!("has {count} of the {listed} resources in the manifest"));
        let kind = Some(word(entry, "type")).filter(|it| is_kind(it));
        if let Some(fault) = contents.fault.clone().or(shortfall) {
            self.files.gaps.push(Gap::new(Extent::of(kind), Cause::Unreadable, place, fault));
        } else if count == 0 && entry["count"] != 0 {
            let extent = Extent::Unseen(kind.map(str::to_owned));
            self.files.gaps.push(Gap::new(extent, Cause::Withheld, place, "is listed, but empty"));
        }
        heap.onto(&mut self.files)
    }

    /// An OperationOutcome has no element for the affected type, but its text usually names it.
    fn add_outcomes(&mut self, place: &str, contents: &Contents) {
        for outcome in contents.outcomes() {
            let Some(gap) = Trouble::gap_in_export(&outcome, place) else { continue };
            let text = outcome["issue"].to_string();
            let words = BTreeSet::from_iter(text.split(|it: char| !it.is_ascii_alphabetic()));
            let mut kinds = KINDS.into_iter().filter(|it| words.contains(it));
            let only = kinds.next().filter(|_| kinds.next().is_none());
            let only = only.filter(|_| items(&outcome["issue"]).len() == 1);
            self.files.add_gap(Gap { extent: Extent::of(only), ..gap });
        }
    }

    /// Many exports leave out medications and practitioners. A resource that one had before is deleted only if the server says so.
    async fn add_missing(&mut self) -> Outcome<()> {
        let mut missing = &(&self.wanted - &self.present) - &self.files.deleted;
        missing.retain(|it| target(it) == Some(it));
        if missing.len() > MISSING_MAX {
            let cause = format!(
                "the export lacks more than {MISSING_MAX} resources that it refers to, or had"
            );
            return Err(unusable(cause).hint("omit --via"));
        }
        let mut heap = Heap::new(&self.server.http.base);
        for sent in self.server.read_missing(&missing, &mut self.files.gaps).await? {
            let name = name(&sent.value);
            if is_patient(&name) && who::linked(&sent.value, "replaced-by").next().is_none() {
                self.files.not_exported.insert(word(&sent.value, "id").to_owned());
            }
            missing.remove(&name);
            heap.add(&sent.text, &sent.value, "a resource");
        }
        for name in self.files.gaps.iter().filter_map(Gap::resource) {
            missing.remove(name);
        }
        self.files.deleted.append(&mut missing);
        heap.onto(&mut self.files)
    }
}

/// The entries of one list over all pages of a manifest, each with its name in messages and whether it needs the token.
fn listed<'a>(manifests: &'a [Value], list: &str) -> Vec<(String, &'a Value, bool)> {
    let entries = manifests.iter().flat_map(|page| {
        items(&page[list]).iter().map(|entry| (entry, page["requiresAccessToken"] != false))
    });
    let named =
        |(number, (entry, needs_token))| (format!("{list} file {number}"), entry, needs_token);
    (1..).zip(entries).map(named).collect()
}
