//! The health contracts: people and their keys, encrypted records, consent, and the trail of every access.
//!
//! Place in the flow: the peer runs [`chaincode`] when a transaction names `health`; clients call
//! `contract:Function`; a vault checks [`access`] before it hands out a key wrap. Three rules hold everywhere:
//!
//! * The caller is who signed the transaction. No argument ever says who calls.
//! * A block and a state key hold random ids, hashes, content ids, salted commitments, numbers and words of
//!   [`vocabulary`], never a name, code, title, data key or wrap. The argument types let nothing else through, and
//!   arguments matter: they are part of the transaction, and so of the block. The only secrets there are the records
//!   keys of [`office`], encrypted for their officers.
//! * A refusal is an error and changes nothing. The one exception is `records:Open`, whose denial is a valid
//!   transaction, because a denied attempt belongs on the ledger too.

pub mod access;
mod account;
pub mod appointments;
pub mod approval;
pub mod approvals;
pub mod audience;
pub mod audit;
pub mod calendar;
pub mod channels;
pub mod circle;
mod claimed_records;
pub mod claims;
pub mod closure;
mod committed;
mod common_events;
pub mod consent;
#[doc(hidden)]
pub mod declarations;
pub mod error;
pub mod events;
mod filtered;
mod glossary;
pub mod governance;
pub mod home;
pub mod homes;
pub mod identity;
pub mod ids;
mod keepers;
pub mod keys;
pub mod links;
pub mod lookup;
pub mod merkle;
pub mod model;
pub mod motion;
pub mod moves;
pub mod office;
pub mod page;
pub mod passport;
mod person;
pub mod policy;
pub mod questions;
mod record_limits;
pub mod records;
pub mod relations;
pub mod research;
mod routing;
mod state_keys;
mod status;
pub mod storage;
mod store;
pub mod telemetry;
pub mod token;
pub mod two_parties;
pub mod vocabulary;

use carecord_chaincode::Contracts;

pub use carecord_chaincode::parse_result;
pub use vocabulary::NAME;

/// The chaincode, ready to be run by a peer.
pub fn chaincode() -> Contracts {
    Contracts::new(NAME, env!("CARGO_PKG_VERSION"), declarations::contracts())
        .glossary(glossary::glossary)
        .annotate(routing::targets::annotate)
        .intercept(routing::route)
}
