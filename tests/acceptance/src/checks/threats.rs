//! Group `network`: every row of bad input in `docs/internals/bad-input.md` is answered as the row says.
//!
//! The table names the tests; this check runs exactly those.

use std::collections::{BTreeMap, BTreeSet};

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use crate::suite::{Row, Suite, sources};

const TABLE: &str = "docs/internals/bad-input.md";
const ROWS_MIN: usize = 50;
/// Folders and their crates, the longest first.
const PACKAGES: [(&str, &str); 18] = [
    ("chaincode/cases/", "carecord-cases"),
    ("chaincode/health/", "carecord-health"),
    ("orderer/blocks/", "carecord-blocks"),
    ("orderer/core/", "carecord-consensus"),
    ("peer/ledger/", "carecord-ledger"),
    ("peer/vault/", "carecord-vault"),
    ("msp/channel/", "carecord-channel"),
    ("proto/comm/", "carecord-comm"),
    ("msp/ca/", "carecord-ca"),
    ("chaincode/", "carecord-chaincode"),
    ("monitoring/", "carecord-monitoring"),
    ("sdk/client/", "carecord-client"),
    ("sdk/rust/", "carecord-sdk"),
    ("network/", "carecord"),
    ("orderer/", "carecord-orderer"),
    ("proto/", "carecord-proto"),
    ("peer/", "carecord-peer"),
    ("msp/", "carecord-msp"),
];

/// Tests by crate and test program.
type Tests = BTreeMap<(&'static str, String), BTreeSet<String>>;

/// The check `bad-input`.
pub(crate) fn row() -> Outcome<Row> {
    let path = sources().join(TABLE);
    let text = carecord::state::read_text(&path)?;
    let rows = text.lines().filter(|line| is_row(line)).count();
    let tests = tests(&text).map_err(|name| {
        Failure::new(Code::Short, format!("{name:?} is no test of ours")).at(path.display())
    })?;
    if rows < ROWS_MIN {
        return Err(Failure::new(Code::Short, format!("the table has only {rows} rows")).at(TABLE));
    }
    let suites = tests.into_iter().map(|((package, target), names)| Suite {
        program: format!("{package}/{target}"),
        min: names.len(),
        names: Vec::from_iter(names),
    });
    Ok(Row {
        group: "network".to_owned(),
        goal: format!(
            "Each of the {rows} rows in the manual's table of bad inputs gets the documented response"
        ),
        tests: suites.collect(),
        sizes: BTreeMap::new(),
    })
}

/// A row begins with its name, a letter and a number.
fn is_row(line: &str) -> bool {
    let name = line.strip_prefix("| ").and_then(|rest| rest.split(' ').next()).unwrap_or_default();
    name.starts_with(|letter: char| letter.is_ascii_uppercase())
        && name.ends_with(|digit: char| digit.is_ascii_digit())
}

/// The tests that the table names as `folder/tests/it/file.rs::name`; or the first that is none.
fn tests(text: &str) -> Result<Tests, String> {
    let mut tests = Tests::new();
    for named in text.split('`').filter(|part| part.contains(".rs::")) {
        let parsed = parse(named).ok_or_else(|| named.to_owned())?;
        tests.entry((parsed.0, parsed.1)).or_default().insert(parsed.2);
    }
    Ok(tests)
}

fn parse(named: &str) -> Option<(&'static str, String, String)> {
    let (path, test) = named.split_once(".rs::")?;
    let (folder, package) = PACKAGES.iter().find(|(folder, _)| path.starts_with(folder))?;
    let rest = path.strip_prefix(folder)?;
    let target = match rest.strip_prefix("tests/") {
        None => "lib".to_owned(),
        Some(file) => file.split('/').next()?.to_owned(),
    };
    Some((package, target, test.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_named_test_leads_to_its_crate_and_program() {
        let of = |named| parse(named).unwrap();
        let (package, target, test) = of("msp/tests/it/hostile.rs::m1_a");
        assert_eq!((package, target.as_str(), test.as_str()), ("carecord-msp", "it", "m1_a"));
        assert_eq!(of("peer/vault/tests/large.rs::a_large_content").1, "large");
        assert_eq!(of("peer/ledger/src/a/b.rs::c"), ("carecord-ledger", "lib".into(), "c".into()));
        assert_eq!(parse("elsewhere/tests/it/a.rs::b"), None);
    }

    #[test]
    fn every_test_of_the_table_has_its_crate() {
        assert_eq!(tests(include_str!("../../../../docs/internals/bad-input.md")).err(), None);
    }

    #[test]
    fn rows_are_told_from_headings() {
        assert!(is_row("| M1 | a | b |"));
        assert!(!is_row("| Row | Input |"));
        assert!(!is_row("|---|---|"));
    }
}
