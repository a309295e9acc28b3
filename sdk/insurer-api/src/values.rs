//! Amounts, days, ids and page sizes, between the API and the ledger. A refusal names the field, and never its value.

use carecord_client::error::Outcome;
use carecord_health::calendar::{DAY_MAX, DAY_MIN};
use carecord_health::ids::Id;
use carecord_sdk::fhir::date;

use crate::api::Money;
use crate::errors::{invalid, too_large};

/// Most entries of one page.
pub(crate) const PAGE_MAX: u32 = 100;

pub(crate) fn money(currency: &str, minor_units: u64) -> Option<Money> {
    let minor_units = minor_units.try_into().expect("the contract limits amounts");
    Some(Money { minor_units, currency: currency.to_owned() })
}

/// An absent amount is refused, because a forgotten payment must not become a denial.
pub(crate) fn amount(money: Option<&Money>, currency: &str, field: &str) -> Outcome<u64> {
    let money = money.ok_or_else(|| invalid(format!("{field} is missing")))?;
    if money.currency != currency {
        return Err(invalid(format!("the currency of {field} must be {currency}")));
    }
    money.minor_units.try_into().map_err(|_| invalid(format!("{field} is negative")))
}

pub(crate) fn day(text: &str, field: &str) -> Outcome<i64> {
    let is_exact = |day: &i64| (DAY_MIN..=DAY_MAX).contains(day) && date::date(*day) == text;
    let day = date::day(text).ok().filter(is_exact);
    day.ok_or_else(|| invalid(format!("{field} must be a day such as 2027-01-31")))
}

pub(crate) fn optional_day(text: &str, field: &str) -> Outcome<Option<i64>> {
    (!text.is_empty()).then(|| day(text, field)).transpose()
}

pub(crate) fn day_text(day: Option<i64>) -> String {
    day.map(date::date).unwrap_or_default()
}

pub(crate) fn id(text: &str, field: &str) -> Outcome<Id> {
    Id::new(text).ok_or_else(|| invalid(format!("{field} must have 32 hexadecimal digits")))
}

pub(crate) fn page_size(asked: u32) -> Outcome<u32> {
    match asked {
        0 => Ok(PAGE_MAX),
        1..=PAGE_MAX => Ok(asked),
        _ => Err(too_large(format!("page_size is at most {PAGE_MAX}"))),
    }
}
