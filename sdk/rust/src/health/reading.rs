//! A record can hold a file together with its reading: the FHIR document that was made from it (decision 115).
//!
//! The stored content is that FHIR document, with the file as an attachment. Whoever opens the record gets the file, and a
//! chart takes the reading.

use std::io::{self, Write};

use data_encoding::BASE64;
use serde_json::Value;

use super::records::Content;

/// How such a record begins.
const MARK: &[u8] = br#"{"meta":{"source":"urn:carecord:ccda"},"#;
/// The `meta.source` of the DocumentReference that holds the file.
const SOURCE: &str = "urn:carecord:ccda";
/// A larger record holds no reading.
const RECORD_BYTES_MAX: u64 = 256 << 20;

/// Puts the file in the place of a stored content that holds one, and returns the reading. Any other content stays.
pub(super) fn take(content: &mut Content) -> Option<Content> {
    let file = file_in(content)?;
    Some(std::mem::replace(content, file))
}

fn file_in(content: &[u8]) -> Option<Content> {
    if !content.starts_with(MARK) || content.len() as u64 > RECORD_BYTES_MAX {
        return None;
    }
    let bundle: Value = serde_json::from_slice(content).ok()?;
    let mut resources = bundle["entry"].as_array()?.iter().map(|entry| &entry["resource"]);
    let holder = resources.find(|resource| resource["meta"]["source"] == SOURCE)?;
    BASE64.decode(holder["content"][0]["attachment"]["data"].as_str()?.as_bytes()).ok()
}

/// Does what [`take`] does for a content that arrives in pieces. Only one that begins like a reading is held in memory.
pub(super) struct FileWriter<W> {
    sink: W,
    /// None once the content is known to be the file itself.
    held: Option<Content>,
}

impl<W: Write> FileWriter<W> {
    /// `size` is that of the record.
    pub(super) fn new(sink: W, size: u64) -> Self {
        Self { sink, held: (size <= RECORD_BYTES_MAX).then(Vec::new) }
    }

    /// Writes what is still held.
    pub(super) fn finish(mut self) -> io::Result<()> {
        let mut content = self.held.unwrap_or_default();
        take(&mut content);
        self.sink.write_all(&content)
    }
}

impl<W: Write> Write for FileWriter<W> {
    fn write(&mut self, piece: &[u8]) -> io::Result<usize> {
        let Some(held) = &mut self.held else { return self.sink.write(piece) };
        held.extend(piece);
        if !held.starts_with(MARK) && !MARK.starts_with(held) {
            self.sink.write_all(held)?;
            self.held = None;
        }
        Ok(piece.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.sink.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Pairs of a stored content and the content that its reader gets.
    const VECTORS: &str = include_str!("../../vectors/readings.json");

    #[test]
    fn only_a_reading_gives_another_content_whole_or_in_pieces() {
        for [stored, expected] in serde_json::from_str::<Vec<[String; 2]>>(VECTORS).unwrap() {
            let mut content = stored.clone().into_bytes();
            let reading = take(&mut content);
            assert_eq!(content, expected.as_bytes());
            assert_eq!(reading, (stored != expected).then(|| stored.clone().into_bytes()));
            for size in [1, 7, 1000] {
                let mut written = Vec::new();
                let mut writer = FileWriter::new(&mut written, stored.len() as u64);
                for piece in stored.as_bytes().chunks(size) {
                    writer.write_all(piece).unwrap();
                }
                writer.finish().unwrap();
                assert_eq!(written, expected.as_bytes());
            }
        }
    }
}
