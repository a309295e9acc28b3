//! Contract `moves`: moves a patient's care to a hospital's home channel (decision 75).
//!
//! | module | job |
//! |---|---|
//! | `registry` | approves, begins, interrupts and cancels a move on the main channel |
//! | `source` | exports and freezes the patient's state |
//! | `destination` | imports it |
//! | `finish` | compares both copies, and changes the patient's channel |
//! | `guard` | hides the state of patients who are elsewhere, and enforces a freeze |
//! | `tables`, `walk` | which state belongs to a patient, and how it is found |
//! | `vaults` | what vaults read about a move |

pub(crate) mod destination;
pub(crate) mod finish;
pub(crate) mod guard;
mod leftovers;
pub(crate) mod model;
pub(crate) mod registry;
pub(crate) mod source;
mod tables;
pub mod vaults;
mod walk;

pub use model::{MOVE_SECONDS, MoveStatus, PatientMove, PatientState, StateRow};
pub use walk::STATE_BYTES_MAX;
