//! What the tests of the whole program share: a network that stops with its test, and a clock that can be set.
//!
//! It drives `carecord` as a user does, and imports none of its code.

pub mod clock;
mod network;

pub use network::{Running, binary, carecord, failure, json, text};
