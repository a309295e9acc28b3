//! The generated part of the status page, as Markdown.

use std::collections::BTreeSet;

use super::row::{Row, Rows};
use crate::Check;
use crate::provenance::Build;

/// Longer remarks are in the JSON file only.
const REMARK_CHARS_MAX: usize = 320;

const PASSED: &str = "passed";
const SHORTENED: &str = "passed, shortened";
const FAILED: &str = "**failed**";
const NOT_RUN: &str = "not run";

/// A summary, and a table for each group.
pub(super) fn all(checks: &[Check], rows: &Rows) -> String {
    let mut seen = BTreeSet::new();
    let groups = checks.iter().map(|check| check.group).filter(|group| seen.insert(*group));
    let tables: String = groups.map(|group| table(group, checks, rows)).collect();
    format!("{}\n{tables}", summary(checks, rows))
}

fn summary(checks: &[Check], rows: &Rows) -> String {
    let [passed, shortened, failed, not_run] = [PASSED, SHORTENED, FAILED, NOT_RUN]
        .map(|it| checks.iter().filter(|check| result(rows.get(check.name)) == it).count());
    let commits = BTreeSet::from_iter(rows.values().map(|row| &row.commit)).len();
    let machines = BTreeSet::from_iter(rows.values().map(|row| row.machine.as_str()));
    format!(
        "## Summary\n\n\
         | Checks | Passed at full size | Passed in a shortened run | Failed | Not run |\n\
         |---|---|---|---|---|\n\
         | {} | {passed} | {shortened} | {failed} | {not_run} |\n\n\
         Different commits measured: {commits}. Machines: {}.\n",
        checks.len(),
        Vec::from_iter(machines).join(" and "),
    )
}

fn table(group: &str, checks: &[Check], rows: &Rows) -> String {
    let line = |Check { name, goal, .. }: &Check| {
        let row = rows.get(*name);
        let (measured, source) = row.map(|row| (measurement(row), source(row))).unwrap_or_default();
        let (goal, result) = (cell(goal), result(row));
        format!("| `{name}` | {goal} | {result} | {} | {source} |\n", cell(&measured))
    };
    let lines: String = checks.iter().filter(|check| check.group == group).map(line).collect();
    format!(
        "## `GROUP={group}`\n\n\
         | Check | Goal | Result | Measurement | Commit, build, date |\n\
         |---|---|---|---|---|\n{lines}\n"
    )
}

fn result(row: Option<&Row>) -> &'static str {
    match row {
        None => NOT_RUN,
        Some(Row { ok: false, .. }) => FAILED,
        Some(Row { shortened_to: Some(_), .. }) => SHORTENED,
        Some(_) => PASSED,
    }
}

fn measurement(row: &Row) -> String {
    let remark = row.remark.as_ref().filter(|it| it.chars().count() <= REMARK_CHARS_MAX);
    match (remark, &row.shortened_to) {
        (Some(remark), _) => format!("{} ({remark})", row.figure),
        (None, Some(size)) => format!("{} (shortened to {size})", row.figure),
        (None, None) => row.figure.clone(),
    }
}

fn source(row: &Row) -> String {
    let bound = if row.commit_is_inferred { " or earlier" } else { "" };
    let build = match row.build {
        Build::Debug => "debug",
        Build::Demo => "demo",
        Build::Release => "release",
    };
    format!("`{}`{bound}, {build}, {}", row.commit, row.day)
}

fn cell(text: &str) -> String {
    text.replace('\n', " ").replace('|', "\\|").replace('<', "&lt;")
}
