//! Amounts and reasons in the adjudication categories of FHIR and of CARIN Blue Button.

use std::collections::BTreeSet;

use carecord_health::claims::api::{ExplainedLine, LineAdjustment, LineReason, StatedLine};
use serde_json::{Value, json};

use super::Report;
use super::json::{concept, money};
use crate::fhir::reasons;

const FHIR: &str = "http://terminology.hl7.org/CodeSystem/adjudication";
const CARIN: &str = "http://hl7.org/fhir/us/carin-bb/CodeSystem/C4BBAdjudication";
const CARIN_KINDS: &str =
    "http://hl7.org/fhir/us/carin-bb/CodeSystem/C4BBAdjudicationDiscriminator";
const CARC: &str = "https://x12.org/codes/claim-adjustment-reason-codes";
const GROUPS: &str = "https://x12.org/codes/claim-adjustment-group-codes";
const RARC: &str = "https://x12.org/codes/remittance-advice-remark-codes";
const REASONS: &str = "urn:carecord:claim-reason";

/// System, code and amount.
type Category = (&'static str, &'static str, fn(&ExplainedLine) -> u64);

const CATEGORIES: [Category; 10] = [
    (FHIR, "submitted", |it| it.amounts.submitted),
    (FHIR, "eligible", |it| it.amounts.allowed),
    (FHIR, "copay", |it| it.amounts.copay),
    (FHIR, "deductible", |it| it.deductible_credit),
    (CARIN, "coinsurance", |it| it.amounts.coinsurance),
    (CARIN, "noncovered", |it| it.amounts.uncovered),
    (CARIN, "memberliability", |it| it.amounts.patient),
    (CARIN, "discount", |it| it.amounts.write_off),
    (CARIN, "priorpayerpaid", |it| it.amounts.other_payer),
    (FHIR, "benefit", |it| it.amounts.insurer),
];

/// The sum in each category. An undecided claim has only its charge, because a benefit of zero would read as a denial.
pub(super) fn amounts(report: &Report<'_>, lines: &[ExplainedLine]) -> Vec<Value> {
    let entry = |(system, code, amount): &Category| {
        let sum = lines.iter().map(amount).fold(0, u64::saturating_add);
        json!({"category": concept(system, code), "amount": money(sum, report.currency)})
    };
    let known = CATEGORIES.iter().filter(|it| report.explanation.decided || it.1 == "submitted");
    known.map(entry).collect()
}

/// The amounts and the reasons of the lines of one item.
pub(super) fn of_lines(report: &Report<'_>, lines: &[ExplainedLine]) -> Vec<Value> {
    let mut entries = amounts(report, lines);
    let all = BTreeSet::from_iter(lines.iter().flat_map(|it| it.reasons.iter().copied()));
    entries.extend(all.into_iter().filter(|it| *it != LineReason::Covered).map(reason));
    entries
}

/// One entry for each adjustment and each remark code.
pub(super) fn stated(report: &Report<'_>, line: &StatedLine) -> Vec<Value> {
    let mut entries = Vec::new();
    for LineAdjustment { group, reason, amount } in &line.adjustments {
        entries.push(json!({
            "category": concept(GROUPS, group.as_str()),
            "reason": concept(CARC, reason),
            "amount": money(*amount, report.currency),
        }));
    }
    for remark in &line.remarks {
        let category = concept(CARIN_KINDS, "adjustmentreason");
        entries.push(json!({"category": category, "reason": concept(RARC, remark)}));
    }
    entries
}

fn reason(reason: LineReason) -> Value {
    let word = reason.as_str();
    let standard = reasons::carc(word).map(|code| json!({"system": CARC, "code": code}));
    json!({
        "category": concept(CARIN_KINDS, "adjustmentreason"),
        "reason": {"coding": [standard, {"system": REASONS, "code": word}], "text": reasons::text(word)},
    })
}
