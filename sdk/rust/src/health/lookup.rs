//! The first query of a short-lived client. It fills the router's cache, which would otherwise take a query for each entry.

use carecord_health::ids::Id;
use carecord_health::model::Subject;

use super::{Person, calls};
use crate::Error;

/// What [`Person::look_up`] has found.
#[derive(Debug)]
#[non_exhaustive]
pub struct Found {
    /// The caller's registration.
    pub registration: Subject,
    /// Whether the record is known to be on the main channel or on a home channel.
    pub has_record: bool,
}

impl Person {
    /// Returns the caller's registration. The same query finds the channels of a patient and of a record, for the calls that follow.
    pub async fn look_up(&self, patient: &Id, record: Option<&Id>) -> Result<Found, Error> {
        if let Some(router) = self.contract.router.as_ref().filter(|_| !self.contract.is_pinned) {
            // Only the caller's own organisation may learn the id, which can be that of a claim.
            let record = record.filter(|_| !self.is_relayed);
            match Box::pin(router.look_up(patient, record)).await {
                Err(error) if error.is_of_older_peer() => {}
                lookup => {
                    let lookup = lookup?;
                    let has_record = lookup.record_channel.is_some();
                    return Ok(Found { registration: lookup.caller, has_record });
                }
            }
        }
        Ok(Found { registration: self.call(calls::identity::me()).await?, has_record: false })
    }
}
