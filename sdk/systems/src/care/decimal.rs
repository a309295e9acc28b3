//! Decimal numbers that are compared and written without floating point.

use std::cmp::Ordering;
use std::fmt;

use serde::{Serialize, Serializer};
use serde_json::Value;

use crate::tables::{EXACT_DIGITS_MAX, ROUNDED_DIGITS, ZEROS_MAX};

/// The value is `0.DIGITS × 10^point`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Decimal {
    is_negative: bool,
    /// Without leading or trailing zeros, so empty for zero.
    digits: String,
    point: i64,
}

impl Decimal {
    /// A JSON number, or a text that holds one.
    pub(super) fn of(value: &Value) -> Option<Self> {
        match value {
            Value::Number(whole) if whole.is_i64() || whole.is_u64() => {
                Self::parse(&whole.to_string())
            }
            Value::Number(number) => Self::parse(&number.to_string())?.rounded_if_inexact(),
            Value::String(text) => Self::parse(text.trim()),
            _ => None,
        }
    }

    pub(super) fn parse(text: &str) -> Option<Self> {
        let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let unsigned = mantissa.strip_prefix('-').unwrap_or(mantissa);
        let (whole, fraction) = unsigned.split_once('.').unwrap_or((unsigned, ""));
        let all = format!("{whole}{fraction}");
        if all.is_empty() || !all.bytes().all(|it| it.is_ascii_digit()) {
            return None;
        }
        let significant = all.trim_start_matches('0');
        if significant.is_empty() {
            return Some(Self { is_negative: false, digits: String::new(), point: 0 });
        }
        let point = i64::try_from(significant.len()).ok()? - i64::try_from(fraction.len()).ok()?;
        Some(Self {
            is_negative: mantissa.starts_with('-'),
            digits: significant.trim_end_matches('0').to_owned(),
            point: point + i64::from(exponent.parse::<i32>().ok()?),
        })
    }

    fn rounded_if_inexact(self) -> Option<Self> {
        if self.digits.len() <= EXACT_DIGITS_MAX {
            return Some(self);
        }
        let rounded = (self.digits[..=ROUNDED_DIGITS].parse::<u64>().ok()? + 5) / 10;
        let exponent = self.point - ROUNDED_DIGITS as i64;
        Some(Self {
            is_negative: self.is_negative,
            ..Self::parse(&format!("{rounded}e{exponent}"))?
        })
    }

    /// The number times a power of ten.
    pub(super) fn shifted(&self, power: i64) -> Self {
        Self { point: if self.digits.is_empty() { 0 } else { self.point + power }, ..self.clone() }
    }

    /// None unless both are positive, and together have few enough digits to be exact.
    pub(super) fn times(&self, other: &Self) -> Option<Self> {
        let length = self.digits.len() + other.digits.len();
        if length > EXACT_DIGITS_MAX || self.is_negative || other.is_negative {
            return None;
        }
        let product = self.digits.parse::<u64>().ok()? * other.digits.parse::<u64>().ok()?;
        Some(Self::parse(&product.to_string())?.shifted(self.point + other.point - length as i64))
    }

    fn magnitude(&self) -> (bool, i64, &str) {
        (!self.digits.is_empty(), self.point, &self.digits)
    }
}

impl Ord for Decimal {
    fn cmp(&self, other: &Self) -> Ordering {
        match (self.is_negative, other.is_negative) {
            (false, false) => self.magnitude().cmp(&other.magnitude()),
            (true, true) => other.magnitude().cmp(&self.magnitude()),
            (own, others) => others.cmp(&own),
        }
    }
}

impl PartialOrd for Decimal {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// With a leading zero and without trailing ones, because `.5` and `5.0` are misread as 5 and 50.
impl fmt::Display for Decimal {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (sign, digits) = (if self.is_negative { "-" } else { "" }, &self.digits);
        let places = usize::try_from(self.point.unsigned_abs()).unwrap_or(usize::MAX);
        if digits.is_empty() {
            write!(out, "0")
        } else if places > ZEROS_MAX {
            write!(out, "{sign}0.{digits}e{}", self.point)
        } else if self.point <= 0 {
            write!(out, "{sign}0.{}{digits}", "0".repeat(places))
        } else if places >= digits.len() {
            write!(out, "{sign}{digits:0<places$}")
        } else {
            write!(out, "{sign}{}.{}", &digits[..places], &digits[places..])
        }
    }
}

impl Serialize for Decimal {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_that_the_parser_may_have_changed_are_not_shown() {
        for (json, shown) in [
            ("9.801243743075577", "9.801243743"),
            ("-0.9999999999999998", "-1"),
            ("1.23456789012345", "1.23456789012345"),
            ("12345678901234567", "12345678901234567"),
        ] {
            assert_eq!(Decimal::of(&json.parse().unwrap()).unwrap().to_string(), shown);
        }
    }

    #[test]
    fn numbers_are_written_plainly_and_ordered_by_value() {
        let ascending = [
            ("-12.5", "-12.5"),
            ("-0.30", "-0.3"),
            ("-0.0", "0"),
            ("1e-7", "0.0000001"),
            (".5", "0.5"),
            ("5.0", "5"),
            ("9.99", "9.99"),
            ("10", "10"),
            ("1.2E3", "1200"),
            ("1e400", "0.1e401"),
        ];
        let numbers = ascending.map(|(text, _)| Decimal::parse(text).unwrap());
        assert_eq!(numbers.each_ref().map(Decimal::to_string), ascending.map(|(_, it)| it));
        assert!(numbers.windows(2).all(|pair| pair[0] < pair[1]));
        assert_eq!(["", "1,5", "<5", "1e", "--1"].map(Decimal::parse), [const { None }; 5]);
    }
}
