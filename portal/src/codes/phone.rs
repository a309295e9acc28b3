//! Phone numbers as people type them, converted to E.164.

use std::ops::RangeInclusive;

use phonenumber::country::Id as Country;
use phonenumber::metadata::DATABASE;
use phonenumber::{Mode, PhoneNumber, Type};

/// Digits of a number with its country code.
const DIGITS: RangeInclusive<usize> = 7..=15;
/// Digits as typed, with any dialling prefix.
const TYPED_DIGITS_MAX: usize = 20;

/// Reads an ISO 3166-1 alpha-2 code, in either case.
pub(super) fn country(code: &str) -> Option<Country> {
    code.to_ascii_uppercase().parse().ok()
}

/// Ignores spaces, the usual separators, and a (0) after the country code. A local number needs `country`.
pub(super) fn in_e164(typed: &str, country: Option<Country>) -> Option<String> {
    let mut plain = typed.replace("(0)", "");
    plain.retain(|it| !is_separator(it));
    let abroad = plain.strip_prefix('+').or_else(|| plain.strip_prefix("00"));
    let digits = abroad.unwrap_or(&plain);
    if digits.len() > TYPED_DIGITS_MAX || !digits.bytes().all(|it| it.is_ascii_digit()) {
        return None;
    }
    if abroad.is_some() { international(digits) } else { local(digits, country?) }
}

/// Whether an E.164 number has another calling code than `country`.
pub(super) fn is_abroad(number: &str, country: Country) -> bool {
    let plan = DATABASE.by_id(country.as_ref());
    plan.is_some_and(|plan| !number.starts_with(&format!("+{}", plan.country_code())))
}

/// Address books add typographic dashes and invisible direction marks to a copied number.
fn is_separator(it: char) -> bool {
    it.is_whitespace()
        || "-./()".contains(it)
        || matches!(it, '\u{200e}'..='\u{2015}' | '\u{202a}'..='\u{202e}')
}

/// Any number of a possible length is accepted, because new ranges are assigned all the time.
fn international(digits: &str) -> Option<String> {
    let digits = without_trunk_prefix(digits).unwrap_or_else(|| digits.to_owned());
    (DIGITS.contains(&digits.len()) && !digits.starts_with('0')).then(|| format!("+{digits}"))
}

/// People often keep the national 0 after the country code. Where it is no trunk prefix, as in Italy, it is part of the number.
fn without_trunk_prefix(digits: &str) -> Option<String> {
    (1..=3).find_map(|length| {
        let (code, national) = digits.split_at_checked(length)?;
        let plans = DATABASE.by_code(&code.parse::<u16>().ok()?)?;
        let trunk = plans.first()?.national_prefix().filter(|it| it.starts_with('0'))?;
        Some(format!("{code}{}", national.strip_prefix(trunk)?))
    })
}

/// Prefers a valid mobile number, then any valid number, then one that is as long as the country's mobile numbers.
fn local(digits: &str, country: Country) -> Option<String> {
    let plan = DATABASE.by_id(country.as_ref())?;
    let prefix = format!("+{}", plan.country_code());
    // Leading digits that equal the country code may or may not be that code.
    let readings = [format!("{prefix}{digits}"), digits.to_owned(), format!("+{digits}")];
    let parsed = readings.iter().filter_map(|it| phonenumber::parse(Some(country), it).ok());
    let parsed = Vec::from_iter(parsed.filter(|it| it.code().value() == plan.country_code()));
    let example = plan.descriptors().mobile().and_then(|it| it.example());
    let is_plausible = |it: &&PhoneNumber| {
        let is_usual = |national: &str| {
            example.is_some_and(|it| it.len() == national.len()) && !national.starts_with('0')
        };
        e164(it).strip_prefix(&prefix).is_some_and(is_usual)
    };
    let mobile =
        parsed.iter().find(|it| it.is_valid() && it.number_type(&DATABASE) == Type::Mobile);
    let valid = mobile.or_else(|| parsed.iter().find(|it| it.is_valid()));
    valid.or_else(|| parsed.iter().find(is_plausible)).map(e164)
}

fn e164(number: &PhoneNumber) -> String {
    number.format().mode(Mode::E164).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_the_same_however_people_write_it_and_needs_its_country() {
        for typed in ["+44 20 7946 0018", "0044 20-7946-0018", "+44 (0)20 7946\u{a0}0018"] {
            assert_eq!(in_e164(typed, None).as_deref(), Some("+442079460018"));
        }
        for typed in ["020 7946 0018", "+44 20 x", "+1", ""] {
            assert_eq!(in_e164(typed, None), None);
        }
    }
}
