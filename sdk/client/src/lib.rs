//! What turns a network's folder into a person at work, for the command line and for whatever else serves people.
//!
//! ```text
//! DIR ─▶ state (network.json) ─▶ session (connections) ─▶ wallet (keys) ─▶ Person ─▶ commands ─▶ output, error
//! ```
//!
//! An insurer's program begins with [`insurer::connect`]. [`claims::Client`] serves hospitals and members too.
//!
//! Place in the flow: on top of the SDK. It speaks to nodes over the wire only, and links none of them.

// Some internal helpers are used only by the commands.
#![cfg_attr(not(feature = "cli"), allow(dead_code))]

mod acting;
pub mod chain;
pub mod circles;
pub mod claims;
pub mod clock;
pub mod codes;
#[cfg(feature = "cli")]
pub mod commands;
pub mod contacts;
pub mod downtime;
pub mod error;
pub mod homes;
pub mod insurer;
mod missing;
pub mod output;
pub mod record_numbers;
pub mod restored;
pub mod session;
pub mod signed;
pub mod state;
pub mod wallet;

#[doc(hidden)]
pub use acting::choosing;

#[cfg(doctest)]
#[doc = include_str!("../README.md")]
struct Readme;

/// The SDK's examples open a session, so they are compiled here.
#[cfg(doctest)]
#[doc = include_str!("../../rust/README.md")]
struct SdkReadme;
