//! A file is read, sorted into charts and made ready for a study.

use bytes::Bytes;
use carecord_sdk::deidentify::record::AGE_MAX;
use carecord_sdk::deidentify::{Deidentified, Secret, deidentify_chart};
use carecord_sdk::fhir::charts::Charts;
use carecord_sdk::fhir::consent::Tags;
use carecord_sdk::fhir::folder::File;
use carecord_sdk::fhir::read::Document;

use crate::world::{NOW, taken, texts};

/// Bundles and single resources, one a line.
const SEEDS: &str = include_str!("../../../seeds/charts.ndjson");
const TODAY: i64 = NOW / (24 * 3_600);

/// A zero byte, which JSON does not have, begins the next file.
pub(super) fn read(input: &Bytes) -> Option<()> {
    let files = input.split(|byte| *byte == 0).enumerate().map(file).collect::<Option<Vec<_>>>()?;
    let sorted = Charts::sort(&files);
    assert!(sorted.left_out.iter().all(|left_out| !left_out.reason.is_empty()));
    for chart in &sorted.charts {
        assert_eq!(chart.patient.kind, "Patient");
        tells_nothing(&taken(deidentify_chart(
            chart,
            &Secret::new([1; 32]),
            &super::id(1),
            TODAY,
        ))?);
    }
    sorted.charts.first().map(drop)
}

fn file((number, bytes): (usize, &[u8])) -> Option<File> {
    let document = taken(Document::read(bytes))?;
    for resource in document.versions() {
        assert!(resource.line <= bytes.split(|byte| *byte == b'\n').count());
        let Some(value) = taken(resource.parse::<serde_json::Value>()) else { continue };
        assert_eq!(value["resourceType"], resource.kind);
        taken(Tags::new([1; 32]).of(&value, "Organization/a"));
    }
    Some(File { name: number.to_string(), document })
}

fn tells_nothing(record: &Deidentified) {
    let is_young = record.age.parse::<i64>().is_ok_and(|age| age <= AGE_MAX);
    assert!(is_young || record.born.is_none());
    assert!(record.zip3.as_ref().is_none_or(|zip| zip.len() == 3));
    for fact in &record.facts {
        assert!(is_young || (fact.from.is_none() && fact.until.is_none()));
        for number in fact.values.iter().filter_map(|value| value.number.as_ref()) {
            assert!(number.get().parse::<f64>().is_ok(), "{number} goes to a study as a number");
        }
    }
}

pub(super) fn seeds() -> Vec<Bytes> {
    let lines: Vec<&str> = SEEDS.lines().collect();
    let together = [format!("\u{feff}{}", lines[1..].join("\r\n")), lines[1..].join("\0")];
    [texts(&lines), together.map(Bytes::from).to_vec()].concat()
}
