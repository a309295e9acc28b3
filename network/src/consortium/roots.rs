//! Rotation of an organisation's signing root and TLS root, with an overlap.
//!
//! ```text
//! add (both roots are trusted) ─▶ activate (the new roots issue) ─▶ retire (only the new roots are trusted)
//! ```
//!
//! Each step records its phase, and then makes the files and the channels match it. An interrupted step is run again.

mod channels;
mod extend;
mod pending;
mod steps;

pub(crate) use extend::{EXTENSION_DAYS, backdate_early, certificate_files, extend_expired};
pub(crate) use steps::{Retirement, Rotation};

pub(crate) use crate::admin::trusted_roots::record::Phase;
