//! Reads a Fabric project's files, and reports what will not work on Carecord as it is.
//!
//! Nothing is built or run. A report names files and lines but never quotes them, because they can hold secrets.

mod chaincode;
mod files;
mod patterns;
mod topics;

use std::collections::BTreeSet;
use std::path::Path;

use serde::Serialize;

use crate::error::Outcome;
pub(crate) use topics::Level;
use topics::Topic;

#[derive(Debug, Default)]
pub(crate) struct Report {
    /// How many files were read.
    pub(crate) files: usize,
    /// The directories that hold chaincode.
    pub(crate) chaincodes: BTreeSet<String>,
    /// Changes come before notes.
    pub(crate) findings: Vec<Finding>,
}

#[derive(Debug, Serialize)]
pub(crate) struct Finding {
    #[serde(flatten)]
    pub(crate) topic: Topic,
    /// Paths below the project's directory, each with its first matching line or with a reason.
    pub(crate) locations: Vec<String>,
}

pub(crate) fn check(root: &Path) -> Outcome<Report> {
    let mut report = Report::default();
    files::visit(root, |path, read| match read {
        Ok(file) => {
            report.files += 1;
            for (topic, line) in patterns::matches(&file) {
                let is_sample = patterns::is_sample(topic, path, &file);
                let topic = if is_sample { topics::SAMPLES } else { topic };
                report.add(topic, format!("{}:{line}", shown(path)));
            }
            chaincode::check(root, path, &file, &mut report);
        }
        Err(error) => report.add(topics::UNREAD, format!("{}: {error}", shown(path))),
    })?;
    report.findings.sort_by_key(|it| (it.topic.level, it.topic.id));
    Ok(report)
}

impl Report {
    fn add(&mut self, topic: Topic, location: String) {
        match self.findings.iter_mut().find(|it| it.topic.id == topic.id) {
            Some(finding) => finding.locations.push(location),
            None => self.findings.push(Finding { topic, locations: vec![location] }),
        }
    }
}

/// A relative path as text that is safe for a terminal.
fn shown(path: &Path) -> String {
    let text = path.to_string_lossy().replace(char::is_control, "?");
    if text.is_empty() { ".".to_owned() } else { text }
}
