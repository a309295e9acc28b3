//! A merge in the source brings the retired patient's entries into the survivor's chart. If the retired patient has an account
//! of their own, that must not uncover what they have hidden or erased there.

use carecord_client::error::Outcome;
use carecord_health::error::ABSENT;
use carecord_health::ids::Id;
use carecord_sdk::health::calls::identity;

use super::Writer;
use crate::ledger;
use crate::sync::journal::Page;
use crate::sync::notice;

impl Writer {
    /// Whether copying the chart of the account `retired` to `survivor` could show an entry that is closed in `retired`.
    ///
    /// `page` is the journal's page of `retired`. Once the two accounts are linked, the closed records belong to the survivor and
    /// keep their entries out.
    pub(in crate::sync) async fn could_uncover(
        &self,
        survivor: &Id,
        retired: &Id,
        page: Option<&Page>,
    ) -> Outcome<bool> {
        if self.kept_account(retired).await?.as_ref() == Some(survivor) {
            return Ok(false);
        }
        let Some(page) = page.filter(|page| !page.known.patients.is_empty()) else {
            // If the journal has lost the account, nothing tells which of its records are closed.
            return self.may_have_been_copied(retired).await;
        };
        let mut records = Vec::new();
        for part in page.parts.keys().filter(|part| *part != notice::PART) {
            records.push(self.record(retired, page, part));
        }
        Ok(!self.closed(retired, &records).await?.is_empty())
    }

    /// Whether the ledger has a record with the account's Patient resource, which every copied chart has.
    ///
    /// The ledger does not answer for an account that does not let this writer write. It may have done so earlier, so only an id
    /// that nobody has is known to have no copy.
    async fn may_have_been_copied(&self, account: &Id) -> Outcome<bool> {
        let record = [self.id(account, "Patient")];
        match ledger(|| self.me.written(account, &record)).await {
            Ok(open) => Ok(!open.is_empty() || !self.closed(account, &record).await?.is_empty()),
            Err(failure) if failure.is(ABSENT) => self.is_registered(account).await,
            Err(failure) => Err(failure),
        }
    }

    async fn is_registered(&self, account: &Id) -> Outcome<bool> {
        match ledger(|| self.me.call(identity::get(account))).await {
            Ok(_) => Ok(true),
            Err(failure) if failure.is(ABSENT) => Ok(false),
            Err(failure) => Err(failure),
        }
    }
}
