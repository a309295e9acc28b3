//! An OBR segment with its OBX and NTE segments, as one message has them.

use serde_json::{Value, json};

use super::observation::Version;
use crate::fhir::{first, joined, term};
use crate::v2::event::Event;
use crate::v2::segment::Segment;
use crate::v2::values;

pub(super) struct Report<'a> {
    pub(super) event: &'a Event<'a>,
    /// Results in an ADT message have none.
    pub(super) obr: Option<&'a Segment>,
    /// The filler's order number, or else the placer's. It may be empty.
    pub(super) number: String,
    /// OBR-7 and OBR-22.
    pub(super) sampled: Option<i64>,
    pub(super) issued: Option<i64>,
    pub(super) specimen: String,
    pub(super) versions: Vec<Version<'a>>,
    comments: Vec<String>,
    /// Whether the ORC segment before it says that the order is cancelled.
    is_order_cancelled: bool,
}

/// By its order control in ORC-1, or its order status in ORC-5.
fn cancels(orc: &Segment) -> bool {
    matches!(orc.get(1).as_str(), "CA" | "CR" | "OC") || orc.get(5) == "CA"
}

/// Whether an ORC segment cancels an order, and no OBR segment says which test that is.
pub(super) fn has_bare_cancellation(event: &Event<'_>) -> bool {
    let mut is_pending = false;
    for segment in event.body {
        match segment.name() {
            "ORC" if is_pending => return true,
            "ORC" => is_pending = cancels(segment),
            "OBR" => is_pending = false,
            _ => {}
        }
    }
    is_pending
}

pub(super) fn all<'a>(event: &'a Event<'a>) -> Vec<Report<'a>> {
    let mut reports = vec![Report::new(event, None, None)];
    let mut orc = None;
    // The segment that an NTE segment comments on.
    let mut commented = "";
    for segment in event.body {
        if segment.name() == "OBR" {
            reports.push(Report::new(event, Some(segment), orc.take()));
        }
        let report = reports.last_mut().expect("there is one from the start");
        match (segment.name(), report.versions.last_mut()) {
            ("ORC", _) => orc = Some(segment),
            ("OBX", _) => report.add(segment),
            ("NTE", Some(version)) if commented == "OBX" => version.comments.push(segment),
            ("NTE", _) => report.comments.push(segment.field(3).lines()),
            ("SPM", _) => report.specimen = values::name(segment.field(4)),
            _ => {}
        }
        if matches!(segment.name(), "OBX" | "OBR" | "ORC" | "SPM") {
            commented = segment.name();
        }
    }
    reports.retain(|report| report.obr.is_some() || !report.versions.is_empty());
    reports.iter_mut().for_each(Report::join_lines);
    reports
}

impl<'a> Report<'a> {
    fn new(event: &'a Event<'a>, obr: Option<&'a Segment>, orc: Option<&Segment>) -> Self {
        let get = |segment: Option<&Segment>, field: usize| {
            segment.map(|segment| segment.get(field)).unwrap_or_default()
        };
        let specimen = obr.map(|obr| obr.field(15).component(1));
        Self {
            event,
            obr,
            number: first([get(obr, 3), get(orc, 3), get(obr, 2), get(orc, 2)]),
            sampled: event.clock.rank(&get(obr, 7)),
            issued: event.clock.rank(&get(obr, 22)),
            specimen: specimen
                .map(|field| first([field.subcomponent(2), field.subcomponent(1)]))
                .unwrap_or_default(),
            versions: Vec::new(),
            comments: Vec::new(),
            is_order_cancelled: orc.is_some_and(cancels),
        }
    }

    pub(super) fn get(&self, field: usize) -> String {
        self.obr.map(|obr| obr.get(field)).unwrap_or_default()
    }

    /// Equal for all reports of one order. Without a number, only the time of the sample identifies it.
    pub(super) fn key(&self) -> String {
        let own_time =
            self.versions.first().map(|version| version.time.clone()).unwrap_or_default();
        let number = first([
            self.number.clone(),
            format!("at {}", first([own_time, self.get(7), self.event.time.clone()])),
        ]);
        let test =
            self.obr.map(|obr| first([obr.get(4), values::name(obr.field(4))])).unwrap_or_default();
        format!("{:?}", (&self.event.sender, number, test, self.parent().map(|(_, result)| result)))
    }

    /// The order number, the test and the sub-id of the result that this report is about.
    pub(super) fn parent(&self) -> Option<(String, (String, String))> {
        let obr = self.obr?;
        let test =
            Some(obr.field(26).component(1).subcomponent(1)).filter(|test| !test.is_empty())?;
        let number = first([obr.field(29).component(2).subcomponent(1), self.number.clone()]);
        Some((number, (test, obr.field(26).get(2))))
    }

    pub(super) fn parent_text(&self) -> String {
        let text = self.obr.map(|obr| obr.field(26).get(3)).unwrap_or_default();
        format!("Belongs to {}.", first([&text, "a result that has not arrived"]))
    }

    pub(super) fn is_issued_after(&self, other: &Self) -> bool {
        self.issued.zip(other.issued).is_some_and(|(own, other)| own > other)
    }

    pub(super) fn is_preliminary(&self) -> bool {
        matches!(self.status(), "registered" | "partial" | "preliminary")
    }

    pub(super) fn is_cancelled(&self) -> bool {
        self.status() == "cancelled"
    }

    /// A DiagnosticReport without its id and its results.
    pub(super) fn resource(&self, is_withdrawn: bool) -> Option<Value> {
        let obr = self.obr?;
        let mut code = values::concept(obr.field(4));
        code["text"] = first([values::name(obr.field(4)), "Report".to_owned()]).into();
        Some(json!({
            "resourceType": "DiagnosticReport",
            "identifier": [{"value": self.number}],
            "status": if is_withdrawn { "entered-in-error" } else { self.status() },
            "category": [term("v2-0074", &obr.get(24))],
            "code": code,
            "effectiveDateTime": self.event.clock.date_time(&obr.get(7)),
            "issued": self.event.clock.instant(&obr.get(22)),
            "conclusion": joined(&self.comments, "\n"),
        }))
    }

    fn status(&self) -> &'static str {
        match self.get(25).as_str() {
            "O" | "I" | "S" => "registered",
            "A" => "partial",
            "P" | "R" => "preliminary",
            "F" => "final",
            "C" | "M" => "corrected",
            "X" => "cancelled",
            "" if self.is_order_cancelled => "cancelled",
            _ => "unknown",
        }
    }

    fn add(&mut self, obx: &'a Segment) {
        let status = first([obx.get(11), self.get(25)]).to_uppercase();
        self.versions.push(Version::new(
            obx,
            self.versions.len(),
            status,
            first([obx.get(14), self.get(7)]),
        ));
    }

    /// A text or a file can take many OBX segments. In a report that is one text, their sub-ids only count the lines.
    fn join_lines(&mut self) {
        let test = self.versions.first().map(|version| version.test.clone());
        let is_one_text = self.versions.iter().all(|version| {
            matches!(version.segments[0].get(2).as_str(), "TX" | "FT")
                && Some(&version.test) == test.as_ref()
        });
        let mut joined = Vec::<Version<'a>>::new();
        for mut version in std::mem::take(&mut self.versions) {
            if is_one_text {
                version.sub_id.clear();
            }
            match joined.last_mut().filter(|last| last.is_continued_by(&version)) {
                Some(last) => {
                    last.segments.append(&mut version.segments);
                    last.comments.append(&mut version.comments);
                }
                None => joined.push(version),
            }
        }
        self.versions = joined;
    }
}
