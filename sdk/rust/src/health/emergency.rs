//! Emergencies: a practitioner whom two organisations named reads without the patient's consent, in everyone's sight.
//!
//! ```text
//! BreakGlass ──► grant of 4 h ──► records:Open ──► share of custodian 1 ─┐
//!                                             └──► share of custodian 2 ─┴─► data key ──► content
//! ```

use aws_lc_rs::hmac;
use carecord_health::consent::{EmergencyMode, EmergencyPreset, Grant, NewEmergency};
use carecord_health::error::{ABSENT, LIMIT, TAKEN};
use carecord_health::identity::Custodian;
use carecord_health::ids::{Commitment, Id, MspId};
use carecord_health::keys::{self, custodian_id};
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use carecord_proto::carecord::vault::{Refusal, Wrap};
use carecord_proto::hash::sha256;
use carecord_sealing::custody::{NEEDED, Of, Receiver, join_unverified, seal_shares};
use futures::StreamExt;
use futures::stream::FuturesUnordered;

use super::accessing::Wanted;
use super::chart::kept_by;
use super::identity::verified_key;
use super::records::{Access, Opened, binding, opened};
use super::{Person, random_id};
use crate::effect::persist;
use crate::health::calls;
use crate::seal::{self, DataKey};
use crate::vault::RECORDS_PER_REQUEST;
use crate::{Error, operation};

/// After so many emergencies with one patient and reason, the ids are random.
const DECLARATIONS_MAX: usize = 16;

/// A broken glass.
#[derive(Clone, Debug)]
pub struct Broken {
    /// The grant that came of it; its id is the emergency's.
    pub grant: Grant,
    /// What reviewers need beside the reason to check it against the ledger: SHA-256(salt ‖ reason) is the commitment.
    pub salt: Id,
}

impl Person {
    /// Reads one record in an emergency: breaks the glass for its patient, and opens it with what two custodians release.
    pub async fn read_in_emergency(
        &self,
        patient: &Id,
        record: &Id,
        reason: &str,
    ) -> Result<(Broken, Opened), Error> {
        operation(async {
            let broken = self.break_glass(patient, reason, true).await?;
            Ok((broken, self.open_in_emergency(record).await?))
        })
        .await
    }

    /// Gives oneself a grant of four hours in an emergency, which is reviewed: for the patient's summary, or for everything.
    ///
    /// While that grant lasts, the same call returns it again.
    pub async fn break_glass(
        &self,
        patient: &Id,
        reason: &str,
        full: bool,
    ) -> Result<Broken, Error> {
        let (key, subject) = (self.id_key()?, format!("emergency {patient} {full} {reason}"));
        // An id from before a key rotation collides with no new one. A failed look-up must not prevent the access.
        if self.former.is_some()
            && let Ok(Some(running)) = Box::pin(self.running_emergency(patient, &subject)).await
        {
            return Ok(running);
        }
        for number in 0..DECLARATIONS_MAX {
            let id = self.derived_id(&key, &subject, number);
            let refusal = match self.declare(id, patient, reason, full).await {
                Err(error) if error.is_refused(TAKEN.id) || error.is_refused(LIMIT.id) => error,
                declared => return declared,
            };
            if let Some(running) = Box::pin(self.running_emergency(patient, &subject)).await? {
                return Ok(running);
            }
            if refusal.is_refused(LIMIT.id) {
                return Err(refusal);
            }
        }
        self.declare(random_id()?, patient, reason, full).await
    }

    async fn running_emergency(
        &self,
        patient: &Id,
        subject: &str,
    ) -> Result<Option<Broken>, Error> {
        let running = Box::pin(self.at(patient).await?.grants_for_me()).await?;
        let keys = self.id_keys()?;
        Ok(running.into_iter().filter(|it| it.patient == *patient).find_map(|grant| {
            let key = keys.iter().find(|key| {
                (0..DECLARATIONS_MAX).any(|it| self.derived_id(key, subject, it) == grant.id)
            })?;
            Some(Broken { salt: self.salt_of(key, &grant.id), grant })
        }))
    }

    fn salt_of(&self, key: &hmac::Key, emergency: &Id) -> Id {
        self.derived_id(key, &format!("salt {emergency}"), 0)
    }

    async fn declare(
        &self,
        id: Id,
        patient: &Id,
        reason: &str,
        full: bool,
    ) -> Result<Broken, Error> {
        let salt = self.salt_of(&self.id_key()?, &id);
        let hash = hex::encode(sha256(&[salt.as_str().as_bytes(), reason.as_bytes()]));
        let reason = Commitment::new(hash).ok_or(Error::Answer("a commitment of 32 bytes"))?;
        let new = NewEmergency { id, patient: patient.clone(), reason, full };
        let grant = self.call(calls::consent::break_glass(&new)).await?;
        Ok(Broken { grant, salt })
    }

    /// Opens a record of a patient for whom the caller broke the glass.
    pub async fn open_in_emergency(&self, record: &Id) -> Result<Opened, Error> {
        let wanted = Wanted::to_read(record, Purpose::EmergencyTreatment);
        self.with_permit(wanted, |record, tx_id| self.fetch_in_emergency(record, tx_id)).await
    }

    async fn fetch_in_emergency(&self, record: Record, tx_id: String) -> Result<Opened, Error> {
        let (me, record, tx_id) = (&*self.at(&record.owner).await?, &record, &tx_id);
        let open = |key| async move {
            opened(
                Access { record: record.clone(), key, tx_id: tx_id.clone() },
                &me.sealed(record).await?,
            )
        };
        match me.with_emergency_shares(record, tx_id, open).await {
            Err(error) => Err(me.or_lost(record, error).await),
            Ok(mut opened) => {
                super::reading::take(&mut opened.content);
                Ok(opened)
            }
        }
    }

    /// Calls `decrypt` with the key of each two custodians' shares, until one is authentic.
    pub(super) async fn with_emergency_shares<T, F: Future<Output = Result<T, Error>>>(
        &self,
        record: &Record,
        tx_id: &str,
        decrypt: impl Fn(DataKey) -> F,
    ) -> Result<T, Error> {
        let kid = self.kid();
        let ask = |custodian| {
            let kid = kid.as_str();
            async move {
                self.vault(custodian)?
                    .after(tx_id)
                    .release_share(record.id.as_str(), kid, tx_id)
                    .await
            }
        };
        let mut asked: FuturesUnordered<_> = record.keepers.iter().map(ask).collect();
        let (mut shares, mut failures) = (Vec::<Wrap>::new(), Vec::new());
        while let Some(answer) = asked.next().await {
            let Ok(share) = answer.map_err(|error| failures.push(error)) else { continue };
            for other in &shares {
                let two = [other.clone(), share.clone()];
                let joined = join_unverified(&two, of(record), &self.encryption, tx_id);
                let Some(key) = joined.ok().and_then(|it| DataKey::from_bytes(&it)) else {
                    continue;
                };
                match decrypt(key).await {
                    Err(Error::Seal(seal::Error::NotAuthentic)) => {}
                    opened => return opened,
                }
            }
            shares.push(share);
        }
        let apart = Error::Untrusted("the custodians' shares do not belong together");
        // One vault's refusal must not hide the outage of another, unless too few are left to make a key.
        let refusals = failures.iter().filter(|it| it.is_denied()).count();
        let is_refused = record.keepers.len() - refusals < NEEDED.into();
        Err(failures.into_iter().max_by_key(|it| it.is_denied() == is_refused).unwrap_or(apart))
    }

    /// Sets what an emergency opens of the caller. If nothing, the custodians' shares of all records are deleted; if something
    /// again, they are stored again. Idempotent.
    pub async fn set_emergency(&self, preset: &EmergencyPreset) -> Result<(), Error> {
        operation(async {
            self.call(calls::consent::set_emergency(preset)).await?;
            let records = persist(|| self.own_chart()).await?;
            if preset.mode == EmergencyMode::Forbid {
                return persist(|| self.delete_emergency_shares(&records)).await;
            }
            for record in records {
                match self.repair_wraps(&record.id, Purpose::PatientRequest).await {
                    // A record that nobody can open must not keep the others from the custodians.
                    Err(Error::NoKey { .. }) => {}
                    repaired => repaired?,
                }
            }
            Ok(())
        })
        .await
    }

    /// A vault that is away drops its shares when it sees the preset; nothing is released meanwhile.
    async fn delete_emergency_shares(&self, records: &[Record]) -> Result<(), Error> {
        let me = &*self.at(&self.id).await?;
        for keeper in &me.organisations()? {
            let Some(key) = me.custodian(keeper).await? else { continue };
            let (vault, kid) = (me.vault(keeper)?, key.registration.kid.as_str());
            for ids in kept_by(keeper, records).chunks(RECORDS_PER_REQUEST) {
                let deleted = vault.delete_many(ids.to_vec(), Some(kid));
                match me.lines_to(keeper)?.unless_silent(deleted).await {
                    Some(Err(error)) if !error.is_transient() => return Err(error),
                    _ => {}
                }
            }
        }
        Ok(())
    }

    async fn custodian(&self, org: &MspId) -> Result<Option<keys::EncryptionKey>, Error> {
        match self.call(calls::identity::custodian(org)).await {
            Ok(key) => Ok(Some(key)),
            Err(error) if error.is_refused(ABSENT.id) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// One share of a record's data key for each of its custodians; none if the patient forbids emergencies, or fewer than two
    /// organisations have registered a key.
    pub(super) async fn emergency_shares(
        &self,
        record: &Record,
        key: &DataKey,
    ) -> Result<Vec<Wrap>, Error> {
        let custodians = self.agreed_call(calls::consent::custodians(&record.id)).await?;
        self.shares_for(&custodians, record, key)
    }

    /// The same for custodians on whom two organisations have agreed.
    pub(super) fn shares_for(
        &self,
        custodians: &[Custodian],
        record: &Record,
        key: &DataKey,
    ) -> Result<Vec<Wrap>, Error> {
        let mut verified = Vec::with_capacity(custodians.len());
        for Custodian { org, share, key } in custodians {
            let owner = custodian_id(org);
            let public = verified_key(self.network().name(), &owner, key)?;
            verified.push((owner, *share, key.registration.kid.as_str(), public));
        }
        if verified.len() < NEEDED.into() {
            return Ok(Vec::new());
        }
        let to = verified.iter().map(|(_, share, kid, public)| (*share, Receiver { kid, public }));
        let to: Vec<_> = to.collect();
        let sealed = seal_shares(key.as_bytes(), of(record), record.keepers.len(), &to)?;
        let named = sealed.into_iter().zip(&verified);
        Ok(named.map(|(share, (to, ..))| Wrap { recipient_id: to.to_string(), ..share }).collect())
    }

    /// What an organisation's vault refused to whom; for auditors.
    pub async fn refusals_at(&self, org: &MspId) -> Result<Vec<Refusal>, Error> {
        let ask = |me: Self| async move {
            if me.holds(org.as_str()) { me.vault(org)?.refusals().await } else { Ok(Vec::new()) }
        };
        self.across(ask).await?.complete()
    }
}

fn of(record: &Record) -> Of<'_> {
    Of { binding: binding(record), data_key_id: record.data_key.as_str() }
}
