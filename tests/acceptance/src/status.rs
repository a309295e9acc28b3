//! The status page: each check's last result, kept as JSON beside the page and shown in it as tables.

mod row;
mod tables;

use std::io::ErrorKind;
use std::path::Path;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::replace_file;

use self::row::{Row, Rows};
use crate::provenance::Provenance;
use crate::{Check, Finding, checks};

const BEGIN: &str = "<!-- `make acceptance` writes from here -->\n";
const END: &str = "<!-- to here -->\n";

/// Puts `finding` in the place of the check's last one, and writes the tables of `page` anew.
pub(super) fn record(
    page: &Path,
    check: &Check,
    finding: &Finding,
    provenance: &Provenance,
) -> Outcome<()> {
    let (json, all) = (page.with_extension("json"), checks::all());
    let mut rows = read(&json)?;
    rows.insert(check.name.to_owned(), Row::of(finding, provenance));
    rows.retain(|name, _| all.iter().any(|check| check.name == name));
    let text = std::fs::read_to_string(page).map_err(|error| Failure::file(page, &error))?;
    let text = filled(&text, &all, &rows).ok_or_else(|| {
        let cause = format!("the lines {} and {} are missing", BEGIN.trim(), END.trim());
        Failure::new(Code::File, cause).at(page.display())
    })?;
    replace_file(&json, &serde_json::to_vec_pretty(&rows).expect("rows are plain data"))?;
    replace_file(page, text.as_bytes())
}

fn read(json: &Path) -> Outcome<Rows> {
    match std::fs::read(json) {
        Ok(bytes) => serde_json::from_slice(&bytes)
            .map_err(|error| Failure::new(Code::File, error).at(json.display())),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Rows::new()),
        Err(error) => Err(Failure::file(json, &error)),
    }
}

fn filled(page: &str, all: &[Check], rows: &Rows) -> Option<String> {
    let (before, rest) = page.split_once(BEGIN)?;
    let (_, after) = rest.split_once(END)?;
    Some(format!("{before}{BEGIN}\n{}{END}{after}", tables::all(all, rows)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::provenance::Build;

    fn on(commit: &str) -> Provenance {
        Provenance { commit: commit.to_owned(), build: Build::Release }
    }

    /// The page after these results, each with the index of its check and its commit.
    fn page_after(results: &[(usize, Finding, &str)]) -> String {
        let folder = tempfile::tempdir().unwrap();
        let page = folder.path().join("status.md");
        std::fs::write(&page, format!("method\n{BEGIN}{END}limits\n")).unwrap();
        for (check, finding, commit) in results {
            record(&page, &checks::all()[*check], finding, &on(commit)).unwrap();
        }
        std::fs::read_to_string(&page).unwrap()
    }

    #[test]
    fn a_result_replaces_its_own_row_and_nothing_else() {
        let text = page_after(&[
            (0, Finding::new("superseded", true), "1111111"),
            (1, Finding::new("kept", true), "1111111"),
            (0, Finding::new("a|b\nc", false).remark(END), "2222222"),
        ]);
        assert!(text.starts_with("method\n") && text.ends_with(&format!("{END}limits\n")));
        assert!(text.contains("| passed | kept | `1111111`, release, "));
        assert!(text.contains("| **failed** | a\\|b c (&lt;!-- to here --> ) | `2222222`, "));
        assert!(!text.contains("superseded"));
    }

    #[test]
    fn shortened_runs_are_counted_apart_and_debug_builds_are_named() {
        let shortened =
            |ok| Finding { shortened_to: Some("3 rounds".into()), ..Finding::new("3", ok) };
        let text = page_after(&[
            (0, Finding::new("tests", true).of_debug_build(), "1111111"),
            (1, shortened(true), "1111111"),
            (2, shortened(true), "1111111"),
            (3, shortened(false), "1111111"),
        ]);
        let checks = checks::all().len();
        assert!(text.contains(&format!("| {checks} | 1 | 2 | 1 | {} |", checks - 4)));
        assert!(text.contains("| passed, shortened | 3 (shortened to 3 rounds) |"));
        assert!(text.contains("| passed | tests | `1111111`, debug, "));
    }

    #[test]
    fn the_committed_results_can_be_read() {
        let json = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/status.json");
        assert!(read(json.as_ref()).unwrap().contains_key("released"));
    }

    #[test]
    fn a_page_without_its_marks_is_left_as_it_is() {
        let folder = tempfile::tempdir().unwrap();
        let page = folder.path().join("status.md");
        std::fs::write(&page, "prose").unwrap();
        let finding = Finding::new("1", true);
        assert!(record(&page, &checks::all()[0], &finding, &on("1111111")).is_err());
        assert_eq!(std::fs::read_to_string(&page).unwrap(), "prose");
    }
}
