//! The hospital's patient list. A line that could be misread is refused, because it could put a chart under the wrong person.

use std::collections::BTreeSet;

use carecord_health::ids::Id;
use carecord_sdk::spreadsheet::table::{self, Row, SEPARATORS};

use super::{Links, is_patient};

/// A line number, and what is wrong in that line.
type Refusal = (usize, &'static str);

/// What a header may call the second column.
const PLACEHOLDERS: [&str; 2] = ["patient/id", "system|value"];

pub(super) fn parse(text: &str, id_of: impl Fn(&str) -> Option<Id>) -> Result<Links, Refusal> {
    let rows = rows(text);
    let person = |cell: &str| id_of(cell).or_else(|| Id::new(cell.replace(' ', "").to_lowercase()));
    let is_heading = |row: &&Row| {
        !row.cells.iter().any(|it| resembles_mark(it)) && person(&row.cells[0]).is_none()
    };
    let headings = Vec::from_iter(rows.iter().take_while(is_heading));
    if let [_, .., last] = headings[..]
        && headings.len() == rows.len()
    {
        return Err((last.line, "no line identifies a patient in the EHR"));
    }
    let headings = BTreeSet::from_iter(headings.into_iter().map(|it| &it.cells));
    let rows = Vec::from_iter(rows.iter().filter(|it| !headings.contains(&it.cells)));
    let first_filled = |row: &&Row| row.cells.iter().position(|it| !it.is_empty());
    let margin = rows.iter().filter_map(first_filled).min().unwrap_or_default();
    let mut links = Links { is_list: true, ..Links::default() };
    for Row { line, cells } in rows {
        let (person, mark) = link(&cells[margin..], person).map_err(|why| (*line, why))?;
        match links.people.insert(mark.clone(), person.clone()) {
            Some(other) if other != person => {
                return Err((*line, "an earlier line maps this patient to somebody else"));
            }
            Some(_) => {}
            None => links.marks.entry(person).or_default().push(mark),
        }
    }
    Ok(links)
}

/// The rows by the separator with which most lines identify a patient. The other separators can then be part of a value.
fn rows(text: &str) -> Vec<Row> {
    let score = |separator: &char| {
        let lines = text.lines().filter(|it| it.contains(*separator));
        lines
            .filter(|line| {
                line.split(*separator).any(|it| mark(it.trim().trim_matches('"')).is_some())
            })
            .count()
    };
    let separator = SEPARATORS.into_iter().rev().max_by_key(score).unwrap_or(',');
    table::rows(text, separator).filter_map(unless_comment).collect()
}

fn unless_comment(mut row: Row) -> Option<Row> {
    // A line that somebody added with another separator.
    if let [only] = &row.cells[..] {
        row.cells = only.split(SEPARATORS).map(table::trimmed).collect();
    }
    let is_comment = row.cells.iter().find(|it| !it.is_empty())?.starts_with('#');
    (!is_comment).then_some(row)
}

/// The person and the mark in the first two cells, in either order.
fn link(
    cells: &[String],
    person: impl Fn(&str) -> Option<Id>,
) -> Result<(Id, String), &'static str> {
    let joined = cells.join(",");
    if joined.lines().skip(1).any(resembles_mark) {
        return Err("a quotation mark in this line is not closed");
    }
    let cell = |column| cells.get(column).map_or("", String::as_str);
    let (name, mark) = match mark(cell(0)) {
        Some(mark) => (cell(1), Some(mark)),
        None => (cell(0), mark(cell(1))),
    };
    match (person(name), mark) {
        (None, _) => Err("the first two columns have no known id or user name"),
        (_, None) => Err("this does not identify a patient in the EHR"),
        (_, Some(mark)) if mark.contains(char::REPLACEMENT_CHARACTER) => {
            Err("this identifier is not in UTF-8: save the file as CSV in UTF-8")
        }
        (Some(person), Some(mark)) => Ok((person, mark)),
    }
}

/// `Patient/id` or `system|value`.
fn mark(cell: &str) -> Option<String> {
    let Some((system, value)) = cell.split_once('|') else {
        return (is_patient(cell) && !cell.contains(SEPARATORS)).then(|| cell.to_owned());
    };
    (!value.is_empty() && !system.contains(SEPARATORS))
        .then(|| format!("{}|{}", system.trim(), value.trim()))
}

fn resembles_mark(text: &str) -> bool {
    let text = text.to_lowercase();
    (text.contains("patient/") || text.contains('|')) && !PLACEHOLDERS.contains(&text.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each link as `person mark`, or the refused line.
    fn read(bytes: impl AsRef<[u8]>) -> Result<String, usize> {
        let text = table::decoded(bytes.as_ref()).unwrap();
        let links = parse(&text, |name| Id::new(name.repeat(32))).map_err(|(line, _)| line)?;
        let links =
            links.people.iter().map(|(mark, id)| format!("{} {mark}", &id.to_string()[..1]));
        Ok(Vec::from_iter(links).join(" "))
    }

    #[test]
    fn a_list_is_read_as_spreadsheets_save_it() {
        for text in [
            "a,Patient/1\nb,mrn|7",
            "Person;Number\r\n\"a\";\"Patient/1\";x\r\n;;\r\nb; mrn|7\r\n",
            "# list\ra\tPatient/1\rb\tmrn|7",
            "sep=;\nWard 3;\n\nWho;Patient/ID\na;Patient/1;Müller, A\nWho;Patient/ID\nb;mrn | 7;Doe, B",
            ",Patient/1,a,\"two\nlines\"\n,mrn|7,b\u{a0}\n\u{1a}",
            "a,Patient/1\na,Patient/1\nb;mrn|7",
        ] {
            let utf16 = Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes));
            let marked = [&[0xff, 0xfe], &utf16[..]].concat();
            for bytes in [text.into(), format!("\u{feff}{text}").into_bytes(), utf16, marked] {
                assert_eq!(read(bytes).as_deref(), Ok("a Patient/1 b mrn|7"), "{text}");
            }
        }
    }

    #[test]
    fn a_separator_in_an_identifier_does_not_shorten_it() {
        assert_eq!(read("a,\"mrn|12,5\"").as_deref(), Ok("a mrn|12,5"));
        assert_eq!(read("a;mrn|12,5").as_deref(), Ok("a mrn|12,5"));
        assert_eq!(read("a,mrn|12;5").as_deref(), Ok("a mrn|12;5"));
    }

    #[test]
    fn a_code_page_matters_only_in_an_identifier() {
        assert_eq!(read(b"a;Patient/1;M\xfcller").as_deref(), Ok("a Patient/1"));
        assert_eq!(read(b"a;mrn|\xdc7"), Err(1));
    }

    #[test]
    fn a_line_that_could_mean_another_patient_is_refused_by_its_number() {
        for (text, line) in [
            ("a,17", 1),
            ("a,Patient/1\nb,Patient/1", 2),
            ("a,Patient/1\n\nx,Patient/2", 3),
            ("a,mrn|", 1),
            ("a Patient/1", 1),
            ("x,Patient/1,b", 1),
            ("a,Patient/1\n,Patient/2,b", 2),
            ("x,17\ny,18", 2),
            ("a,Patient/1,\"Doe\nb,Patient/2", 1),
        ] {
            assert_eq!(read(text), Err(line), "{text}");
        }
    }
}
