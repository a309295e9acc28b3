//! Applying a change of cover to a person's other pseudonyms.

use std::sync::Arc;

use carecord_health::error::ABSENT;
use carecord_health::ids::Id;

use super::Change;
use crate::acting::Acting;
use crate::claims::accounts::Linked;
use crate::claims::api::{CoverAction, MemberKeys};
use crate::claims::{Client, is_refused};
use crate::error::Outcome;

/// What a change does to a linked account.
enum Applied {
    Same,
    Ended,
    Nothing,
}

impl Client {
    /// Returns the pseudonyms that got the same change, and warns about the others.
    pub(super) async fn change_linked(
        &self,
        there: &Arc<Acting>,
        keys: &MemberKeys,
        change: Change,
    ) -> Outcome<Vec<Id>> {
        let mut changed = Vec::new();
        for other in self.linked(there, keys).await? {
            if other.keys.patient == keys.patient {
                continue;
            }
            match self.change_other(&other, change).await {
                Ok(Applied::Same) => changed.push(other.keys.patient),
                Ok(Applied::Ended) => self.warn(format!("the cover of the linked patient {} has ended, because the new plan does not include their hospital", other.keys.patient)),
                Err(failure) if !is_refused(&failure, ABSENT, "/change/patient") => return Err(failure),
                _ => self.warn(format!("the cover of the linked patient {} is unchanged, because it is not under this plan", other.keys.patient)),
            }
        }
        Ok(changed)
    }

    async fn change_other(
        &self,
        Linked { there, keys: known, .. }: &Linked,
        change: Change,
    ) -> Outcome<Applied> {
        let (plan, patient) = (self.plan()?, &known.patient);
        let part = plan.parts().find(|it| self.channel_of(it) == there.channel);
        let last_day = match (change.action, part) {
            (CoverAction::Terminate, _) => change.until,
            (_, Some(part)) => {
                let mut keys = self.keys_under(there, patient, &[part])?;
                keys.keys.extend(known.keys.first().cloned());
                return self
                    .set_cover(there, part, &keys, change, None)
                    .await
                    .map(|_| Applied::Same);
            }
            // The new plan does not include that hospital, so the old plan just ends there.
            (CoverAction::ChangePlan, None) => change.from.map(|from| from.saturating_sub(1)),
            _ => None,
        };
        let latest = there.covers(patient).await?.pop();
        let Some((last_day, cover)) = last_day.zip(latest) else { return Ok(Applied::Nothing) };
        there.send(Change::ending(last_day).call(&cover.plan, patient, cover.secret)?).await?;
        Ok(if change.action == CoverAction::Terminate { Applied::Same } else { Applied::Ended })
    }
}
