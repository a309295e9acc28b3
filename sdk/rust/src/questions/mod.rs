//! Counting people over many hospitals, so that nobody sees a hospital's part and no answer tells of a person (decision 38).
//!
//! ```text
//! chart ─▶ Facts ─▶ Query::tally ─▶ Seat::part (noise or locks, masks) ─▶ ledger ─▶ Seat::totals
//! ```
//!
//! Nothing here reads a clock or a random source: masks and noise are derived from keys and from the tally. The same tally
//! gives the same part, and another tally gives an unrelated one (decision 50).

mod facts;
mod noise;
mod query;
mod seat;
mod stream;

pub use facts::{Decimal, Facts, Measured};
pub use query::{Query, Tally, Wording};
pub use seat::{Seat, Terms};

#[cfg(test)]
mod tests;
