//! Turns the lines that an insurer states into who pays what, and refuses those that do not balance.

use carecord_chaincode::{ContractError, codes};

use crate::claims::{
    amounts::take,
    api::{AdjustmentGroup, ClaimAmounts, LineAdjustment, LineReason, StatedDecision, StatedLine},
    details::Details,
    pricing::PricedLine,
    text,
};

/// Most adjustments, and most remark codes, of one line.
pub const ADJUSTMENTS_MAX: usize = 32;
/// X12's reason and remark codes are at most this long.
const CODE_BYTES_MAX: usize = 5;

pub(super) fn priced(
    details: &Details,
    stated: &StatedDecision,
) -> Result<Vec<PricedLine>, ContractError> {
    text::check_sealed(stated.codes.as_deref(), "/decision/codes")?;
    if details.lines.is_empty() || stated.lines.len() != details.lines.len() {
        let reason = format!("the claim has {} lines, and each needs one", details.lines.len());
        return Err(codes::VALUE.because(reason).at("/decision/lines"));
    }
    let refuse = |position: usize, reason: &str| {
        codes::VALUE.because(reason).at(format!("/decision/lines/{position}"))
    };
    let mut lines = Vec::new();
    for (position, (line, given)) in details.lines.iter().zip(&stated.lines).enumerate() {
        check(given, line.charge).map_err(|reason| refuse(position, reason))?;
        lines.push(PricedLine { thousandths: line.thousandths, ..divided(given, line.charge) });
    }

    // What a first insurer has paid must be among the adjustments, or the provider would receive it twice.
    const PAID_TWICE: &str =
        "with the first insurer's payment, the insurer's and the member's shares exceed the charge";
    let mut rest = details.other_payer.as_ref().map_or(0, |first| first.paid);
    let pays = stated.lines.iter().any(|line| line.paid > 0);
    if rest > 0 && pays && stated.lines.iter().all(|line| left_to_first_insurer(line) == 0) {
        let reason = "a first insurer has paid, and no adjustment has reason 23 for its payment";
        return Err(codes::VALUE.because(reason).at("/decision/lines"));
    }
    let itemised = details.annex.iter().flat_map(|annex| &annex.lines);
    for (position, (line, more)) in lines.iter_mut().zip(itemised).enumerate() {
        let Some(first) = more.other_payer else { continue };
        if credit_first_insurer(line, first.paid) < first.paid {
            return Err(refuse(position, PAID_TWICE));
        }
        rest = rest.saturating_sub(first.paid);
    }
    // A total counts first where the insurer says that it does.
    for (line, given) in lines.iter_mut().zip(&stated.lines) {
        rest -= credit_first_insurer(line, rest.min(left_to_first_insurer(given)));
    }
    for line in &mut lines {
        rest -= credit_first_insurer(line, rest);
    }
    if rest > 0 {
        return Err(codes::VALUE.because(PAID_TWICE).at("/decision/lines"));
    }
    // The allowed amount is the price before a first insurer's payment, as under a computed plan.
    for (line, given) in lines.iter_mut().zip(&stated.lines) {
        line.amounts.allowed += line.amounts.other_payer.min(left_to_first_insurer(given));
    }
    Ok(lines)
}

fn left_to_first_insurer(line: &StatedLine) -> u64 {
    line.adjustments.iter().filter(|part| is_of_first_insurer(part)).map(|part| part.amount).sum()
}

/// A refusal names no amount, because refusals are logged.
fn check(line: &StatedLine, charge: u64) -> Result<(), &'static str> {
    if line.adjustments.len().max(line.remarks.len()) > ADJUSTMENTS_MAX {
        return Err("the line has too many adjustments or remark codes");
    }
    let is_code = |code: &String| {
        (1..=CODE_BYTES_MAX).contains(&code.len())
            && code.bytes().all(|byte| byte.is_ascii_digit() || byte.is_ascii_uppercase())
    };
    if !line.adjustments.iter().map(|part| &part.reason).chain(&line.remarks).all(is_code) {
        return Err("a reason or remark code has one to five digits and capital letters");
    }
    let adjusted: u128 = line.adjustments.iter().map(|part| u128::from(part.amount)).sum();
    if adjusted + u128::from(line.paid) != u128::from(charge) {
        return Err("the payment and the adjustments do not add up to the line's charge");
    }
    Ok(())
}

/// The line is checked, so no sum exceeds its charge.
fn divided(line: &StatedLine, charge: u64) -> PricedLine {
    let mut amounts = ClaimAmounts { submitted: charge, insurer: line.paid, ..Default::default() };
    for LineAdjustment { group, reason, amount } in &line.adjustments {
        let part = match (group, reason.as_str()) {
            (AdjustmentGroup::Patient, "1") => &mut amounts.deductible,
            (AdjustmentGroup::Patient, "2") => &mut amounts.coinsurance,
            (AdjustmentGroup::Patient, "3") => &mut amounts.copay,
            (AdjustmentGroup::Patient, _) => &mut amounts.uncovered,
            _ => &mut amounts.write_off,
        };
        *part += amount;
    }
    let cost = amounts.deductible + amounts.coinsurance + amounts.copay;
    amounts.patient = cost + amounts.uncovered;
    amounts.allowed = line.paid + cost;
    assert_eq!(amounts.insurer + amounts.patient + amounts.write_off, charge, "a line balances");

    // The released reasons cannot say more without guessing. `ClaimFacts` has the insurer's own.
    let is_denied = amounts.allowed == 0 && !line.adjustments.iter().all(is_no_denial);
    let mut reasons = vec![if is_denied { LineReason::Denied } else { LineReason::Covered }];
    reasons.extend((amounts.copay > 0).then_some(LineReason::Copay));
    reasons.extend((amounts.deductible > 0).then_some(LineReason::Deductible));
    reasons.extend((amounts.coinsurance > 0).then_some(LineReason::Coinsurance));
    PricedLine { amounts, reasons, ..PricedLine::default() }
}

fn is_of_first_insurer(adjustment: &LineAdjustment) -> bool {
    adjustment.group != AdjustmentGroup::Patient && adjustment.reason == "23"
}

/// A line can pay nothing because a first insurer has paid all that its price allows.
fn is_no_denial(adjustment: &LineAdjustment) -> bool {
    is_of_first_insurer(adjustment) || adjustment.reason == "45"
}

/// Moves up to `most` from the write-off to the first insurer, and returns how much it moved.
fn credit_first_insurer(line: &mut PricedLine, most: u64) -> u64 {
    let moved = take(&mut line.amounts.write_off, most);
    line.amounts.other_payer += moved;
    if moved > 0 && !line.reasons.contains(&LineReason::OtherPayer) {
        line.reasons.push(LineReason::OtherPayer);
    }
    moved
}
