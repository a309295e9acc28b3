//! Finds the separator, the header row and the columns of a CSV file.

use super::RowError;
use super::table::{self, Row, SEPARATORS};
use crate::words::is_one_of;

/// The largest CSV file.
const FILE_BYTES_MAX: usize = 32 << 20;
/// Most rows of a CSV file.
const ROWS_MAX: usize = 100_000;
/// Most columns of a CSV file.
const COLUMNS_MAX: usize = 256;
/// Most title rows above the header.
const TITLE_ROWS_MAX: usize = 30;
/// What exports write for an empty cell.
const PLACEHOLDERS: [&str; 9] = ["-", "–", "—", "n/a", "na", "nan", "none", "null", "\\n"];
const AS_TEXT: &str = "format the column as text, enter its values again, and save the file";

/// A column. Its headers are space-separated lists, in lower case and without punctuation.
pub(super) struct Column {
    pub(super) name: &'static str,
    pub(super) synonyms: &'static str,
    /// Vague headers. They count only if no column has the name or a synonym.
    pub(super) fallbacks: &'static str,
}

/// A kind of file.
pub(super) struct Layout {
    /// The required columns come first.
    pub(super) columns: &'static [Column],
    pub(super) required: usize,
    /// Removes units from a header.
    pub(super) label: fn(&str) -> String,
    /// Shows the expected header.
    pub(super) hint: &'static str,
}

pub(super) struct Sheet {
    layout: &'static Layout,
    pub(super) header: Row,
    pub(super) rows: Vec<Row>,
    /// The position of each column that the file has.
    places: Vec<(&'static str, usize)>,
    /// The number of cells that a row may have.
    width: usize,
}

#[derive(Clone, Copy)]
pub(super) struct Cell<'a> {
    /// Empty if the row or the file does not have the column.
    pub(super) text: &'a str,
    row: usize,
    column: &'static str,
}

impl Layout {
    /// The positions of the headers that name a column.
    fn places(&self, header: &Row, column: &Column) -> Vec<usize> {
        let find = |list: &str| {
            let cells = header.cells.iter().take(COLUMNS_MAX).enumerate();
            let label = |cell: &str| (self.label)(cell.split(['(', '[']).next().unwrap_or(cell));
            Vec::from_iter(cells.filter(|(_, it)| is_one_of(&label(it), list)).map(|(at, _)| at))
        };
        let lists = [column.synonyms].into_iter().chain(column.fallbacks.split_whitespace());
        lists.map(find).find(|found| !found.is_empty()).unwrap_or_default()
    }

    /// The separator and the row with which most columns are recognised.
    fn header(&self, text: &str) -> Option<(char, Row)> {
        let stated =
            text.trim_start_matches('"').strip_prefix("sep=").and_then(|it| it.chars().next());
        let separators = stated.filter(char::is_ascii).into_iter().chain(SEPARATORS).chain(['|']);
        let candidates = separators.flat_map(|it| {
            table::rows(text, it).take(TITLE_ROWS_MAX + 1).map(move |row| (it, row))
        });
        let scored = candidates.filter_map(|(separator, row)| {
            let lacks = |column: &Column| self.places(&row, column).is_empty();
            if self.columns[..self.required].iter().any(lacks) {
                return None;
            }
            Some((self.columns.iter().filter(|it| lacks(it)).count(), (separator, row)))
        });
        scored.min_by_key(|(missing, _)| *missing).map(|(_, found)| found)
    }
}

impl Sheet {
    pub(super) fn read(bytes: &[u8], layout: &'static Layout) -> Result<Self, RowError> {
        let text = text(bytes)?;
        let (separator, header) = layout.header(&text).ok_or_else(|| {
            let names = Vec::from_iter(layout.columns[..layout.required].iter().map(|it| it.name));
            RowError::new(
                0,
                format!("the file has no header row with `{}`", names.join("` and `")),
                layout.hint,
            )
        })?;
        let mut places = Vec::new();
        for column in layout.columns {
            let found = layout.places(&header, column);
            if let [one, other, ..] = found[..] {
                let cause =
                    format!("columns {} and {} both mean `{}`", one + 1, other + 1, column.name);
                return Err(RowError::new(header.line, cause, "remove or rename one of them"));
            }
            places.extend(found.first().map(|at| (column.name, *at)));
        }
        let rows = body(&text, separator, &header)?;
        // Some programs end every row but the header with a separator.
        let width = rows.iter().map(|it| it.cells.len()).min().unwrap_or(0).max(header.cells.len());
        Ok(Self { layout, header, rows, places, width })
    }

    pub(super) fn cell<'a>(&self, row: &'a Row, column: &Column) -> Cell<'a> {
        let place = self.places.iter().find(|(name, _)| *name == column.name);
        Cell {
            text: place.map_or("", |(_, at)| value(row, *at)),
            row: row.line,
            column: column.name,
        }
    }

    /// The header of a column. Its text is empty if the file lacks the column.
    pub(super) fn heading(&self, column: &Column) -> Cell<'_> {
        self.cell(&self.header, column)
    }

    /// All values of a column.
    pub(super) fn values(&self, column: &Column) -> Vec<&str> {
        self.rows.iter().map(|row| self.cell(row, column).text).collect()
    }

    /// Refuses a column that is not read, if ignoring it could change the result. `objection` gets its header and values.
    pub(super) fn check_unread(
        &self,
        objection: impl Fn(&str, &[&str]) -> Option<&'static str>,
    ) -> Result<(), RowError> {
        for (at, heading) in self.header.cells.iter().enumerate() {
            let values = Vec::from_iter(
                self.rows.iter().map(|row| value(row, at)).filter(|it| !it.is_empty()),
            );
            if !values.is_empty()
                && self.places.iter().all(|(_, place)| *place != at)
                && let Some(why) = objection(heading, &values)
            {
                let cause = format!("column {} ({heading:?}) {why}", at + 1);
                return Err(RowError::new(self.header.line, cause, self.layout.hint));
            }
        }
        Ok(())
    }

    /// Refuses a row whose values may have moved into other columns.
    pub(super) fn check_width(&self, row: &Row) -> Result<(), RowError> {
        let last = |row: &Row| row.cells.iter().rposition(|it| !it.is_empty());
        if row.cells.len() <= self.width && last(row) <= last(&self.header) {
            return Ok(());
        }
        let hint = "put quotation marks around a value that contains the separator";
        Err(RowError::new(row.line, "the row has more cells than the header", hint))
    }
}

impl<'a> Cell<'a> {
    pub(super) fn refuse(self, why: &str, hint: &'static str) -> RowError {
        RowError::new(self.row, format!("`{}` {why}", self.column), hint)
    }

    /// An identifier or a code. It is refused if a spreadsheet has reformatted it as a number.
    pub(super) fn identifier(self) -> Result<Option<&'a str>, RowError> {
        let text = self.text;
        let is_numeric = |it: &str| {
            !it.is_empty() && it.chars().all(|it| it.is_ascii_digit() || ".,".contains(it))
        };
        let is_scientific = text.split_once(['e', 'E']).is_some_and(|(digits, power)| {
            is_numeric(digits)
                && is_numeric(power.trim_start_matches('+'))
                && text.contains(['+', '.', ','])
        });
        let is_formatted =
            is_numeric(text) && (text.contains(',') || text.trim_end_matches('0').ends_with('.'));
        if is_scientific || is_formatted {
            return Err(self.refuse(
                "was reformatted as a number, such as 1.2E+11, and may have lost digits",
                AS_TEXT,
            ));
        }
        if text.starts_with('=')
            || (text.starts_with('#') && !text.ends_with(|it: char| it.is_ascii_digit()))
        {
            return Err(self.refuse("is a formula or a spreadsheet error", AS_TEXT));
        }
        if text.contains(|it: char| {
            it.is_control() || it == char::REPLACEMENT_CHARACTER || SEPARATORS.contains(&it)
        }) {
            let hint = "use one separator in all rows, and save the file as CSV in UTF-8";
            return Err(self.refuse("contains a separator or an unreadable character", hint));
        }
        Ok((!text.is_empty()).then_some(text))
    }
}

fn text(bytes: &[u8]) -> Result<String, RowError> {
    if bytes.len() > FILE_BYTES_MAX {
        let cause = format!("the file is larger than {} MiB", FILE_BYTES_MAX >> 20);
        return Err(RowError::new(0, cause, "split it into several files"));
    }
    table::decoded_or_western(bytes)
        .ok_or_else(|| RowError::new(0, "the file is not text", "save it as CSV"))
}

/// The rows below the header, without comments and repeated headers.
fn body(text: &str, separator: char, header: &Row) -> Result<Vec<Row>, RowError> {
    let is_data = |row: &Row| {
        let is_comment =
            row.cells[0].starts_with("# ") && row.cells[1..].iter().all(String::is_empty);
        row.line > header.line && row.cells != header.cells && !is_comment
    };
    let rows = Vec::from_iter(table::rows(text, separator).filter(is_data).take(ROWS_MAX + 1));
    if rows.len() > ROWS_MAX || header.cells.len() > COLUMNS_MAX {
        let cause = format!("the file has more than {ROWS_MAX} rows or {COLUMNS_MAX} columns");
        return Err(RowError::new(0, cause, "split it, or remove columns that are not needed"));
    }
    let has_rows = |cell: &String| {
        cell.lines().skip(1).any(|it| it.split(separator).count() >= header.cells.len())
    };
    if let Some(row) = [header].into_iter().chain(&rows).find(|row| row.cells.iter().any(has_rows))
    {
        return Err(RowError::new(
            row.line,
            "a quotation mark is not closed",
            "close or remove it",
        ));
    }
    if rows.is_empty() {
        return Err(RowError::new(
            header.line,
            "no row follows the header",
            "check that the right sheet was saved",
        ));
    }
    Ok(rows)
}

/// A cell without the marks that make a spreadsheet treat it as text: `'007` and `="007"`.
fn value(row: &Row, at: usize) -> &str {
    let text = row.cells.get(at).map_or("", |it| it.trim_start_matches("=\"").trim_matches('\''));
    if PLACEHOLDERS.iter().any(|it| it.eq_ignore_ascii_case(text)) { "" } else { text }
}
