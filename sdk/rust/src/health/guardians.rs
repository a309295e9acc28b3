//! Guardians: becoming one, and acting for a ward.
//!
//! A guardian opens and adds a ward's records like their own grants let them ([`Person::open_record`]); everything else that
//! a patient does goes through [`Person::act_for`].

use carecord_health::consent::{Grant, NewGrant};
use carecord_health::error::{ABSENT, TAKEN};
use carecord_health::identity::{Acted, Guardian, WardCall};
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use carecord_health::{NAME, circle};
use serde::de::DeserializeOwned;

use super::repeats::is_written;
use super::{Person, approve_guardian, parse};
use crate::effect::aside;
use crate::health::calls;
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
        let act = || self.call(calls::identity::act_for(ward, &call));
        let acted = self.as_guardian(ward, act).await?;
        if !acted.done {
            return Ok(None);
        }
        parse(&acted.answer.unwrap_or_else(|| "null".to_owned()).into()).map(Some)
    }

    /// Runs a call of `identity:ActFor`. A circle may first need a copy of the guardianship from the ward's home channel.
    pub(super) async fn as_guardian<F: Future<Output = Result<Acted, Error>>>(
        &self,
        ward: &Id,
        act: impl Fn() -> F,
    ) -> Result<Acted, Error> {
        match (Box::pin(act()).await, circle::parent(self.channel_name())) {
            (Err(error), Some(main)) if error.is_refused(ABSENT.id) => {
                aside(self.prove_guardianship(main, ward)).await?.ok_or(error)?;
                Box::pin(act()).await
            }
            (acted, _) => acted,
        }
    }

    /// Returns none if no home channel has a guardianship of the caller for this ward.
    async fn prove_guardianship(&self, main: &str, ward: &Id) -> Result<Option<()>, Error> {
        let main = self.with_contract(self.gateway().network(main).contract(NAME).routed());
        let home = main.at(ward).await?;
        let all = if home.is_on_home_channel() { home.wards().await? } else { Vec::new() };
        let Some(own) = all.iter().find(|it| it.patient == *ward) else { return Ok(None) };
        self.call(calls::identity::prove_guardianship(own)).await.map(Some)
    }

    /// Grants in a ward's name, and wraps the data keys that the grant covers. Idempotent: the grant's id is the idempotency
    /// key, and [`Person::as_given_for`] finds it again from the terms.
    pub async fn grant_for(&self, ward: &Id, new: &NewGrant) -> Result<Option<Grant>, Error> {
        operation(async {
            let call = calls::consent::grant(new);
            let grant: Option<Grant> =
                match self.act_for(ward, call.function(), call.arguments().to_vec()).await {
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
