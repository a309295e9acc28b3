//! What an item or a detail costs: net = quantity × unitPrice × factor, and the price of a group is that of its details.
//!
//! A claim may say it in several ways. Where these disagree, none is preferred: it is refused.

use carecord_health::claims::outcome::UNITS_MAX;
use carecord_health::claims::terms::AMOUNT_MAX;

use super::field::{Element, Field, Refusal, plain};
use crate::fhir::amount::{Currency, Decimal};

/// In minor units; none if nothing says it. `details` is the same of each of its details.
pub(super) fn charge(
    item: &Element<'_>,
    details: &[Option<u64>],
    currency: &Currency,
) -> Result<Option<u64>, Refusal> {
    let factor = item.field("factor").map(decimal).transpose()?.unwrap_or(Decimal::ONE);
    let times = quantity(item)?.times(factor).ok_or_else(|| too_large(item))?;
    // Who wrote it may have rounded the price of each unit and of each detail.
    let slack = times.rounded(0).unwrap_or(0).min(UNITS_MAX.into()) / 2 + 1 + details.len() as u64;
    let by_unit = money(item, "unitPrice", currency)?;
    let by_unit =
        by_unit.map(|it| bounded(item, it.times(times), currency.decimals)).transpose()?;
    let net = amount(item, "net", currency)?;
    if net.zip(by_unit).is_some_and(|(net, by_unit)| net.abs_diff(by_unit) > slack) {
        return Err(item.refuse("has a net that is not quantity × unitPrice × factor"));
    }
    let sum: Option<u64> = details.iter().copied().sum();
    let at_least: u64 = details.iter().flatten().sum();
    if sum.is_none() && at_least > 0 && net.or(by_unit).is_none() {
        return Err(item.refuse("needs a net: only some of its details have a price"));
    }
    let Some(sum) = sum.filter(|_| !details.is_empty()) else { return Ok(net.or(by_unit)) };
    // FHIR has the details for one unit, and HL7's own examples have them for all.
    let by_details = [sum, bounded(item, Decimal::from(sum).times(times), 0)?];
    match net.or(by_unit) {
        Some(own) if by_details.iter().any(|it| it.abs_diff(own) <= slack) => Ok(Some(own)),
        Some(_) => Err(item.refuse("has a price that is not the sum of its details")),
        None if units(item)? == Some(1) => Ok(Some(by_details[1])),
        None => {
            Err(item.refuse("needs a net: its details may be for one unit or all its quantity"))
        }
    }
}

/// How often it was given; none if that is no number that a plan's allowance can be taken by.
pub(super) fn units(item: &Element<'_>) -> Result<Option<u32>, Refusal> {
    let units = quantity(item)?.whole().and_then(|units| u32::try_from(units).ok());
    Ok(units.filter(|units| (1..=UNITS_MAX).contains(units)))
}

/// The quantity in thousandths of a unit, unless [`units`] has it.
pub(super) fn thousandths(item: &Element<'_>) -> Result<Option<u64>, Refusal> {
    let is_whole = units(item)?.is_some();
    Ok(quantity(item)?.rounded(3).filter(|it| *it > 0 && !is_whole))
}

/// The Money in a field, in minor units.
pub(super) fn amount(
    element: &Element<'_>,
    name: &str,
    currency: &Currency,
) -> Result<Option<u64>, Refusal> {
    let value = money(element, name, currency)?;
    value.map(|value| bounded(element, Some(value), currency.decimals)).transpose()
}

fn money(element: &Element<'_>, name: &str, own: &Currency) -> Result<Option<Decimal>, Refusal> {
    let Some(money) = element.element(name)? else { return Ok(None) };
    // Before R4 the currency stood in `code`.
    match money.text("currency")?.or(money.text("code")?) {
        Some(other) if !other.eq_ignore_ascii_case(&own.code) => {
            let (other, own) = (plain(&other), &own.code);
            Err(money.refuse(format_args!("is in {other}; the plan's currency is {own}")))
        }
        _ => money.field("value").map(decimal).transpose(),
    }
}

fn quantity(item: &Element<'_>) -> Result<Decimal, Refusal> {
    let value = item.element("quantity")?.and_then(|quantity| quantity.field("value"));
    value.map_or(Ok(Decimal::ONE), decimal)
}

fn decimal(field: Field<'_>) -> Result<Decimal, Refusal> {
    Decimal::parse(field.json()).ok_or_else(|| match field.json().chars().next() {
        Some('-') => field.refuse("is negative: a discount is a factor of what it is given on"),
        Some('"') => field.refuse("is text: write a plain number such as 1200.00, without quotation marks, currency sign or commas"),
        _ => field.refuse("is no number that an amount can have"),
    })
}

fn bounded(at: &Element<'_>, value: Option<Decimal>, decimals: u8) -> Result<u64, Refusal> {
    let amount = value.and_then(|value| value.rounded(decimals));
    amount.filter(|amount| *amount <= AMOUNT_MAX).ok_or_else(|| too_large(at))
}

fn too_large(at: &Element<'_>) -> Refusal {
    at.refuse(format_args!("has an amount over {AMOUNT_MAX} minor units, or too many digits"))
}
