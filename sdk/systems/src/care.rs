//! The chart model: everything that a clinician is told, made from all the records that a reader may open.
//!
//! ```text
//! chart ─▶ entry ─▶ merging ─┬▶ series ─────┬▶ model ─▶ summary
//!            ▲               ├▶ conflicts ──┤
//!       status, text         └▶ warnings ───┘
//! ```
//!
//! The rule is that a clinical fact is either shown or listed as missing. A field therefore counts as clinical unless
//! [`entry`] names it as administrative. Nothing here reads a clock or the ledger, and the cost is linear in the chart.
//! The test vectors in `vectors/` hold other implementations to the same rules.

mod alert;
mod allergens;
mod conflicts;
mod decimal;
mod drugs;
mod entry;
mod gaps;
mod measurement;
mod merging;
pub(crate) mod model;
mod names;
pub(crate) mod narrative;
mod person;
mod prohibitions;
mod reactions;
mod repetitions;
mod series;
mod status;
pub(crate) mod summary;
mod text;
mod topic;
#[cfg(test)]
mod vectors;
pub(crate) mod warnings;
mod when;

pub(crate) use text::escaped;
