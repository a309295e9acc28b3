//! Consent: a patient permits or forbids, and hands data keys on to whom they permit.

use carecord_health::consent::{Amendment, Grant, Grantee, NewGrant, NewScope, Recipient};
use carecord_health::error::{ABSENT, STATE, TAKEN};
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::{Decision, Purpose, Verb};

use super::repeats::is_written;
use super::{Person, random_id};
use crate::effect::persist;
use crate::health::calls;
use crate::{Error, operation};

impl Person {
    /// Permits `reader` to read for `purpose` until a time (seconds since 1970): all records, or only `records`.
    ///
    /// Without `records`, consent to payment opens what is claimed from the reader's organisation and nothing else, and one to
    /// research is refused.
    ///
    /// The data keys of what is permitted are wrapped to the reader, so that the reader can open it afterwards. The same
    /// consent given twice is one grant, see [`Person::give_once`].
    pub async fn grant(
        &self,
        reader: &Id,
        purpose: Purpose,
        until: i64,
        records: Option<Vec<Id>>,
    ) -> Result<Grant, Error> {
        let new = NewGrant {
            id: random_id()?,
            effect: None,
            grantee: Grantee::Subject { subject: reader.clone() },
            verbs: vec![Verb::Read],
            purposes: vec![purpose],
            scope: records.map(|records| NewScope {
                records: Some(records),
                except_records: None,
                tags: None,
                except_tags: None,
                created_from: None,
                created_until: None,
            }),
            from: None,
            until,
            delegate: None,
        };
        self.give_once(&new).await
    }

    /// Writes a grant of any form; if it permits one person to read, the data keys that it covers are wrapped to them.
    ///
    /// Its records are opened while the ledger takes the grant: a doctor may be waiting. Idempotent: the grant's id
    /// is the idempotency key. A permit by name lifts a block on that person: see [`Person::block_lifted_by`].
    pub async fn give(&self, new: &NewGrant) -> Result<Grant, Error> {
        operation(self.followed(new, Box::pin(self.permit(new)))).await
    }

    /// Hands on the keys that a grant covers, once `written` has put it on the ledger.
    pub(super) async fn followed(
        &self,
        new: &NewGrant,
        written: impl Future<Output = Result<Grant, Error>>,
    ) -> Result<Grant, Error> {
        if new.scope.as_ref().is_none_or(|it| it.records.is_none()) {
            let (grant, keyless) = self.hand_on_after(new, written).await?;
            return keyless.map(|_| grant);
        }
        let (grant, ready) = futures::join!(written, self.open_named(new));
        let grant = grant?;
        match ready {
            Some((to, opened)) => persist(|| self.hand_on_opened(&grant, &to, &opened)).await?,
            None => drop(self.hand_on_covered(&grant, Purpose::PatientRequest).await?),
        }
        Ok(grant)
    }

    /// Writes a grant of any form, unless it is written already; its reader gets the keys by [`Person::hand_on_covered`].
    pub async fn permit(&self, new: &NewGrant) -> Result<Grant, Error> {
        match self.call(calls::consent::grant(new)).await {
            Err(error) if error.is_refused(TAKEN.id) => {
                self.my_grants().await?.into_iter().find(|it| is_written(it, new)).ok_or(error)
            }
            grant => grant,
        }
    }

    /// The block that a permit of the caller's has lifted. A program must tell the patient, because it stays lifted.
    pub async fn block_lifted_by(&self, permit: &Grant) -> Result<Option<Grant>, Error> {
        Ok(self.my_grants().await?.into_iter().find(|it| it.was_lifted_by(permit)))
    }

    /// Changes a grant; data keys that it covers from now on are wrapped to its grantee.
    pub async fn amend(&self, amendment: &Amendment) -> Result<Grant, Error> {
        operation(async {
            let grant = self.call(calls::consent::amend(amendment)).await?;
            self.hand_on_covered(&grant, Purpose::PatientRequest).await?;
            Ok(grant)
        })
        .await
    }

    /// Ends a grant; the reader's wraps are deleted from the vaults, but for records that another grant still covers.
    ///
    /// Idempotent: for a grant that has ended already it deletes what is left.
    pub async fn revoke(&self, grant: &Id, reader: &Id) -> Result<(), Error> {
        operation(async {
            match self.end_grant(grant).await {
                Err(error) if !error.is_refused(STATE.id) => Err(error),
                _ => self.take_keys_back(reader).await,
            }
        })
        .await
    }

    /// Deletes a reader's wraps from the vaults, but for records that a grant covers still. May be repeated.
    pub async fn take_keys_back(&self, reader: &Id) -> Result<(), Error> {
        persist(|| self.delete_closed(reader)).await
    }

    async fn delete_closed(&self, reader: &Id) -> Result<(), Error> {
        let Some(key) = self.subject(reader).await?.encryption_key else { return Ok(()) };
        let page = |after: &str, limit| calls::records::list_closed_to(reader, after, limit);
        let closed = match self.agreed_pages(page).await {
            Err(error) if error.is_of_older_peer() => self.closed_one_by_one(reader).await?,
            closed => closed?,
        };
        self.delete_wraps(&closed, &key.registration.kid).await
    }

    async fn closed_one_by_one(&self, reader: &Id) -> Result<Vec<Record>, Error> {
        let mut closed = Vec::new();
        for record in self.agreed_chart().await? {
            let readers = self.agreed_call(calls::consent::recipients_of(&record.id)).await?;
            closed.extend(readers.iter().all(|other| other.subject != *reader).then_some(record));
        }
        Ok(closed)
    }

    /// Whether the caller could open a record for `purpose` now; leaves no trace.
    pub async fn may_open(&self, record: &Id, purpose: Purpose) -> Result<bool, Error> {
        let answer = self.call(calls::consent::check(record, &purpose)).await?;
        Ok(answer.decision == Decision::Permit)
    }

    /// Grants what the caller was asked for, and wraps the data keys that it covers. Idempotent while the grant holds.
    pub async fn approve_request(&self, request: &Id) -> Result<Grant, Error> {
        operation(async {
            let grant = match self.call(calls::consent::approve(request)).await {
                Err(error) if error.is_refused(ABSENT.id) => {
                    let is_approved = |it: &Grant| it.id == *request && it.revoked.is_none();
                    self.my_grants().await?.into_iter().find(is_approved).ok_or(error)?
                }
                grant => grant?,
            };
            self.hand_on_covered(&grant, Purpose::PatientRequest).await?;
            Ok(grant)
        })
        .await
    }

    /// To whom the data key of a new record of `patient` with these tags is to be wrapped.
    pub(super) async fn recipients(
        &self,
        patient: &Id,
        tags: &[Id],
    ) -> Result<Vec<Recipient>, Error> {
        self.agreed_call(calls::consent::recipients(patient, tags)).await
    }
}
