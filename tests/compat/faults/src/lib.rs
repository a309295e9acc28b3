//! The health contracts as they are in `chaincode/health`, with a switch at each fault of `faults.rs`.
//!
//! With no fault switched on every line decides as in the original.

#![allow(clippy::all, unused_parens, reason = "generated from sources that are checked where they belong")]

include!(concat!(env!("OUT_DIR"), "/health/lib.rs"));

/// Which fault is switched on.
pub mod switch {
    use std::sync::LazyLock;
    use std::sync::atomic::{AtomicUsize, Ordering};

    /// The variable that switches a fault on by its number.
    pub const VARIABLE: &str = "CARECORD_FAULT";
    /// No fault.
    pub const NONE: usize = usize::MAX;

    static ON: LazyLock<AtomicUsize> = LazyLock::new(|| {
        let named = std::env::var(VARIABLE).ok();
        AtomicUsize::new(named.map_or(NONE, |n| n.parse().expect("the number of a fault")))
    });

    /// Switches one fault on and all others off.
    pub fn turn(fault: usize) {
        ON.store(fault, Ordering::Relaxed);
    }

    /// Whether a fault is switched on.
    pub fn is_on(fault: usize) -> bool {
        ON.load(Ordering::Relaxed) == fault
    }
}
