//! `carecord project`.

use std::path::PathBuf;

use clap::Subcommand;
use serde_json::json;

use crate::error::Outcome;
use crate::fabric::project::{self, Finding, Level, Report};
use crate::output::Output;

/// Locations of one finding that the text shows. The JSON has all.
const SHOWN_LOCATIONS: usize = 5;

#[derive(Debug, Subcommand)]
pub(super) enum Project {
    /// List what a Fabric project must change to run on Carecord, and why. It only reads the files.
    Check {
        /// The project's directory.
        #[arg(default_value = ".")]
        directory: PathBuf,
    },
}

impl Project {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        let Self::Check { directory } = self;
        let report = project::check(&directory)?;
        let value = json!({
            "schema": "carecord.project-check/v1", "files": report.files,
            "chaincodes": report.chaincodes, "findings": report.findings,
        });
        output.result(&value, || text(&report));
        Ok(())
    }
}

fn text(report: &Report) -> String {
    let mut lines = Vec::from_iter(report.findings.iter().flat_map(paragraph));
    lines.extend(report.chaincodes.iter().map(|it| format!("chaincode: {it}")));
    if report.chaincodes.is_empty() {
        lines.push("chaincode: none found".to_owned());
    }
    let changes = report.findings.iter().filter(|it| it.topic.level == Level::Change).count();
    let notes = report.findings.len() - changes;
    lines.push(format!("files read: {}, changes: {changes}, notes: {notes}", report.files));
    lines.join("\n")
}

fn paragraph(Finding { topic, locations }: &Finding) -> Vec<String> {
    let level = if topic.level == Level::Change { "change" } else { "note" };
    let mut lines = vec![format!("{level} {}: {}", topic.id, topic.cause)];
    lines.extend(locations.iter().take(SHOWN_LOCATIONS).map(|it| format!("    {it}")));
    if locations.len() > SHOWN_LOCATIONS {
        lines.push(format!("    and {} more", locations.len() - SHOWN_LOCATIONS));
    }
    lines.push(format!("  {}\n", topic.hint));
    lines
}
