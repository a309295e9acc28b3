//! The peer: it endorses proposals, commits blocks and tells its clients what became of their transactions.
//!
//! Place in the flow: clients speak to the gateway, the endorser and deliver; the puller brings blocks from the orderers to
//! the committer, which hands them to the ledger and wakes whoever waits. One direction, one file per step:
//!
//! | step | file |
//! |---|---|
//! | a proposal is checked, simulated, signed | `endorser.rs` |
//! | chaincode runs over a snapshot | `chaincode/` |
//! | endorsements are planned, collected, joined | `gateway/endorse.rs`, `gateway/plan.rs` |
//! | the signed transaction goes to an orderer | `gateway/submit.rs`, `orderers.rs` |
//! | blocks come back | `puller.rs` |
//! | a block is committed | `committer.rs` |
//! | clients that do all this themselves are told whom to ask | `discovery.rs`, `membership.rs` |
//! | who reads is looked up in the table of readers | `readers.rs` |
//! | waiters and followers are told | `events.rs`, `deliver.rs`, `gateway/chaincode_events.rs` |
//!
//! Everything runs on tasks of the caller's runtime, of either kind; what takes long (signatures of a block, commits,
//! chaincode) runs on threads for blocking work.

mod acl;
mod application;
mod attestation;
mod causes;
mod chaincode;
mod channel;
mod clock;
mod committer;
mod config;
mod credentials;
mod deliver;
mod dialled;
mod discovery;
mod endorser;
mod entitlement;
mod error;
mod events;
mod freshness;
mod gateway;
mod handlers;
mod homes;
mod membership;
mod orderers;
mod peer;
mod per_channel;
mod privdata;
mod puller;
mod readers;
mod readiness;
mod remote;
mod results;
mod snapshot;

pub use application::{Application, ChannelKind, Holders, IsParty, Registration};
pub use chaincode::{Builder, BuilderSource, ChaincodeStatus, chaincode_log, check_package};
pub use channel::Channel;
pub use config::{PeerConfig, PeerTls, RemoteNode, SimulateOn, Timeouts};
pub use error::Error;
pub use events::{CommittedBlock, TxStatus};
pub use freshness::STATUS_DELAY_MAX;
pub use peer::{Handle, Peer};
pub use results::Results;
