//! Guardians: becoming one, and acting for a ward.
//!
//! A guardian opens and adds a ward's records like their own grants let them ([`Person::open_record`]); everything else that
//! a patient does goes through [`Person::act_for`].

use carecord_health::consent::{Grant, NewGrant};
use carecord_health::error::TAKEN;
use carecord_health::identity::{Acted, Guardian, WardCall};
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use serde::de::DeserializeOwned;

use super::repeats::is_written;
use super::{Person, approve_guardian, json, parse};
use crate::{Error, operation};

impl Person {
    /// Gives the power of attorney that was proposed for the caller.
    pub async fn give_attorney(&self, guardian: &Id) -> Result<Guardian, Error> {
        approve_guardian(&self.contract, self.id(), guardian).await
    }

    /// Calls a patient's function in a ward's name; none while a second guardian has to make the same call.
    pub async fn act_for<T: DeserializeOwned>(
        &self,
        ward: &Id,
        function: &str,
        args: Vec<String>,
    ) -> Result<Option<T>, Error> {
        let call = WardCall { function: function.to_owned(), args };
        let acted: Acted = self.submit("identity:ActFor", [ward.to_string(), json(&call)]).await?;
        if !acted.done {
            return Ok(None);
        }
        parse(&acted.answer.unwrap_or_else(|| "null".to_owned()).into()).map(Some)
    }

    /// Grants in a ward's name, and wraps the data keys that the grant covers. Idempotent: the grant's id is the idempotency
    /// key, and [`Person::as_given_for`] finds it again from the terms.
    pub async fn grant_for(&self, ward: &Id, new: &NewGrant) -> Result<Option<Grant>, Error> {
        operation(async {
            let grant: Option<Grant> =
                match self.act_for(ward, "consent:Grant", vec![json(new)]).await {
                    Err(error) if error.is_refused(TAKEN.id) => {
                        let mut grants = self.ward_grants(ward).await?.into_iter();
                        Some(grants.find(|it| is_written(it, new)).ok_or(error)?)
                    }
                    grant => grant?,
                };
            if let Some(grant) = &grant {
                self.hand_on_covered(grant, Purpose::PatientRequest).await?;
            }
            Ok(grant)
        })
        .await
    }
}
