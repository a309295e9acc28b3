//! What tests share: a network that stops with its test, a clock that can be set, and free ports.
//!
//! It drives `carecord` as a user does, and imports none of its code.

pub mod clock;
mod network;
mod ports;

pub use network::{Running, binary, carecord, failure, json, text};
pub use ports::free_address;
