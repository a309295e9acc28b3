use super::*;
use crate::ehr::Files;

const ALLERGY: &str = r#"{"resourceType": "AllergyIntolerance", "id": "1"}"#;
const KICKOFF: &str = r#"{"eventId": "kickoff", "eventDetail": {}}"#;
const REQUEST: &str =
    r#"{"eventId": "download_request", "eventDetail": {"fileUrl": "a", "resourceType": "Flag"}}"#;
const COMPLETE: &str = r#"{"eventId": "download_complete", "eventDetail": {"fileUrl": "a"}}"#;

fn directory_with(name: &str, text: &str) -> Files {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join(name);
    std::fs::create_dir_all(file.parent().unwrap()).unwrap();
    std::fs::write(file, text).unwrap();
    let patient_list = directory.path().canonicalize().unwrap().join("patients.csv");
    read(directory.path(), Some(&patient_list), directory.path(), &Settings::default())
        .unwrap()
        .findings
}

fn outcome(severity: &str, code: &str) -> String {
    format!(
        r#"{{"resourceType": "OperationOutcome", "issue": [{{"severity": "{severity}", "code": "{code}"}}]}}"#
    )
}

#[test]
fn a_file_that_may_hold_resources_and_is_not_read_prevents_deletions() {
    for (name, text) in [
        ("night.zip", "PK\u{3}\u{4}"),
        ("night.ndjson.part", ALLERGY),
        ("night.xml", r#"<Bundle xmlns="http://hl7.org/fhir">"#),
        ("night/AllergyIntolerance.ndjson", ALLERGY),
        ("AllergyIntolerance.csv", "id,code"),
        ("AllergyIntolerance.ndjson", ""),
        ("7.ndjson", r#"{"error": "expired"}"#),
        ("7.ndjson", "<html>"),
        ("status.json", &ALLERGY[..40]),
        ("AllergyIntolerance.ndjson", &outcome("error", "forbidden")),
        ("error/1.ndjson", &outcome("error", "exception")),
        ("log.ndjson", &format!("{KICKOFF}\n{REQUEST}")),
        ("manifest.json", r#"{"output": [{"type": "AllergyIntolerance"}]}"#),
        ("log.ndjson", r#"{"eventId": "status_complete", "eventDetail": {"outputFileCount": 2}}"#),
        ("manifest.json", r#"{"output": [], "error": [{"url": "a"}]}"#),
        ("manifest.json", r#"{"output": [], "request": "$export?_since=2026"}"#),
    ] {
        let files = directory_with(name, text);
        assert!(files.gaps.iter().any(|it| it.covers("AllergyIntolerance/1")), "{name}: {text}");
        assert!(files.whole().is_err(), "{name}: {text}");
    }
}

#[test]
fn a_document_that_is_not_read_is_a_gap_and_prevents_no_deletion() {
    for (name, text) in [
        ("feed.hl7", "MSH|^~\\&|LAB\rOBX|1|NM|K||6.9"),
        ("letter.pdf", "%PDF-1.7"),
        ("letter.txt", "Allergic to penicillin"),
        ("results.csv", "potassium,6.9"),
        ("driving-licence-report.txt", "Has epilepsy"),
    ] {
        let [gap] = directory_with(name, text).gaps.try_into().unwrap();
        assert!(gap.touches("AllergyIntolerance") && !gap.covers("AllergyIntolerance/1"), "{name}");
    }
}

#[test]
fn a_damaged_original_prevents_deletions() {
    for (name, text) in [("transfer.xml", "<ClinicalDocument>"), ("feed.hl7", "")] {
        let [gap] = directory_with(name, text).gaps.try_into().unwrap();
        assert!(gap.covers("AllergyIntolerance/1"), "{name}");
    }
}

#[test]
fn a_directory_that_mixes_formats_is_a_gap_of_every_chart() {
    let document = r#"<ClinicalDocument><recordTarget><patientRole><id root="2.999" extension="1"/></patientRole></recordTarget></ClinicalDocument>"#;
    for (name, text) in [
        ("a.json", r#"{"resourceType": "Patient", "id": "1"}"#),
        ("a.hl7", "MSH|^~\\&|LAB\rPID|||1"),
    ] {
        let directory = tempfile::tempdir().unwrap();
        std::fs::write(directory.path().join(name), text).unwrap();
        std::fs::write(directory.path().join("b.xml"), document).unwrap();
        let export = read(directory.path(), None, directory.path(), &Settings::default()).unwrap();
        let [gap] = export.findings.gaps.try_into().unwrap();
        assert_eq!((gap.extent, gap.detail.what.as_str()), (Extent::Unseen(None), "b.xml"));
    }
}

#[test]
fn logs_and_unrelated_files_are_no_gap() {
    for (name, text) in [
        ("log.ndjson", format!("{REQUEST}\n{KICKOFF}\n{REQUEST}\n{COMPLETE}").as_str()),
        ("export-log.json", r#"{"level": "info"}"#),
        ("errors.ndjson", ""),
        ("error/1.ndjson", &outcome("information", "informational")),
        ("job.json", r#"{"output": [{"type": "Flag", "count": 0}]}"#),
        ("patients.csv", "alice,Patient/1"),
        ("Flag.ndjson.sha256", "00"),
        ("_SUCCESS", ""),
        ("README.txt", "The export runs at night."),
        ("LICENSE", "Apache License"),
        ("LICENSE.ips", "CC0"),
        (".old/Flag.ndjson", "{"),
        ("attachments/1", "\0"),
    ] {
        assert_eq!(directory_with(name, text).gaps, [], "{name}");
    }
}

#[test]
fn a_bad_line_in_a_file_of_one_type_affects_only_that_type() {
    let extent = |name| directory_with(name, &format!("{ALLERGY}\n{{")).gaps.remove(0).extent;
    assert_eq!(extent("1.AllergyIntolerance.ndjson"), Extent::of(Some("AllergyIntolerance")));
    assert_eq!(extent("Condition.ndjson"), Extent::Anything);
}

#[test]
fn an_export_of_some_types_deletes_only_within_those_types() {
    let manifest = r#"{"output": [], "request": "$export?_type=Patient%2CFlag"}"#;
    let gaps = directory_with("manifest.json", manifest).gaps;
    let is_kept = |name| gaps.iter().any(|it| it.covers(name));
    assert_eq!(["AllergyIntolerance/1", "Flag/1"].map(is_kept), [true, false]);
}
