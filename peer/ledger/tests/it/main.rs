//! The ledger against real Fabric ledgers, hostile input and crashes.

#![allow(missing_docs, unreachable_pub, clippy::unwrap_used)]

mod causes;
mod channel;
mod crash;
mod fabric_snapshot;
mod first_snapshots;
mod flips;
mod fuzz;
mod golden;
mod killers;
mod later_members;
mod members;
mod network;
mod odd_snapshots;
mod older;
mod pipeline;
mod private;
mod queries;
mod rows;
mod snapshot;
mod support;
mod table;
mod tools;
