//! `carecord record search`: records are opened here and searched here; no node learns the words.

use std::collections::BTreeSet;

use carecord_health::ids::Id;
use carecord_health::model::{Record, RecordStatus};
use carecord_sdk::fhir::find::{Find, Searched, Skipped, Words};
use clap::Args;
use serde::Serialize;
use serde_json::{Value, json};

use super::opened;
use crate::codes::Code;
use crate::commands::target::{Caller, Purposeful};
use crate::error::{Failure, Outcome};
use crate::homes::across;
use crate::output::{Output, table};
use crate::session::from_sdk;
use crate::wallet::Wallet;

/// Most records that one search opens, and the largest.
const RECORDS_MAX: usize = 5_000;
const BYTES_MAX: u64 = 16 << 20;
/// Most skipped records, and most skipped attachments, that are named outside the JSON output.
const NAMED_MAX: usize = 20;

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

#[derive(Serialize)]
struct SkippedAttachment<'a> {
    record: &'a Id,
    patient: &'a Id,
    #[serde(skip)]
    author: &'a Id,
    #[serde(flatten)]
    attachment: Skipped,
}

/// What a search found, and what it could not search.
#[derive(Default)]
struct Report<'a> {
    found: Vec<Found<'a>>,
    /// Records, each with the reason.
    unread: Vec<(&'a Id, String)>,
    unopened: Vec<Value>,
    attachments: Vec<SkippedAttachment<'a>>,
    /// The Binary resources that were seen, by patient and author.
    binaries: BTreeSet<(&'a Id, &'a Id, String)>,
}

pub(super) async fn search(step: &Search, output: Output) -> Outcome<()> {
    let words = Words::new(&step.words.join(" "))
        .ok_or_else(|| Failure::new(Code::Argument, "no search term is given"))?;
    let session = step.caller.open()?;
    let me = &step.caller.person(&session).await?;
    let purpose = step.purpose.purpose(step.caller.role(&session)?)?;
    let mut complete = Ok(());
    let records = match (&step.patient, step.all_patients) {
        (Some(name), _) => me.records_of(&Wallet::id_of(&session, name)?, purpose).await,
        (None, true) => {
            let records;
            (records, complete) = across(me, async |it| it.records_for_me(purpose).await).await?;
            Ok(records)
        }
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
    let small = records.iter().filter(|record| record.size <= BYTES_MAX);
    let mut searched = opened::each(me, small, purpose, |content| words.search(content)).await?;
    let mut report = Report::default();
    for record in &records {
        report.add(record, searched.remove(&[&record.owner, &record.id]).unwrap_or(Ok(None)));
    }
    report.finish();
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
    let value = json!({
        "schema": "carecord.finds/v1", "finds": report.found, "records": records.len(),
        "notSearched": Vec::from_iter(report.unread.iter().map(|(record, _)| record)),
        "notOpened": report.unopened, "attachmentsNotSearched": report.attachments,
        "incomplete": complete.is_err(),
    });
    output.result(&value, || {
        table(["RECORD", "PATIENT", "WHEN", "KIND", "WHAT"], report.found.iter().map(row))
    });
    output.note(&report.notes(records.len()));
    complete
}

impl<'a> Report<'a> {
    fn add(&mut self, record: &'a Record, result: Outcome<Option<Searched>>) {
        let Record { id, owner: patient, author, size, .. } = record;
        match result {
            Ok(Some(Searched { finds, skipped, binaries, .. })) => {
                self.found.extend(finds.into_iter().map(|find| Found {
                    record: id,
                    patient,
                    find,
                }));
                let skip =
                    |attachment| SkippedAttachment { record: id, patient, author, attachment };
                self.attachments.extend(skipped.into_iter().map(skip));
                self.binaries.extend(binaries.into_iter().map(|it| (patient, author, it)));
            }
            Ok(None) if *size > BYTES_MAX => {
                self.unread.push((id, format!("is larger than {} MiB", BYTES_MAX >> 20)));
            }
            Ok(None) => self.unread.push((id, "is neither FHIR nor text".to_owned())),
            Err(failure) => {
                self.unread.push((id, format!("does not open: {}", failure.cause())));
                self.unopened.push(json!({"record": id, "code": failure.code()}));
            }
        }
    }

    /// Sorts the finds. An attachment is not reported as skipped if its Binary was in another record.
    fn finish(&mut self) {
        self.found.sort_by(|one, other| other.find.date.cmp(&one.find.date));
        self.attachments.retain(|it| {
            let binary = it.attachment.binary.clone();
            binary.is_none_or(|id| !self.binaries.contains(&(it.patient, it.author, id)))
        });
    }

    fn notes(&self, records: usize) -> String {
        let unread = self.unread.iter().map(|(record, reason)| format!("record {record} {reason}"));
        let attachments =
            self.attachments.iter().map(|SkippedAttachment { record, attachment, .. }| {
                let Skipped { resource: Find { kind, what, .. }, reason, .. } = attachment;
                let name = format!("{} {what}", kind.as_deref().unwrap_or_default());
                format!(
                    "record {record}: an attachment of {} was not searched: {reason}",
                    name.trim()
                )
            });
        let mut lines = Vec::from_iter(unread.take(NAMED_MAX).chain(attachments.take(NAMED_MAX)));
        lines.push(format!(
            "{} of the {records} records that you may read were searched",
            records - self.unread.len()
        ));
        if !self.attachments.is_empty() {
            lines.push(format!("attachments that were not searched: {}", self.attachments.len()));
        }
        if self.unread.len().max(self.attachments.len()) > NAMED_MAX {
            lines.push("-o json lists everything that was not searched".to_owned());
        }
        lines.join("\n")
    }
}

fn limited(mut records: Vec<Record>) -> Outcome<Vec<Record>> {
    records.retain(|record| record.status == RecordStatus::Active);
    if records.len() <= RECORDS_MAX {
        return Ok(records);
    }
    Err(Failure::new(Code::Argument, format!("a search opens at most {RECORDS_MAX} records"))
        .hint("name one patient"))
}
