//! Bulk Data's `$export`. No data is kept between its steps: each file is made when it is fetched, of what may be read then.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use carecord_client::clock::{moment, now_unix_s};
use carecord_health::ids::Id;
use serde_json::{Value, json};

use super::answer::{Answer, fhir, ndjson, plain_json, refuse, with};
use super::door::Parameters;
use super::selection::{Selected, Selection};
use super::shelf::Reading;
use super::{Facade, deletions};
use crate::chart::{Chart, Item};

const KICK_OFF: [&str; 6] =
    ["_type", "_since", "_typeFilter", "patient", "_outputFormat", "_format"];
/// In the URLs that the server hands out: the export's id, which file is meant, and a digest of what the manifest lists as missing.
const JOB: &str = "_job";
const FILE: &str = "_file";
const MISSING: &str = "_missing";
/// The type of the file that lists what is missing.
const OUTCOME: &str = "OperationOutcome";
const NO_EARLIER_EXPORT: &str = "This server has no note of an export at or before _since, so older records that \
    became readable after that time may be left out. Export once without _since.";
const CANCELLED_MAX: usize = 1_000;

/// The ids of the exports that were cancelled last.
#[derive(Default)]
pub(super) struct Cancelled(RefCell<VecDeque<String>>);

impl Facade {
    pub(super) fn begin_export(&self, given: &Parameters) -> Answer {
        given.only(&KICK_OFF)?;
        Selection::read(given).and_then(|_| patients(given))?;
        if given.get("_outputFormat").is_some_and(|it| !it.ends_with("ndjson")) {
            return Err(refuse(400, "an export is always NDJSON"));
        }
        let status = format!("{}/$export/status?{}", self.base, given.with(JOB, crate::random()?));
        Ok(with(fhir(202, String::new()), "content-location", &status))
    }

    pub(super) fn cancel_export(&self, given: &Parameters) -> Answer {
        self.check_export(given)?;
        let mut cancelled = self.cancelled.0.borrow_mut();
        cancelled.truncate(CANCELLED_MAX - 1);
        if let Some(job) = given.get(JOB) {
            cancelled.push_front(crate::digest(&[job]));
        }
        Ok(fhir(202, String::new()))
    }

    pub(super) async fn manifest(&self, reading: &Reading<'_>, given: &Parameters) -> Answer {
        let selection = self.check_export(given)?;
        // What arrives with this export is noted in an earlier second, so that the next export does not repeat it.
        let earlier = reading.charts(patients(given)?, &[]).await?;
        if earlier.iter().any(|chart| chart.arrivals.values().any(|it| *it >= chart.now)) {
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        drop(earlier);
        let time = moment(now_unix_s());
        let charts = reading.charts(patients(given)?, &[]).await?;
        let Selected { items, omissions } = self.select(&selection, &charts, reading, given)?;
        let (outcome, deleted) = (omissions.outcome(), deleted(reading, &charts, &selection));
        reading.tell([]).await?;
        let mut counts = BTreeMap::<&str, usize>::new();
        items.iter().for_each(|it| *counts.entry(it.kind()).or_default() += 1);
        let files = given.with(MISSING, digest_of(outcome.as_ref()));
        let file = |kind: &str, count: usize, name: &str| {
            let url = format!("{}/$export/file?{}", self.base, files.with(FILE, name));
            json!({"type": kind, "count": count, "url": url})
        };
        let mut request = given.clone();
        request.0.retain(|(name, _)| name != JOB);
        let manifest = json!({
            "transactionTime": time, "request": format!("{}/Patient/$export?{request}", self.base), "requiresAccessToken": true,
            "output": Vec::from_iter(counts.into_iter().map(|(kind, count)| file(kind, count, kind))),
            "deleted": Vec::from_iter((!deleted.is_empty()).then(|| file("Bundle", deleted.len(), "deleted"))),
            "error": Vec::from_iter(outcome.map(|_| file(OUTCOME, 1, "error"))),
        });
        Ok(plain_json(200, &manifest))
    }

    pub(super) async fn exported(&self, reading: &Reading<'_>, given: &Parameters) -> Answer {
        let selection = self.check_export(given)?;
        let charts = reading.charts(patients(given)?, &[]).await?;
        let Selected { mut items, omissions } = self.select(&selection, &charts, reading, given)?;
        let outcome = omissions.outcome();
        // A URL of an earlier release names its file with `_type`.
        let file = given.get(FILE).or_else(|| (given.get("_type")? == OUTCOME).then_some("error"));
        let is_stale = given.get(MISSING).is_some_and(|it| it != digest_of(outcome.as_ref()));
        if is_stale && outcome.is_some() && file != Some("error") {
            let cause =
                "data is missing now that the manifest does not list as missing: repeat the export";
            return reading.refused(refuse(409, cause)).await;
        }
        match file {
            Some("deleted") => {
                let deleted = deleted(reading, &charts, &selection);
                reading.tell(&deleted).await?;
                return Ok(ndjson(deleted.iter().map(|it| transaction(it).to_string())));
            }
            Some("error") => items = Vec::from_iter(&outcome),
            _ => items.retain(|it| file.is_none_or(|kind| it.kind() == kind)),
        }
        reading.tell(items.iter().copied()).await?;
        Ok(ndjson(items.iter().map(|it| &it.text)))
    }

    fn select<'c>(
        &self,
        selection: &Selection<'_>,
        charts: &'c [Chart],
        reading: &Reading<'_>,
        given: &Parameters,
    ) -> Answer<Selected<'c>> {
        let mut selected = selection.of(charts, reading);
        let whom = reading.access.patient().map(|it| vec![it.clone()]).or(patients(given)?);
        let may_miss = |it: &Item| it.sheet.is_some() && it.stored() < selection.since;
        if !self.shelf.arrivals.reach_back(whom.as_deref(), selection.since)
            && charts.iter().flat_map(|it| it.items.values()).any(may_miss)
        {
            selected.omissions.add(NO_EARLIER_EXPORT);
        }
        Ok(selected)
    }

    fn check_export<'a>(&self, given: &'a Parameters) -> Answer<Selection<'a>> {
        given.only(&[&KICK_OFF[..], &[JOB, FILE, MISSING]].concat())?;
        let job = given.get(JOB).map(|it| crate::digest(&[it]));
        if job.is_some_and(|it| self.cancelled.0.borrow().contains(&it)) {
            return Err(refuse(404, "this export was cancelled"));
        }
        Selection::read(given)
    }
}

/// The patients that an export names. None stands for all.
fn patients(given: &Parameters) -> Answer<Option<Vec<Id>>> {
    let named = given.all("patient").flat_map(|it| it.split(','));
    let ids = named.map(|it| Id::new(it.rsplit("Patient/").next()?)).collect::<Option<Vec<_>>>();
    let ids = ids.ok_or_else(|| refuse(400, "patient must be a reference such as Patient/ID"))?;
    Ok((!ids.is_empty()).then_some(ids))
}

/// A deletion is as recent as its record's last change, so a later export may list it again.
fn deleted(reading: &Reading<'_>, charts: &[Chart], selection: &Selection<'_>) -> Vec<Item> {
    let of_chart = |chart| {
        deletions::of(reading, chart)
            .into_values()
            .filter(move |it| selection.has_type_and_age(chart, it))
    };
    charts.iter().flat_map(of_chart).collect()
}

fn transaction(deleted: &Item) -> Value {
    let entry = json!({"request": {"method": "DELETE", "url": deleted.name()}});
    json!({"resourceType": "Bundle", "type": "transaction", "entry": [entry]})
}

fn digest_of(outcome: Option<&Item>) -> String {
    crate::digest(&[outcome.map_or("", |it| &it.text)]).split_off(48)
}
