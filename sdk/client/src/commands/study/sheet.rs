//! A study's information sheet: its title and description, in a file to which the ledger commits.
//!
//! The text stays off the ledger, where it would tell every member what the participants suffer from.
//! `portal/web/app/studies/sheet.js` reads and writes the same format.

use std::fs::File;
use std::io::{Read, Write};
use std::path::Path;

use carecord_health::ids::{Commitment, Id};
use carecord_health::research::Study;
use carecord_proto::hash::sha256;
use carecord_sdk::card::Card;
use serde::{Deserialize, Serialize};

use crate::codes::Code;
use crate::error::{Failure, Outcome};

const SCHEMA: &str = "carecord.study-sheet/v1";
/// Longest title, in characters.
const TITLE_MAX: usize = 120;
/// Longest description, in characters.
const DESCRIPTION_MAX: usize = 2000;
/// Largest file that is read as a sheet.
const SHEET_BYTES_MAX: u64 = 32_768;

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Sheet {
    schema: String,
    salt: Id,
    /// SHA-256 of the protocol file.
    protocol: Commitment,
    title: String,
    description: String,
}

impl Sheet {
    pub(super) fn new(title: &str, description: &str, salt: Id, protocol: &[u8]) -> Outcome<Self> {
        let (title, description) = (title.trim().to_owned(), description.trim().to_owned());
        let protocol = hash(&[protocol]);
        Self { schema: SCHEMA.to_owned(), salt, protocol, title, description }.checked()
    }

    pub(super) fn read(path: &Path) -> Outcome<Self> {
        let mut bytes = Vec::new();
        File::open(path)
            .and_then(|file| file.take(SHEET_BYTES_MAX).read_to_end(&mut bytes))
            .map_err(|error| Failure::file(path, &error))?;
        let sheet = serde_json::from_slice::<Self>(&bytes).ok().filter(|it| it.schema == SCHEMA);
        let unfit = || Failure::new(Code::Argument, "the file is not a study's information sheet");
        sheet.ok_or_else(unfit)?.checked()
    }

    /// Never replaces a file, which may be the only copy of another study's sheet.
    pub(super) fn write(&self, path: &Path) -> Outcome<()> {
        File::create_new(path)
            .and_then(|mut file| file.write_all(&self.bytes()).and_then(|()| file.sync_all()))
            .and_then(|()| carecord_files::sync_directory(carecord_files::directory_of(path)))
            .map_err(|error| Failure::file(path, &error))
    }

    pub(super) fn bytes(&self) -> Vec<u8> {
        serde_json::to_vec_pretty(self).expect("texts have a JSON form")
    }

    /// What the ledger stores as the study's `protocol`.
    pub(super) fn commitment(&self) -> Commitment {
        let Self { schema, salt, protocol, title, description } = self;
        hash(&[format!("{schema}\n{salt}\n{protocol}\n{title}\n{description}").as_bytes()])
    }

    /// The first half of the commitment. Such an id tells clients that the study has a sheet.
    pub(super) fn study_id(&self) -> Id {
        Id::new(&self.commitment().as_str()[..32]).expect("half a SHA-256 is 32 digits")
    }

    /// The card of the copy in an invited patient's chart.
    pub(super) fn card(&self) -> Outcome<Card> {
        Card::new(self.title.clone(), Some("study".to_owned()), None, None)
            .map_err(|error| Failure::new(Code::Argument, error.to_string()))
    }

    fn checked(self) -> Outcome<Self> {
        let fits = |text: &str, most: usize| {
            !text.trim().is_empty()
                && text.chars().count() <= most
                && !text.chars().any(char::is_control)
        };
        let description = self.description.replace(['\n', '\r', '\t'], " ");
        if fits(&self.title, TITLE_MAX) && fits(&description, DESCRIPTION_MAX) {
            return Ok(self);
        }
        let cause = format!(
            "a study needs a one-line title of 1 to {TITLE_MAX} characters, and a description of 1 to {DESCRIPTION_MAX}"
        );
        Err(Failure::new(Code::Argument, cause))
    }
}

/// Whether a study was published with a sheet.
pub(super) fn has_sheet(study: &Study) -> bool {
    study.protocol.as_str().starts_with(study.id.as_str())
}

pub(super) fn hash(parts: &[&[u8]]) -> Commitment {
    Commitment::new(hex::encode(sha256(parts))).expect("32 bytes are 64 digits")
}
