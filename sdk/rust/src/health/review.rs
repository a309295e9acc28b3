//! An auditor's review of break-glass access, on whichever channel it took place.

use carecord_health::consent::{Emergency, Outcome};
use carecord_health::error::{ABSENT, STATE};
use carecord_health::ids::Id;

use super::{Person, calls};
use crate::{Error, operation};

impl Person {
    /// Records whether a break-glass access was justified. An unjustified one ends the designation on all channels.
    ///
    /// On a home channel that takes several transactions. If it is interrupted, call it again.
    pub async fn review_emergency(&self, id: &Id, outcome: Outcome) -> Result<Emergency, Error> {
        operation(async {
            let there = self.at_object("emergency", id.as_str()).await?;
            let reviewed = there.call(calls::consent::review_break_glass(id, &outcome)).await;
            if outcome == Outcome::Justified || !there.is_on_home_channel() {
                return reviewed;
            }
            let emergency = match &reviewed {
                Ok(emergency) => emergency.clone(),
                Err(error) if error.is_refused(STATE.id) => there.emergency(id).await?,
                Err(_) => return reviewed,
            };
            let main = self.on_channel(self.main_channel()).await?;
            let role = main.call(calls::identity::emergency(&emergency.by)).await?;
            let verdict = emergency.review.as_ref().filter(|it| it.outcome == outcome);
            if role.ended.is_some() || verdict.is_none_or(|it| it.at < role.named) {
                return reviewed;
            }
            // Times are whole seconds. On a tie, only the contract knows that a repeated verdict is older than the designation.
            let may_be_older = reviewed.is_err() && verdict.is_some_and(|it| it.at == role.named);
            match main.submit_until_done(calls::identity::apply_review(&emergency.by)).await {
                Err(error) if may_be_older && error.is_refused(ABSENT.id) => reviewed,
                applied => applied.map(|()| emergency),
            }
        })
        .await
    }

    /// When a practitioner used break-glass access in the last seven days, in seconds since 1970. For auditors.
    pub async fn emergency_uses(&self, practitioner: &Id) -> Result<Vec<i64>, Error> {
        self.call(calls::consent::emergency_uses(practitioner)).await
    }
}
