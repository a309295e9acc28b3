//! A plan's fee schedule.

use std::collections::BTreeMap;

use carecord_health::claims::terms::SERVICES_MAX;

use super::RowError;
use super::amounts::{Amounts, without_units};
use super::sheet::{Cell, Column, Layout, Sheet};
use super::table::Row;
use crate::fhir::amount::Currency;
use crate::fhir::code_systems::{CPT, canonical, split};
use crate::words::{is_one_of, mentions};

const CODE: Column = Column {
    name: "code",
    synonyms: "code servicecode procedurecode billingcode systemcode cpt cptcode hcpcs hcpcscode cpthcpcs",
    fallbacks: "service procedure",
};
const ALLOWED: Column = Column {
    name: "allowed",
    synonyms: "allowed allowedamount allowance allowable",
    fallbacks: "fee rate price amount betrag preis",
};
const SYSTEM: Column =
    Column { name: "system", synonyms: "system codesystem codingsystem codetype", fallbacks: "" };
const COPAY: Column =
    Column { name: "copay", synonyms: "copay copayment copayamount zuzahlung", fallbacks: "" };
const DEDUCTIBLE: Column = Column {
    name: "deductible",
    synonyms: "deductible deductibleapplies subjecttodeductible",
    fallbacks: "",
};
const AUTHORISATION: Column = Column {
    name: "authorisation",
    synonyms: "authorisation authorization auth priorauthorisation priorauthorization priorauth \
               preauthorisation preauthorization preauth authorisationrequired authorizationrequired \
               authrequired priorauthrequired",
    fallbacks: "",
};
const EXCLUDED: Column =
    Column { name: "excluded", synonyms: "excluded exclude exclusion notcovered", fallbacks: "" };
const CURRENCY: Column = Column { name: "currency", synonyms: "currency währung", fallbacks: "" };
const LAYOUT: Layout = Layout {
    columns: &[CODE, ALLOWED, SYSTEM, COPAY, DEDUCTIBLE, AUTHORISATION, EXCLUDED, CURRENCY],
    required: 2,
    label: without_units,
    hint: "name the columns system, code, allowed, copay, deductible, authorisation, excluded and description, and remove others",
};
/// Parts of the headers of columns that only describe a service.
const DESCRIPTIVE: &str =
    "desc name display title label note comment remark category beschreibung bezeichnung";
const YES: &str = "yes y true t 1 x ja j wahr required";
const NO: &str = "no n false f 0 nein falsch";
const CPT_DIGITS: usize = 5;

/// A plan's rule for one service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fee {
    /// The code in its standard spelling.
    pub code: String,
    /// The allowed amount of one unit, in minor units.
    pub allowed: u64,
    /// The copay for each line, in minor units.
    pub copay: u64,
    /// Whether the deductible applies.
    pub deductible: bool,
    /// Whether it needs prior authorisation.
    pub authorisation: bool,
    /// Whether the plan excludes it.
    pub excluded: bool,
}

/// Reads each service once. One bad row refuses the file, because a plan cannot be changed later.
pub fn fee_schedule(bytes: &[u8], currency: &Currency) -> Result<Vec<Fee>, RowError> {
    let sheet = Sheet::read(bytes, &LAYOUT)?;
    sheet.check_unread(|header, _| {
        let is_harmless = header.trim_matches('#').is_empty()
            || mentions(header, DESCRIPTIVE)
            || is_one_of(header, "service procedure id no row index");
        (!is_harmless).then_some("is not supported, and may affect payment")
    })?;
    let values = [sheet.values(&ALLOWED), sheet.values(&COPAY)].concat();
    let amounts =
        Amounts::new(&[sheet.heading(&ALLOWED), sheet.heading(&COPAY)], &values, currency)?;
    // In a column that has only ticks, an empty cell may mean no.
    let has = |list| sheet.values(&DEDUCTIBLE).iter().any(|it| is_one_of(it, list));
    let deductible = (has(NO) || !has(YES)).then_some(true);
    let (mut fees, mut seen) = (Vec::new(), BTreeMap::new());
    for row in &sheet.rows {
        check_currency(sheet.cell(row, &CURRENCY), currency)?;
        let fee = fee(&sheet, row, &amounts, deductible)?;
        let (line, at) = *seen.entry(fee.code.clone()).or_insert((row.line, fees.len()));
        match fees.get(at) {
            Some(earlier) if *earlier == fee => {}
            Some(_) => {
                let cause = format!("row {line} has the same code with other terms");
                return Err(RowError::new(row.line, cause, "keep one row for each code"));
            }
            None if at == SERVICES_MAX => {
                let cause = format!("a fee schedule has at most {SERVICES_MAX} services");
                return Err(RowError::new(
                    row.line,
                    cause,
                    "remove services that are never billed",
                ));
            }
            None => fees.push(fee),
        }
    }
    Ok(fees)
}

fn fee(
    sheet: &Sheet,
    row: &Row,
    amounts: &Amounts<'_>,
    deductible: Option<bool>,
) -> Result<Fee, RowError> {
    sheet.check_width(row)?;
    let cell = |column: Column| sheet.cell(row, &column);
    let (code, excluded) = (code(cell(SYSTEM), cell(CODE))?, flag(cell(EXCLUDED), Some(false))?);
    let allowed = match amounts.read(cell(ALLOWED))? {
        None if !excluded => {
            return Err(
                cell(ALLOWED).refuse("is empty", "give an amount, or mark the service as excluded")
            );
        }
        amount => amount.unwrap_or(0),
    };
    Ok(Fee {
        code,
        allowed,
        copay: amounts.read(cell(COPAY))?.unwrap_or(0),
        deductible: flag(cell(DEDUCTIBLE), if excluded { Some(true) } else { deductible })?,
        authorisation: flag(cell(AUTHORISATION), Some(false))?,
        excluded,
    })
}

fn code(system: Cell<'_>, cell: Cell<'_>) -> Result<String, RowError> {
    let written = cell.identifier()?.unwrap_or_default();
    let coded = match system.identifier()? {
        Some(system) if !written.contains('|') => canonical(&format!("{system}|{written}")),
        _ => canonical(written),
    };
    let (url, code) = split(&coded);
    if code.is_empty() || code.contains([' ', '*', '|']) || is_one_of(code, "total sum summe") {
        return Err(cell.refuse(
            "is not a single code",
            "give one code in each row, and remove totals and notes",
        ));
    }
    if !url.is_empty() && !url.contains(':') {
        return Err(system
            .refuse("is not a known code system", "give the system's URL, as claims write it"));
    }
    if url == CPT && code.len() != CPT_DIGITS {
        let hint = "restore leading zeros that the spreadsheet removed. Ranges and modifiers are not supported";
        return Err(cell.refuse("is not a CPT code of five characters", hint));
    }
    Ok(coded)
}

fn flag(cell: Cell<'_>, default: Option<bool>) -> Result<bool, RowError> {
    let value = match cell.text {
        "" => default,
        text if is_one_of(text, YES) => Some(true),
        text => is_one_of(text, NO).then_some(false),
    };
    value.ok_or_else(|| cell.refuse("is neither yes nor no", "write yes or no in each row"))
}

fn check_currency(cell: Cell<'_>, currency: &Currency) -> Result<(), RowError> {
    match cell.text.is_empty() || cell.text.eq_ignore_ascii_case(&currency.code) {
        true => Ok(()),
        false => Err(cell.refuse("is not the plan's currency", "use one plan for each currency")),
    }
}
