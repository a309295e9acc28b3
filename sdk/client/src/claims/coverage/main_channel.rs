//! Members who move from a plan on the main channel, where version 0.1.0 kept all plans, to a plan in a circle.

use std::sync::Arc;

use carecord_health::ids::Id;
use carecord_sdk::health::calls::claims as calls;

use super::Change;
use crate::acting::Acting;
use crate::claims::accounts::Linked;
use crate::claims::api::MemberKeys;
use crate::claims::keys::WithKeys;
use crate::claims::{Client, adoption};
use crate::error::Outcome;

impl Client {
    /// Ends cover on the main channel after `last_day`, and returns the plan that had it. It needs no plan file.
    pub(super) async fn end_main_cover(&self, patient: &Id, last_day: i64) -> Outcome<Option<Id>> {
        let main = self.on(self.me.parent()).await?;
        let Some(cover) = main.covers(patient).await?.pop() else { return Ok(None) };
        main.send(Change::ending(last_day).call(&cover.plan, patient, cover.secret)?).await?;
        Ok(Some(cover.plan))
    }

    /// Makes the member's claims on the main channel count in the circle, or warns that they may not.
    pub(super) async fn link_main_account(&self, there: &Arc<Acting>, keys: &MemberKeys) {
        if let Err(failure) = Box::pin(self.try_link_main_account(there, keys)).await {
            self.warn(format!(
                "the member's claims on the main channel may not count towards this plan's deductible: {}. Repeat this with --previous-plan and --witness. If that plan's file is lost, use `carecord claim adjust`",
                failure.cause()
            ));
        }
    }

    async fn try_link_main_account(&self, there: &Arc<Acting>, keys: &MemberKeys) -> Outcome<()> {
        let (main, patient) = (self.on(self.me.parent()).await?, &keys.patient);
        if main.covers(patient).await?.is_empty() || main.entries_of(patient).await?.is_empty() {
            return Ok(());
        }
        self.adopt(&main, patient).await?;
        let main_keys = self.keys_under(&main, patient, &self.plans_of(&main, patient).await?)?;
        let mut accounts = Vec::new();
        for (there, keys) in [(main, main_keys), (Arc::clone(there), keys.clone())] {
            let account = there.query(calls::account(patient).keys(&keys)).await?;
            if account.needs_adoption {
                return Err(adoption::lost(patient));
            }
            accounts.push(Linked { there, keys, account });
        }
        self.link_accounts(&accounts).await
    }
}
