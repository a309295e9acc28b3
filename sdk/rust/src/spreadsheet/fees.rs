//! A plan's fee schedule.

use std::collections::BTreeMap;

use carecord_health::claims::PRICES_MAX;

use super::RowError;
use super::amounts::{Amounts, without_units};
use super::dates::Dates;
use super::members::{FROM, UNTIL};
use super::sheet::{Cell, Column, Layout, Sheet};
use super::table::Row;
use crate::fhir::amount::Currency;
use crate::fhir::code_ranges::expand;
use crate::fhir::code_systems::canonical_modifier;
use crate::words::{is_one_of, mentions};

const CODE: Column = Column {
    name: "code",
    synonyms: "code servicecode procedurecode billingcode systemcode cpt cptcode hcpcs hcpcscode cpthcpcs cpthcpcscode",
    fallbacks: "revenuecode revcode ndc service procedure",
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
const MODIFIER: Column =
    Column { name: "modifier", synonyms: "modifier modifiers mod", fallbacks: "" };
const COINSURANCE: Column =
    Column { name: "coinsurance", synonyms: "coinsurance membercoinsurance", fallbacks: "" };
const LAYOUT: Layout = Layout {
    columns: &[
        CODE,
        ALLOWED,
        SYSTEM,
        COPAY,
        DEDUCTIBLE,
        AUTHORISATION,
        EXCLUDED,
        CURRENCY,
        MODIFIER,
        COINSURANCE,
        FROM,
        UNTIL,
    ],
    required: 2,
    label: without_units,
    hint: "name the columns system, code, modifier, from, until, allowed, copay, coinsurance, deductible, authorisation, excluded and description, and remove others",
};
/// Parts of the headers of columns that only describe a service.
const DESCRIPTIVE: &str =
    "desc name display title label note comment remark category beschreibung bezeichnung";
const YES: &str = "yes y true t 1 x ja j wahr required";
const NO: &str = "no n false f 0 nein falsch";
/// The code systems that the header of the code column can name.
const HEADER_SYSTEMS: [&str; 4] = ["cpt", "hcpcs", "rev", "ndc"];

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

/// A price of one code. A row with a range gives one for each of its codes.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PriceRow {
    /// The line of the file in which the row begins, from 1.
    pub row: usize,
    /// The code, its price and its terms.
    pub fee: Fee,
    /// The member's share in basis points, if it is not the plan's.
    pub coinsurance_bps: Option<u32>,
    /// The modifiers that a line must have, sorted.
    pub modifiers: Vec<String>,
    /// The first day, in days since 1970.
    pub from: Option<i64>,
    /// The last day, in days since 1970.
    pub until: Option<i64>,
}

impl From<Fee> for PriceRow {
    fn from(fee: Fee) -> Self {
        Self { row: 0, fee, coinsurance_bps: None, modifiers: Vec::new(), from: None, until: None }
    }
}

impl PriceRow {
    /// Whether the price holds on all days and with any modifiers.
    pub fn is_unconditional(&self) -> bool {
        self.modifiers.is_empty() && self.from.or(self.until).is_none()
    }
}

/// Like [`price_list`], but it refuses what a [`Fee`] cannot hold.
pub fn fee_schedule(bytes: &[u8], currency: &Currency) -> Result<Vec<Fee>, RowError> {
    let plain = |it: PriceRow| {
        if it.is_unconditional() && it.coinsurance_bps.is_none() {
            return Ok(it.fee);
        }
        let cause = "a modifier, date or coinsurance is not supported, and may affect payment";
        Err(RowError::new(it.row, cause, "read the file with `price_list`"))
    };
    price_list(bytes, currency)?.into_iter().map(plain).collect()
}

/// Reads each price once. One bad row refuses the file.
pub fn price_list(bytes: &[u8], currency: &Currency) -> Result<Vec<PriceRow>, RowError> {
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
    let dates = Dates::new(&[sheet.values(&FROM), sheet.values(&UNTIL)].concat(), None);
    let (mut ranges, mut singles) = (BTreeMap::new(), BTreeMap::new());
    for row in &sheet.rows {
        check_currency(sheet.cell(row, &CURRENCY), currency)?;
        let mut price =
            with_conditions(&sheet, row, &dates, fee(&sheet, row, &amounts, deductible)?)?;
        let codes = codes(&sheet, row)?;
        let prices = if codes.len() > 1 { &mut ranges } else { &mut singles };
        for code in codes {
            price.fee.code.clone_from(&code);
            let key = (code, price.modifiers.clone(), price.from);
            let first = prices.entry(key).or_insert_with(|| price.clone());
            if *first != (PriceRow { row: first.row, ..price.clone() }) {
                let cause = format!("row {} has the same code with other terms", first.row);
                return Err(RowError::new(row.line, cause, "keep one row for each code"));
            }
        }
        if prices.len() > PRICES_MAX {
            let cause = format!("a fee schedule has at most {PRICES_MAX} prices");
            return Err(RowError::new(row.line, cause, "remove services that are never billed"));
        }
    }
    // A code's own row takes precedence over a range.
    ranges.retain(|key, range| {
        let mut begun = singles.range((key.0.clone(), key.1.clone(), None)..=key.clone());
        !begun.any(|(_, own)| own.until.is_none() || range.from <= own.until)
    });
    ranges.append(&mut singles);
    let mut prices = Vec::from_iter(ranges.into_values());
    prices.sort_by_key(|it| it.row);
    Ok(prices)
}

/// The basis points of `20%` or `12.5 %`. The sign is needed, because 0.2 may mean either 0.2% or 20%.
pub fn basis_points(text: &str) -> Option<u32> {
    let number = text.strip_suffix('%').or_else(|| (text == "0").then_some(text))?.trim();
    let (whole, fraction) = number.split_once(['.', ',']).unwrap_or((number, ""));
    let points = format!("{whole}{fraction:0<2}").parse().ok();
    points.filter(|it| *it <= 10_000 && fraction.len() <= 2 && !whole.is_empty())
}

fn with_conditions(
    sheet: &Sheet,
    row: &Row,
    dates: &Dates,
    fee: Fee,
) -> Result<PriceRow, RowError> {
    let [modifier, share, from, until] =
        [MODIFIER, COINSURANCE, FROM, UNTIL].map(|it| sheet.cell(row, &it));
    let day = |cell: Cell<'_>| match dates.day(cell.text) {
        Ok(day) if day.is_some() || cell.text.is_empty() => Ok(day),
        _ => Err(cell.refuse("is not a date, or an ambiguous one", "write dates as 2027-01-31")),
    };
    let coinsurance_bps = basis_points(share.text);
    if coinsurance_bps.is_none() && !share.text.is_empty() {
        return Err(share.refuse("is not a percentage", "write the member's share as 20%"));
    }
    let listed = Vec::from_iter(modifier.text.split([' ', ',', '+']).filter(|it| !it.is_empty()));
    if listed.iter().any(|it| (it.len() != 2 && !it.contains('|')) || *it == "00") {
        let hint = "write modifiers as 26, TC or system|code. Leave the cell empty for none";
        return Err(modifier.refuse("is not a modifier", hint));
    }
    let mut modifiers = Vec::from_iter(listed.into_iter().map(canonical_modifier));
    modifiers.sort();
    Ok(PriceRow {
        row: row.line,
        fee,
        coinsurance_bps,
        modifiers,
        from: day(from)?,
        until: day(until)?,
    })
}

/// The terms of a row, without its code.
fn fee(
    sheet: &Sheet,
    row: &Row,
    amounts: &Amounts<'_>,
    deductible: Option<bool>,
) -> Result<Fee, RowError> {
    sheet.check_width(row)?;
    let cell = |column: Column| sheet.cell(row, &column);
    let excluded = flag(cell(EXCLUDED), Some(false))?;
    let allowed = match amounts.read(cell(ALLOWED))? {
        None if !excluded => {
            return Err(
                cell(ALLOWED).refuse("is empty", "give an amount, or mark the service as excluded")
            );
        }
        amount => amount.unwrap_or(0),
    };
    Ok(Fee {
        code: String::new(),
        allowed,
        copay: amounts.read(cell(COPAY))?.unwrap_or(0),
        deductible: flag(cell(DEDUCTIBLE), if excluded { Some(true) } else { deductible })?,
        authorisation: flag(cell(AUTHORISATION), Some(false))?,
        excluded,
    })
}

fn codes(sheet: &Sheet, row: &Row) -> Result<Vec<String>, RowError> {
    let (cell, header) = (sheet.cell(row, &CODE), sheet.heading(&CODE).text);
    let written = cell.identifier()?.unwrap_or_default();
    if is_one_of(written, "total sum summe") {
        return Err(cell.refuse("is not a single code", "remove totals and notes"));
    }
    let in_header = HEADER_SYSTEMS.into_iter().find(|it| mentions(header, it));
    let is_number = |text: &str, digits| text.len() == digits && text.parse::<u32>().is_ok();
    let expanded = match sheet.cell(row, &SYSTEM).identifier()?.or(in_header) {
        Some(system) if !written.contains('|') => expand(&format!("{system}|{written}")),
        _ if (1..=4).any(|it| is_number(written, it)) && !written.starts_with('0') => {
            Err("has no system, and may have lost leading zeros")
        }
        _ if written.split_once('-').is_some_and(|it| is_number(it.0, 5) && it.1.len() == 2) => {
            Err("may be a code with a modifier")
        }
        _ => expand(written),
    };
    let hint = "give one code or range with its leading zeros, its system in the column `system`, and any modifier in the column `modifier`";
    expanded.map_err(|why| cell.refuse(why, hint))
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
