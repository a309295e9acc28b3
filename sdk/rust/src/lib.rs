//! What a client calls: the gateway in the official SDKs' nouns, and typed health calls on top of it.
//!
//! ```text
//! Gateway → Network → Contract → Proposal → Transaction → Commit
//! ```
//!
//! Keys never leave the caller: contents are sealed ([`seal`]) and data keys wrapped ([`wrap`]) here, before
//! anything is sent. The SDK speaks to a peer over the wire only.

mod attestation;
pub mod card;
pub mod channel;
mod commit;
mod contract;
pub mod deidentify;
mod effect;
mod error;
pub mod events;
pub mod fhir;
mod followed;
mod gateway;
pub mod health;
pub mod keys;
mod lines;
mod network;
pub mod proof;
mod proposal;
pub mod questions;
mod refusal;
mod routing;
pub mod seal;
mod span;
pub mod spreadsheet;
mod transaction;
pub mod tx_log;
pub mod vault;
mod words;
pub mod wrap;

pub use carecord_monitoring::otlp;
pub use commit::{Commit, Status};
pub use contract::Contract;
pub use effect::{Effect, observed, operation};
pub use error::{Error, NO_SUCH_FUNCTION, is_conflict};
pub use gateway::{Deadlines, Gateway};
pub use network::Network;
pub use proposal::{Proposal, ProposalBuilder};
pub use refusal::Refused;
pub use transaction::Transaction;
