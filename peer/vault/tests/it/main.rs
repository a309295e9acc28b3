//! The vault as its clients see it: a real service over real stores, real certificates, and the health chaincode's own
//! state.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on should stop")]

mod anchors;
mod attacks;
mod chart;
mod contents;
mod copies;
mod emergency;
mod erasures;
mod histories;
mod losses;
mod pending;
mod places;
mod recovery;
mod refresh;
mod repair;
mod replicas;
mod shares;
mod world;
