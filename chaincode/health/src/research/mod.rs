//! Contract `research`: studies that patients join for a reward, under terms that their consent covers.
//!
//! The reward of each place is set apart when a study is published. Joining is one transaction: a grant to the sponsor's
//! researchers on records that bear the study's id as a tag, and the reward. The ethics board of another organisation
//! approves a study, and that organisation's peer has to endorse every change of it. Leaving ends the grant.

mod at_home;
pub(crate) mod data;
pub mod duo;
pub(crate) mod ethics;
pub mod events;
mod keys;
mod model;
pub(crate) mod parties;
pub(crate) mod studies;

pub(crate) use data::is_study_copy;
pub use data::{NewSearch, SEARCHES_MAX};
pub use keys::tag;
pub use model::{Answer, Contribution, Party, PartyStatus, Place, Search, Study, StudyStatus};
pub(crate) use parties::party_keys;
pub use parties::{Acceptance, OFFER_SECONDS};
pub use studies::{LIFE_SECONDS_MAX, NewStudy, PLACES_MAX, SMALLEST_MIN};
