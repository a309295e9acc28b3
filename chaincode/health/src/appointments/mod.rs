//! Contract `appointments`: from a patient's request to a visit that took place.
//!
//! Practitioners publish slots, patients make requests. A *pool* is a specialty with its branches. Requests and slots come
//! together in two ways, and whichever commits first holds:
//!
//! * An administrator freezes a batch of a pool and has it matched ([`matching`]): the result does not depend on who asks, nor
//!   on who solves it, and anyone can verify it from what was frozen. The practitioner then accepts or declines.
//! * A practitioner picks a request for a slot: one of the best for that slot, or with a reason that stays on the ledger.
//!
//! A practitioner can also offer slots outside the pools, which patients book directly.
//!
//! The patient confirms; both check in, begin and end the visit, or say that the other did not come. Whoever lets the
//! other down bears it: a request that practitioners fail gains priority, a practitioner who fails requests loses free choice.
//! Specialty, urgency, periods and price stand in the clear under pseudonyms; what a visit is about is sealed.

pub(crate) mod answer;
pub(crate) mod batch;
pub(crate) mod booking;
pub(crate) mod claim;
mod conduct;
pub(crate) mod confirm;
pub(crate) mod deposits;
pub mod events;
pub(crate) mod expected;
mod facts;
pub(crate) mod freeze;
pub(crate) mod lists;
pub mod matching;
pub mod model;
pub(crate) mod offers;
mod outcome;
mod own_pool;
pub mod price;
pub(crate) mod profile;
pub(crate) mod request;
mod reservations;
pub(crate) mod reserving;
pub(crate) mod slots;
pub(crate) mod stats;
mod store;
mod unfinished;
pub(crate) mod visit;
pub mod words;

pub use answer::ANSWER_SECONDS;
pub use batch::{BatchPart, Proven, handed};
pub use booking::UPCOMING_MAX;
pub use conduct::{FREE_PICKS, MEMORY_SECONDS};
pub use confirm::SETTLE_SECONDS;
pub use freeze::{BATCH_SECONDS, LATE_SECONDS_MAX};
pub use offers::{BookablePractitioner, FreeSlot, ScheduledVisit, SlotOffer};
pub use outcome::{DECLINES_MAX, EXCLUDED_MAX};
pub use request::OPEN_MAX;
pub(crate) use request::has_open;
pub use slots::PUBLISHED_MAX;
pub use stats::Stats;
pub use store::PART;
pub use unfinished::KEPT_MAX;
pub use visit::{EARLY_SECONDS, GRACE_SECONDS};
