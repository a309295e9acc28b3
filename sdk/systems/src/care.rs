//! The chart model: everything that a clinician is told, made from all the records that a reader may open.
//!
//! ```text
//! chart ─▶ entry ─▶ merging ─▶ corrections, timeline ─┬▶ series ─────┬▶ model ─▶ summary
//!            ▲                                        ├▶ conflicts ──┤
//!   status, text, subject, panels, containers         └▶ open_orders ┘
//! ```
//!
//! The rule is that a clinical fact is either shown or listed as missing. A field therefore counts as clinical unless
//! [`entry`] names it as administrative. Nothing here reads a clock or the ledger, and the cost is linear in the chart.
//! An alert rests on what a source asserts or codes prove. Anything else that may matter is a comparison, which concludes nothing.
//! The test vectors in `vectors/` hold other implementations to the same rules.

mod alert;
mod allergens;
mod comparison;
mod conflicts;
mod containers;
mod corrections;
mod course;
mod cultures;
mod decimal;
mod drugs;
mod entry;
mod flags;
mod gaps;
mod given_names;
mod groups;
mod measurement;
mod merging;
pub(crate) mod model;
mod names;
pub(crate) mod narrative;
mod open_orders;
mod panels;
mod person;
mod prohibitions;
mod reactions;
mod repetitions;
mod series;
mod status;
mod subject;
pub(crate) mod summary;
mod text;
mod timeline;
mod topic;
mod units;
#[cfg(test)]
mod vectors;
pub(crate) mod warnings;
mod when;

pub(crate) use drugs::{is_among, words};
pub(crate) use given_names::{PLACEHOLDERS, fold};
pub(crate) use text::escaped;
