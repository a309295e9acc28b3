//! Takes the readings and the notes of an outage to the ledger.

use std::io::Cursor;
use std::time::Instant;

use carecord_client::error::Outcome;
use carecord_client::session::from_sdk;
use carecord_health::consent::DowntimeReading;
use carecord_health::error::TAKEN;
use carecord_health::ids::Id;
use carecord_sdk::card::Card;
use carecord_sdk::fhir::date::instant;
use carecord_sdk::health::{Person, Upload, calls};
use data_encoding::BASE64;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::log::Act;
use super::{DowntimeReader, LEDGER_TIMEOUT, within};

pub(super) const NOTES: &str = "notes";

/// A note that waits in `notes/RECORD`.
#[derive(Serialize, Deserialize)]
pub(super) struct Note {
    pub(super) patient: Id,
    pub(super) clinician: Id,
    /// The clinician's name, as they gave it.
    pub(super) author: String,
    pub(super) title: String,
    pub(super) text: String,
    pub(super) at: i64,
    /// The record's id and data key, so that a second attempt continues the first.
    pub(super) upload: Vec<u8>,
}

pub(super) fn note_file(record: &Id) -> String {
    format!("{NOTES}/{record}")
}

impl Note {
    pub(super) fn card(&self) -> Option<Card> {
        let day = instant(self.at).get(..10).map(str::to_owned);
        Card::new(self.title.clone(), Some("note".to_owned()), day, Some("Downtime".to_owned()))
            .ok()
    }

    /// The reader is the record's author on the ledger, so the resource names the clinician.
    fn resource(&self, record: &Id) -> Vec<u8> {
        let person = |id: &Id| json!({"system": "urn:carecord:person", "value": id});
        let resource = json!({
            "resourceType": "DocumentReference",
            "id": record,
            "status": "current",
            "type": {"text": self.title},
            "subject": {"identifier": person(&self.patient)},
            "date": instant(self.at),
            "author": [{"identifier": person(&self.clinician), "display": self.author}],
            "content": [{"attachment": {"contentType": "text/plain; charset=utf-8", "data": BASE64.encode(self.text.as_bytes())}}],
        });
        resource.to_string().into_bytes()
    }
}

impl DowntimeReader {
    /// Returns what an operator must know. Nothing is given up: what fails is tried again in the next round.
    pub(super) async fn file_pending(&self, me: &Person) -> Outcome<Vec<String>> {
        let mut problems = Vec::new();
        if let Some(number) = self.log.borrow().damaged_at {
            problems.push(format!("the log was changed at or before entry {number}"));
        }
        problems.extend(self.report_readings(me).await?);
        let mut code = None;
        for record in self.store.ids(NOTES)? {
            let begun = Instant::now();
            match Box::pin(self.file_note(me, &record)).await {
                Ok(()) => self.store.remove(&note_file(&record))?,
                Err(failure) => code = Some(failure.code().to_owned()),
            }
            if code.is_some() && begun.elapsed() >= LEDGER_TIMEOUT {
                break;
            }
        }
        if let Some(code) = code {
            problems.push(format!(
                "notes that are not filed: {} ({code})",
                self.store.ids(NOTES)?.len()
            ));
        }
        Ok(problems)
    }

    /// One that is refused does not hold up the later ones. Reporting them again does no harm.
    async fn report_readings(&self, me: &Person) -> Outcome<Option<String>> {
        let unreported = self.log.borrow().unreported();
        let mut problem = None;
        for entry in unreported {
            let Act::Read { patient, reason, emergency } = entry.act else { continue };
            let reading = DowntimeReading {
                id: emergency,
                patient,
                clinician: entry.clinician,
                reason,
                at: entry.at,
            };
            match within(LEDGER_TIMEOUT, || {
                me.call(calls::consent::report_downtime_reading(&reading))
            })
            .await
            {
                Err(failure) if !failure.is(TAKEN) => {
                    problem.get_or_insert_with(|| {
                        format!(
                            "readings are not on the ledger, from entry {} of the log ({})",
                            entry.number,
                            failure.code()
                        )
                    });
                    if !failure.is_refusal() || failure.is_of_outage() {
                        break;
                    }
                }
                _ if problem.is_none() => {
                    self.log.borrow_mut().note_reported(&self.store, entry.number)?
                }
                _ => {}
            }
        }
        Ok(problem)
    }

    async fn file_note(&self, me: &Person, record: &Id) -> Outcome<()> {
        let damaged = || from_sdk(&carecord_sdk::Error::Answer("a kept note"));
        let note: Note = self.store.read(&note_file(record)).ok_or_else(damaged)?;
        let upload = Upload::from_bytes(&note.upload).ok_or_else(damaged)?;
        let card = note.card();
        let store = || {
            me.store_record(
                &upload,
                &note.patient,
                Cursor::new(note.resource(record)),
                &[],
                card.as_ref(),
            )
        };
        within(LEDGER_TIMEOUT * 3, store).await.map(drop)
    }
}
