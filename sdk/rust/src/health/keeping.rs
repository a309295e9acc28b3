//! Keeping records and ending them: erasure with the vaults' receipts, retention, legal holds, and another home.

use carecord_health::consent::Grant;
use carecord_health::error::ABSENT;
use carecord_health::ids::{Id, MspId};
use carecord_health::model::Tombstone;
use carecord_health::page::PAGE_MAX;
use carecord_proto::carecord::vault::SignedReceipt;

use super::{Person, random_id};
use crate::health::calls;
use crate::vault::RECORDS_PER_REQUEST;
use crate::{Contract, Error, operation};

/// Records and grants that are moved to a new home in one transaction.
const MOVED_AT_ONCE: u32 = 50;

/// An erased record, and what the vaults say of it.
#[derive(Clone, Debug)]
pub struct Erased {
    /// What is left on the ledger.
    pub tombstone: Tombstone,
    /// Each organisation's receipt that its vault has no key to the record any more. They verify offline.
    pub receipts: Vec<(MspId, SignedReceipt)>,
    /// Who did not answer: their vaults delete when they are back; ask them again with [`Person::deletion_receipt`].
    pub silent: Vec<MspId>,
}

/// For patients.
impl Person {
    /// Ends a record for good and asks every organisation's vault for its receipt.
    ///
    /// Refused while a law or an order keeps the record; [`Person::kept`] tells what does. Idempotent: of a record that is
    /// erased already it fetches the receipts.
    pub async fn erase(&self, record: &Id) -> Result<Erased, Error> {
        operation(async {
            let (tombstone, tx_id) = self.tombstone(record).await?;
            Ok(self.with_receipts(&[tombstone], tx_id.as_deref()).await?.swap_remove(0))
        })
        .await
    }

    /// The same of many records, up to the first that fails; those before it are in `erased` then, too. Of those that are erased
    /// already the receipts are fetched, so a call that was broken off can be repeated.
    pub async fn erase_all(&self, records: &[Id], erased: &mut Vec<Erased>) -> Result<(), Error> {
        operation(async {
            for records in records.chunks(RECORDS_PER_REQUEST) {
                let (mut tombstones, mut last) = (Vec::new(), None);
                let erasing = async {
                    for record in records {
                        let (tombstone, tx_id) = self.tombstone(record).await?;
                        tombstones.push(tombstone);
                        last = tx_id.or_else(|| last.take());
                    }
                    Ok::<_, Error>(())
                };
                let ended = erasing.await;
                if !tombstones.is_empty() {
                    erased.extend(self.with_receipts(&tombstones, last.as_deref()).await?);
                }
                ended?;
            }
            Ok(())
        })
        .await
    }

    /// Like [`Person::erase_all`], with up to 100 records in one transaction. Its event is `RecordsErased`, not `RecordErased`.
    ///
    /// A refused batch is halved until the record that causes the refusal is alone, such as one that is already erased.
    pub async fn erase_in_batches(
        &self,
        records: &[Id],
        erased: &mut Vec<Erased>,
    ) -> Result<(), Error> {
        operation(async {
            let size = RECORDS_PER_REQUEST.min(PAGE_MAX as usize);
            let mut batches = Vec::from_iter(records.chunks(size).rev());
            while let Some(records) = batches.pop() {
                match Box::pin(self.erase_together(records)).await? {
                    Some((left, tx_id)) => {
                        erased.extend(self.with_receipts(&left, Some(tx_id.as_str())).await?);
                    }
                    None if records.len() == 1 => Box::pin(self.erase_all(records, erased)).await?,
                    None => {
                        let (first, second) = records.split_at(records.len() / 2);
                        batches.extend([second, first]);
                    }
                }
            }
            Ok(())
        })
        .await
    }

    /// Erases records in one transaction. `None` if that is refused.
    async fn erase_together(
        &self,
        records: &[Id],
    ) -> Result<Option<(Vec<Tombstone>, String)>, Error> {
        let (left, tx_id) = match self.submit_noted(calls::records::erase_many(records)).await {
            Err(error) if error.refused().is_some() || error.is_of_older_peer() => return Ok(None),
            erased => erased?,
        };
        match left.iter().map(|it| &it.record).eq(records) {
            true => Ok(Some((left, tx_id))),
            false => Err(Error::Untrusted("a peer reports other records than were erased")),
        }
    }

    /// What is left of a record, and the transaction if it is erased only now.
    async fn tombstone(&self, record: &Id) -> Result<(Tombstone, Option<String>), Error> {
        match self.erase_on_ledger(record).await {
            Err(error) if error.is_refused(ABSENT.id) => {
                match self.agreed_call(calls::records::tombstone(record)).await {
                    Ok(left) if left.owner == self.id => Ok((left, None)),
                    Err(unasked) if unasked.refused().is_none() => Err(unasked),
                    _ => Err(error),
                }
            }
            erased => erased.map(|(tombstone, tx_id)| (tombstone, Some(tx_id))),
        }
    }

    async fn erase_on_ledger(&self, record: &Id) -> Result<(Tombstone, String), Error> {
        let (left, tx_id) = self.submit_noted(calls::records::erase(record)).await?;
        (left.record == *record)
            .then_some((left, tx_id))
            .ok_or(Error::Untrusted("a peer tells of another record than was erased"))
    }

    async fn with_receipts(
        &self,
        tombstones: &[Tombstone],
        tx_id: Option<&str>,
    ) -> Result<Vec<Erased>, Error> {
        let patient = tombstones.first().map_or(&self.id, |it| &it.owner);
        let me = &*self.at(patient).await?;
        let orgs = me.organisations()?;
        let asked = Vec::from_iter(orgs.iter().map(|org| me.receipts_of(org, tombstones, tx_id)));
        let answers = futures::future::join_all(asked).await;
        let erased = |(at, tombstone): (usize, &Tombstone)| {
            let (mut receipts, mut silent) = (Vec::new(), Vec::new());
            for (org, answer) in orgs.iter().cloned().zip(&answers) {
                match answer.as_ref().and_then(|all| all.get(at)) {
                    Some(receipt) => receipts.push((org, receipt.clone())),
                    None => silent.push(org),
                }
            }
            Erased { tombstone: tombstone.clone(), receipts, silent }
        };
        Ok(tombstones.iter().enumerate().map(erased).collect())
    }

    /// An organisation's receipt that its vault has no key to an erased record of the caller's.
    pub async fn deletion_receipt(&self, org: &MspId, record: &Id) -> Result<SignedReceipt, Error> {
        let me = &*self.at(&self.id).await?;
        let answer = me.vault(org)?.delete_wraps_with_receipt(record.as_str(), None).await?;
        answer.receipt.ok_or(Error::Answer("a deletion without receipt"))
    }

    /// A vault believes its own peer, so that one has to know of the erasure first.
    async fn receipts_of(
        &self,
        org: &MspId,
        tombstones: &[Tombstone],
        tx_id: Option<&str>,
    ) -> Option<Vec<SignedReceipt>> {
        let ids = tombstones.iter().map(|left| left.record.to_string()).collect();
        let vault = self.vault(org).ok()?.after(tx_id.unwrap_or_default());
        let asked = vault.delete_many(ids, None);
        self.lines_to(org).ok()?.unless_silent(asked).await?.ok()
    }

    /// Lets the practitioners of an organisation add records for the caller.
    pub async fn grant_write(&self, org: &MspId) -> Result<Grant, Error> {
        self.call(calls::records::grant_write(&random_id()?, org)).await
    }
}

/// Takes over a patient who wants to come; an administrator's act, after a certificate was issued for the patient's key.
pub async fn accept_transfer(admin: &Contract, patient: &Id) -> Result<(), Error> {
    operation(async {
        calls::records::accept_transfer(patient).send(admin).await?;
        move_on(admin, patient).await
    })
    .await
}

/// Takes the records and grants of a patient who came to their new home: to be repeated if [`accept_transfer`] was cut off.
pub async fn move_on(admin: &Contract, patient: &Id) -> Result<(), Error> {
    operation(async {
        loop {
            let way = calls::records::move_on(patient, MOVED_AT_ONCE).send(admin).await?;
            if way.is_done() {
                return Ok(());
            }
        }
    })
    .await
}
