//! `carecord insurer-api`: one service, defined by `insurer.proto`, for an insurer's own systems (decision 112).
//!
//! ```text
//! connection ─▶ http (token, limits, gRPC or JSON) ─▶ dispatch ─▶ claims, payments, members, … ─▶ the claims client
//!                                                        └▶ journal (idempotency keys)
//! ```
//!
//! It translates, and holds no rule of its own: those are in the contract and in the claims client.

mod authorisations;
mod cards;
mod claims;
mod command;
mod dispatch;
mod errors;
mod events;
mod http;
mod journal;
mod listener;
mod members;
mod payments;
mod service;
mod values;

#[allow(missing_docs, unreachable_pub, clippy::all, reason = "generated")]
mod api {
    include!(concat!(env!("OUT_DIR"), "/carecord.insurer.v1.rs"));

    pub const DESCRIPTORS: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/descriptors.bin"));
}

pub use command::InsurerApi;
