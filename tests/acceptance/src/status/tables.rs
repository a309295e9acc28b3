//! The generated part of the status page, as Markdown.

use std::collections::BTreeMap;

use super::Run;
use crate::provenance::Build;
use crate::run::Tier;
use crate::run::report::{Line, duration_text};

pub(super) fn all(runs: &[Run]) -> String {
    let mut text = "| Tier | Result | Count | Time | Run |\n|---|---|---|---|---|\n".to_owned();
    text.extend(runs.iter().map(tier_row));
    for run in runs {
        match run.tier {
            Tier::Quick => {}
            Tier::Full => text += &group_table(run),
            Tier::Measure => {
                text += "\n## Measurements\n\n| Check | Goal | Figure |\n|---|---|---|\n";
                text.extend(run.checks.iter().map(measurement_row));
            }
        }
    }
    text
}

fn tier_row(run: &Run) -> String {
    let Run { tier, total, day, machine, .. } = run;
    let result = if total.failed == 0 { "passed" } else { "**failed**" };
    format!(
        "| {tier} | {result} | {total} | {} | {}, {day}, {machine} |\n",
        duration_text(run.seconds),
        source(run)
    )
}

fn group_table(run: &Run) -> String {
    let mut groups: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for line in &run.checks {
        let mark =
            if line.verdict == "ok" { String::new() } else { format!(" (**{}**)", line.result()) };
        groups.entry(&line.group).or_default().push(format!("`{}`{mark}", line.name));
    }
    let rows = String::from_iter(
        groups.iter().map(|(group, names)| format!("| `{group}` | {} |\n", names.join(", "))),
    );
    format!("\n## Checks of the full tier\n\n| Group | Checks |\n|---|---|\n{rows}")
}

fn measurement_row(line: &Line) -> String {
    let (verdict, addition) = match &line.shortened_to {
        _ if line.verdict == "left out" => ("left out", String::new()),
        _ if line.verdict != "ok" => ("**missed**", format!(". Goal: {}", line.goal)),
        Some(size) => ("shortened", format!(" (shortened to {size})")),
        None => ("met", String::new()),
    };
    let figure = cell(&format!("{}{addition}", line.figure));
    format!("| `{}` | {verdict} | {figure} |\n", line.name)
}

fn source(run: &Run) -> String {
    let build = match run.provenance.build {
        Build::Debug => "debug",
        Build::Demo => "demo",
        Build::Release => "release",
    };
    format!("`{}`, {build}", run.provenance.commit)
}

fn cell(text: &str) -> String {
    text.replace('\n', " ").replace('|', "\\|").replace('<', "&lt;")
}
