//! How the health contracts behave, function by function, against a ledger in memory.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on should stop")]

mod access;
mod adjudication;
mod appointments;
mod attacks;
mod audit;
mod channel_lives;
mod channel_model;
mod channels;
mod claims;
mod codes;
mod consent;
mod conservation;
mod cover;
mod decision;
mod delegation;
mod directory;
mod disputes;
mod emergency;
mod erasure;
mod governance;
mod guardians;
mod identity;
mod keepers;
mod leak;
mod links;
mod lists;
mod matching;
mod metadata;
mod mirror;
mod money;
mod money_leak;
mod passport;
mod payments;
mod purposes;
mod questions;
mod records;
mod recovery;
mod research;
mod storage;
mod telemetry;
mod token;
mod town;
mod visits;
