//! `carecord record add`. A file in the wallet remembers the upload until it is complete, so the same command finishes it.

use std::io::{Cursor, Read, Seek};
use std::path::PathBuf;

use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;
use carecord_sdk::fhir::read::Document;
use carecord_sdk::health::{Person, Upload};
use clap::Args;
use serde_json::json;
use sha2::{Digest, Sha256};

use super::{cards, ccda, files, parse_id};
use crate::codes::Code;
use crate::commands::journal::Journal;
use crate::commands::target::Caller;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::{Session, from_sdk};
use crate::wallet::Wallet;

/// Bytes that are hashed at a time.
const PIECE_BYTES: usize = 256 << 10;

#[derive(Debug, Args)]
pub(super) struct Add {
    #[command(flatten)]
    pub(super) caller: Caller,
    /// Patient to whom the record belongs. Default: yourself, if you are a patient.
    #[arg(long)]
    patient: Option<String>,
    /// Title shown in lists. It is encrypted like the content.
    #[arg(long)]
    title: Option<String>,
    #[command(flatten)]
    about: cards::About,
    /// The record's id, 32 random hexadecimal digits. With the same id and file, the command never stores a second record.
    #[arg(long)]
    id: Option<String>,
    /// File to store, or `-` for standard input.
    file: PathBuf,
}

pub(super) async fn add(step: &Add, output: Output) -> Outcome<()> {
    let card = step.title.clone().map(|title| step.about.clone().card(title)).transpose()?;
    let id = step.id.as_deref().map(parse_id).transpose()?;
    let session = step.caller.open()?;
    let named = step.patient.as_deref().map(|name| Wallet::id_of(&session, name)).transpose()?;
    let (person, found) = step.caller.look_up(&session, named.as_ref(), None).await?;
    let patient = named.map_or_else(|| own_id(step, &session, &person), Ok)?;
    if let Some(id) = &id {
        Box::pin(refuse_used_id(&person, &patient, id)).await?;
    }
    // This is no reason to refuse a record, because another device may have that key.
    let current_key = found.and_then(|found| found.registration.encryption_key);
    if patient == *person.id()
        && current_key.is_some_and(|key| key.registration.kid != person.kid())
    {
        output.warning(
            "this directory lacks your current encryption key, so it cannot open the new record. \
             Restore a backup from after your last `key rotate`",
        );
    }
    let mut content = files::content(&step.file)?;
    match ccda::converted(&mut content).map_err(|error| Failure::file(&step.file, &error))? {
        Some(Ok(record)) => content = Box::new(Cursor::new(record)),
        Some(Err(fault)) => output.warning(&format!("this C-CDA document {fault}")),
        None => {}
    }
    let about = json!([person.contract().network().name(), patient, card, id]).to_string();
    let name = digest(&about, &mut content).map_err(|error| Failure::file(&step.file, &error))?;
    let is_fhir = is_fhir(&mut content).map_err(|error| Failure::file(&step.file, &error))?;
    let upload = id.map_or_else(Upload::new, Upload::with_id).map_err(|error| from_sdk(&error))?;
    let path = Wallet::uploads(step.caller.user(&session)?).join(name);
    let journal = Journal::open(&path, &upload.to_bytes(), Upload::from_bytes);
    let earlier = journal.as_ref().ok().and_then(|journal| journal.earlier.clone());
    let (was_sent, upload) = (earlier.is_some(), earlier.unwrap_or(upload));

    let stored = person.store_record(&upload, &patient, content, &[], card.as_ref()).await;
    let is_unfinished = stored.as_ref().is_err_and(|it| Upload::is_needed_after(it, was_sent));
    // A wallet that cannot be written to remembers nothing.
    let option =
        if journal.is_ok() { String::new() } else { format!(" with `--id {}`", upload.id()) };
    let told = stored.map_err(files::failed(&step.file)).map(|record| {
        output.result(&json!({"schema": "carecord.record/v1", "record": record}), || {
            format!(
                "record {} is stored: {} bytes sealed as {}",
                record.id, record.size, record.cid
            )
        });
        if !is_fhir {
            output.note("the file is not FHIR JSON, so the chart lists it as a document, without reading it");
        }
    });
    // Last, so that a command that is killed before it has answered is repeated without a second record.
    if let (Ok(journal), false) = (journal, is_unfinished) {
        journal.close();
    }
    told.map_err(|failure| match is_unfinished && !failure.is_refusal() {
        true => failure.hint(format!("the same command{option} finishes record {}", upload.id())),
        false => failure,
    })
}

async fn refuse_used_id(person: &Person, patient: &Id, id: &Id) -> Outcome<()> {
    if person.is_id_used_elsewhere(patient, id).await.map_err(|error| from_sdk(&error))? {
        return Err(Failure::new(Code::Argument, "another channel has a record with this id")
            .hint("give each record a new random id, or leave out --id"));
    }
    Ok(())
}

/// Only a patient can leave out `--patient`.
fn own_id(step: &Add, session: &Session, person: &Person) -> Outcome<Id> {
    if step.caller.role(session)? == Some(Role::Patient) {
        return Ok(person.id().clone());
    }
    let user = &step.caller.user;
    let cause = format!("{user} is not a patient, so the record's patient must be named");
    Err(Failure::new(Code::Argument, cause).hint("name the patient: `--patient NAME`"))
}

/// A large file is judged by its start, because it must not be held in memory.
fn is_fhir(content: &mut (impl Read + Seek)) -> std::io::Result<bool> {
    let mut start = Vec::new();
    content.rewind()?;
    content.take(files::WHOLE_BYTES_MAX + 1).read_to_end(&mut start)?;
    if start.len() as u64 <= files::WHOLE_BYTES_MAX {
        return Ok(Document::read(&start).is_ok());
    }
    // A byte order mark, and the zero bytes of UTF-16, may come before the brace.
    let is_padding =
        |byte: &u8| byte.is_ascii_whitespace() || b"\0\xef\xbb\xbf\xfe\xff".contains(byte);
    Ok(start.iter().find(|byte| !is_padding(byte)) == Some(&b'{'))
}

/// What tells one upload from another, in hexadecimal.
fn digest(about: &str, content: &mut (impl Read + Seek)) -> std::io::Result<String> {
    let (mut hash, mut piece) = (Sha256::new_with_prefix(about), vec![0; PIECE_BYTES]);
    content.rewind()?;
    loop {
        match content.read(&mut piece)? {
            0 => return Ok(hex::encode(hash.finalize())),
            count => hash.update(&piece[..count]),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_fhir_json_counts_as_read_by_the_chart() {
        let padded = |start: &str| format!("{start}{}", " ".repeat(1 << 20));
        let patient = r#"{"resourceType": "Patient", "id": "1"}"#;
        for (file, expected) in [
            (patient.to_owned(), true),
            (padded(&format!("\u{feff} {patient}")), true),
            (r#"{"name": "Ann"}"#.to_owned(), false),
            ("<ClinicalDocument/>".to_owned(), false),
            (padded("%PDF-1.7"), false),
        ] {
            assert_eq!(is_fhir(&mut Cursor::new(&file)).unwrap(), expected, "{}", file.trim());
        }
    }
}
