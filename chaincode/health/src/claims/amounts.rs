//! Pure arithmetic on priced lines: totals, coordination of benefits, and the released form of a decision.

use crate::{
    claims::{
        api::{ClaimAmounts, LineReason, OtherPayer},
        model::Claim,
        outcome::{LineOutcome, Outcome, Totals},
        pricing::{PricedLine, Used},
    },
    ids::Id,
    vocabulary::Reason,
};

/// Takes up to an amount off one party's share, and returns how much it took.
type Share = fn(&mut ClaimAmounts, u64) -> u64;

const INSURER: Share = |amounts, most| take(&mut amounts.insurer, most);
const WRITE_OFF: Share = |amounts, most| take(&mut amounts.write_off, most);
const PATIENT: Share = |amounts, most| {
    let mut left = most;
    for part in [
        &mut amounts.deductible,
        &mut amounts.copay,
        &mut amounts.coinsurance,
        &mut amounts.uncovered,
    ] {
        left -= take(part, left);
    }
    take(&mut amounts.patient, most)
};

/// Applies the first insurer's result to lines that are priced as if there were none.
///
/// The deductible stays credited in full. The out-of-pocket maximum counts only what the member still owes.
pub(super) fn coordinate(lines: &mut [PricedLine], other: Option<&OtherPayer>) {
    let Some(other) = other else { return };
    shift(lines, other.paid, &[PATIENT, INSURER, WRITE_OFF], |it| &mut it.other_payer);
    if let Some(remaining) = other.remaining {
        let sum = total(lines);
        shift(
            lines,
            (sum.insurer + sum.patient).saturating_sub(remaining),
            &[PATIENT, INSURER],
            |it| &mut it.write_off,
        );
    }
    for PricedLine { amounts, counted, .. } in lines {
        counted.out_of_pocket = amounts.copay + amounts.deductible + amounts.coinsurance;
    }
}

fn shift(
    lines: &mut [PricedLine],
    mut amount: u64,
    from: &[Share],
    to: fn(&mut ClaimAmounts) -> &mut u64,
) {
    for share in from {
        for line in lines.iter_mut() {
            let moved = share(&mut line.amounts, amount);
            *to(&mut line.amounts) += moved;
            amount -= moved;
            if moved > 0 && !line.reasons.contains(&LineReason::OtherPayer) {
                line.reasons.push(LineReason::OtherPayer);
            }
        }
    }
}

/// Takes up to `most` off `from`, and returns how much it took.
pub(super) fn take(from: &mut u64, most: u64) -> u64 {
    let taken = most.min(*from);
    *from -= taken;
    taken
}

/// A claim has at most 100 lines of 10^12 minor units, so no sum overflows.
pub(super) fn total(lines: &[PricedLine]) -> ClaimAmounts {
    let sum = |part: fn(&ClaimAmounts) -> u64| lines.iter().map(|it| part(&it.amounts)).sum();
    ClaimAmounts {
        submitted: sum(|it| it.submitted),
        allowed: sum(|it| it.allowed),
        copay: sum(|it| it.copay),
        deductible: sum(|it| it.deductible),
        coinsurance: sum(|it| it.coinsurance),
        uncovered: sum(|it| it.uncovered),
        patient: sum(|it| it.patient),
        insurer: sum(|it| it.insurer),
        write_off: sum(|it| it.write_off),
        other_payer: sum(|it| it.other_payer),
    }
}

/// A decision in the released form, in which another insurer's payment is a write-off.
pub(super) fn outcome(claim: &Claim, salt: Id, lines: &[PricedLine]) -> Outcome {
    let ClaimAmounts { submitted, insurer, patient, write_off, other_payer, .. } = total(lines);
    let Used { deductible, out_of_pocket } =
        lines.iter().map(|it| it.counted).fold(Used::default(), Used::plus);
    Outcome {
        salt,
        claim: claim.id.clone(),
        round: claim.round,
        lines: lines.iter().map(line_outcome).collect(),
        totals: Totals { submitted, insurer, patient, write_off: write_off + other_payer },
        deductible,
        out_of_pocket,
    }
}

fn line_outcome(line: &PricedLine) -> LineOutcome {
    let nearest = |reason: &LineReason| match reason {
        LineReason::OtherPayer => None,
        LineReason::UnitsExceeded => Some(Reason::Unauthorised),
        other => Reason::parse_word(other.as_str()).or(Some(Reason::NotCovered)),
    };
    let ClaimAmounts {
        submitted,
        allowed,
        copay,
        deductible,
        coinsurance,
        uncovered,
        patient,
        insurer,
        write_off,
        other_payer,
    } = line.amounts;
    LineOutcome {
        submitted,
        allowed,
        copay,
        deductible,
        coinsurance,
        uncovered,
        patient,
        insurer,
        write_off: write_off + other_payer,
        reasons: line.reasons.iter().filter_map(nearest).collect(),
    }
}
