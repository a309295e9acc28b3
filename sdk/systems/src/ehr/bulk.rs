//! Bulk Data: the files of a finished export, and the resources that it leaves out.

mod batches;
mod export;
mod folder;
mod job;
mod keys;
mod pieces;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use carecord_client::clock::is_recent;
use carecord_client::codes::Code;
use carecord_client::error::Outcome;
use carecord_proto::outside::Class;
use serde_json::Value;

use super::contents::Contents;
use super::links::is_patient;
use super::searches::KINDS;
use super::server::{Server, encoded};
use super::spool::{Slot, Spool};
use super::trouble::Trouble;
use super::{Cause, Extent, Gap, Links, Wanted, unusable, versions, who};
use crate::resource::structure::is_kind;
use crate::resource::{items, name, target, word};
pub(super) use batches::BATCH_BYTES;
use export::Baseline;
pub(crate) use export::Export;
use job::Job;
use pieces::{PIECE_BYTES, pieces};

/// Most resources that are read one by one because the export lacks them.
const MISSING_MAX: usize = 100_000;
/// How often a full export is requested. Many servers list no deletions among their changes.
const FULL_EXPORT_SECONDS: i64 = 86_400;
/// A server may show a change this long after the time that it gives it.
const OVERLAP_SECONDS: i64 = 30;

/// What is exported, and for whom.
pub(super) struct Request<'a> {
    pub(super) server: &'a Server,
    pub(super) group: Option<&'a str>,
    pub(super) wanted: &'a Wanted<'a>,
    pub(super) links: &'a Links,
    /// Where a running export is saved. Temporary files are in the same directory.
    pub(super) job_file: Option<&'a Path>,
}

/// An export while its files are being fetched.
struct Download<'a> {
    request: &'a Request<'a>,
    export: Export,
    /// Whether a file failed that a later round may get.
    can_retry: bool,
    /// Whether a resource has come whose chart cannot be kept current with changes alone.
    needs_full: bool,
}

impl Request<'_> {
    /// Adds the changes to an `earlier` export if that gives complete charts. Otherwise it runs or resumes a full export.
    pub(super) async fn run(&self, earlier: Option<Export>) -> Outcome<Export> {
        let present_members = Box::pin(self.members()).await?;
        let is_usable = |export: &Export| {
            export.baseline.is_some_and(|Baseline { full: (at, size), members, .. }| {
                members == present_members
                    && is_recent(at, FULL_EXPORT_SECONDS, self.server.clock())
                    && export.spool.size() < 2 * size
            })
        };
        if let Some(mut export) = earlier.filter(is_usable) {
            export.increments += 1;
            match Box::pin(self.download(export, present_members)).await {
                Ok(export) if export.baseline.is_some() => return Ok(export),
                Err(failure) if failure.is_of_network() => return Err(failure),
                _ => {}
            }
        }
        let directory = super::spool_directory(self.job_file);
        Box::pin(self.download(Export::new(&self.server.http.base, &directory)?, present_members))
            .await
    }

    /// A digest of who is in the Group. No export of changes says who has joined or left it.
    ///
    /// None without a Group, or if the server does not let the client read it.
    async fn members(&self) -> Outcome<Option<u64>> {
        let Some(group) = self.group else { return Ok(None) };
        let answer = match self.server.get(&format!("Group/{}", encoded(group))).await {
            Ok(answer) => answer,
            Err(trouble) if trouble.failure.is_of_network() => return Err(trouble.failure),
            Err(_) => return Ok(None),
        };
        let group: Value = serde_json::from_slice(answer.body()).unwrap_or_default();
        let members = BTreeSet::from_iter(items(&group["member"]).iter().map(Value::to_string));
        Ok(Some(keys::hash(members)))
    }

    async fn download(&self, export: Export, members: Option<u64>) -> Outcome<Export> {
        let (http, since) =
            (&self.server.http, export.baseline.map(|it| it.since - OVERLAP_SECONDS));
        let (job, manifests) = Job::run(http, self.group, since, self.job_file).await?;
        let mut download = Download { request: self, export, can_retry: false, needs_full: false };
        let fetched = Box::pin(download.fetch(&manifests)).await;
        match &fetched {
            // After an outage, or with the right --file-host, the same export can still be fetched.
            Err(failure) if failure.is_of_network() || failure.code() == Code::EhrLogin.text() => {}
            Ok(()) if download.can_retry => job.keep(http, self.job_file).await?,
            _ => job.end(http, self.job_file).await?,
        }
        let Download { mut export, needs_full, .. } = download;
        let is_sound = !needs_full && !export.findings.gaps.iter().any(Gap::is_fault);
        let since = manifests.first().and_then(|it| versions::moment(&it["transactionTime"]));
        export.findings.exported = since;
        let full = export
            .baseline
            .map_or_else(|| (self.server.clock(), export.spool.size()), |it| it.full);
        export.baseline = since.filter(|_| is_sound).map(|since| Baseline { since, full, members });
        fetched.map(|()| export)
    }
}

impl Download<'_> {
    async fn fetch(&mut self, manifests: &[Value]) -> Outcome<()> {
        // No export tells of changes to what was read by id, so that is read again.
        for name in std::mem::take(&mut self.export.read_by_id) {
            self.export.resources.remove(&name);
        }
        self.export.findings.not_exported.clear();
        self.export.findings.gaps.retain(|it| it.resource().is_none());
        for (place, entry, needs_token) in listed(manifests, "output") {
            self.add_output(&place, entry, needs_token).await?;
        }
        let missing = self.missing();
        // Version 3 of the specification calls `error` `outcome`.
        for list in ["error", "outcome", "deleted"] {
            for (place, entry, needs_token) in listed(manifests, list) {
                let take = |this: &mut Self, contents: &Contents| {
                    this.add_outcomes(&place, contents);
                    contents.deletions().into_iter().for_each(|it| this.export.delete(it));
                    Ok(())
                };
                let fault = self.file(entry, needs_token, take).await?;
                let gap = |fault| Gap::new(Extent::Anything, Cause::Unreadable, &place, fault);
                self.export.findings.gaps.extend(fault.map(gap));
            }
        }
        self.add_missing(&missing - &self.export.findings.deleted).await
    }

    /// Gives each piece of a file to `take`. Returns why the file, or a part of it, cannot be read.
    async fn file(
        &mut self,
        entry: &Value,
        needs_token: bool,
        mut take: impl FnMut(&mut Self, &Contents) -> Outcome<()>,
    ) -> Outcome<Option<String>> {
        let Some(url) = entry["url"].as_str() else {
            return Ok(Some("the manifest gives no URL for it".to_owned()));
        };
        let spool =
            Arc::new(Spool::new(&self.export.directory).map_err(|it| self.export.failure(&it))?);
        let answer = match self.request.server.http.download(url, needs_token, &spool).await {
            Ok(answer) => answer,
            Err(failure) if failure.code() == Code::EhrLogin.text() => return Err(failure),
            Err(failure) => {
                self.can_retry |= failure.is_of_network();
                return Ok(Some(failure.placed_cause()));
            }
        };
        if let Some(trouble) = Trouble::of(&answer) {
            self.can_retry |= Class::of_status(answer.status().as_u16()) != Class::Permanent;
            return Ok(Some(trouble.failure.cause().to_owned()));
        }
        let slots = answer.extensions().get::<Vec<Slot>>().map_or(&[][..], Vec::as_slice);
        let mut fault = None;
        for (lines, contents) in pieces(spool.reader(slots), PIECE_BYTES) {
            take(self, &contents)?;
            let placed = |it| if lines == 0 { it } else { format!("after {lines} lines, {it}") };
            fault = fault.or_else(|| contents.fault.map(placed));
        }
        Ok(fault)
    }

    async fn add_output(&mut self, place: &str, entry: &Value, needs_token: bool) -> Outcome<()> {
        let mut count = 0;
        let take = |this: &mut Self, contents: &Contents| {
            count += contents.resources().count() as u64;
            this.add_outcomes(place, contents);
            let mut resources = contents.resources().filter(|it| it.kind != "OperationOutcome");
            resources.try_for_each(|it| this.add(it.text, &it.parse().unwrap_or_default()))
        };
        let fault = self.file(entry, needs_token, take).await?;
        let shortfall = entry["count"].as_u64().filter(|listed| *listed > count);
        let shortfall = shortfall
            .map(|listed| format!("has {count} of the {listed} resources in the manifest"));
        let kind = Some(word(entry, "type")).filter(|it| is_kind(it));
        let gaps = &mut self.export.findings.gaps;
        if let Some(fault) = fault.or(shortfall) {
            gaps.push(Gap::new(Extent::of(kind), Cause::Unreadable, place, fault));
        } else if count == 0 && entry["count"] != 0 && self.export.increments == 0 {
            let extent = Extent::Unseen(kind.map(str::to_owned));
            gaps.push(Gap::new(extent, Cause::Withheld, place, "is listed, but empty"));
        }
        Ok(())
    }

    fn add(&mut self, text: &str, value: &Value) -> Outcome<()> {
        let Request { server, links, .. } = self.request;
        self.needs_full |= has_joined(&self.export, links, value) || word(value, "id").is_empty();
        self.export
            .referred
            .extend(server.named(value).filter(|it| !is_patient(it)).map(str::to_owned));
        self.export.add(text, value)
    }

    /// What the files lack, although they refer to it or the charts had it before.
    fn missing(&self) -> BTreeSet<String> {
        let Export { resources, referred, findings, .. } = &self.export;
        let known = self.request.wanted.values().flatten().flat_map(|it| &it.names);
        let absent = known.chain(referred).filter(|it| !resources.contains_key(*it));
        // What was in an unreadable file stays as it is stored. Reading it by id could take a request per resource.
        let is_unread = |name: &str| findings.gaps.iter().any(|it| it.covers(name));
        absent.filter(|it| is_patient(it) || !is_unread(it)).cloned().collect()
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
            self.export.findings.add_gap(Gap { extent: Extent::of(only), ..gap });
        }
    }

    /// Many exports leave out medications and practitioners. A resource that one had before is deleted only if the server says so.
    async fn add_missing(&mut self, mut missing: BTreeSet<String>) -> Outcome<()> {
        missing.retain(|it| target(it) == Some(it));
        if missing.len() > MISSING_MAX {
            let cause = format!(
                "the export lacks more than {MISSING_MAX} resources that it refers to, or had"
            );
            return Err(unusable(cause).hint("omit --via"));
        }
        for sent in
            self.request.server.read_missing(&missing, &mut self.export.findings.gaps).await?
        {
            let name = name(&sent.value);
            if is_patient(&name) && who::linked(&sent.value, "replaced-by").next().is_none() {
                self.export.findings.not_exported.insert(word(&sent.value, "id").to_owned());
            }
            missing.remove(&name);
            self.export.add(&sent.text, &sent.value)?;
            self.export.read_by_id.insert(name);
        }
        for name in self.export.findings.gaps.iter().filter_map(Gap::resource) {
            missing.remove(name);
        }
        self.export.findings.deleted.append(&mut missing);
        Ok(())
    }
}

/// A Patient who has joined the export may have older data, which is not among the changes.
///
/// That includes somebody who is not read in this round, because a later round reads them from the same export.
fn has_joined(export: &Export, links: &Links, value: &Value) -> bool {
    export.increments > 0
        && value["resourceType"] == "Patient"
        && !export.resources.contains_key(&name(value))
        && (value.get("link").is_some() || !links.people(value).is_empty())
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
