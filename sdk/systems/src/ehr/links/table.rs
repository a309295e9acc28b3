//! The rows of a CSV file, however a spreadsheet or an editor has saved it.

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

pub(super) const SEPARATORS: [char; 3] = [',', ';', '\t'];

pub(super) struct Row {
    /// The line in which it begins, from 1.
    pub(super) line: usize,
    /// Without surrounding spaces and quotes.
    pub(super) cells: Vec<String>,
}

/// The text with `\n` line ends; none for a binary file. A character of an unknown code page becomes U+FFFD.
pub(super) fn decoded(bytes: &[u8]) -> Option<String> {
    let unless_marked: &'static Encoding = match bytes {
        [_, 0, ..] => UTF_16LE,
        [0, ..] => UTF_16BE,
        _ => UTF_8,
    };
    let text = unless_marked.decode(bytes).0.replace("\r\n", "\n").replace('\r', "\n");
    (!text.contains('\0')).then_some(text)
}

/// The rows that are neither empty nor a comment.
pub(super) fn rows(text: &str, separator: char) -> Vec<Row> {
    let mut reader = csv::ReaderBuilder::new();
    reader.delimiter(separator as u8).has_headers(false).flexible(true);
    let row = |record: csv::StringRecord| {
        let position = record.position()?;
        let blank =
            text.as_bytes().get(position.byte() as usize..)?.iter().take_while(|it| **it == b'\n');
        let cells = match record.len() {
            // A line that somebody added with another separator.
            1 => Vec::from_iter(record[0].split(SEPARATORS).map(trimmed)),
            _ => Vec::from_iter(record.iter().map(trimmed)),
        };
        let has_content =
            cells.iter().find(|it| !it.is_empty()).is_some_and(|it| !it.starts_with('#'));
        has_content.then(|| Row { line: position.line() as usize + blank.count(), cells })
    };
    // Reading cannot fail, because the text is valid UTF-8 in memory and rows may differ in length.
    reader.from_reader(text.as_bytes()).into_records().flatten().filter_map(row).collect()
}

fn trimmed(cell: &str) -> String {
    let is_padding = |it: char| it.is_whitespace() || "\"\u{feff}\u{200b}\u{1a}".contains(it);
    cell.trim_matches(is_padding).to_owned()
}
