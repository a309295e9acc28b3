//! What is new in the charts of a reader's patients, without reading their older records.
//!
//! A patient's audit log is in the order of time, and names every record that was stored. It only narrows the search: each entry
//! of the answer depends on nothing but the records that the reader may open.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError};

use super::{SCAN_MAX, Scan, View, Visited, by_patient, charts::listed};
use crate::{
    audit::keys::second,
    closure::AccountLinks,
    ids::Id,
    model::{Record, Version},
    page::{self, Page},
    person,
    records::{ListedChart, RecentChart},
    state_keys::records as keys,
    vocabulary::Purpose,
};

/// With this many recent audit entries, the chart itself is read instead.
const ENTRIES_MAX: usize = 2_000;
/// The log is read from the start of a day, so that the length of a page does not reveal the time of an entry.
const DAY_SECONDS: i64 = 86_400;

/// `ListRecentCharts(purpose, since, after, limit)`: every patient of whom the caller may open a record, however old.
pub(crate) fn list(
    context: &mut Context<'_>,
    purpose: Purpose,
    since: i64,
    after: String,
    limit: u32,
) -> Result<Page<RecentChart>, ContractError> {
    let (reader, mut scan) = (person::caller(context)?, Scan::new(usize::MAX, usize::MAX));
    by_patient(context, &reader, after, limit, |context, owner| {
        let view = View::of(context, &reader, &owner, purpose)?;
        let mut first = Scan::new(1, usize::MAX);
        first.chart(context, &view, &owner, "")?;
        scan.looked_at += first.looked_at;
        let item = if first.items.is_empty() {
            None
        } else {
            scan_candidates(context, &mut scan, &view, &owner, since)?;
            let records = stored_since(context, std::mem::take(&mut scan.items), since)?;
            Some(summary(owner, &reader.id, &records, since))
        };
        Ok(Visited { item, ends_page: scan.looked_at >= SCAN_MAX })
    })
}

fn summary(owner: Id, reader: &Id, records: &[Record], since: i64) -> RecentChart {
    let added = records.iter().filter(|it| it.created >= since).count() as u64;
    let revised =
        records.iter().filter(|it| it.version > 1).map(|it| it.data_key.clone()).collect();
    let ListedChart { owner, digest, versions_by_others, .. } =
        listed(owner, reader, records, Vec::new());
    RecentChart { owner, added, revised, digest, versions_by_others }
}

/// Scans at least the records that were stored since then, in the order of their ids.
fn scan_candidates(
    context: &mut Context<'_>,
    scan: &mut Scan,
    view: &View,
    owner: &Id,
    since: i64,
) -> Result<(), ContractError> {
    let from = second(since - since % DAY_SECONDS);
    let log = page::index(context, "trail", &["p", owner.as_str()], &from, ENTRIES_MAX)?;
    scan.looked_at += log.items.len();
    // The records of a linked account are in that account's log.
    if !log.next.is_empty() || context.bytes(&AccountLinks::key(owner))?.is_some() {
        return scan.chart(context, view, owner, "").map(drop);
    }
    let named: BTreeSet<Id> = log.items.iter().filter_map(|it| Id::new(it.last()?)).collect();
    for id in named {
        if context.bytes(&keys::owned(owner, &id))?.is_some() {
            scan.record(context, view, &id)?;
        }
    }
    Ok(())
}

fn stored_since(
    context: &mut Context<'_>,
    records: Vec<Record>,
    since: i64,
) -> Result<Vec<Record>, ContractError> {
    let mut recent = Vec::new();
    for record in records {
        let later: Option<Version> = match record.version {
            1 => None,
            number => context.get(&keys::version(&record.id, number))?,
        };
        if record.created >= since || later.is_some_and(|it| it.at >= since) {
            recent.push(record);
        }
    }
    Ok(recent)
}
