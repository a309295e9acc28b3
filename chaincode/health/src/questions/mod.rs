//! Contract `questions`: counts over people who have opted in, computed at their hospitals (decision 38).
//!
//! The ledger keeps who takes part, what is left of the privacy budget, each question sealed, and each hospital's part under masks that
//! only the asker can take off, and only from the sum of all.
//!
//! | key | value |
//! |---|---|
//! | `pool` id | [`Pool`] |
//! | `counted` pool, hospital, patient | a mark |
//! | `countedin` patient, pool | the hospital |
//! | `countedexactly` patient | the one pool with an exact answer that they have ever joined |
//! | `question` id | [`Question`] |
//! | `questionpart` id, hospital | [`Part`] |
//! | `questionof` person, id | a mark: for the asker, and for an answerer until they have answered |

pub(crate) mod asking;
pub(crate) mod model;
pub(crate) mod pools;

pub use model::*;
