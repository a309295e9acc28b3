//! The entries of a source directory, and which of them may hold resources.

use std::collections::BTreeSet;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_sdk::fhir::folder::listed;

use crate::ehr::contents::Format;
use crate::ehr::searches::KINDS;

/// The subdirectories in which Bulk Data clients put an export's deletions and errors.
const READ_DIRECTORIES: [&str; 3] = ["deleted", "error", "errors"];
const UNRELATED_DIRECTORIES: [&str; 5] = ["attachments", "log", "logs", "lost+found", "__macosx"];
const UNRELATED_ENDINGS: [&str; 11] =
    ["log", "md", "md5", "sha1", "sha256", "sha512", "sig", "db", "sh", "py", "js"];
/// Texts that are published with a data set. They are known by their name up to the first dot.
const UNRELATED_STEMS: [&str; 4] = ["readme", "license", "licence", "copying"];
/// These may be about a patient, but cannot stand for resources.
const DOCUMENT_ENDINGS: [&str; 11] =
    ["pdf", "png", "jpg", "jpeg", "tif", "tiff", "dcm", "docx", "xls", "xlsx", "ods"];
/// Words in the names of files that describe an export.
const LOG_WORDS: [&str; 9] =
    ["log", "logs", "manifest", "metadata", "status", "package", "error", "errors", "deleted"];
/// What the beginning of a text has if it is FHIR in JSON or XML, or encrypted.
const DATA_MARKERS: [&str; 3] =
    ["\"resourceType\"", "=\"http://hl7.org/fhir\"", "BEGIN PGP MESSAGE"];
const SNIFFED_BYTES: u64 = 64 << 10;

pub(super) struct Entry {
    pub(super) path: PathBuf,
    /// Relative to the source directory.
    pub(super) name: String,
}

pub(super) enum Role {
    Fhir(Format),
    /// HL7 v2 messages or a C-CDA document.
    Hl7,
    /// It may hold resources, but is not read, for this reason.
    Unsupported(&'static str),
    /// It holds no resources, but may be about a patient, as a letter is.
    Document,
    /// It is known to have nothing about any patient.
    Unrelated,
}

impl Entry {
    pub(super) fn role(&self) -> Role {
        let name = self.name.to_lowercase();
        if self.path.is_dir() {
            let is_empty = children(&self.path, "").is_ok_and(|it| it.is_empty());
            return match is_empty || UNRELATED_DIRECTORIES.contains(&name.as_str()) {
                true => Role::Unrelated,
                false => Role::Unsupported(
                    "subdirectories are not read; move its files up, or begin its name with a dot to ignore it",
                ),
            };
        }
        match name.trim_end_matches(".gz").rsplit_once('.').map_or("", |(_, ending)| ending) {
            "json" => Role::Fhir(Format::Json),
            "ndjson" | "jsonl" => Role::Fhir(Format::Ndjson),
            // A file that is still empty, or is damaged, must not count as a deletion.
            "hl7" => Role::Hl7,
            ending if UNRELATED_ENDINGS.contains(&ending) => Role::Unrelated,
            ending if DOCUMENT_ENDINGS.contains(&ending) => Role::Document,
            _ if self.head().is_some_and(|head| carecord_hl7::is_recognised(&head)) => Role::Hl7,
            _ if self.named_kind().is_none() && self.is_other_text() => {
                let is_empty = self.path.metadata().is_ok_and(|about| about.len() == 0);
                let stem = name.split('.').next().unwrap_or_default();
                let is_harmless = is_empty || UNRELATED_STEMS.contains(&stem);
                if is_harmless { Role::Unrelated } else { Role::Document }
            }
            _ => Role::Unsupported(
                "only .json, .ndjson and .jsonl files are read, plain or as .gz; convert, rename or remove it",
            ),
        }
    }

    /// The one resource type that the name mentions, as in `1.Condition.ndjson`.
    pub(super) fn named_kind(&self) -> Option<&'static str> {
        let mut kinds = KINDS.into_iter().filter(|kind| self.has_word(kind));
        kinds.next().filter(|_| kinds.next().is_none())
    }

    pub(super) fn is_named_as_log(&self) -> bool {
        LOG_WORDS.iter().any(|it| self.has_word(it)) && self.named_kind().is_none()
    }

    fn has_word(&self, word: &str) -> bool {
        self.name
            .split(|it: char| !it.is_ascii_alphabetic())
            .any(|it| it.eq_ignore_ascii_case(word))
    }

    fn head(&self) -> Option<Vec<u8>> {
        let mut head = Vec::new();
        let file = self.path.is_file().then(|| std::fs::File::open(&self.path))?.ok()?;
        file.take(SNIFFED_BYTES).read_to_end(&mut head).ok()?;
        Some(head)
    }

    /// Whether it begins as plain text that is not FHIR.
    fn is_other_text(&self) -> bool {
        let Some(head) = self.head() else { return false };
        let (text, ..) = encoding_rs::UTF_8.decode(&head);
        !text.contains(|it| it < '\u{7}') && !DATA_MARKERS.iter().any(|it| text.contains(it))
    }
}

/// In the order of their names, without hidden files. A single file is its own only entry.
pub(super) fn entries(path: &Path) -> io::Result<Vec<Entry>> {
    let mut entries = Vec::new();
    for entry in children(path, "")? {
        if READ_DIRECTORIES.contains(&entry.name.as_str()) && entry.path.is_dir() {
            entries.extend(children(&entry.path, &format!("{}/", entry.name))?);
        } else {
            entries.push(entry);
        }
    }
    Ok(entries)
}

/// Changes when the name, size or modification time of a file does.
pub(crate) fn fingerprint(path: &Path) -> BTreeSet<String> {
    let describe = |entry: Entry| {
        let about = entry.path.metadata().ok().map(|it| (it.len(), it.modified().ok()));
        format!("{} {about:?}", entry.name)
    };
    entries(path).into_iter().flatten().map(describe).collect()
}

/// Waits until no file is being written, because NDJSON that ends early looks complete.
pub(in crate::ehr) async fn at_rest(path: &Path) -> Outcome<()> {
    const QUIET: Duration = Duration::from_secs(2);
    const TRIES: usize = 15;
    for _ in 0..TRIES {
        let files = entries(path).into_iter().flatten();
        let ages = files
            .filter(|it| {
                it.path.is_file() && !matches!(it.role(), Role::Document | Role::Unrelated)
            })
            .filter_map(|it| it.path.metadata().ok()?.modified().ok()?.elapsed().ok());
        let Some(wait) = ages.min().and_then(|age| QUIET.checked_sub(age)) else { return Ok(()) };
        tokio::time::sleep(wait).await;
    }
    Err(Failure::new(Code::EhrUnreachable, "the source files are still being written")
        .at(path.display())
        .hint("write each file elsewhere, and move it here when it is complete"))
}

fn children(directory: &Path, prefix: &str) -> io::Result<Vec<Entry>> {
    let entry = |path: PathBuf| {
        let name = format!("{prefix}{}", path.file_name().unwrap_or_default().display());
        Entry { path, name }
    };
    Ok(listed(directory)?.into_iter().map(entry).collect())
}
