//! The items of a response. Lines that come from one item of the claim are reported as one item.

use carecord_health::claims::api::{ExplainedLine, StatedLine};
use serde_json::{Value, json};

use super::json::{coded, merged, money, unknown};
use super::{Report, adjudication};
use crate::fhir::claim::{BODY_SITE, SUB_SITE, ServiceLine};
use crate::fhir::code_systems::{canonical, distinct};
use crate::fhir::date::date;

/// FHIR's largest `positiveInt`.
const SEQUENCE_MAX: u32 = i32::MAX.unsigned_abs();

pub(super) fn of_response(report: &Report<'_>) -> Vec<Value> {
    let item = |lines: &[ExplainedLine]| json!({"itemSequence": sequence(&lines[0]), "adjudication": adjudication::of_lines(report, lines)});
    report.explanation.lines.chunk_by(is_same_item).map(item).collect()
}

pub(super) fn of_explanation(report: &Report<'_>) -> Vec<Value> {
    let (absent, diagnoses) = (ServiceLine::default(), diagnosis_codes(report.matching_services()));
    let mut remaining = report.matching_services().iter();
    let item = |lines: &[ExplainedLine]| {
        let services = Vec::from_iter(lines.iter().map(|_| remaining.next().unwrap_or(&absent)));
        let parts = (1..).zip(lines.chunks(1).zip(&services)).filter(|_| lines.len() > 1);
        let details = parts.map(|(number, (line, service))| priced(report, number, line, service));
        let own = diagnosis_codes(std::slice::from_ref(services[0]));
        let linked = (1u32..).zip(&diagnoses).filter(|(_, code)| own.contains(code));
        let more = json!({
            "diagnosisSequence": Vec::from_iter(linked.map(|(number, _)| number)),
            "bodySite": coded(&sites(services[0], BODY_SITE)),
            "subSite": Vec::from_iter(sites(services[0], SUB_SITE).chunks(1).map(coded)),
            "detail": Vec::from_iter(details),
        });
        merged(
            merged(priced(report, sequence(&lines[0]), lines, services[0]), serviced(&lines[0])),
            more,
        )
    };
    report.explanation.lines.chunk_by(is_same_item).map(item).collect()
}

/// Puts the insurer's own reasons in the place of each item's, if it has stated them.
pub(super) fn restated(
    report: &Report<'_>,
    mut items: Vec<Value>,
    stated: &[StatedLine],
) -> Vec<Value> {
    if stated.len() != report.explanation.lines.len() {
        return items;
    }
    let mut remaining = stated.iter();
    for (item, lines) in items.iter_mut().zip(report.explanation.lines.chunk_by(is_same_item)) {
        let mut entries = adjudication::amounts(report, lines);
        for line in remaining.by_ref().take(lines.len()) {
            entries.extend(adjudication::stated(report, line));
        }
        item["adjudication"] = entries.into();
    }
    items
}

pub(super) fn diagnoses(report: &Report<'_>) -> Vec<Value> {
    let entry = |(number, code): (u32, String)| json!({"sequence": number, "diagnosisCodeableConcept": coded(&[code]).unwrap_or_else(unknown)});
    (1..).zip(diagnosis_codes(report.matching_services())).map(entry).collect()
}

/// The fields that an item and a detail share.
fn priced(
    report: &Report<'_>,
    sequence: u32,
    lines: &[ExplainedLine],
    service: &ServiceLine,
) -> Value {
    let modifiers = service
        .modifiers
        .iter()
        .filter(|it| !it.starts_with(BODY_SITE) && !it.starts_with(SUB_SITE));
    let charge = lines.iter().map(|it| it.amounts.submitted).fold(0, u64::saturating_add);
    json!({
        "sequence": sequence,
        "productOrService": coded(&service.codes).unwrap_or_else(unknown),
        "modifier": Vec::from_iter(modifiers.map(|it| coded(&[it]))),
        "quantity": {"value": lines.first().map(|it| it.units).filter(|units| *units > 0)},
        "net": money(charge, report.currency),
        "adjudication": adjudication::of_lines(report, lines),
    })
}

fn serviced(line: &ExplainedLine) -> Value {
    match (line.from.map(date), line.until.map(date)) {
        (start, end) if start == end => json!({"servicedDate": start}),
        (start, end) => json!({"servicedPeriod": {"start": start, "end": end}}),
    }
}

fn sites<'a>(service: &'a ServiceLine, prefix: &str) -> Vec<&'a str> {
    service.modifiers.iter().filter_map(|it| it.strip_prefix(prefix)).collect()
}

fn diagnosis_codes(services: &[ServiceLine]) -> Vec<String> {
    distinct(services.iter().flat_map(|it| &it.diagnoses).map(|it| canonical(it)))
}

fn sequence(line: &ExplainedLine) -> u32 {
    line.sequence.clamp(1, SEQUENCE_MAX)
}

fn is_same_item(one: &ExplainedLine, next: &ExplainedLine) -> bool {
    (one.sequence, one.from, one.until) == (next.sequence, next.from, next.until)
}
