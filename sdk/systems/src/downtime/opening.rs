//! Opens the records that a copy lacks, as emergency access does. Each opening is in the patient's audit log.

use std::collections::BTreeMap;
use std::time::Duration;

use carecord_client::clock::now_unix_s;
use carecord_client::error::Outcome;
use carecord_health::model::Record;
use carecord_health::records::{DowntimeSummary, FeedName};
use carecord_health::vocabulary::Purpose;
use carecord_hl7::{Settings, ccda};
use carecord_sdk::health::{Person, calls};
use serde_json::{Value, json};

use super::copy::{Copy, Held};
use super::{LEDGER_TIMEOUT, in_time, within};
use crate::authors::Authors;
use crate::tables::SYSTEM_MARK;

/// Most bytes of records in one downtime copy.
const DOWNTIME_COPY_BYTES_MAX: u64 = 16 << 20;
const OPEN_TIMEOUT: Duration = Duration::from_secs(60);
/// The pause after a failure to open a record doubles so often, from two seconds to 18 hours.
const DOUBLINGS_MAX: u32 = 16;
const PURPOSE: Purpose = Purpose::EmergencyTreatment;

/// `copy` must have only records of `summary`. One that does not open is held without content, so that the chart lists it as missing.
pub(super) async fn fill(me: &Person, copy: &mut Copy, summary: &DowntimeSummary) {
    let mut earlier = std::mem::take(&mut copy.records);
    let authors = Authors::default();
    let mut bytes = 0;
    let mut is_reachable = true;
    for record in &summary.records {
        bytes += record.size;
        if bytes > DOWNTIME_COPY_BYTES_MAX {
            break;
        }
        let position = earlier.iter().position(|held| held.is_of(record));
        let mut held = position.map_or_else(|| unopened(record), |at| earlier.swap_remove(at));
        if held.content.is_none() && held.retry_at <= now_unix_s() && is_reachable {
            match Box::pin(open(me, &authors, record)).await {
                Ok(opened) => held = opened,
                Err(failure) => {
                    is_reachable = !failure.is_of_outage();
                    held.input["unopened"] = failure.code().into();
                    held.attempts = DOUBLINGS_MAX.min(held.attempts + 1);
                    held.retry_at = now_unix_s() + (1 << held.attempts);
                }
            }
        }
        copy.records.push(held);
    }
    copy.left_out = summary.left_out as usize + summary.records.len() - copy.records.len();
    if is_reachable {
        add_feeds(me, &mut copy.records).await;
    }
}

fn unopened(record: &Record) -> Held {
    let role = if record.author == record.owner { "patient" } else { "practitioner" };
    let input = json!({
        "id": record.id, "size": record.size, "stored": record.created, "unopened": "no content",
        "author": {"id": record.author, "organisation": record.org, "role": role},
    });
    Held {
        id: record.id.clone(),
        version: record.version,
        input,
        content: None,
        attempts: 0,
        retry_at: 0,
    }
}

async fn open(me: &Person, authors: &Authors, listed: &Record) -> Outcome<Held> {
    let opened = within(OPEN_TIMEOUT, || me.open_in_emergency(&listed.id)).await?;
    let record = &opened.record;
    let mut author = record.author.clone();
    let mut stored = record.created;
    if record.version > 1 {
        let history =
            within(LEDGER_TIMEOUT, || me.call(calls::records::history(&record.id, &PURPOSE)))
                .await?;
        if let Some(version) = history.into_iter().find(|version| version.version == record.version)
        {
            author = version.author;
            stored = version.at;
        }
    }
    let author = in_time(LEDGER_TIMEOUT, authors.of(me, &author, record, PURPOSE)).await?;
    let input = json!({
        "id": record.id, "size": record.size, "created": record.created, "stored": stored,
        "author": {"id": author.id, "organisation": author.org, "role": author.role},
        "firstAuthor": {"id": record.author, "organisation": record.org},
    });
    // Emergency access gives a C-CDA document without its reading, so that is made again.
    let settings = Settings::default();
    let reading = Some(&opened.content)
        .filter(|content| ccda::is_recognised(content))
        .and_then(|content| ccda::Document::read(content, &settings).ok())
        .map(|document| document.record(&settings).into_bytes());
    let content = carecord_sdk::fhir::read::text(reading.as_ref().unwrap_or(&opened.content));
    Ok(Held {
        id: record.id.clone(),
        version: record.version,
        input,
        content: Some(content.unwrap_or_default()),
        attempts: 0,
        retry_at: 0,
    })
}

/// Asks once for each synchronised system how current it is. Without an answer, the chart shows the date of its newest record.
async fn add_feeds(me: &Person, records: &mut [Held]) {
    let mut feeds = BTreeMap::<(String, String), Value>::new();
    for held in records {
        let marked = held.content.as_deref().and_then(|content| content.strip_prefix(SYSTEM_MARK));
        let Some((system, _)) = marked.and_then(|rest| rest.split_once('"')) else { continue };
        let Some(name) = FeedName::new(system) else { continue };
        let key = (held.input["firstAuthor"]["id"].to_string(), system.to_owned());
        if !feeds.contains_key(&key) {
            let feed = within(LEDGER_TIMEOUT, || {
                me.call(calls::records::get_feed(&held.id, &name, &PURPOSE))
            })
            .await;
            let state = match feed {
                Ok(feed) => json!({"name": system, "read": feed.read, "ended": feed.ended}),
                Err(_) => json!({"name": system}),
            };
            feeds.insert(key.clone(), state);
        }
        held.input["feed"] = feeds[&key].clone();
    }
}
