//! Files as systems save them.

use carecord_hl7::Settings;
use encoding_rs::{ISO_8859_2, WINDOWS_1252};

use crate::documents::{document, drug};
use crate::{chart, charts, lines};

const FEED: &str = "MSH|^~\\&|A|H|||20260301||ADT^A28|1|P|2.5\nPID|||1^^^H^MR||Müller\n\
    MSH|^~\\&|A|H|||20260302||ORU^R01|2|P|2.5\nPID|||1^^^H^MR\nOBR|1||A1\nOBX|1|NM|T^Digoxin||1.2|µg/L|||||F\n";

/// A text in each line ending and each encoding.
fn saved(text: &str) -> Vec<Vec<u8>> {
    let mut files = Vec::new();
    for text in ["\n", "\r", "\r\n"].map(|ending| text.replace('\n', ending)) {
        files.push(WINDOWS_1252.encode(&text).0.into_owned());
        for text in [format!("\u{feff}{text}"), text] {
            files.push(text.encode_utf16().flat_map(u16::to_le_bytes).collect());
            files.push(text.encode_utf16().flat_map(u16::to_be_bytes).collect());
            files.push(text.into_bytes());
        }
    }
    files
}

fn fault(file: impl AsRef<[u8]>) -> String {
    carecord_hl7::read(file.as_ref(), &Settings::default())
        .err()
        .map(|fault| fault.to_string())
        .unwrap_or_default()
}

#[test]
fn messages_give_the_same_chart_however_they_are_saved() {
    let forms = [
        FEED.to_owned(),
        format!("FHS|^~\\&\nBHS|^~\\&\n{FEED}BTS|2\nFTS|1\n\u{1a}"),
        FEED.replace('|', "#").replace('^', "$"),
        FEED.replace("^~\\&", "^~\\&#"),
        FEED.replace("OBR", "ZAB|1\nOBR").replace("OBX", "ZEF|x\n\nOBX"),
        FEED.replace("MSH", "\u{b}MSH").replace("Müller\n", "Müller\n\u{1c}\n"),
        FEED.replace("Müller\n", "Müller"),
    ];
    for file in forms.iter().flat_map(|form| saved(form)) {
        let chart = chart(&[&file]);
        let result = lines(
            &chart,
            "Observation",
            &["/code/text", "/valueQuantity/value", "/valueQuantity/unit"],
        );
        assert_eq!(result, ["Digoxin 1.2 µg/L"], "{}", file.escape_ascii());
        assert_eq!(
            lines(&chart, "DiagnosticReport", &["/identifier/0/value"]),
            ["A1"],
            "{}",
            file.escape_ascii()
        );
        assert_eq!(lines(&chart, "Patient", &["/name/0/family"]), ["Müller"]);
    }
}

#[test]
fn a_document_gives_the_same_entries_however_it_is_saved() {
    let text = document("20260301", "\n", "10160-0", &drug("Digoxin 125 µg", "active", ""));
    let declared = format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<!-- a -->\n{text}\n");
    let prefixed = text.replace('<', "<v3:").replace("<v3:/", "</v3:");
    for file in [text, declared, prefixed].iter().flat_map(|form| saved(form)) {
        assert_eq!(
            lines(&chart(&[file]), "MedicationStatement", &["/medicationCodeableConcept/text"]),
            ["Digoxin 125 µg"]
        );
    }
}

#[test]
fn a_character_set_comes_from_the_message_or_from_the_settings() {
    let text = "MSH|^~\\&|A|H|||2026||ADT^A28|1|P|2.5||||||SET\rPID|||1||Łoś";
    for (declared, encoding) in [("8859/2", None), ("ASCII", Some(ISO_8859_2))] {
        let file = ISO_8859_2.encode(&text.replace("SET", declared)).0.into_owned();
        let chart = charts(&[file], &Settings { zone: None, encoding }).remove(0);
        assert_eq!(lines(&chart, "Patient", &["/name/0/family"]), ["Łoś"]);
    }
}

#[test]
fn a_file_that_cannot_be_read_says_why() {
    let whole = document("20260301", "", "10160-0", "");
    let deep = format!("<ClinicalDocument>{}", "<a>".repeat(200));
    for (file, cause) in [
        (format!("<!DOCTYPE ClinicalDocument [<!ENTITY a SYSTEM 'b'>]>{whole}"), "has a DTD"),
        (whole.replace("<title>", "<title>&nbsp;"), "an entity that XML does not define"),
        (whole.replace("</ClinicalDocument>", ""), "truncated"),
        (whole.repeat(2), "a file of its own"),
        (whole.replace("<recordTarget>", "<recordTarget/><recordTarget>"), "exactly one patient"),
        (deep, "100 levels"),
        (format!("BHS|^~\\&\n{FEED}BTS|3"), "announces 3"),
        ("Dear colleague".to_owned(), "neither"),
    ] {
        assert!(fault(&file).contains(cause), "{cause}: {}", fault(&file));
    }
}
