//! The service lines of remittances as CSV, with X12's adjustment groups and reason codes.

use carecord_health::claims::api::{
    ExplainedLine, LineReason, RemittanceAdvice, RemittanceLine, RemittedServices, StatedLine,
};
use carecord_health::ids::Id;

use super::remittance::{Cells, adjustments, inert, write};
use crate::fhir::amount::Currency;
use crate::fhir::date::date;
use crate::fhir::reasons;

const COLUMNS: &str = "remittance,date,reference,payee,type,claim number,claim id,member number,line,from,until,\
                       units,currency,billed,allowed,amount,group,carc,adjustment";
/// The further columns for an external plan.
const STATED_COLUMNS: &str = ",service,remarks";

/// What the insurer's own system stated for one claim of a remittance.
#[derive(Clone, Debug)]
pub struct StatedClaim {
    /// The claim.
    pub claim: Id,
    /// The lines of the payee's previous remittance.
    pub reversed: Vec<StatedService>,
    /// The lines that are paid now. Empty if the claim is denied or cancelled as a whole.
    pub lines: Vec<StatedService>,
}

/// One line of a [`StatedClaim`].
#[derive(Clone, Debug)]
pub struct StatedService {
    /// The code as it was billed. Absent if the insurer could not open the claim's record.
    pub code: Option<String>,
    /// Its payment, adjustments and remarks.
    pub line: StatedLine,
}

/// A remittance with its lines, and with the stated decisions if its plan is external.
pub type Itemised = (RemittanceAdvice, Vec<RemittedServices>, Vec<StatedClaim>);

/// One row for each line and each of its adjustments. The `amount` column of a remittance adds up to its payment.
pub fn service_lines(
    advices: &[(RemittanceAdvice, Vec<RemittedServices>)],
    currency: &Currency,
) -> String {
    let computed = advices.iter().cloned().map(|(advice, services)| (advice, services, Vec::new()));
    stated_service_lines(&Vec::from_iter(computed), currency)
}

/// The same with the adjustments, remark codes and service codes that an insurer's own system stated.
pub fn stated_service_lines(advices: &[Itemised], currency: &Currency) -> String {
    let rows = advices.iter().map(|(advice, services, stated)| {
        let claims = advice.lines.iter().flat_map(|line| {
            let services = services.iter().find(|services| services.claim == line.claim);
            claim(line, services, stated.iter().find(|stated| stated.claim == line.claim), currency)
        });
        (advice, claims.chain(adjustments(advice, currency)).collect())
    });
    let is_external = advices.iter().any(|(.., stated)| !stated.is_empty());
    write(&[COLUMNS, if is_external { STATED_COLUMNS } else { "" }].concat(), rows, currency)
}

fn claim(
    claim: &RemittanceLine,
    services: Option<&RemittedServices>,
    stated: Option<&StatedClaim>,
    money: &Currency,
) -> Vec<Cells> {
    let (mut rows, mut rest) = (Vec::new(), i128::from(claim.amount));
    for (sign, lines) in services.iter().flat_map(|it| [(-1, &it.reversed), (1, &it.lines)]) {
        let stated = stated.map(|stated| if sign < 0 { &stated.reversed } else { &stated.lines });
        for (position, line) in lines.iter().enumerate() {
            rest -= sign * i128::from(line.amounts.insurer);
            rows.extend(service(line, stated.and_then(|all| all.get(position)), sign, money));
        }
    }
    if rest != 0 || rows.is_empty() {
        rows.push(vec![("type", "not itemised".to_owned()), ("amount", money.format(rest))]);
    }
    let member = services.and_then(|it| it.member_number.as_deref());
    let names = vec![
        ("claim number", inert(claim.number.as_deref().unwrap_or_default())),
        ("claim id", claim.claim.to_string()),
        ("member number", inert(member.unwrap_or_default())),
    ];
    rows.into_iter().map(|row| [row, names.clone()].concat()).collect()
}

fn service(
    line: &ExplainedLine,
    stated: Option<&StatedService>,
    sign: i128,
    currency: &Currency,
) -> Vec<Cells> {
    let signed = |minor: u64| currency.format(sign * i128::from(minor));
    let mut own = vec![
        ("type", if sign < 0 { "reversal" } else { "service" }.to_owned()),
        ("line", line.sequence.to_string()),
        ("from", line.from.map(date).unwrap_or_default()),
        ("until", line.until.map(date).unwrap_or_default()),
        ("units", line.units.to_string()),
        ("billed", signed(line.amounts.submitted)),
        ("allowed", signed(line.amounts.allowed)),
        ("amount", signed(line.amounts.insurer)),
    ];
    let adjusted: Vec<(&str, &str, u64)> = match stated {
        Some(StatedService { code, line }) => {
            own.push(("service", inert(code.as_deref().unwrap_or_default())));
            own.push(("remarks", line.remarks.join(" ")));
            let all = line.adjustments.iter();
            all.map(|part| (part.group.as_str(), part.reason.as_str(), part.amount)).collect()
        }
        None => {
            // A void has no code of its own.
            let carc = |reason: LineReason| reasons::carc(reason.as_str()).unwrap_or("A1");
            let all = line_adjustments(line).into_iter().filter(|(.., amount)| *amount > 0);
            all.map(|(group, reason, amount)| (group, carc(reason), amount)).collect()
        }
    };
    let adjusted = adjusted.into_iter().map(|(group, carc, amount)| {
        vec![
            ("type", "adjustment".to_owned()),
            ("line", line.sequence.to_string()),
            ("group", group.to_owned()),
            ("carc", carc.to_owned()),
            ("adjustment", signed(amount)),
        ]
    });
    std::iter::once(own).chain(adjusted).collect()
}

/// Group, reason and amount. They add up to the charge minus the benefit.
fn line_adjustments(line: &ExplainedLine) -> [(&'static str, LineReason, u64); 6] {
    use LineReason::*;
    let refusal = line.reasons.first().copied().filter(|it| *it != Covered);
    let cause = |candidates: [LineReason; 2]| {
        let found = candidates.into_iter().find(|it| line.reasons.contains(it));
        refusal.or(found).unwrap_or(OtherPayer)
    };
    let (amounts, written_off) = (&line.amounts, cause([UnitsExceeded, AboveAllowed]));
    let group = if matches!(written_off, Duplicate | OtherPayer | Voided) { "OA" } else { "CO" };
    [
        (group, written_off, amounts.write_off),
        ("OA", OtherPayer, amounts.other_payer),
        ("PR", Deductible, amounts.deductible),
        ("PR", Coinsurance, amounts.coinsurance),
        ("PR", Copay, amounts.copay),
        ("PR", cause([NotCovered, AboveAllowed]), amounts.uncovered),
    ]
}
