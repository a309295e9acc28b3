//! Contract `consent`: what patients let others do, and what follows from it.
//!
//! Grants name people, organisations, verbs, purposes, periods, record ids and random tags. What a tag or a record is
//! about is known to the patient's client only. Who may read whom is visible to the channel's members as pseudonyms.

pub(crate) mod amend;
mod candidates;
pub(crate) mod closing;
pub mod decision;
pub(crate) mod downtime;
pub(crate) mod emergency;
pub(crate) mod emergency_terms;
mod ended;
pub(crate) mod ending;
pub(crate) mod from_home;
pub(crate) mod functions;
pub mod grant;
pub(crate) mod groups;
pub(crate) mod inherited;
pub(crate) mod key_audience;
pub(crate) mod keys;
pub(crate) mod lists;
pub(crate) mod lookup;
pub(crate) mod passed;
pub(crate) mod referral;
pub(crate) mod request;
pub(crate) mod resuming;
pub(crate) mod running_emergencies;
pub(crate) mod scan;
pub(crate) mod screening;
pub mod within;
pub(crate) mod without_home;
pub(crate) mod writing;

pub use amend::Amendment;
pub use downtime::{COPY_SECONDS, DowntimeReading};
pub use emergency::{
    Emergency, NewEmergency, Outcome, PER_DAY_MAX, REVIEW_SECONDS, Review, SECONDS,
};
pub use emergency_terms::{DowntimeCopy, EmergencyMode, EmergencyPreset};
pub use ending::EndedAccess;
pub use functions::{Answer, Explanation};
pub(crate) use functions::{end, give};
pub(crate) use grant::{DELEGATE_MAX, LIST_MAX, PERIOD_SECONDS_MAX};
pub use grant::{FOREVER, Grant, Grantee, NewGrant, NewScope, Scope};
pub use groups::{Linked, MEMBERS_MAX};
pub use key_audience::KeyAudience;
pub use lists::Recipient;
pub use lookup::{GRANTS_PER_GRANTEE_MAX, GROUPS_MAX};
pub use passed::PASSED_ON_MAX;
pub(crate) use passed::holds;
pub use referral::{NewReferral, Referral, ReferralChange, ReferralStatus};
pub use request::{NewRequest, OPEN_REQUESTS_MAX};
