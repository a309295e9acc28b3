//! Referrals: passing on what one was granted, with the data keys that belong to it.

use carecord_health::consent::decision::{Facts, in_scope};
use carecord_health::consent::{NewReferral, Referral, ReferralStatus};
use carecord_health::error::TAKEN;
use carecord_health::model::Record;

use super::Person;
use crate::effect::persist;
use crate::health::calls;
use crate::{Error, operation};

impl Person {
    /// Passes on what the caller was granted, with the data keys of the records that it covers.
    ///
    /// The receiver can read once they have accepted; the caller need not be there any more. Idempotent: the referral's id is
    /// the idempotency key.
    pub async fn refer(&self, new: &NewReferral) -> Result<Referral, Error> {
        operation(async {
            let referral = match self.call(calls::consent::refer(new)).await {
                Err(error) if error.is_refused(TAKEN.id) => {
                    let is_same = |it: &Referral| {
                        let ends = (&it.from, &it.to, it.grant.parent.as_ref(), it.grant.until);
                        ends == (self.id(), &new.to, Some(&new.grant), new.until)
                            && it.status != ReferralStatus::Ended
                    };
                    self.referral(&new.id).await?.filter(is_same).ok_or(error)?
                }
                referral => referral?,
            };
            persist(|| self.hand_on_referred(&referral)).await?;
            Ok(referral)
        })
        .await
    }

    async fn hand_on_referred(&self, referral: &Referral) -> Result<(), Error> {
        let me = &*self.at(&referral.grant.patient).await?;
        let grant = &referral.grant;
        let Some(purpose) = grant.purposes.first() else { return Ok(()) };
        let is_covered = |record: &Record| {
            record.owner == grant.patient && in_scope(&grant.scope, &Facts::from(record))
        };
        let (records, to) =
            futures::try_join!(me.readable(*purpose), me.agreed_subject(&referral.to))?;
        let covered = records.iter().filter(|record| is_covered(record));
        me.open_and_hand_on(covered, *purpose, (&to, grant.id.as_str())).await.map(drop)
    }
}
