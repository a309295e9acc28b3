//! The first and last steps of storing key shares, and who holds shares of committed versions.

use std::collections::BTreeMap;

use carecord_proto::carecord::vault::{
    KeyHolder, PendingKeys, Protect, RecordIds, chart_header::Step,
};

use super::{RECORDS_PER_REQUEST, Vault};
use crate::Error;

/// Wraps of one version that a vault takes before it is committed.
pub(crate) const PENDING_WRAPS_MAX: usize = 32;
/// How a vault of an older release refuses a step that it does not know.
const UNKNOWN_STEP: &str = "no step is named";

impl Vault {
    /// Stores this vault's shares of a version that the caller is about to commit; false if the vault is too old for that.
    pub async fn store_pending(&self, keys: PendingKeys) -> Result<bool, Error> {
        self.unless_too_old(Step::Pending(keys), Vec::new()).await
    }

    /// Returns when a write would survive the loss of any one vault. A vault of an older release cannot see to that.
    pub async fn protect(&self, write: Protect) -> Result<(), Error> {
        self.protect_for(write, Vec::new()).await
    }

    /// It also fails if a holder has lost the new share of one of these readers, who are named by their key ids.
    pub(crate) async fn protect_for(
        &self,
        write: Protect,
        readers: Vec<String>,
    ) -> Result<(), Error> {
        self.unless_too_old(Step::Protect(write), readers).await.map(drop)
    }

    async fn unless_too_old(&self, step: Step, readers: Vec<String>) -> Result<bool, Error> {
        match self.chart_for("", step, readers).await {
            Err(Error::Gateway { status, .. }) if status.message().ends_with(UNKNOWN_STEP) => {
                Ok(false)
            }
            Err(error) if error.is_of_older_peer() => Ok(false),
            stored => stored.map(|_| true),
        }
    }

    /// For each record, who has a wrap of its current data key here. The list is empty for a record about which the caller may
    /// not know that.
    pub async fn holders(
        &self,
        ids: Vec<String>,
    ) -> Result<BTreeMap<String, Vec<KeyHolder>>, Error> {
        let (mut all, mut left) = (BTreeMap::new(), ids.as_slice());
        while !left.is_empty() {
            let asked = &left[..left.len().min(RECORDS_PER_REQUEST)];
            let step = Step::Holders(RecordIds { ids: asked.to_vec() });
            let answered = self.chart("", step).await?.holders;
            if !(1..=asked.len()).contains(&answered.len()) {
                return Err(Error::Answer("key holders of other records than were asked for"));
            }
            left = &left[answered.len()..];
            all.extend(asked.iter().cloned().zip(answered.into_iter().map(|it| it.holders)));
        }
        Ok(all)
    }
}
