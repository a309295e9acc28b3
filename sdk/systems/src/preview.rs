//! `carecord sync-preview`: the charts that HL7 v2 and C-CDA files would give, without a network.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use carecord_client::clock::now_unix_s;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::output::{Output, table};
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_hl7::Settings;
use carecord_sdk::fhir::folder::listed;
use carecord_sdk::fhir::read::Document;
use clap::Args;
use serde_json::{Value, json};

use crate::care::model::Model;
use crate::chart::{Author, Chart, Feeds, Role, Sheet};
use crate::ehr::{Cause, Gap, Gathered, Sender, bytes_of};
use crate::resource::{identifier_token, items, word};
use crate::sync::attached;

/// The lists of a chart that the table shows, each with its label.
const LISTS: [(&str, &str); 7] = [
    ("allergies", "allergy"),
    ("problems", "problem"),
    ("medications", "medication"),
    ("encounters", "visit"),
    ("notes", "note"),
    ("other", "other"),
    ("enteredInError", "in error"),
];
/// Most characters of a cell.
const CELL_MAX: usize = 60;

/// The command.
#[derive(Debug, Args)]
pub struct SyncPreview {
    /// Files with HL7 v2 messages or a C-CDA document, or directories of such files. They are read as one source.
    #[arg(required = true, value_name = "FILE")]
    paths: Vec<PathBuf>,
    #[command(flatten)]
    sender: Sender,
}

impl SyncPreview {
    /// Runs it.
    pub fn run(self, output: Output) -> Outcome<()> {
        let settings = self.sender.settings();
        let mut gathered = Gathered::new(&std::env::temp_dir())?;
        let mut unassigned = Vec::new();
        for path in &self.paths {
            for file in listed(path).map_err(|error| Failure::file(path, &error))? {
                let bytes = bytes_of(&file).map_err(|error| Failure::file(&file, &error))?;
                match gathered.add(&file.display().to_string(), &bytes, &settings)? {
                    Some(gap) if gap.cause == Cause::Unreadable => {
                        let failure = Failure::new(
                            Code::EhrAnswer,
                            format!("this file cannot be read: {}", gap.detail.reason),
                        );
                        return Err(failure.at(file.display()).hint(
                            "give files with HL7 v2 messages, or with one C-CDA document each",
                        ));
                    }
                    gap => unassigned.extend(gap.map(|gap| gap.detail)),
                }
            }
        }
        let mut patients = Vec::new();
        gathered.fold(&settings, |chart| {
            patients.push(previewed(chart, &settings)?);
            Ok(())
        })?;
        let value = json!({"schema": "carecord.sync-preview/v1", "patients": patients, "unassigned": unassigned});
        output.result(&value, || {
            let unassigned =
                unassigned.iter().map(|file| format!("missing: {}: {}", file.what, file.reason));
            let parts = Vec::from_iter(patients.iter().map(described).chain(unassigned));
            if parts.is_empty() {
                "no message names a patient".to_owned()
            } else {
                parts.join("\n\n")
            }
        });
        if settings.zone.is_none() {
            output.note("times without an offset are cut to their date. Give the sender's zone with --time-zone");
        }
        Ok(())
    }
}

fn previewed(chart: carecord_hl7::Chart, settings: &Settings) -> Outcome<Value> {
    let carecord_hl7::Chart { patient, mut resources, gaps } = chart;
    let subject = json!({"reference": format!("Patient/{patient}")});
    let (readings, mut missing) = attached::read(&resources, (&resources[0], &subject), settings);
    for reading in readings {
        resources[reading.host]["content"] = reading.content;
        resources.extend(reading.resources);
    }
    missing.extend(gaps.iter().map(Gap::of_original));
    let patients = resources.iter().filter(|resource| resource["resourceType"] == "Patient");
    let identifiers = Vec::from_iter(
        patients.flat_map(|patient| items(&patient["identifier"])).filter_map(identifier_token),
    );
    Ok(json!({
        "identifiers": identifiers,
        "missing": BTreeSet::from_iter(missing.into_iter().map(|gap| gap.detail)),
        "chart": model(&resources)?,
        "resources": resources,
    }))
}

/// The chart that a reader would get if one record held these resources.
fn model(resources: &[Value]) -> Outcome<Value> {
    let lines = Vec::from_iter(resources.iter().map(ToString::to_string));
    let document = Document::read(lines.join("\n").as_bytes())
        .map_err(|error| Failure::new(Code::EhrAnswer, error))?;
    let [owner, writer] =
        ["0", "1"].map(|digit| Id::new(digit.repeat(32)).expect("it has 32 digits"));
    let now = now_unix_s();
    let record: Record = serde_json::from_value(json!({
        "id": writer, "owner": owner, "home": "Preview", "author": writer, "org": "Preview", "keepers": ["Preview"],
        "version": 1, "size": 1, "suite": 1, "dataKey": writer, "commitment": "0".repeat(64), "tags": [],
        "cid": "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku", "status": "active", "hidden": false, "created": now,
    }))
    .expect("these are the fields of a record");
    let author = Author { id: writer, org: "Preview".to_owned(), role: Role::Practitioner };
    let sheet = Arc::new(Sheet { record, document: Ok(document), stored: now, author });
    Ok(json!(Model::of(&Chart::new(&owner, &[sheet], &Feeds::new(), now))))
}

fn described(patient: &Value) -> String {
    let chart = &patient["chart"];
    let mut rows = Vec::new();
    for series in items(&chart["results"]).iter().chain(items(&chart["vitalSigns"])) {
        let entries = items(&series["latest"]).iter().chain(items(&series["earlier"]));
        rows.extend(entries.map(|entry| row("result", entry)));
    }
    for (list, label) in LISTS {
        rows.extend(items(&chart[list]).iter().map(|entry| row(label, entry)));
    }
    let person = ["name", "birthDate"].map(|field| cell(word(&chart["patient"], field)));
    let mut lines = vec![format!("patient: {}", person.join(" "))];
    lines.extend(
        items(&patient["identifiers"])
            .iter()
            .filter_map(Value::as_str)
            .map(|token| format!("identifier: {}", printable(token))),
    );
    lines.push(table(["KIND", "NAME", "VALUE", "STATUS", "DATE"], rows));
    lines.extend(
        items(&chart["alerts"])
            .iter()
            .map(|alert| format!("alert: {}", printable(word(alert, "text")))),
    );
    lines.extend(
        items(&patient["missing"])
            .iter()
            .map(|gap| format!("missing: {}: {}", word(gap, "what"), word(gap, "reason"))),
    );
    lines.join("\n")
}

fn row(label: &str, entry: &Value) -> [String; 5] {
    let fields =
        ["value", "flag", "dose", "reactions"].into_iter().flat_map(|field| items(&entry[field]));
    let value = Vec::from_iter(fields.filter_map(Value::as_str)).join(", ");
    [label, word(entry, "name"), &value, word(entry, "status"), word(entry, "date")].map(cell)
}

fn cell(text: &str) -> String {
    let text = printable(text);
    match text.char_indices().nth(CELL_MAX) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

/// A message must not control the terminal.
fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}
