//! A C-CDA document is stored as one FHIR document that holds the original, so that the chart can read it.
//! The SDKs give the original back.

use std::io::{self, Read, Seek};

use carecord_hl7::ccda::{self, DOCUMENT_BYTES_MAX, Document};
use carecord_hl7::{Fault, Settings};

/// The record's content, if the file is meant to be a C-CDA document.
pub(super) fn converted(
    file: &mut (impl Read + Seek),
) -> io::Result<Option<Result<String, Fault>>> {
    const HEAD_BYTES: usize = 16 << 10;
    if !ccda::is_recognised(&start(file, HEAD_BYTES)?) {
        return Ok(None);
    }
    let settings = Settings::default();
    let document = Document::read(&start(file, DOCUMENT_BYTES_MAX + 1)?, &settings);
    Ok(Some(document.map(|document| document.record(&settings))))
}

fn start(file: &mut (impl Read + Seek), length: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.rewind()?;
    file.take(length as u64).read_to_end(&mut bytes)?;
    Ok(bytes)
}
