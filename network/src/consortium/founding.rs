//! A network of several hosts, of which none ever has another's key (decision 29).
//!
//! ```text
//! org new ─▶ card ─▶ draft ─▶ charter ─▶ words, compared in one call ─▶ join ─▶ wait for the others
//!              └─▶ admit (a latecomer, by the members' signatures) ─▶ charter ─▶ the same
//! ```
//!
//! Place in the flow: `carecord org new|invite|submit` and `network draft|join|export`. A charter is the file `NAME.network`.

mod admit;
mod card;
mod charter;
mod draft;
mod join;
mod member;
mod wait;

pub(crate) use admit::let_order;
pub use admit::{admit, news};
pub use card::Card;
pub use charter::Charter;
pub(crate) use charter::Written;
pub use draft::{draft, remarks};
pub(crate) use draft::{edited_first_block, further_orderers, of_members};
pub use join::{Joining, join};
pub(crate) use join::{place, start_on};
pub use member::{Member, check_host};
pub(crate) use member::{Orderer, is_loopback};
pub(crate) use wait::caught_up;
pub use wait::wait;

pub use crate::base::fingerprint_words as words;
