//! Contract `governance`: rules for all that two organisations set, and what a patient has given out.

pub(crate) mod campaigns;
mod keys;
pub(crate) mod permissions;
pub(crate) mod policies;
pub(crate) mod settings;
mod words;

pub use campaigns::{
    ATTESTERS_MAX, Attestation, CAMPAIGN_SECONDS_MAX, Campaign, NewAttestation, NewCampaign,
    REWARDS_MAX,
};
pub use permissions::{Origin, Permission, Permissions};
pub(crate) use policies::for_record;
pub use policies::{
    Jurisdiction, NewRetentionPolicy, OF_AGE, RecordKind, RetentionPolicy, Seat, YEARS_MAX,
};
pub use settings::OrgSettings;
