//! Amounts of money in minor units, out of decimal text.

/// Decimals of most currencies.
const DECIMALS: u8 = 2;
/// Most digits that are looked at; more are no amount of money.
const DIGITS_MAX: usize = 36;

/// Money in which claims are written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Currency {
    /// Its three letters.
    pub code: String,
    /// How many decimals its minor unit has.
    pub decimals: u8,
}

/// A number that is not negative, exactly: `digits` × 10 ^ `exponent`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Decimal {
    digits: u128,
    exponent: i32,
}

/// The hundredths of a JSON number's text, rounded half to even; none if it is negative or no number.
pub fn minor_units(text: &str) -> Option<u64> {
    Decimal::parse(text)?.rounded(DECIMALS)
}

// === impl Currency ===

impl Currency {
    /// A currency of ISO 4217 with the minor unit that it has there.
    pub fn iso(code: &str) -> Option<Self> {
        let code = code.to_ascii_uppercase();
        let decimals = iso_currency::Currency::from_code(&code)?.exponent()?.try_into().ok()?;
        Some(Self { code, decimals })
    }

    /// Any money that is counted in hundredths.
    pub fn in_hundredths(code: &str) -> Self {
        Self { code: code.to_owned(), decimals: DECIMALS }
    }

    /// Minor units as an exact decimal in major units, such as `-12.50`.
    pub fn format(&self, minor: impl Into<i128>) -> String {
        let (minor, decimals) = (minor.into(), usize::from(self.decimals));
        let mut digits = format!("{:0width$}", minor.unsigned_abs(), width = decimals + 1);
        if decimals > 0 {
            digits.insert(digits.len() - decimals, '.');
        }
        if minor < 0 { format!("-{digits}") } else { digits }
    }
}

// === impl Decimal ===

impl Decimal {
    pub(super) const ONE: Self = Self { digits: 1, exponent: 0 };

    /// Of a JSON number's text.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let (mantissa, exponent) = match text.split_once(['e', 'E']) {
            Some((mantissa, exponent)) => (mantissa, exponent.parse::<i32>().ok()?),
            None => (text, 0),
        };
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let fraction = fraction.trim_end_matches('0');
        let digits = [whole, fraction].concat();
        let plain = !whole.is_empty() && digits.bytes().all(|b| b.is_ascii_digit());
        if !plain || digits.len() > DIGITS_MAX || exponent.unsigned_abs() as usize > DIGITS_MAX {
            return None;
        }
        let exponent = exponent - i32::try_from(fraction.len()).ok()?;
        Some(Self { digits: digits.parse().ok()?, exponent })
    }

    pub(super) fn times(self, other: Self) -> Option<Self> {
        let digits = self.digits.checked_mul(other.digits)?;
        Some(Self { digits, exponent: self.exponent + other.exponent })
    }

    /// In units of its last of so many decimals, rounded half to even.
    pub(super) fn rounded(self, decimals: u8) -> Option<u64> {
        let scale = i32::from(decimals) + self.exponent;
        let power = 10u128.checked_pow(scale.unsigned_abs())?;
        let units = match scale >= 0 {
            true => self.digits.checked_mul(power)?,
            false => half_even(self.digits, power),
        };
        u64::try_from(units).ok()
    }

    /// None if it has a fraction.
    pub(super) fn whole(self) -> Option<u64> {
        let one = 10u128.checked_pow(self.exponent.min(0).unsigned_abs())?;
        self.rounded(0).filter(|_| self.digits.is_multiple_of(one))
    }
}

impl From<u64> for Decimal {
    fn from(number: u64) -> Self {
        Self { digits: number.into(), exponent: 0 }
    }
}

fn half_even(value: u128, divisor: u128) -> u128 {
    let (whole, rest) = (value / divisor, value % divisor);
    // The rest is less than the divisor, which is at most 10^38: twice it fits.
    let up = rest * 2 > divisor || (rest * 2 == divisor && whole % 2 == 1);
    whole + u128::from(up)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decimals_become_minor_units_without_floating_point() {
        for (text, expected) in [
            ("140.52", Some(14_052)),
            ("112.41600000000001", Some(11_242)),
            ("28.104000000000003", Some(2_810)),
            ("0.005", Some(0)),
            ("0.015", Some(2)),
            ("0.0050000000000000001", Some(1)),
            ("125", Some(12_500)),
            ("1.4052e2", Some(14_052)),
            ("1E-3", Some(0)),
            ("0", Some(0)),
            ("-1", None),
            ("NaN", None),
            (".5", None),
            ("1e99", None),
            ("99999999999999999999", None),
        ] {
            assert_eq!(minor_units(text), expected, "{text}");
        }
    }
}
