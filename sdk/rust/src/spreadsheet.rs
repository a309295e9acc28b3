//! CSV files as spreadsheets save and open them: member lists, fee schedules and remittances.
//!
//! A value that can be read in two ways is refused. Errors name the row and the column, and never quote a value.
//! `docs/reference/claim-spreadsheets.md` describes the formats.

mod amounts;
mod dates;
mod fees;
mod members;
mod remittance;
mod service_lines;
mod sheet;
pub mod table;

use std::fmt;

pub use dates::DateOrder;
pub use fees::{Fee, PriceRow, basis_points, fee_schedule, price_list};
pub use members::{MemberRow, RosterRow, members, roster};
pub use remittance::{remittance, stated_remittance};
pub use service_lines::{
    Itemised, StatedClaim, StatedService, service_lines, stated_service_lines,
};

/// Why a row or a whole file is refused.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub struct RowError {
    /// The line of the file in which the row begins, from 1. It is 0 if no single row is at fault.
    pub row: usize,
    /// What is wrong.
    pub cause: String,
    /// How to fix it.
    pub hint: &'static str,
}

impl RowError {
    fn new(row: usize, cause: impl Into<String>, hint: &'static str) -> Self {
        Self { row, cause: cause.into(), hint }
    }
}

impl fmt::Display for RowError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.row {
            0 => f.write_str(&self.cause),
            row => write!(f, "row {row}: {}", self.cause),
        }
    }
}

#[cfg(test)]
mod tests;
