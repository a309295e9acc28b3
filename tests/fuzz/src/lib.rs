//! What must hold of every parser that we wrote, whatever it is given (docs/internals/fuzzing.md).
//!
//! Place in the flow: beside it. libFuzzer calls the [`targets`] from `tests/compat/fuzz`; `tests/corpora.rs` calls them
//! with what libFuzzer kept. A panic is a finding, so assertions and `expect` are this crate's way to speak.

mod borrowed;
pub mod engine;
mod mutate;
mod target;
pub mod targets;
mod world;

// The borrowed topology looks for these at the root of its crate.
use borrowed::base;
use borrowed::client::{codes, error, missing, state};

pub use target::{Target, Way};
