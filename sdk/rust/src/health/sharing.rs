//! Sharing: a caller who may open a record wraps its data key to somebody else, under a grant or a referral.

use carecord_health::claims::{Claim, record_tag};
use carecord_health::consent::decision::{Facts, Question, Reader, decide};
use carecord_health::consent::{Grant, Grantee, NewGrant};
use carecord_health::identity::PublicSubject;
use carecord_health::ids::{Id, MspId};
use carecord_health::model::Record;
use carecord_health::page::Page;
use carecord_health::records::OPENED_MAX;
use carecord_health::vocabulary::{Decision, Effect, Purpose, Verb};
use futures::{StreamExt, TryStreamExt, stream};

use super::accessing::Wanted;
use super::chart::{SealTo, kept_by};
use super::keepers::Under;
use super::protection::Stored;
use super::records::Access;
use super::{Person, random_id};
use crate::Error;
use crate::effect::persist;
use crate::health::calls;
use crate::seal::DataKey;

/// Records whose keys are handed on at the same time.
pub(super) const RECORDS_AT_ONCE: usize = 8;

/// The records that a grant covers, and its reader. Two organisations have agreed on both.
type Covered = (Vec<Record>, PublicSubject);

/// Data keys of the caller's own records.
#[derive(Default)]
struct OpenedKeys(Vec<(Record, DataKey)>);

impl OpenedKeys {
    /// None if the record has changed since it was opened.
    fn key_of(&self, record: &Record) -> Option<&DataKey> {
        self.0.iter().find(|(it, _)| it == record).map(|(_, key)| key)
    }
}

impl Person {
    /// Wraps to the person whom a grant permits to read the data keys of the records that it covers now.
    ///
    /// The patient does it, or their guardian; whoever passed a grant on does it once the referral is accepted. `own` is the
    /// purpose for which the caller may open the records. For a grant to more than one person, the keys are wrapped as
    /// records are written, and by [`Person::deliver_keys`]. A patient's call that was broken off goes on where it stopped.
    ///
    /// Answers the records that were left out because the caller has no key to them.
    pub async fn hand_on_covered(&self, grant: &Grant, own: Purpose) -> Result<Vec<Id>, Error> {
        self.hand_on_prepared(grant, own, None, &OpenedKeys::default()).await
    }

    /// Awaits `written`, which puts the caller's `new` grant on the ledger, and then does [`Person::hand_on_covered`].
    /// Returns the grant with the result of that second step.
    ///
    /// The first records are opened meanwhile, so that both transactions commit together. None is opened if the ledger would
    /// refuse the grant.
    pub async fn hand_on_after<E>(
        &self,
        new: &NewGrant,
        written: impl Future<Output = Result<Grant, E>>,
    ) -> Result<(Grant, Result<Vec<Id>, Error>), E> {
        let own = Purpose::PatientRequest;
        // The list is read after the commit. The author of any later record sees the grant, and delivers the key.
        let listed = async {
            let grant = written.await?;
            let covered = Box::pin(self.covered(&grant, own)).await.ok().flatten();
            Ok::<_, E>((grant, covered))
        };
        let (listed, opened) = futures::join!(listed, Box::pin(self.open_lacking(new)));
        let ((grant, covered), opened) = (listed?, opened.unwrap_or_default());
        let keyless = Box::pin(self.hand_on_prepared(&grant, own, covered, &opened)).await;
        Ok((grant, keyless))
    }

    /// Only the first attempt uses `listed`. A retry lists the records again.
    async fn hand_on_prepared(
        &self,
        grant: &Grant,
        own: Purpose,
        mut listed: Option<Covered>,
        opened: &OpenedKeys,
    ) -> Result<Vec<Id>, Error> {
        persist(|| self.hand_on_lacking(grant, own, listed.take(), opened)).await
    }

    /// One peer's word decides only what the patient opens. Two organisations agree later on what is handed on, and to whom.
    async fn open_lacking(&self, new: &NewGrant) -> Result<OpenedKeys, Error> {
        let Grantee::Subject { subject } = &new.grantee else { return Ok(OpenedKeys::default()) };
        let me = &*self.at(&self.id).await?;
        me.connect_to_holders();
        let preview =
            me.preview(calls::consent::grant(&NewGrant { id: random_id()?, ..new.clone() }));
        let first_page = me.call(calls::records::list_mine("", OPENED_MAX as u32));
        let (grant, to, Page { items: mut records, .. }) =
            futures::try_join!(preview, me.subject(subject), first_page)?;
        records.retain(covered_by(&grant, &to, &[]));
        let nearest = MspId::new(me.primary()?).ok_or(Error::Answer("own MSP id"))?;
        let (vault, kid) = (me.vault(&nearest)?, me.key_of(&to)?.kid);
        let sealed = vault.find_many(kept_by(&nearest, &records), kid.as_str()).await?;
        records.retain(|it| {
            it.keepers.contains(&nearest) && !sealed.iter().any(|id| id == it.id.as_str())
        });
        if records.is_empty() {
            return Ok(OpenedKeys::default());
        }
        records.iter().for_each(|it| me.connect_to(&it.keepers));
        let keys = me.data_keys(&records).await?;
        let opened = records.into_iter().zip(keys).filter_map(|(it, key)| Some((it, key?)));
        Ok(OpenedKeys(opened.collect()))
    }

    /// Like [`Self::seal_chart`], but opens no record a second time.
    async fn seal_with(
        &self,
        records: Vec<Record>,
        opened: &OpenedKeys,
        to: &SealTo,
    ) -> Result<Vec<Record>, Error> {
        let (known, others): (Vec<_>, Vec<_>) =
            records.into_iter().partition(|it| opened.key_of(it).is_some());
        let keys = known.iter().map(|it| opened.key_of(it).cloned()).collect();
        let (left, others_left) =
            futures::join!(self.seal_opened(&known, keys, to), self.seal_chart(&others, to));
        Ok([left?, others_left?].concat())
    }

    /// None if the grant is not to one person.
    async fn covered(&self, grant: &Grant, own: Purpose) -> Result<Option<Covered>, Error> {
        let Grantee::Subject { subject } = &grant.grantee else { return Ok(None) };
        let me = &*self.at(&grant.patient).await?;
        let records = async {
            match grant.patient == *me.id() {
                true => me.agreed_chart().await,
                false => me.readable(own).await,
            }
        };
        // Of the claims alone the insurer needs the keys, unless the patient names more.
        let claims = async {
            match grant.purposes.contains(&Purpose::Payment) && grant.patient == *me.id() {
                true => me.claims().await,
                false => Ok(vec![]),
            }
        };
        let (mut records, claims, to) =
            futures::try_join!(records, claims, me.agreed_subject(subject))?;
        records.retain(covered_by(grant, &to, &claims));
        Ok(Some((records, to)))
    }

    async fn hand_on_lacking(
        &self,
        grant: &Grant,
        own: Purpose,
        listed: Option<Covered>,
        opened: &OpenedKeys,
    ) -> Result<Vec<Id>, Error> {
        let covered = if listed.is_some() { listed } else { self.covered(grant, own).await? };
        let Some((mut records, to)) = covered else { return Ok(vec![]) };
        let me = &*self.at(&grant.patient).await?;
        if grant.patient == *me.id() && !records.is_empty() {
            records = Box::pin(me.seal_with(records, opened, &me.key_of(&to)?)).await?;
        }
        let passed_on = grant.parent.is_some() && grant.patient != *me.id();
        let referral = if passed_on { grant.id.as_str() } else { "" };
        me.open_and_hand_on(records.iter(), own, (&to, referral)).await
    }

    /// The one person to whom a new grant permits records by name, and those records; none if there is more to it, or something
    /// fails.
    pub(super) async fn open_named(&self, new: &NewGrant) -> Option<(PublicSubject, Vec<Access>)> {
        let named = new.scope.as_ref()?.records.as_ref()?;
        let Grantee::Subject { subject } = &new.grantee else { return None };
        if new.effect == Some(Effect::Deny) {
            return None;
        }
        let opened = stream::iter(named)
            .map(|record| self.open_to_share(record, Purpose::PatientRequest, ""))
            .buffer_unordered(RECORDS_AT_ONCE)
            .try_collect();
        futures::try_join!(self.agreed_subject(subject), opened).ok()
    }

    /// Hands on the keys of those records, opened before their reader had a grant, that the grant covers.
    pub(super) async fn hand_on_opened(
        &self,
        grant: &Grant,
        to: &PublicSubject,
        opened: &[Access],
    ) -> Result<(), Error> {
        let is_covered = covered_by(grant, to, &[]);
        let covered = opened.iter().filter(|opened| is_covered(&opened.record));
        stream::iter(covered)
            .map(|opened| self.hand_on_newest(opened, to))
            .buffer_unordered(RECORDS_AT_ONCE)
            .try_collect()
            .await
    }

    /// Hands on the key of an opened record, or of the version that was written meanwhile: it has a key of its own.
    async fn hand_on_newest(&self, opened: &Access, to: &PublicSubject) -> Result<(), Error> {
        let own = Purpose::PatientRequest;
        let Record { id, version, .. } = &opened.record;
        let newest = self.call(calls::records::get(id, &own));
        let (newest, handed_on) = futures::join!(newest, self.hand_on(opened, to, ""));
        let newest: Record = newest?;
        if newest.version == *version {
            return handed_on;
        }
        self.hand_on(&self.open_to_share(id, own, "").await?, to, "").await
    }

    /// Opens each of `records` for the caller's `own` purpose, and hands its key on to `reader`.
    ///
    /// Answers the records that were left out because the caller has no key to them: one whose author's client broke off must
    /// not keep the others from the reader.
    pub(super) async fn open_and_hand_on(
        &self,
        records: impl Iterator<Item = &Record>,
        own: Purpose,
        (reader, referral): (&PublicSubject, &str),
    ) -> Result<Vec<Id>, Error> {
        let hand_on = async |record: &Record| {
            self.hand_on(&self.open_to_share(&record.id, own, referral).await?, reader, referral)
                .await
        };
        let mut handed_on = stream::iter(records).map(hand_on).buffered(RECORDS_AT_ONCE);
        let mut keyless = Vec::new();
        while let Some(done) = handed_on.next().await {
            match done {
                Err(Error::NoKey { record }) => keyless.push(record),
                done => done?,
            }
        }
        Ok(keyless)
    }

    /// Opens a record whose data key is to be handed on: more than one peer must name the vaults that keep it.
    pub(super) async fn open_to_share(
        &self,
        record: &Id,
        purpose: Purpose,
        referral: &str,
    ) -> Result<Access, Error> {
        let fetch = |record: Record, tx_id: String| async move {
            let key = self.released(&record, &tx_id);
            let (key, ()) = futures::try_join!(key, self.check_keepers(&record, purpose))?;
            Ok(Access { record, key, tx_id })
        };
        self.with_permit(Wanted::to_pass_on(record, purpose, referral), fetch).await
    }

    /// Wraps the data key of a record that was opened for it to another person's verified key: as its owner, or under a referral
    /// to that person. Peers of two organisations must have agreed on who `reader` is.
    pub(super) async fn hand_on(
        &self,
        Access { record, key, tx_id }: &Access,
        reader: &PublicSubject,
        referral: &str,
    ) -> Result<(), Error> {
        let wrapped = self.key_of(reader)?.wrap(record, key)?;
        self.store_wraps((record, key), &[wrapped], Under { tx_id, referral }, Stored::Shares).await
    }

    pub(super) fn key_of(&self, reader: &PublicSubject) -> Result<SealTo, Error> {
        let registered = reader.encryption_key.as_ref();
        let registered = registered.ok_or(Error::Untrusted("the reader has no encryption key"))?;
        let public = self.verified_key(&reader.id, registered)?;
        Ok(SealTo { person: reader.id.clone(), kid: registered.registration.kid.clone(), public })
    }
}

/// Whether a grant alone lets somebody read a record, once it has begun, for any of its purposes; `claims` are the patient's.
fn covered_by(grant: &Grant, to: &PublicSubject, claims: &[Claim]) -> impl Fn(&Record) -> bool {
    let PublicSubject { id, role, msp, .. } = to.clone();
    let reader = Reader { id, role, msp, groups: vec![] };
    move |record| {
        let mut facts = Facts::from(record);
        let named = claims.iter().filter(|claim| claim.record == record.id);
        facts.tags.extend(named.map(|claim| record_tag(&claim.insurer)));
        let (reader, owner, verb, now) = (&reader, &grant.patient, Verb::Read, grant.from);
        let is_permitted = |&purpose: &Purpose| {
            let question = Question { reader, owner, record: &facts, verb, purpose, now };
            decide(&question, std::slice::from_ref(grant)).decision == Decision::Permit
        };
        record.owner == grant.patient && grant.purposes.iter().any(is_permitted)
    }
}
