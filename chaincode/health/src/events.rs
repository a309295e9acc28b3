//! The chaincode events: the committed, pseudonymous traces that vaults, SDKs and portals act on.
//!
//! A transaction has one event. None holds anything but ids, hashes, numbers and words of [`crate::vocabulary`].

pub use crate::appointments::events::*;
pub use crate::channels::events::ChannelChange;
pub use crate::common_events::*;
pub use crate::identity::events::{AttestationChange, RecoveryChange};
pub use crate::storage::events::*;
pub use crate::telemetry::events::*;
