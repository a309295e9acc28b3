//! Every function of the health chaincode, tried by everybody whom it is not for.
//!
//! Two casts of people play the same journey side by side on one ledger. Each step is first tried by people of every role
//! with the very arguments with which it then succeeds, and by the right person with the other cast's ids in place of
//! their own: real things of the right kind in the right state, and somebody else's. The journey runs wherever there is a
//! [`World`]: on a ledger in memory in this crate's tests, on a running network in the acceptance check `role-matrix`.
//!
//! **A new function** needs one step in `src/journey/CONTRACT.rs`, at a point where it succeeds:
//!
//! ```text
//! play.by("patient").call("records:Hide", |c| args![c.id("record")])?;
//! ```
//!
//! 1. `by` names who may do it (the parts are in [`cast`]), the closure makes the arguments, once for each cast.
//! 2. `c.new("name")` makes an id and remembers it, `c.id("name")` is that id later, or a person's.
//! 3. Everybody else has to be refused. Say so if not: `.org()` colleagues may too, `.own()` it is about whoever calls,
//!    `.public("why")` anybody may, `.free(&["name"])` that id may be anybody's.
//! 4. What the answer names is remembered with `play.note("name", &answer, "/pointer")`.
//! 5. A function of the metadata without a step fails test and check with its name.

mod attempts;
pub mod cast;
mod declared;
mod journey;
mod malformed;
mod play;
mod routed;
mod rule;
mod signing;
mod tally;

use std::collections::BTreeMap;

use bytes::Bytes;

pub use cast::{Actor, Hand, Wanted};
pub use journey::{Homes, play, play_with_homes};
pub use tally::Report;

const NO_HOMES: &str = "this world has no home channels";

/// The chaincode's arguments of one call and who makes it.
#[derive(Clone)]
pub struct Call {
    /// Who signs.
    pub who: Actor,
    /// `contract:Function`.
    pub function: String,
    /// Its arguments.
    pub args: Vec<String>,
    /// Its transient fields.
    pub transient: BTreeMap<String, Bytes>,
    /// Whether it is to be ordered if it is endorsed.
    pub commit: bool,
}

/// What became of a call: the answer, or the refusal as its client reads it.
pub type Told = Result<Bytes, String>;

/// A ledger with the health chaincode on which nobody is registered yet.
pub trait World {
    /// Certificates for these people, in this order.
    fn people(&mut self, wanted: &[Wanted]) -> Result<Vec<Hand>, String>;
    /// Makes calls, in any order or at once; answers in the order of the calls.
    fn call(&mut self, calls: Vec<Call>) -> Vec<Told>;
    /// The time of calls made now, seconds since 1970.
    fn now(&self) -> i64;
    /// Lets time pass.
    fn pass(&mut self, seconds: i64) -> Result<(), String>;
    /// A digest over the state of every peer; an error if they do not agree.
    fn digest(&mut self) -> Result<String, String>;
    /// One in this many of the strangers' calls and of the malformed calls is made. Spoofed ids are always tried.
    fn sampling_interval(&self) -> usize {
        1
    }
    /// Opens a hospital's home channel, given the administrators of the hospital and of its two witnesses.
    fn open_home(&mut self, _holders: &[Actor; 3]) -> Result<(), String> {
        Err(NO_HOMES.to_owned())
    }
    /// Like [`World::call`], on the main channel or on a home channel.
    fn call_on(&mut self, _channel: &str, calls: Vec<Call>) -> Vec<Told> {
        vec![Err(NO_HOMES.to_owned()); calls.len()]
    }
}
