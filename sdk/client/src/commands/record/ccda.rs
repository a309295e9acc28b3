//! A C-CDA document is stored as one FHIR document that holds the original, so that the chart reads it and `record open` returns it.

use std::io::{self, Read, Seek};

use carecord_hl7::ccda::{self, DOCUMENT_BYTES_MAX, Document, RECORD_MARK};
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

/// The file that was added, from the content of its record.
pub(super) fn as_added(content: Vec<u8>) -> Vec<u8> {
    ccda::original_in(&content).unwrap_or(content)
}

/// The same for a record that may be too large for memory. None if it is the file itself.
pub(super) fn original_in(record: &mut (impl Read + Seek)) -> io::Result<Option<Vec<u8>>> {
    if start(record, RECORD_MARK.len())? != RECORD_MARK.as_bytes() {
        return Ok(None);
    }
    Ok(ccda::original_in(&start(record, usize::MAX)?))
}

fn start(file: &mut (impl Read + Seek), length: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.rewind()?;
    file.take(length as u64).read_to_end(&mut bytes)?;
    Ok(bytes)
}
