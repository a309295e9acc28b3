//! Contract `telemetry`: what devices measure, anchored so that nothing can be changed, left out or told twice.
//!
//! A patient and a device agree on a link; the link has a chain of batches, each naming the hash of the one before it, signed by
//! the device. The ledger holds Merkle roots; samples lie sealed in a vault, and what rules watch is sealed too: the
//! patient's edge evaluates them ([`watch`]) and raises an alert with the proof that its sample was anchored.

pub(crate) mod alerts;
pub(crate) mod anchor;
pub mod events;
pub(crate) mod links;
pub mod model;
pub mod open_alerts;
pub(crate) mod prove;
pub(crate) mod rules;
pub mod statement;
mod store;
pub mod vaults;
pub mod watch;
pub mod words;

pub use alerts::LEVEL_MAX;
pub use anchor::{AHEAD_MS_MAX, BATCH_MS_MAX, LATE_MS, LONG_BATCH_MS_MAX, SAMPLES_MAX, SEAM_MS};
pub use links::LINK_SECONDS_MAX;
pub(crate) use links::measured_by;
pub use prove::{Chain, Proven, SampleProof};
