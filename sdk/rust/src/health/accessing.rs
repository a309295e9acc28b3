//! An access is a transaction, and then requests to the vaults that name it.
//!
//! The vaults refuse an access that has been overtaken: the patient has revoked anything since, or the record has a new version.
//! That says nothing about this reader, so the ledger is asked again.

use carecord_health::events::RecordAccess;
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::records::Attempt;
use carecord_health::vocabulary::{Decision, Purpose};
use futures::future::join_all;

use super::{Call, Person, calls};
use crate::Error;

/// How often an access is made, if each one is overtaken.
pub(super) const ACCESS_TRIES: usize = 3;

/// What the caller wants of a record.
#[derive(Clone, Copy)]
pub(super) struct Wanted<'a> {
    record: &'a Id,
    purpose: Purpose,
    /// Set if the key is only passed on. It is empty unless that happens under a referral.
    referral: Option<&'a str>,
}

/// A committed access that the ledger has permitted.
pub(super) struct Permit {
    pub(super) record: Record,
    tx_id: String,
    evidence: RecordAccess,
}

impl<'a> Wanted<'a> {
    pub(super) fn to_read(record: &'a Id, purpose: Purpose) -> Self {
        Self { record, purpose, referral: None }
    }

    pub(super) fn to_pass_on(record: &'a Id, purpose: Purpose, referral: &'a str) -> Self {
        Self { record, purpose, referral: Some(referral) }
    }

    fn call(self) -> Call<Attempt> {
        let Self { record, purpose, referral } = self;
        match referral {
            Some(id) => calls::records::open_to_pass(record, &purpose, Id::new(id).as_ref()),
            None => calls::records::open_and_get(record, &purpose),
        }
    }
}

impl Person {
    /// Submits an access. If the ledger permits it, `fetch` gets the record and the transaction's id.
    pub(super) async fn with_permit<T, F: Future<Output = Result<T, Error>>>(
        &self,
        wanted: Wanted<'_>,
        fetch: impl Fn(Record, String) -> F,
    ) -> Result<T, Error> {
        let mut tries = 0;
        loop {
            tries += 1;
            let permit = Box::pin(self.permitted(wanted)).await?;
            let refusal = match Box::pin(fetch(permit.record.clone(), permit.tx_id.clone())).await {
                Err(error) if error.is_denied() || matches!(error, Error::NoKey { .. }) => error,
                answer => return answer,
            };
            if tries == ACCESS_TRIES || !Box::pin(self.is_overtaken(wanted, &permit)).await {
                return Err(refusal);
            }
        }
    }

    /// Submits an access, and fetches nothing.
    pub(super) async fn permitted(&self, mut wanted: Wanted<'_>) -> Result<Permit, Error> {
        loop {
            match self.submit_noted(wanted.call()).await {
                Ok((Attempt { access, record: Some(record) }, tx_id)) => {
                    return Ok(Permit { record, tx_id, evidence: access });
                }
                Ok((_, tx_id)) => return Err(Error::Denied { tx_id }),
                Err(error) if !error.is_of_older_peer() => return Err(error),
                Err(_) if wanted.referral.is_some() => wanted.referral = None,
                Err(_) => return Box::pin(self.permitted_in_two_calls(wanted)).await,
            }
        }
    }

    async fn permitted_in_two_calls(&self, wanted: Wanted<'_>) -> Result<Permit, Error> {
        let Wanted { record, purpose, .. } = wanted;
        let (evidence, tx_id) = self.submit_noted(calls::records::open(record, &purpose)).await?;
        if evidence.decision != Decision::Permit {
            return Err(Error::Denied { tx_id });
        }
        let record = self.call(calls::records::get(record, &purpose)).await?;
        if evidence.data_key.as_ref() != Some(&record.data_key) {
            return Err(Error::Untrusted("the record changed while it was opened; try again"));
        }
        Ok(Permit { record, tx_id, evidence })
    }

    /// A vault gives no reason for a refusal. So this asks each holder's peer what it would decide now, which logs nothing.
    async fn is_overtaken(&self, wanted: Wanted<'_>, permit: &Permit) -> bool {
        let Ok(me) = self.where_permitted(&permit.record).await else { return false };
        let mut previews = Vec::new();
        for holder in &permit.record.keepers {
            previews.push(me.preview(wanted.call().organisations([holder])));
        }
        join_all(previews).await.into_iter().flatten().any(|Attempt { access, .. }| {
            access.decision != Decision::Permit
                || access.epoch > permit.evidence.epoch
                || access.version > permit.evidence.version
        })
    }
}
