//! Remittances as CSV that is safe to open in a spreadsheet.

use std::collections::{BTreeMap, BTreeSet};

use carecord_health::claims::api::{RemittanceAdvice, RemittanceLine};

use super::service_lines::{Itemised, StatedClaim};
use crate::fhir::amount::Currency;
use crate::fhir::date::date_of_second;
use crate::fhir::reasons;

const COLUMNS: &str = "remittance,date,reference,payee,type,claim number,claim id,patient,state,currency,billed,allowed,\
                       patient owes,write-off,other payer,benefit,paid before,amount,reasons,carc";
/// The characters with which a formula begins, also in their full-width forms.
const FORMULA_STARTS: &str = "=+-@＝＋－＠";

/// The cells of a row, by column.
pub(super) type Cells = Vec<(&'static str, String)>;

/// One row for each claim and each adjustment. The `amount` column of a remittance adds up to its payment.
pub fn remittance(advices: &[RemittanceAdvice], currency: &Currency) -> String {
    let computed = advices.iter().map(|advice| (advice.clone(), Vec::new(), Vec::new()));
    stated_remittance(&Vec::from_iter(computed), currency)
}

/// The same with the reason codes that an insurer's own system stated.
pub fn stated_remittance(advices: &[Itemised], currency: &Currency) -> String {
    let rows = advices.iter().map(|(advice, _, stated)| {
        let claims = advice.lines.iter().map(|line| {
            claim(line, stated.iter().find(|stated| stated.claim == line.claim), currency)
        });
        (advice, claims.chain(adjustments(advice, currency)).collect())
    });
    write(COLUMNS, rows, currency)
}

pub(super) fn write<'a>(
    columns: &str,
    advices: impl Iterator<Item = (&'a RemittanceAdvice, Vec<Cells>)>,
    currency: &Currency,
) -> String {
    let mut writer =
        csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(Vec::new());
    writer.write_record(columns.split(',')).expect("writing to memory cannot fail");
    for (advice, rows) in advices {
        let payment = &advice.details.remittance;
        let common = [
            ("remittance", payment.id.to_string()),
            ("date", date_of_second(payment.at)),
            ("reference", inert(advice.details.reference.as_deref().unwrap_or_default())),
            ("payee", payment.practitioner.to_string()),
            ("currency", inert(&currency.code)),
        ];
        for row in rows {
            let mut cells = BTreeMap::from_iter(common.iter().cloned().chain(row));
            let record = columns.split(',').map(|it| cells.remove(it).unwrap_or_default());
            writer.write_record(record).expect("every row has all columns");
        }
    }
    let bytes = writer.into_inner().expect("writing to memory cannot fail");
    // Excel reads UTF-8 only after a byte order mark.
    format!("{}{}", if bytes.is_ascii() { "" } else { "\u{feff}" }, String::from_utf8_lossy(&bytes))
}

fn claim(line: &RemittanceLine, stated: Option<&StatedClaim>, currency: &Currency) -> Cells {
    let words = Vec::from_iter(line.reasons.iter().map(|it| it.as_str()));
    let carc = match stated.filter(|stated| !stated.lines.is_empty()) {
        Some(stated) => {
            let adjustments = stated.lines.iter().flat_map(|service| &service.line.adjustments);
            Vec::from_iter(BTreeSet::from_iter(adjustments.map(|part| part.reason.as_str())))
        }
        None => words.iter().filter_map(|word| reasons::carc(word)).collect(),
    };
    vec![
        ("type", if line.amount < 0 { "recovery" } else { "claim" }.to_owned()),
        ("claim number", inert(line.number.as_deref().unwrap_or_default())),
        ("claim id", line.claim.to_string()),
        ("patient", line.patient.to_string()),
        ("state", line.state.as_str().to_owned()),
        ("billed", currency.format(line.totals.submitted)),
        ("allowed", currency.format(line.totals.allowed)),
        ("patient owes", currency.format(line.totals.patient)),
        ("write-off", currency.format(line.totals.write_off)),
        ("other payer", currency.format(line.totals.other_payer)),
        ("benefit", currency.format(line.totals.insurer)),
        ("paid before", currency.format(line.paid_before)),
        ("amount", currency.format(line.amount)),
        ("reasons", words.join(" ")),
        ("carc", carc.join(" ")),
    ]
}

/// The rows that explain the difference between the listed claims and the payment.
pub(super) fn adjustments(advice: &RemittanceAdvice, currency: &Currency) -> Vec<Cells> {
    let RemittanceAdvice { details, lines, missing } = advice;
    let (offset, carried) = (-i128::from(details.offset), i128::from(details.carried_forward));
    let row = |(kind, amount): (&str, i128)| {
        vec![("type", kind.to_owned()), ("amount", currency.format(amount))]
    };
    let stated = [("overpayment offset", offset), ("carried forward", carried)];
    let mut rows = Vec::from_iter(stated.into_iter().filter(|(_, amount)| *amount != 0).map(row));
    if !missing.is_empty() {
        let listed: i128 = lines.iter().map(|it| i128::from(it.amount)).sum();
        let total = i128::try_from(details.remittance.total.0).unwrap_or(i128::MAX);
        let mut rest = row(("not itemised", total.saturating_sub(listed + offset + carried)));
        rest.push(("claim id", Vec::from_iter(missing.iter().map(|it| it.as_str())).join(" ")));
        rows.push(rest);
    }
    rows
}

/// Puts an apostrophe where a formula could begin. That includes after a semicolon, where many locales start a new cell.
pub(super) fn inert(text: &str) -> String {
    let part = |part: &str| {
        let before_words = part.split(char::is_alphanumeric).next().unwrap_or_default();
        let is_formula = before_words.contains(|it| FORMULA_STARTS.contains(it));
        format!("{}{part}", if is_formula { "'" } else { "" })
    };
    text.replace(char::is_control, " ").split_inclusive([';', ',']).map(part).collect()
}
