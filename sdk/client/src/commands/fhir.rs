//! A FHIR file that a command is given.

use std::io::Read;
use std::path::Path;

use carecord_sdk::fhir::read::{Document, FILE_BYTES_MAX};

use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// Reads a file or a pipe; of one that is too large, no more than it takes to say so.
pub(super) fn document(path: &Path) -> Outcome<Document> {
    let mut bytes = Vec::new();
    std::fs::File::open(path)
        .and_then(|file| file.take(FILE_BYTES_MAX as u64 + 1).read_to_end(&mut bytes))
        .map_err(|error| Failure::file(path, &error))?;
    Document::read(&bytes).map_err(|error| {
        Failure::new(Code::Argument, error)
            .at(path.display())
            .hint("give FHIR R4 as JSON: a bundle, a single resource or NDJSON")
    })
}
