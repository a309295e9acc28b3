//! Guardians: becoming one, and acting for a ward.
//!
//! A guardian opens and adds a ward's records like their own grants let them ([`Person::open_record`]); everything else that
//! a patient does goes through [`Person::act_for`].

use carecord_health::consent::{Grant, NewGrant};
use carecord_health::error::TAKEN;
use carecord_health::identity::{Acted, Guardian, NewGuardian, WardCall};
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use serde::de::DeserializeOwned;

use super::repeats::is_written;
use super::{Person, json, parse};
use crate::{Contract, Error, operation};

/// Proposes a guardian for a patient; an act of an administrator of the patient's home.
pub async fn propose_guardian(admin: &Contract, new: &NewGuardian) -> Result<Guardian, Error> {
    parse(&admin.submit("identity:AddGuardian", [json(new)]).await?)
}

/// Approves a guardian; an act of another organisation's administrator.
pub async fn approve_guardian(
    admin: &Contract,
    patient: &Id,
    guardian: &Id,
) -> Result<Guardian, Error> {
    let args = [patient.to_string(), guardian.to_string()];
    parse(&admin.submit("identity:ApproveGuardian", args).await?)
}

/// Ends a guardianship; an act of an administrator of either organisation behind it.
pub async fn end_guardian(
    admin: &Contract,
    patient: &Id,
    guardian: &Id,
) -> Result<Guardian, Error> {
    let args = [patient.to_string(), guardian.to_string()];
    parse(&admin.submit("identity:EndGuardian", args).await?)
}

impl Person {
    /// Gives the power of attorney that was proposed for the caller.
    pub async fn give_attorney(&self, guardian: &Id) -> Result<Guardian, Error> {
        approve_guardian(&self.contract, self.id(), guardian).await
    }

    /// Takes a guardianship on.
    pub async fn accept_guardian(&self, patient: &Id) -> Result<Guardian, Error> {
        self.submit("identity:AcceptGuardian", [patient.to_string()]).await
    }

    /// Whose guardian the caller is now.
    pub async fn wards(&self) -> Result<Vec<Guardian>, Error> {
        self.evaluate("identity:Wards", []).await
    }

    /// Who is or was a guardian of a patient: the caller, or a ward of the caller's.
    pub async fn guardians(&self, patient: &Id) -> Result<Vec<Guardian>, Error> {
        self.evaluate("identity:Guardians", [patient.to_string()]).await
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
