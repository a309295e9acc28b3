//! Makes one patient's records equal to the parts of their chart. It can be broken off anywhere: the journal says first what is to happen.

mod dividing;
mod linked;
mod merged;
mod misfiled;
mod orphans;

use std::collections::{BTreeMap, BTreeSet};

use aws_lc_rs::hmac;
use carecord_client::error::Outcome;
use carecord_health::error::{HELD, LIMIT, STATE, TAKEN};
use carecord_health::ids::Id;
use carecord_health::page::PAGE_MAX;
use carecord_sdk::health::Person;
use carecord_sdk::health::calls::records::unwritable;
use futures::{StreamExt, stream};

pub(super) use self::dividing::Undivided;
use super::journal::{Journal, Page, Written};
use super::notice;
use super::parts::Part;
use super::placing::is_supporting;
use super::report::Report;
use crate::ehr::{Cause, Extent, Gap, KINDS, LeftOut, kind_of};
use crate::ledger;

const RECORDS_AT_ONCE: usize = 8;

// Why a record is not written.
const HIDDEN: &str = "its patient has hidden, retracted or erased the record";
const NOTHING: &str = "there is nothing to empty";
const PRESERVED: &str = "its record is under a legal hold, and in no records office's custody";
const FROZEN: &str = "its record is not updated while some of its resources cannot be read";
const WAITING: &str = "its record is not updated until another record can take over its resources";

pub(super) struct Writer {
    pub(super) me: Person,
    pub(super) system: String,
    key: hmac::Key,
}

impl Writer {
    pub(super) fn new(me: Person, system: &str, secret: &[u8]) -> Self {
        Self { me, system: system.to_owned(), key: hmac::Key::new(hmac::HMAC_SHA256, secret) }
    }

    /// The same for all writers whose records have the same ids.
    pub(super) fn mark(&self) -> String {
        self.id(self.me.id(), self.me.contract().network().name()).to_string()
    }

    /// The parts whose records exist, and are neither hidden nor erased.
    pub(super) async fn open_parts(&self, patient: &Id, page: &Page) -> Outcome<BTreeSet<String>> {
        // A notice may be there although the journal was lost.
        let names =
            BTreeSet::from_iter(page.parts.keys().map(String::as_str).chain([notice::PART]));
        let ids = Vec::from_iter(names.iter().map(|name| self.record(patient, page, name)));
        let open = ledger(|| self.me.written(patient, &ids)).await?;
        let open = BTreeSet::from_iter(open.into_iter().map(|it| it.id));
        let named = names.into_iter().zip(&ids).filter(|(_, id)| open.contains(id));
        Ok(named.map(|(name, _)| name.to_owned()).collect())
    }

    /// Those of the records that are hidden, retracted or erased. All count as closed if this writer may not know.
    async fn closed(&self, patient: &Id, records: &[Id]) -> Outcome<BTreeSet<Id>> {
        let mut closed = BTreeSet::new();
        for some in records.chunks(PAGE_MAX as usize) {
            closed.extend(ledger(|| self.me.call(unwritable(patient, some))).await?);
        }
        Ok(closed)
    }

    /// Makes a new or restored page agree with the ledger: records and versions that it does not know are written again.
    ///
    /// A record that only the ledger knows is then emptied if the source has none of its type. That waits while `is_unread` says
    /// that the source may merely have failed to deliver the type.
    pub(super) async fn verify(
        &self,
        patient: &Id,
        page: &mut Page,
        is_unread: impl Fn(&str) -> bool,
    ) -> Outcome<()> {
        if !page.is_unverified && page.parts.keys().any(|it| it != notice::PART) {
            return Ok(());
        }
        self.find_successors(patient, page).await?;
        let names = page.parts.keys().map(String::as_str).chain(KINDS).chain(["Patient"]);
        let names =
            BTreeMap::from_iter(names.map(|it| (self.record(patient, page, it), it.to_owned())));
        let ids = Vec::from_iter(names.keys().cloned());
        let records = ledger(|| self.me.written(patient, &ids)).await?;
        if page.is_unverified || !records.is_empty() {
            page.orphans = Some(BTreeSet::new());
        }
        page.is_unverified = false;
        for record in records {
            let Some(name) = names.get(&record.id) else { continue };
            if !page.parts.contains_key(name) && is_unread(name) {
                page.is_unverified = true;
                continue;
            }
            let written = page.parts.entry(name.clone()).or_default();
            written.digest.take_if(|_| written.version != Some(record.version));
        }
        Ok(())
    }

    /// Writes the parts that differ, except the `frozen` ones. Answers a gap for each record that stays out of date.
    pub(super) async fn write(
        &self,
        (journal, patient): (&Journal, &Id),
        page: &mut Page,
        mut parts: BTreeMap<String, Part>,
        frozen: BTreeSet<String>,
    ) -> Outcome<(Report, Vec<Gap>)> {
        parts.retain(|name, part| {
            page.parts.entry(name.clone()).or_default().digest.as_ref() != Some(&part.digest)
        });
        if !parts.is_empty() {
            let changing = page.parts.iter_mut().filter(|(name, _)| parts.contains_key(*name));
            changing.for_each(|(_, it)| it.digest = None);
            journal.keep(patient, page)?;
        }
        let recipients = recipients(&parts, page);
        let mut stuck = BTreeMap::from_iter(frozen.into_iter().map(|name| (name, FROZEN)));
        let mut report = Report::default();
        // A resource that moves is written to its new record before it leaves the old one.
        for is_giving in [false, true] {
            for (name, to) in recipients.iter().filter(|_| is_giving) {
                if to.iter().any(|it| stuck.contains_key(it)) {
                    stuck.entry(name.clone()).or_insert(WAITING);
                }
            }
            let is_due = |name: &String| {
                recipients.contains_key(name) == is_giving && !stuck.contains_key(name)
            };
            let due = parts.iter().filter(|(name, _)| is_due(name)).collect();
            stuck.extend(self.put_all((journal, patient), page, due, &mut report).await?);
        }
        let gaps = stuck.iter().flat_map(|(name, why)| {
            let new = parts.get(name).into_iter().flat_map(|it| &it.resources);
            let all = new.chain(page.parts.get(name).into_iter().flat_map(|it| &it.resources));
            let kinds = BTreeSet::from_iter(all.map(|it| kind_of(it)));
            kinds
                .into_iter()
                .map(move |kind| Gap::new(Extent::unseen(kind), Cause::Outdated, name, why))
        });
        Ok((report, gaps.collect()))
    }

    /// Answers the parts whose records can be read and cannot be changed, with the reason.
    async fn put_all(
        &self,
        (journal, patient): (&Journal, &Id),
        page: &mut Page,
        parts: Vec<(&String, &Part)>,
        report: &mut Report,
    ) -> Outcome<Vec<(String, &'static str)>> {
        let (mut stuck, mut failed) = (Vec::new(), None);
        let ids = BTreeMap::from_iter(
            parts.iter().map(|(it, _)| ((*it).clone(), self.record(patient, page, it))),
        );
        let put = async |(name, part): (&String, &Part)| {
            let mut record = ids[name].clone();
            let mut outcome = self.put((&record, patient), part).await;
            if matches!(outcome, Ok(Err(PRESERVED))) && !part.resources.is_empty() {
                record = self.id(patient, record.as_str());
                outcome = self.put((&record, patient), part).await;
            }
            (outcome, record, name.clone(), part.digest.clone(), part.resources.clone())
        };
        let mut written = stream::iter(parts).map(put).buffer_unordered(RECORDS_AT_ONCE);
        while let Some((outcome, record, name, digest, resources)) = written.next().await {
            if record != ids[&name] && matches!(outcome, Ok(Ok(_))) {
                // The held record is emptied once it is released. Until then readers are told that it is out of date.
                let successor = Written { record: Some(record), ..Written::default() };
                let held = page.parts.insert(name.clone(), successor).unwrap_or_default();
                page.set_aside(&name, ids[&name].clone(), held);
            }
            let entry = page.parts.entry(name.clone()).or_default();
            match outcome {
                Ok(Ok(version)) => {
                    *if resources.is_empty() {
                        &mut report.emptied
                    } else {
                        &mut report.records
                    } += 1;
                    report.resources += resources.len();
                    (entry.digest, entry.resources) = (Some(digest), resources);
                    entry.version = Some(version);
                    journal.keep(patient, page)?;
                }
                Ok(Err(why)) => {
                    if why == HIDDEN {
                        // What has joined a hidden visit must not surface when nothing refers to it any more.
                        let is_new =
                            |it: &&String| is_supporting(it) && !entry.resources.contains(it);
                        let joined = Vec::from_iter(resources.iter().filter(is_new).cloned());
                        entry.resources.extend(joined);
                    } else if why != NOTHING {
                        stuck.push((name.clone(), why));
                    }
                    report.leave(
                        Some(patient),
                        (!resources.is_empty()).then(|| LeftOut::new(name, why)),
                    );
                }
                Err(failure) => failed = Some(failure),
            }
        }
        failed.map_or(Ok(stuck), Err)
    }

    /// Returns the new version, or why the record is closed. A killed run's transaction may still come between two calls.
    async fn put(
        &self,
        (id, patient): (&Id, &Id),
        part: &Part,
    ) -> Outcome<Result<u64, &'static str>> {
        let once = || async {
            let before = self.me.written(patient, std::slice::from_ref(id)).await?;
            if before.is_empty() && part.resources.is_empty() {
                return Ok(Err(NOTHING));
            }
            let (content, key_id) =
                (part.content.as_bytes(), |random: Id| self.key_id(id, &random));
            self.me
                .put_record_with_key_id(
                    (id, patient),
                    before.first(),
                    (content, &part.card),
                    key_id,
                )
                .await
                .map(|record| Ok(record.version))
        };
        let written = match ledger(once).await {
            Err(failure) if failure.is(TAKEN) || failure.is(STATE) => ledger(once).await,
            written => written,
        };
        match written {
            Err(failure) if failure.is(TAKEN) => Ok(Err(HIDDEN)),
            Err(failure) if failure.is(HELD) => Ok(Err(PRESERVED)),
            Err(failure) if failure.is(LIMIT) => {
                Ok(Err("its record has reached the maximum number of versions"))
            }
            written => written,
        }
    }

    /// The id of a part's record.
    fn record(&self, patient: &Id, page: &Page, part: &str) -> Id {
        let stored = page.parts.get(part).and_then(|it| it.record.clone());
        stored.unwrap_or_else(|| self.id(patient, part))
    }

    fn id(&self, patient: &Id, part: &str) -> Id {
        let named = crate::digest(&["carecord-sync-v1", &self.system, patient.as_str(), part]);
        Id::new(hex::encode(&hmac::sign(&self.key, named.as_bytes()).as_ref()[..16]))
            .expect("16 bytes are 32 hex digits")
    }
}

/// For each part that loses resources, the parts that are about to gain them.
fn recipients(parts: &BTreeMap<String, Part>, page: &Page) -> BTreeMap<String, BTreeSet<String>> {
    let differences = parts.iter().map(|(name, part)| {
        let old =
            BTreeSet::from_iter(page.parts.get(name).into_iter().flat_map(|it| &it.resources));
        (name, old, BTreeSet::from_iter(&part.resources))
    });
    let differences = Vec::from_iter(differences);
    let mut gaining = BTreeMap::<&String, Vec<&String>>::new();
    for (name, old, new) in &differences {
        new.difference(old).for_each(|resource| gaining.entry(resource).or_default().push(name));
    }
    let giving = differences.iter().map(|(name, old, new)| {
        let to = old.difference(new).filter_map(|resource| gaining.get(resource)).flatten();
        ((*name).clone(), BTreeSet::from_iter(to.map(|it| (*it).clone())))
    });
    giving.filter(|(_, to)| !to.is_empty()).collect()
}
