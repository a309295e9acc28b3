//! The generated part of the status page, as Markdown.

use std::collections::BTreeMap;

use super::Run;
use crate::provenance::Build;
use crate::run::Tier;
use crate::run::report::{Line, duration_text};

/// The page describes the commit of the newest run. No result of another commit is shown as passed.
pub(super) fn all(runs: &[Run]) -> String {
    let commit = runs.last().map_or("", |run| &run.provenance.commit);
    let of = |tier| runs.iter().filter(move |run| run.tier == tier);
    let tiers = [Tier::Quick, Tier::Full].map(|tier| match of(tier).next() {
        Some(run) => tier_row(run, commit),
        None => format!("| {tier} | not run | | | |\n"),
    });
    let groups = String::from_iter(of(Tier::Full).map(group_table));
    let measured = of(Tier::Measure).flat_map(|run| run.checks.iter().map(move |it| (run, it)));
    let measured =
        BTreeMap::from_iter(measured.map(|(run, it)| (&it.name, measurement_row(run, it, commit))));
    format!(
        "## Commit `{commit}`\n\n\
         | Tier | Result | Count | Time | Run |\n|---|---|---|---|---|\n{}\n\
         {groups}\
         ## Measurements\n\n\
         | Check | Goal | Last figure | Run |\n|---|---|---|---|\n{}",
        tiers.concat(),
        String::from_iter(measured.into_values()),
    )
}

fn tier_row(run: &Run, commit: &str) -> String {
    let Run { tier, total, day, machine, .. } = run;
    let result = result(run, commit, if total.failed == 0 { Ok("passed") } else { Err("failed") });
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
    format!("## Checks of the full tier\n\n| Group | Checks |\n|---|---|\n{rows}\n")
}

fn measurement_row(run: &Run, line: &Line, commit: &str) -> String {
    let (verdict, addition) = match &line.shortened_to {
        _ if line.verdict != "ok" => (Err("missed"), format!(". Goal: {}", line.goal)),
        Some(size) => (Ok("shortened"), format!(" (shortened to {size})")),
        None => (Ok("met"), String::new()),
    };
    let figure = cell(&format!("{}{addition}", line.figure));
    format!("| `{}` | {} | {figure} | {} |\n", line.name, result(run, commit, verdict), source(run))
}

/// A good result of another commit is only stale. A bad one stays visible.
fn result(run: &Run, commit: &str, verdict: Result<&str, &str>) -> String {
    match (verdict, run.provenance.commit == commit) {
        (Ok(word), true) => word.to_owned(),
        (Ok(_), false) => "stale".to_owned(),
        (Err(word), true) => format!("**{word}**"),
        (Err(word), false) => format!("**{word}**, stale"),
    }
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
