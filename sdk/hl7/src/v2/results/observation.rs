//! One version of one result.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::report::Report;
use crate::Gap;
use crate::fhir::{self, add_note, first, joined, term};
use crate::v2::segment::{Field, Segment};
use crate::v2::values;

pub(super) struct Version<'a> {
    /// One OBX segment, or several for a long text or a file.
    pub(super) segments: Vec<&'a Segment>,
    pub(super) comments: Vec<&'a Segment>,
    /// Its place in its report.
    pub(super) position: usize,
    pub(super) test: String,
    pub(super) sub_id: String,
    /// OBX-11, or else OBR-25.
    pub(super) status: String,
    /// OBX-14, or else OBR-7.
    pub(super) time: String,
}

impl<'a> Version<'a> {
    pub(super) fn new(obx: &'a Segment, position: usize, status: String, time: String) -> Self {
        let test = first([obx.get(3), values::name(obx.field(3))]);
        Self {
            segments: vec![obx],
            comments: Vec::new(),
            position,
            test,
            sub_id: obx.field(4).text(),
            status,
            time,
        }
    }

    /// A version never replaces one of a higher stage, unless it is known to be later.
    pub(super) fn stage(&self) -> u8 {
        match self.status.as_str() {
            "I" | "O" => 0,
            "P" | "R" | "S" => 1,
            "C" | "A" | "B" => 3,
            "D" | "W" => 4,
            _ => 2,
        }
    }

    /// Whether it says that it takes the place of an earlier version.
    pub(super) fn revises(&self) -> bool {
        self.stage() > 2 || self.status == "U"
    }

    pub(super) fn is_withdrawn(&self) -> bool {
        self.stage() == 4
    }

    pub(super) fn is_file(&self) -> bool {
        self.segments[0].get(2) == "ED"
    }

    pub(super) fn is_susceptibility(&self) -> bool {
        let obx = self.segments[0];
        let said = [obx.get(8), values::name(obx.field(5))].map(|text| text.to_lowercase());
        let known = ["s", "r", "i", "sdd", "susceptible", "sensitive", "resistant", "intermediate"];
        said.iter().any(|text| known.contains(&text.as_str()))
    }

    /// Whether its value can be the name of an organism.
    pub(super) fn is_finding(&self) -> bool {
        let obx = self.segments[0];
        !matches!(obx.get(2).as_str(), "NM" | "SN")
            && !obx.field(5).is_empty()
            && values::unit(obx).is_empty()
    }

    pub(super) fn is_continued_by(&self, next: &Self) -> bool {
        let [own, other] = [self, next].map(|version| version.segments[0]);
        let is_long = self.is_file() || (values::is_text(own) && values::unit(own).is_empty());
        is_long
            && [2, 6, 8].iter().all(|field| own.field(*field).raw == other.field(*field).raw)
            && (&self.test, &self.sub_id, &self.time) == (&next.test, &next.sub_id, &next.time)
            && self.is_withdrawn() == next.is_withdrawn()
    }

    /// The value with its unit, as it was sent. Empty if there is none.
    pub(super) fn said(&self) -> String {
        let part = |field: Field<'_>| joined(field.components().map(Field::text), " ");
        let value = match values::is_text(self.segments[0]) {
            true => joined(self.segments.iter().map(|obx| obx.field(5).lines()), "\n"),
            false => joined(
                self.segments.iter().flat_map(|obx| obx.field(5).repetitions()).map(part),
                "; ",
            ),
        };
        if value.is_empty() { value } else { joined([value, values::unit(self.segments[0])], " ") }
    }

    pub(super) fn file(&self, gaps: &mut BTreeSet<Gap>) -> Option<Value> {
        if self.is_withdrawn() {
            return None;
        }
        let file = values::file(&self.segments);
        if file.is_none() {
            gaps.insert(Gap::new("DiagnosticReport", "a file in an OBX segment cannot be decoded"));
        }
        if !self.comments.is_empty() {
            gaps.insert(Gap::new("DiagnosticReport", "a comment on a file is kept as text"));
        }
        file
    }

    /// An Observation without its id and its status.
    pub(super) fn resource(&self, report: &Report<'_>, gaps: &mut BTreeSet<Gap>) -> Value {
        let obx = self.segments[0];
        let clock = report.event.clock;
        let flag = |flag: Field<'_>| {
            let system = flag.get(3);
            fhir::flag(&flag.get(1), &flag.get(2), system.is_empty() || system.contains("0078"))
        };
        let mut code = values::concept(obx.field(3));
        code["text"] = first([values::name(obx.field(3)), "Unnamed result".to_owned()]).into();
        let mut observation = json!({
            "resourceType": "Observation",
            "category": [term("observation-category", category(report, &self.test))],
            "code": code,
            "effectiveDateTime": clock.date_time(&self.time),
            "issued": clock.instant(&first([report.get(22), report.event.time.clone()])),
            "interpretation": Value::from_iter(obx.field(8).repetitions().map(flag)),
            "referenceRange": [{"text": obx.field(7).lines()}],
            "specimen": {"display": report.specimen},
        });
        if self.segments.len() > 1 {
            let lines = Vec::from_iter(self.segments.iter().map(|obx| obx.field(5).lines()));
            observation["valueString"] = lines.join("\n").trim().into();
        } else if let Some((field, value)) = values::value(obx, clock) {
            observation[field] = value;
        }
        add_note(&mut observation, &self.comment());
        if !self.time.is_empty() && observation["effectiveDateTime"].is_null() {
            gaps.insert(Gap::new("Observation", "the time of a result is no HL7 timestamp"));
        }
        if obx.get(2) == "RP" {
            gaps.insert(Gap::new("Observation", "an OBX segment only points to its content"));
        }
        observation
    }

    pub(super) fn comment(&self) -> String {
        joined(self.comments.iter().map(|nte| nte.field(3).lines()), "\n")
    }

    pub(super) fn fhir_status(&self) -> &'static str {
        match self.status.as_str() {
            "I" => "registered",
            "P" | "R" | "S" => "preliminary",
            "F" | "U" | "V" => "final",
            "C" => "corrected",
            "A" | "B" => "amended",
            "X" | "N" => "cancelled",
            "D" | "W" => "entered-in-error",
            _ => "unknown",
        }
    }
}

fn category(report: &Report<'_>, test: &str) -> &'static str {
    const VITAL_SIGNS: [&str; 10] = [
        "8302-2", "29463-7", "39156-5", "8310-5", "8867-4", "9279-1", "8480-6", "8462-4", "2708-6",
        "59408-5",
    ];
    match report.get(24).as_str() {
        _ if VITAL_SIGNS.contains(&test) => "vital-signs",
        "RAD" | "CT" | "NMR" | "RX" | "US" | "CUS" => "imaging",
        "LAB" | "CH" | "HM" | "MB" | "SR" | "TX" | "IMM" | "BG" | "BLB" => "laboratory",
        _ => "",
    }
}
