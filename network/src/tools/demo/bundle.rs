//! Patients' charts out of FHIR files, cut into records: one for each encounter and one for the rest.
//!
//! The bytes of each resource are kept as they stand in the file: FHIR decimals lose information when they are read as
//! numbers and written again.

use std::collections::BTreeMap;
use std::path::Path;

use carecord_sdk::fhir::charts::{Chart, Charted, Charts};
use carecord_sdk::fhir::folder::{File, Folder, LeftOut};
use carecord_sdk::fhir::read::Document;

use crate::codes::Code;
use crate::error::{Failure, Outcome};

const RECORD_HEAD: &str = r#"{"resourceType":"Bundle","type":"collection","entry":["#;
const RECORD_TAIL: &str = "]}";

/// A patient's records as plaintext.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Patient {
    /// Where they come from, for messages; never sent anywhere.
    pub source: String,
    /// One FHIR bundle for each encounter, and one for the rest.
    pub records: Vec<Vec<u8>>,
}

/// The patients of all FHIR files in the folder `dir`.
pub fn load(dir: &Path) -> Outcome<Vec<Patient>> {
    Ok(load_all(dir)?.0)
}

/// The patients of all FHIR files in the folder `dir`, and what lies there and is in nobody's records.
pub fn load_all(dir: &Path) -> Outcome<(Vec<Patient>, Vec<LeftOut>)> {
    let Folder { files, mut left_out } =
        Folder::read(dir).map_err(|error| Failure::file(dir, &error))?;
    let charts = Charts::sort(&files);
    left_out.extend(charts.left_out);
    if charts.charts.is_empty() {
        let why = left_out.first().map(|first| format!("; {first}")).unwrap_or_default();
        return Err(Failure::new(
            Code::Argument,
            format!("there is no patient in the directory{why}"),
        )
        .at(dir.display())
        .hint("give FHIR R4 as JSON: bundles, single resources or NDJSON"));
    }
    Ok((charts.charts.iter().map(patient).collect(), left_out))
}

/// The records in one bundle's text; none if it has no patient, a failure if it has several.
pub fn split(source: &str, text: &str) -> Result<Option<Patient>, String> {
    let document = Document::read(text.as_bytes()).map_err(|error| error.to_string())?;
    let files = [File { name: source.to_owned(), document }];
    match Charts::sort(&files).charts.as_slice() {
        [] => Ok(None),
        [chart] => Ok(Some(patient(chart))),
        several => Err(format!("{} patients in one bundle", several.len())),
    }
}

fn patient(chart: &Chart<'_>) -> Patient {
    let mut encounters: BTreeMap<_, Vec<&Charted<'_>>> = BTreeMap::new();
    let mut rest = Vec::new();
    for charted in &chart.resources {
        match charted.encounter {
            Some(at) => encounters.entry((at.full_url, at.id)).or_default().push(charted),
            None => rest.push(charted),
        }
    }
    let records = encounters.values().chain([&rest]).map(|of_record| record(of_record));
    Patient { source: chart.file.to_owned(), records: records.collect() }
}

fn record(resources: &[&Charted<'_>]) -> Vec<u8> {
    let entry = |charted: &&Charted<'_>| {
        let text = charted.resource.text;
        match charted.resource.full_url {
            Some(url) => format!(r#"{{"fullUrl":{},"resource":{text}}}"#, serde_json::json!(url)),
            None => format!(r#"{{"resource":{text}}}"#),
        }
    };
    let entries: Vec<String> = resources.iter().map(entry).collect();
    format!("{RECORD_HEAD}{}{RECORD_TAIL}", entries.join(",")).into_bytes()
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = r#"{"resourceType":"Bundle","entry":[
        {"fullUrl":"urn:uuid:p","resource":{"resourceType":"Patient","id":"p"}},
        {"fullUrl":"urn:uuid:e1","resource":{"resourceType":"Encounter","id":"e1"}},
        {"resource":{"resourceType":"Observation","encounter":{"reference":"urn:uuid:e1"},"value":1.10}},
        {"resource":{"resourceType":"Claim","item":[{"encounter":[{"reference":"urn:uuid:e1"}]}]}},
        {"resource":{"resourceType":"Condition","context":{"reference":"urn:uuid:e2"}}},
        {"fullUrl":"urn:uuid:e2","resource":{"resourceType":"Encounter","id":"e2"}}
    ]}"#;

    #[test]
    fn a_bundle_is_cut_by_encounter_and_keeps_its_bytes() {
        let patient = split("x", TEXT).unwrap().unwrap();
        let texts: Vec<String> =
            patient.records.into_iter().map(|record| String::from_utf8(record).unwrap()).collect();
        assert_eq!(texts.len(), 3);
        assert!(texts[0].contains("Encounter") && texts[0].contains("Claim"));
        assert!(texts[0].contains("\"value\":1.10"), "decimals keep their digits");
        assert!(texts[1].contains("Condition"));
        assert!(texts[2].contains("Patient"));
        for text in texts {
            serde_json::from_str::<serde_json::Value>(&text).unwrap();
        }
    }

    #[test]
    fn a_bundle_without_a_patient_gives_no_records() {
        let text =
            r#"{"resourceType":"Bundle","entry":[{"resource":{"resourceType":"Organization"}}]}"#;
        assert_eq!(split("x", text), Ok(None));
        assert!(split("x", "no json").is_err());
    }

    #[test]
    fn two_patients_have_records_of_their_own_and_what_is_in_none_is_told() {
        let dir = tempfile::tempdir().unwrap();
        let write = |name: &str, text: &str| std::fs::write(dir.path().join(name), text).unwrap();
        let person =
            |id: &str| format!(r#"{{"resource":{{"resourceType":"Patient","id":"{id}"}}}}"#);
        let of = |id: &str| {
            format!(
                r#"{{"resource":{{"resourceType":"Condition","subject":{{"reference":"Patient/{id}"}}}}}}"#
            )
        };
        let ward = [person("1"), person("2"), of("2"), of("3")].join(",");
        write("WARD.JSON", &format!("\u{feff}{{\"resourceType\":\"Bundle\",\"entry\":[{ward}]}}"));
        write("able.xml", "<Patient/>");
        write("broken.json", "{");
        assert!(split("x", &format!(r#"{{"entry":[{ward}]}}"#)).is_err());

        let (patients, left_out) = load_all(dir.path()).unwrap();
        let lengths: Vec<bool> = patients
            .iter()
            .map(|p| String::from_utf8_lossy(&p.records[0]).contains("Condition"))
            .collect();
        assert_eq!(lengths, [false, true]);
        let said: Vec<String> = left_out.iter().map(ToString::to_string).collect();
        assert_eq!(
            said,
            [
                "able.xml: its name does not end in .json, .ndjson or .jsonl",
                "broken.json: line 1: EOF while parsing an object",
                "WARD.JSON, line 1: 1 Condition, about a patient who is not in these files",
            ]
        );
    }

    #[test]
    fn the_synthetic_patients_are_all_found() {
        let Some(dir) = carecord_proto::testdata::path("synthea-r4") else {
            carecord_proto::testdata::skipped("records of the synthetic patients");
            return;
        };
        let patients = load(&dir).unwrap();
        assert_eq!(patients.len(), 31);
        let records: usize = patients.iter().map(|patient| patient.records.len()).sum();
        assert!(records > 31 * 10, "{records} records");
    }
}
