//! Contract `homes`, and the rules by which the other contracts run on a home channel (decision 70).
//!
//! | module | job |
//! |---|---|
//! | `registry` | which hospitals have a home channel, and which patients are on it |
//! | `new_patients` | registering those patients |
//! | `witnesses` | replacing a witness |
//! | `notices` | what the holders' hosts tell each other |
//! | `placement` | refuses calls about a person on the wrong channel |
//! | `route` | the ways in which a function's channel is found |
//! | `objects` | finds the channel that has an object |
//! | `view` | the state as contracts see it on a home channel |
//! | `shared` | the part of that state which comes from the main channel |
//! | `confirmed` | the part which counts only with the hospital's endorsement |
//! | `attested` | brings a fact of a home channel to the main channel |

pub(crate) mod attested;
pub(crate) mod confirmed;
pub(crate) mod main_rows;
pub(crate) mod model;
pub(crate) mod new_patients;
pub(crate) mod notices;
pub(crate) mod objects;
pub(crate) mod placement;
pub(crate) mod registry;
pub(crate) mod route;
mod shared;
pub(crate) mod unconfirmed;
pub(crate) mod view;
pub(crate) mod witnesses;

pub use model::{FormerWitness, Home, WITNESSES, WitnessReplacement};
pub use new_patients::{NEW_PATIENTS_MAX, NewPatient};
pub use notices::HomeNotice;
pub use objects::Probe;
pub use route::{List, MAIN_ONLY, Target};
pub use shared::value_at_home;
pub use witnesses::{current_keepers, vault_key, vault_key_number, versions};
