//! HL7 v2 messages and C-CDA documents, from their bytes to their charts.

use std::collections::BTreeSet;

use carecord_hl7::v2::{Verdict, acknowledgement};
use carecord_hl7::{Chart, Settings, ccda};
use serde_json::Value;

pub(super) const MESSAGES: &str = include_str!("../../../seeds/feed.hl7");
pub(super) const DOCUMENT: &str = include_str!("../../../seeds/summary.xml");

pub(super) fn messages(file: &[u8]) -> Option<()> {
    for verdict in [Verdict::Stored, Verdict::Refused("a|reason")] {
        let answer = acknowledgement(file, verdict, "20260101").unwrap_or_default();
        assert!(answer.is_empty() || answer.matches('\r').count() == 2, "an ACK has two segments");
    }
    charts(file)?.iter().for_each(is_closed);
    Some(())
}

pub(super) fn document(file: &[u8]) -> Option<()> {
    let settings = Settings::default();
    let record = ccda::Document::read(file, &settings).ok()?.record(&settings);
    let bundle: Value = serde_json::from_str(&record).expect("a record is JSON");
    assert_eq!(bundle["meta"]["source"], ccda::SOURCE);
    charts(file)?.iter().for_each(is_closed);
    Some(())
}

fn charts(file: &[u8]) -> Option<Vec<Chart>> {
    let settings = Settings::default();
    let originals = carecord_hl7::read(file, &settings).ok()?;
    Some(carecord_hl7::fold(&originals, &ccda::Replacements::default(), &settings))
}

/// No two resources have one id, and each reference leads to one of them or to a linked Patient.
fn is_closed(chart: &Chart) {
    let name = |resource: &Value| {
        format!("{}/{}", resource["resourceType"], resource["id"]).replace('"', "")
    };
    let names = BTreeSet::from_iter(chart.resources.iter().map(name));
    assert_eq!(names.len(), chart.resources.len(), "an id is repeated");
    let mut open = Vec::from_iter(
        chart.resources.iter().filter(|resource| resource["resourceType"] != "Patient"),
    );
    while let Some(value) = open.pop() {
        assert!(
            value["reference"].as_str().is_none_or(|target| names.contains(target)),
            "{value} leads nowhere"
        );
        open.extend(value.as_array().into_iter().flatten());
        open.extend(value.as_object().into_iter().flat_map(|fields| fields.values()));
    }
}
