//! `carecord record search`: records are opened here and searched here; no node learns the words.

use carecord_health::ids::Id;
use carecord_health::model::{Record, RecordStatus};
use carecord_sdk::fhir::find::{Find, Words};
use clap::Args;
use futures::{StreamExt, stream};
use serde::Serialize;
use serde_json::json;

use crate::codes::Code;
use crate::commands::target::{Caller, Purposeful};
use crate::error::{Failure, Outcome};
use crate::output::{Output, table};
use crate::session::{from_sdk, retry};
use crate::wallet::Wallet;

/// Most records that one search opens, and the largest.
const RECORDS_MAX: usize = 5_000;
const BYTES_MAX: u64 = 16 << 20;
const AT_ONCE: usize = 16;

#[derive(Debug, Args)]
pub(super) struct Search {
    #[command(flatten)]
    pub(super) caller: Caller,
    #[command(flatten)]
    purpose: Purposeful,
    /// Patient whose records are searched. Default: yourself.
    #[arg(long, conflicts_with = "all_patients")]
    patient: Option<String>,
    /// Search all patients whose records you may read. The access appears in each one's audit log.
    #[arg(long)]
    all_patients: bool,
    /// Search terms: part of a word, a whole code, or `system|code`. All must occur in the same resource or text.
    #[arg(required = true)]
    words: Vec<String>,
}

#[derive(Serialize)]
struct Found<'a> {
    record: &'a Id,
    patient: &'a Id,
    #[serde(flatten)]
    find: Find,
}

pub(super) async fn search(step: &Search, output: Output) -> Outcome<()> {
    let words = Words::new(&step.words.join(" "))
        .ok_or_else(|| Failure::new(Code::Argument, "no search term is given"))?;
    let session = step.caller.open()?;
    let (me, purpose) =
        (&step.caller.person(&session).await?, step.purpose.purpose(step.caller.role(&session)?)?);
    let records = match (&step.patient, step.all_patients) {
        (Some(name), _) => me.records_of(&Wallet::id_of(&session, name)?, purpose).await,
        (None, true) => me.records_for_me(purpose).await,
        (None, false)
            if step.caller.role(&session)? == Some(carecord_health::vocabulary::Role::Patient) =>
        {
            me.my_records().await
        }
        (None, false) => {
            return Err(Failure::new(Code::Argument, "no patient is named for the search")
                .hint("give --patient NAME or --all-patients"));
        }
    };
    let records = limited(records.map_err(|error| from_sdk(&error))?)?;
    let search = async |record: &Record| match record.size <= BYTES_MAX {
        true => retry(|| me.open_record(&record.id, purpose))
            .await
            .map(|opened| words.in_content(&opened.content)),
        false => Ok(None),
    };
    let (mut found, mut unread, mut unopened) = (Vec::new(), Vec::new(), Vec::new());
    for (record, finds) in records
        .iter()
        .zip(stream::iter(&records).map(search).buffered(AT_ONCE).collect::<Vec<_>>().await)
    {
        match finds.map_err(|error| from_sdk(&error)) {
            Ok(Some(finds)) => found.extend(finds.into_iter().map(|find| Found {
                record: &record.id,
                patient: &record.owner,
                find,
            })),
            Ok(None) => unread.push(&record.id),
            Err(failure) if failure.is_of_network() && !failure.is_of_record() => {
                return Err(failure);
            }
            Err(failure) => {
                output.note(&format!("record {} does not open: {}", record.id, failure.cause()));
                unread.push(&record.id);
                unopened.push(json!({"record": record.id, "code": failure.code()}));
            }
        }
    }
    found.sort_by(|one, other| other.find.date.cmp(&one.find.date));
    let names = session.names();
    let row = |Found { record, patient, find }: &Found<'_>| {
        let day = find.date.iter().flat_map(|date| date.chars().take(10)).collect();
        [
            record.to_string(),
            names.of(patient),
            day,
            find.kind.clone().unwrap_or_default(),
            find.what.clone(),
        ]
    };
    let value = json!({"schema": "carecord.finds/v1", "finds": found, "records": records.len(), "notSearched": unread, "notOpened": unopened});
    output.result(&value, || {
        table(["RECORD", "PATIENT", "WHEN", "KIND", "WHAT"], found.iter().map(row))
    });
    output.note(&format!(
        "{} of the {} records that you may read were searched; pictures, PDFs and what does not open are not",
        records.len() - unread.len(),
        records.len()
    ));
    Ok(())
}

fn limited(mut records: Vec<Record>) -> Outcome<Vec<Record>> {
    records.retain(|record| record.status == RecordStatus::Active);
    if records.len() <= RECORDS_MAX {
        return Ok(records);
    }
    Err(Failure::new(Code::Argument, format!("a search opens at most {RECORDS_MAX} records"))
        .hint("name one patient"))
}
