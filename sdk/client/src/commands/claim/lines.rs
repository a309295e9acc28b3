//! Explains a decision line by line.

use carecord_health::claims::api::{
    AdjustmentGroup, AppliedBenefit, ClaimAmounts, CostSharing, ExplainedLine, LineAdjustment,
    LineReason, StatedLine,
};
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::claim::ServiceLine;
use carecord_sdk::fhir::reasons;

use super::report::{cell, percent, period, plain};
use crate::output::table;

/// `services` and `benefits` are empty if they are unknown.
pub(super) struct Lines<'a> {
    pub lines: &'a [ExplainedLine],
    pub services: &'a [ServiceLine],
    pub benefits: &'a [AppliedBenefit],
    /// Empty unless the insurer's own system has decided.
    pub stated: &'a [StatedLine],
    pub currency: &'a Currency,
    pub decided: bool,
}

impl Lines<'_> {
    pub(super) fn table(&self) -> String {
        let share = |minor: u64| cell(self.decided.then(|| self.currency.format(minor)));
        let row = |(position, line): (usize, &ExplainedLine)| {
            let ClaimAmounts { submitted, allowed, insurer, patient, write_off, .. } = line.amounts;
            [
                line.sequence.to_string(),
                cell(line.from.zip(line.until).map(|(from, until)| period(from, until))),
                cell(self.services.get(position).map(ServiceLine::as_billed)),
                cell(quantity(line, self.benefits.get(position))),
                self.currency.format(submitted),
                share(allowed),
                share(insurer),
                share(patient),
                share(write_off),
            ]
        };
        table(
            [
                "LINE",
                "DATE",
                "SERVICE",
                "UNITS",
                "BILLED",
                "ALLOWED",
                "INSURER",
                "MEMBER",
                "WRITTEN OFF",
            ],
            self.lines.iter().enumerate().map(row),
        )
    }

    pub(super) fn reasons(&self) -> String {
        let (mut text, unknown) = (Vec::new(), AppliedBenefit::default());
        for (position, line) in self.lines.iter().enumerate().filter(|it| !it.1.reasons.is_empty())
        {
            let AppliedBenefit { category, sharing, reached, .. } =
                self.benefits.get(position).unwrap_or(&unknown);
            let name = category.as_deref().unwrap_or_default();
            text.push(format!("Line {}: {name}", line.sequence));
            if let Some(stated) = self.stated.get(position) {
                let is_denied = line.reasons.contains(&LineReason::Denied);
                text.extend(is_denied.then(|| "  The insurer has denied this line.".to_owned()));
                text.extend(self.stated_reasons(stated));
                continue;
            }
            text.extend(
                sharing.iter().map(|it| format!("  Benefit: {}.", rule(it, self.currency))),
            );
            text.extend(line.reasons.iter().map(|it| self.reason(*it, &line.amounts)));
            text.extend(
                (!reached.is_empty()).then(|| format!("  Reached: {}.", reached.join(", "))),
            );
        }
        Vec::from_iter(text.iter().map(|it| plain(it.trim_end()))).join("\n")
    }

    fn stated_reasons(&self, line: &StatedLine) -> Vec<String> {
        let mut text = Vec::new();
        for LineAdjustment { group, reason, amount } in &line.adjustments {
            let whose = match group {
                AdjustmentGroup::Patient => "The member owes",
                _ => "The member does not owe",
            };
            let amount = self.currency.format(*amount);
            text.push(format!("  {whose} {amount}: reason {}-{reason}.", group.as_str()));
        }
        text.extend(line.remarks.iter().map(|code| format!("  Remark {code}.")));
        text
    }

    fn reason(&self, reason: LineReason, amounts: &ClaimAmounts) -> String {
        let sentence = reasons::text(reason.as_str());
        let amount = match reason {
            LineReason::Copay => amounts.copay,
            LineReason::Deductible => amounts.deductible,
            LineReason::Coinsurance => amounts.coinsurance,
            LineReason::OtherPayer => amounts.other_payer,
            _ => return format!("  {sentence}"),
        };
        format!("  {sentence} ({})", self.currency.format(amount))
    }
}

fn quantity(line: &ExplainedLine, benefit: Option<&AppliedBenefit>) -> Option<String> {
    let Some(thousandths) = benefit.and_then(|it| it.thousandths) else {
        return (line.units > 0).then(|| line.units.to_string());
    };
    let padded = format!("{}.{:03}", thousandths / 1_000, thousandths % 1_000);
    Some(padded.trim_end_matches('0').trim_end_matches('.').to_owned())
}

/// What a member pays, in words.
pub(super) fn rule(sharing: &CostSharing, currency: &Currency) -> String {
    let (amount, unit) = (currency.format(sharing.copay), sharing.copay_per.as_str());
    let bound = |word, minor: Option<u64>| {
        minor.map(|it| format!(" ({word} {})", currency.format(it))).unwrap_or_default()
    };
    let bounds =
        bound("at least", sharing.coinsurance_min) + &bound("at most", sharing.coinsurance_max);
    let mut steps = [
        sharing.deductible.then(|| "any deductible".to_owned()),
        (sharing.copay > 0).then(|| format!("a copay of {amount} for each {unit}")),
        (sharing.coinsurance_bps > 0)
            .then(|| format!("{} coinsurance{bounds}", percent(sharing.coinsurance_bps))),
    ];
    if sharing.copay_first {
        steps.swap(0, 1);
    }
    let steps = Vec::from_iter(steps.into_iter().flatten());
    if steps.is_empty() { "no charge".to_owned() } else { steps.join(", then ") }
}
