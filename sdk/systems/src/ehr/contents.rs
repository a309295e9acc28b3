//! The contents of one file of an export. A line that cannot be read keeps no other line from being read.

use std::borrow::Cow;
use std::collections::BTreeSet;

use carecord_sdk::fhir::read::{self, Document, Error, FILE_BYTES_MAX};
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

use super::http::gzip;
use crate::resource::{at, flaws, target, word};

/// Joining files leaves byte order marks in the middle. On Windows it leaves a Ctrl-Z at the end.
const PADDING: [char; 6] = ['\u{feff}', '\u{1a}', ' ', '\t', '\r', '\n'];

/// How the resources of a file are arranged.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Format {
    Json,
    Ndjson,
}

/// Both fields are `None` for an empty file.
#[derive(Default)]
pub(super) struct Contents {
    pub(super) document: Option<Document>,
    /// Why the file, or a part of it, cannot be read. It quotes nothing from the file.
    pub(super) fault: Option<String>,
}

impl Contents {
    /// Reads the bytes of a file, which may be compressed with gzip.
    pub(super) fn read(bytes: &[u8], format: Format) -> Self {
        let bytes = match unpacked(bytes) {
            Ok(bytes) => bytes,
            Err(fault) => return Self::unreadable(fault),
        };
        let error = match Document::read(&bytes) {
            Ok(document) => return Self { document: Some(document), fault: None },
            Err(Error::Empty) => return Self::default(),
            Err(error @ (Error::Form { .. } | Error::Encoding)) => error,
            Err(error) => return Self::unreadable(error),
        };
        let text = read::text(&bytes);
        match format {
            Format::Ndjson => Self::by_line(text.as_ref().map_or(&bytes, |it| it.as_bytes())),
            Format::Json => match text.map(|it| repaired(&it)) {
                Some(Ok(document)) => Self { document: Some(document), fault: None },
                _ => Self::unreadable(error),
            },
        }
    }

    pub(super) fn unreadable(fault: impl ToString) -> Self {
        Self { document: None, fault: Some(fault.to_string()) }
    }

    pub(super) fn resources(&self) -> impl Iterator<Item = read::Resource<'_>> {
        self.document.iter().flat_map(Document::resources)
    }

    /// The OperationOutcomes among the resources.
    pub(super) fn outcomes(&self) -> impl Iterator<Item = Value> {
        self.resources().filter(|it| it.kind == "OperationOutcome").filter_map(|it| it.parse().ok())
    }

    /// What the file's Bundles delete, as `Type/id`. Bulk Data lists deletions in this way.
    pub(super) fn deletions(&self) -> BTreeSet<String> {
        let text = self.document.as_ref().map_or("", Document::json);
        let bundles = serde_json::Deserializer::from_str(text).into_iter::<Value>();
        let mut names = BTreeSet::new();
        for bundle in bundles.map_while(Result::ok) {
            let requests = at(&bundle, "entry.request").into_iter();
            let urls = requests.filter(|it| it["method"] == "DELETE").map(|it| word(it, "url"));
            names.extend(urls.filter_map(target).map(str::to_owned));
        }
        names
    }

    /// Each line keeps its number in the document.
    fn by_line(bytes: &[u8]) -> Self {
        let line_end = if bytes.contains(&b'\n') { b'\n' } else { b'\r' };
        let (mut text, mut first_fault, mut faults) = (String::new(), None, 0);
        for (number, line) in (1..).zip(bytes.split(|it| *it == line_end)) {
            match str::from_utf8(line).map_err(|_| Error::Encoding).and_then(repaired) {
                Ok(document) => text.push_str(document.json()),
                Err(Error::Empty) => {}
                Err(error) => {
                    faults += 1;
                    first_fault.get_or_insert_with(|| in_line(number, &error));
                }
            }
            text.push('\n');
        }
        let fault = first_fault.map(|first| match faults {
            1 => first,
            _ => format!("{first} ({faults} lines cannot be read)"),
        });
        match Document::read(text.as_bytes()) {
            Ok(document) => Self { document: Some(document), fault },
            Err(Error::Empty) => Self { document: None, fault },
            Err(error) => Self::unreadable(error),
        }
    }
}

/// The bytes themselves, unless they are gzip.
pub(super) fn unpacked(bytes: &[u8]) -> Result<Cow<'_, [u8]>, String> {
    match gzip::is_packed(bytes) {
        true => gzip::unpacked(bytes, FILE_BYTES_MAX).map(Cow::Owned),
        false => Ok(Cow::Borrowed(bytes)),
    }
}

fn in_line(number: usize, error: &Error) -> String {
    match error {
        Error::Form { expected, .. } => format!("line {number}: {expected}"),
        error => format!("line {number}: {error}"),
    }
}

/// Reads a resource or a Bundle in which an `id` or a `meta` may have the wrong form.
fn repaired(text: &str) -> Result<Document, Error> {
    #[derive(Default, Deserialize)]
    struct Bundle<'a> {
        #[serde(borrow)]
        entry: Vec<Entry<'a>>,
    }
    #[derive(Deserialize)]
    struct Entry<'a> {
        #[serde(borrow)]
        resource: Option<&'a RawValue>,
    }
    let text = flaws::readable(text.trim_matches(PADDING));
    let Bundle { entry } = serde_json::from_str(&text).unwrap_or_default();
    let (mut whole, mut copied) = (String::new(), 0);
    for resource in entry.iter().filter_map(|it| it.resource).map(RawValue::get) {
        let start = resource.as_ptr().addr() - text.as_ptr().addr();
        whole.extend([&text[copied..start], &flaws::readable(resource)]);
        copied = start + resource.len();
    }
    whole.push_str(&text[copied..]);
    Document::read(whole.as_bytes())
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use super::*;

    const ONE: &str = r#"{"resourceType": "Flag", "id": "1", "code": {"text": "5 µg"}}"#;
    const TWO: &str = r#"{"resourceType": "Flag", "id": "2"}"#;

    fn packed(text: &str) -> Vec<u8> {
        let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        encoder.write_all(text.as_bytes()).unwrap();
        encoder.finish().unwrap()
    }

    #[test]
    fn encodings_line_ends_and_joined_files_give_the_same_resources() {
        let utf16 = format!("\u{feff}{ONE}\r\n\u{feff}{TWO}");
        for bytes in [
            format!("{ONE}\r{TWO}\r").into_bytes(),
            format!("{ONE}{TWO}").into_bytes(),
            format!("\u{feff}{ONE}\r\n\r\n\u{feff}{TWO}\r\n\u{1a}").into_bytes(),
            utf16.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            [packed(ONE), packed(TWO)].concat(),
        ] {
            let contents = Contents::read(&bytes, Format::Ndjson);
            assert_eq!(contents.fault, None);
            assert_eq!(Vec::from_iter(contents.resources().map(|it| it.text)), [ONE, TWO]);
        }
    }

    #[test]
    fn an_unreadable_line_is_named_and_the_others_are_read() {
        let windows = encoding_rs::WINDOWS_1252.encode(ONE).0;
        for bad in [&ONE.as_bytes()[..30], &windows, br#"{"error": "denied"}"#] {
            let contents =
                Contents::read(&[b"\n", bad, b"\n", TWO.as_bytes()].concat(), Format::Ndjson);
            let read = Vec::from_iter(contents.resources().map(|it| (it.id, it.line)));
            assert_eq!(read, [("2", 3)]);
            assert!(contents.fault.as_ref().unwrap().starts_with("line 2: "));
        }
    }

    #[test]
    fn truncated_gzip_is_a_fault() {
        let bytes = packed(ONE);
        let contents = Contents::read(&bytes[..bytes.len() - 4], Format::Ndjson);
        assert_eq!(contents.fault.unwrap(), "the gzip data is damaged or truncated");
    }

    #[test]
    fn a_numeric_id_does_not_cost_the_bundle() {
        let flawed = TWO.replace("\"2\"", "2");
        let bundle = format!(
            r#"{{"resourceType": "Bundle", "entry": [{{"resource": {flawed}}}, {{"resource": {ONE}}}]}}"#
        );
        let contents = Contents::read(bundle.as_bytes(), Format::Json);
        assert_eq!(Vec::from_iter(contents.resources().map(|it| it.id)), ["2", "1"]);
    }
}
