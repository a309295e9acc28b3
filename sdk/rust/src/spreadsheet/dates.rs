//! Dates as people and spreadsheets write them.

use std::collections::BTreeSet;
use std::str::FromStr;

use crate::fhir::date;
use crate::words::{is_one_of, words};

/// In English and German.
const MONTHS: [&str; 12] = [
    "jan january januar",
    "feb february februar",
    "mar march mär märz mrz",
    "apr april",
    "may mai",
    "jun june juni",
    "jul july juli",
    "aug august",
    "sep sept september",
    "oct october okt oktober",
    "nov november",
    "dec december dez dezember",
];
const WEEKDAYS: &str =
    "mon monday tue tuesday wed wednesday thu thursday fri friday sat saturday sun sunday";
/// Two-digit years below this are in the 2000s. Others are refused: 99 may mean 1999, 2099 or 9999.
const SHORT_YEAR_END: u32 = 70;

/// Whether `01/02/2027` is in February or in January.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DateOrder {
    /// Day, month, year.
    DayFirst,
    /// Month, day, year.
    MonthFirst,
}

/// A date before its order is known. Days count from 1970.
#[derive(Clone, Copy)]
pub(super) enum Written {
    Certain(i64),
    Numeric { separator: char, day_first: Option<i64>, month_first: Option<i64> },
}

/// The day and month of a date could be swapped.
pub(super) struct Ambiguous;

/// Reads the dates of one file.
pub(super) struct Dates {
    stated: Option<DateOrder>,
    /// The orders that some date with that separator requires.
    seen: BTreeSet<(char, DateOrder)>,
}

impl FromStr for DateOrder {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text.to_ascii_lowercase().as_str() {
            "dmy" => Ok(Self::DayFirst),
            "mdy" => Ok(Self::MonthFirst),
            _ => Err("the date order is `dmy` or `mdy`"),
        }
    }
}

impl Dates {
    pub(super) fn new(values: &[&str], stated: Option<DateOrder>) -> Self {
        let required = |text: &&str| match parse(text)? {
            Written::Numeric { separator, month_first: None, .. } => {
                Some((separator, DateOrder::DayFirst))
            }
            Written::Numeric { separator, day_first: None, .. } => {
                Some((separator, DateOrder::MonthFirst))
            }
            _ => None,
        };
        Self { stated, seen: values.iter().filter_map(required).collect() }
    }

    /// None if the text is not a date.
    pub(super) fn day(&self, text: &str) -> Result<Option<i64>, Ambiguous> {
        match parse(text) {
            None => Ok(None),
            Some(Written::Certain(day)) => Ok(Some(day)),
            Some(Written::Numeric { separator, day_first, month_first }) => {
                match self.order(separator) {
                    Some(DateOrder::DayFirst) => Ok(day_first),
                    Some(DateOrder::MonthFirst) => Ok(month_first),
                    None if day_first.zip(month_first).is_some_and(|(one, other)| one != other) => {
                        Err(Ambiguous)
                    }
                    None => Ok(day_first.or(month_first)),
                }
            }
        }
    }

    fn order(&self, separator: char) -> Option<DateOrder> {
        let seen = |order| self.seen.contains(&(separator, order));
        let inferred = match (seen(DateOrder::DayFirst), seen(DateOrder::MonthFirst)) {
            (true, false) => Some(DateOrder::DayFirst),
            (false, true) => Some(DateOrder::MonthFirst),
            // Locales that write dots and end with the year begin with the day.
            (false, false) if separator == '.' => Some(DateOrder::DayFirst),
            _ => None,
        };
        self.stated.or(inferred)
    }
}

/// A time of day is ignored.
pub(super) fn parse(text: &str) -> Option<Written> {
    let text = text.split_once(':').map_or(text, |(before, _)| {
        before.trim_end_matches(|it: char| it.is_ascii_digit()).trim_end_matches('T')
    });
    let parts = words(text);
    let parts =
        Vec::from_iter(parts.iter().map(String::as_str).filter(|it| !is_one_of(it, WEEKDAYS)));
    let certain = match parts[..] {
        [all] if all.len() == 8 => day(all.get(..4)?, all.get(4..6)?, all.get(6..)?),
        [year, month, of_month] if year.len() == 4 && year.parse::<u32>().is_ok() => {
            day(year, month, of_month)
        }
        [month, of_month, year] | [of_month, month, year] if named(month).is_some() => {
            day(year, month, of_month)
        }
        [one, other, year] => {
            let separator = text.chars().find(|it| "/.-".contains(*it))?;
            let (day_first, month_first) = (day(year, other, one), day(year, one, other));
            // 27-01-15 may also begin with its year.
            let is_date =
                day_first.or(month_first).is_some() && (separator != '-' || year.len() == 4);
            return is_date.then_some(Written::Numeric { separator, day_first, month_first });
        }
        _ => None,
    };
    certain.map(Written::Certain)
}

fn day(year: &str, month: &str, of_month: &str) -> Option<i64> {
    let year = match (year.len(), year.parse::<u32>().ok()?) {
        (2, year) if year < SHORT_YEAR_END => 2000 + year,
        (4, year) => year,
        _ => return None,
    };
    let month = named(month).or_else(|| month.parse().ok())?;
    let digits = ["st", "nd", "rd", "th"].iter().find_map(|it| of_month.strip_suffix(it));
    let of_month: u32 = digits.unwrap_or(of_month).parse().ok()?;
    date::day(&format!("{year:04}-{month:02}-{of_month:02}")).ok()
}

fn named(month: &str) -> Option<usize> {
    MONTHS.iter().position(|names| names.split(' ').any(|it| it == month)).map(|at| at + 1)
}
