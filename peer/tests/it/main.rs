//! A peer in this process, over a real ledger, real sockets and real certificates, with an orderer that does as told.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on should stop")]

mod application;
mod attestation;
mod await_commit;
mod builders;
mod client;
mod commit_status;
mod crowd;
mod deliver;
mod discovery;
mod endorser;
mod gateway;
mod golden;
mod lifecycle;
mod mischief;
mod packages;
mod private_data;
mod puller;
mod puppet;
mod returning;
mod revocation;
mod rich_queries;
mod rows;
mod services;
mod shim;
mod silent;
mod snapshot;
mod solo;
mod system;
mod world;
