//! Finding and delivering missing keys: who may read a record is compared with who has a key share in its vaults (decision 46).
//!
//! The comparison asks one peer and changes nothing. A delivery takes the usual ways, on which two organisations must agree.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use carecord_health::consent::decision::{Facts, in_scope};
use carecord_health::consent::{Grant, Recipient};
use carecord_health::error::ABSENT;
use carecord_health::identity::Custodian;
use carecord_health::ids::{Id, Kid, MspId};
use carecord_health::keys::custodian_id;
use carecord_health::model::{Record, RecordStatus};
use carecord_health::vocabulary::Purpose;
use carecord_proto::carecord::vault::KeyHolder;
use futures::FutureExt;

use super::Person;
use super::chart::kept_by;
use super::quorum::at_keepers;
use crate::effect::{Effect, aside, observed};
use crate::health::Call;
use crate::health::calls;
use crate::wrap::NEEDED;
use crate::{Error, operation};

/// The patients whose records an author looks after in one pass: those for whom it wrote last.
const PATIENTS_MAX: usize = 20;
/// Records that one pass opens one by one; the next pass goes on.
const REPAIRS_MAX: usize = 100;

/// For each vault that answered, and each record, who has a share there.
type Holders<'a> = BTreeMap<&'a MspId, BTreeMap<String, Vec<KeyHolder>>>;

type ReadersKey = ([Id; 2], Vec<Id>, Vec<bool>);

/// What the comparison found.
#[derive(Default)]
struct Missing {
    /// For each reader, the caller's own records to which they lack a key.
    by_reader: BTreeMap<Id, BTreeSet<Id>>,
    /// Records whose shares are all stored again.
    to_repair: BTreeSet<Id>,
    /// The caller's own records to which the caller has no key.
    keyless: Vec<Id>,
}

/// Who should have a key. The ledger is asked once for all records that its rules cannot tell apart.
#[derive(Default)]
struct Expected {
    /// The caller's grants, as patient.
    grants: Vec<Grant>,
    /// By patient, author, tags, and which of these grants cover the record.
    readers: BTreeMap<ReadersKey, Vec<Recipient>>,
    /// By patient and keepers.
    custodians: BTreeMap<(Id, Vec<MspId>), Vec<Custodian>>,
}

impl Person {
    /// Delivers the keys that readers and custodians lack: of the caller's own records for [`Purpose::PatientRequest`], else of
    /// those that the caller wrote and may open for `purpose`. Returns the caller's own records to which the caller has no key.
    ///
    /// Listing records does this too, and ignores a failure. No record is opened unless a key is missing.
    pub async fn deliver_keys(&self, purpose: Purpose) -> Result<Vec<Id>, Error> {
        let records = match purpose {
            Purpose::PatientRequest => self.own_chart().await?,
            _ => self.readable(purpose).await?,
        };
        operation(self.deliver(&records, purpose, usize::MAX)).await
    }

    /// The same for records that were just listed. A failure leaves it to the next list. Returns whether it stored a key.
    pub(super) async fn deliver_aside(&self, records: &[Record], purpose: Purpose) -> bool {
        aside(observed(self.deliver(records, purpose, REPAIRS_MAX))).await.1 != Effect::None
    }

    async fn deliver(
        &self,
        records: &[Record],
        purpose: Purpose,
        repairs_max: usize,
    ) -> Result<Vec<Id>, Error> {
        let mut results = vec![self.reclaim_linked(records).boxed().await.map(|()| Vec::new())];
        for (me, records) in self.by_channel(&self.looked_after(records)).await? {
            results.push(Box::pin(me.deliver_here(&records, purpose, repairs_max)).await);
        }
        Ok(results.into_iter().collect::<Result<Vec<_>, _>>()?.concat())
    }

    async fn deliver_here(
        &self,
        records: &[Record],
        purpose: Purpose,
        repairs_max: usize,
    ) -> Result<Vec<Id>, Error> {
        let Missing { by_reader, mut to_repair, keyless } = self.missing(records).await?;
        let chart = if by_reader.is_empty() { Vec::new() } else { self.agreed_chart().await? };
        for (reader, lacking) in by_reader {
            to_repair.extend(self.deliver_to(&reader, lacking, &chart).await?);
        }
        let mut failure = None;
        for record in to_repair.into_iter().take(repairs_max) {
            match Box::pin(self.repair_wraps(&record, purpose)).await {
                Err(error) if error.is_unreached() => return Err(error),
                // One record must not keep the others from their readers.
                repaired => failure = repaired.err().or(failure),
            }
        }
        failure.map_or(Ok(keyless), Err)
    }

    /// The records whose keys the caller may store.
    fn looked_after(&self, records: &[Record]) -> Vec<Record> {
        let is_open = |it: &&Record| it.status == RecordStatus::Active && !it.hidden;
        let is_own = |it: &&Record| it.owner == self.id || it.author == self.id;
        let mut own = Vec::from_iter(records.iter().filter(is_open).filter(is_own).cloned());
        own.sort_by_key(|it| std::cmp::Reverse(it.created));
        let mut patients = BTreeSet::new();
        own.retain(|it| {
            patients.contains(&it.owner)
                || patients.len() < PATIENTS_MAX && patients.insert(it.owner.clone())
        });
        own
    }

    /// Those records whose current version has too few shares for each of these keys. Nothing is opened.
    ///
    /// Vaults tell this only to the patient, a guardian, the author, or an officer about the records keys.
    pub async fn without_shares(
        &self,
        records: &[Record],
        kids: &[Kid],
    ) -> Result<Vec<Record>, Error> {
        let mut lacking = Vec::new();
        for (me, records) in self.by_channel(records).await? {
            let holders = me.key_holders(&records).await?;
            let opens = |record: &Record, kid: &Kid| {
                let shares =
                    Held::of(record, &holders).0.iter().filter(|it| has(it.1, kid)).count();
                shares >= record.keepers.len().min(NEEDED.into())
            };
            lacking.extend(
                records.iter().filter(|it| !kids.iter().any(|kid| opens(it, kid))).cloned(),
            );
        }
        Ok(lacking)
    }

    /// Splits one channel's records into those that have enough emergency shares to be opened, and the others.
    pub(super) async fn by_emergency_shares(
        &self,
        records: &[Record],
    ) -> Result<(Vec<Record>, Vec<Record>), Error> {
        let holders = self.key_holders(records).await?;
        Ok(records.iter().cloned().partition(|record| {
            let held = Held::of(record, &holders);
            record.keepers.iter().map(|it| held.shares_of(&custodian_id(it))).sum::<usize>()
                >= NEEDED.into()
        }))
    }

    async fn key_holders<'a>(&self, records: &'a [Record]) -> Result<Holders<'a>, Error> {
        let ask =
            |keeper| async move { self.vault(keeper)?.holders(kept_by(keeper, records)).await };
        at_keepers(records, ask).await
    }

    async fn missing(&self, records: &[Record]) -> Result<Missing, Error> {
        let holders = self.key_holders(records).await?;
        let (mut expected, mut missing) = (Expected::default(), Missing::default());
        if records.iter().any(|record| record.owner == self.id) {
            expected.grants = self.my_grants().await?;
            expected.grants.retain(|grant| grant.revoked.is_none());
        }
        for record in records {
            self.compare(record, &holders, &mut expected, &mut missing).await?;
        }
        Ok(missing)
    }

    async fn compare(
        &self,
        record: &Record,
        holders: &Holders<'_>,
        expected: &mut Expected,
        missing: &mut Missing,
    ) -> Result<(), Error> {
        let (held, is_own) = (Held::of(record, holders), record.owner == self.id);
        let own_shares = held.shares_of(&self.id);
        if own_shares < record.keepers.len().min(NEEDED.into()) {
            missing.keyless.extend(is_own.then(|| record.id.clone()));
            return Ok(());
        }
        let custodians = expected.custodians_of(self, record).await?;
        if own_shares < held.0.len() || held.lacks_custodian(custodians) {
            missing.to_repair.insert(record.id.clone());
            return Ok(());
        }
        let lacking = self.lacking(expected.readers_of(self, record).await?, &held);
        if is_own {
            for reader in lacking {
                missing.by_reader.entry(reader).or_default().insert(record.id.clone());
            }
        } else if !lacking.is_empty() {
            // An author does not see the grants, so a similar record's readers are only a guess.
            let readers = self.about(calls::consent::recipients_of(&record.id)).await?;
            if !self.lacking(&readers, &held).is_empty() {
                missing.to_repair.insert(record.id.clone());
            }
        }
        Ok(())
    }

    /// Those readers, other than the caller, who lack a share and have a usable key.
    fn lacking(&self, readers: &[Recipient], held: &Held<'_>) -> Vec<Id> {
        let lacks = |it: &&Recipient| {
            it.subject != self.id
                && held.lacks(&it.key.registration.kid)
                && self.verified_key(&it.subject, &it.key).is_ok()
        };
        readers.iter().filter(lacks).map(|it| it.subject.clone()).collect()
    }

    /// Seals those of the caller's records to a reader that they may read; returns the records that have to be opened one by one.
    async fn deliver_to(
        &self,
        reader: &Id,
        mut lacking: BTreeSet<Id>,
        chart: &[Record],
    ) -> Result<Vec<Id>, Error> {
        let page = |after: &str, limit| calls::records::list_closed_to(reader, after, limit);
        let closed = self.agreed_pages(page).await?;
        for record in closed {
            lacking.remove(&record.id);
        }
        let records = Vec::from_iter(chart.iter().filter(|it| lacking.contains(&it.id)).cloned());
        let to = self.key_of(&self.agreed_subject(reader).await?)?;
        let left = Box::pin(self.seal_chart(&records, &to)).await?;
        Ok(left.into_iter().map(|record| record.id).collect())
    }

    /// What the ledger lists for a record; nothing if the caller may not write to it any more.
    async fn about<T>(&self, call: Call<Vec<T>>) -> Result<Vec<T>, Error> {
        match self.call(call).await {
            Err(error) if error.is_refused(ABSENT.id) => Ok(Vec::new()),
            listed => listed,
        }
    }
}

impl Expected {
    async fn readers_of(&mut self, me: &Person, record: &Record) -> Result<&[Recipient], Error> {
        let facts = Facts::from(record);
        let mut covering = Vec::from_iter(self.grants.iter().map(|it| in_scope(&it.scope, &facts)));
        // The author decides the records office, and a later version may have another author.
        covering.push(record.version > 1);
        let people = [record.owner.clone(), record.author.clone()];
        Ok(match self.readers.entry((people, record.tags.clone(), covering)) {
            Entry::Occupied(known) => known.into_mut().as_slice(),
            Entry::Vacant(new) => {
                new.insert(me.about(calls::consent::recipients_of(&record.id)).await?).as_slice()
            }
        })
    }

    async fn custodians_of(&mut self, me: &Person, record: &Record) -> Result<&[Custodian], Error> {
        Ok(match self.custodians.entry((record.owner.clone(), record.keepers.clone())) {
            Entry::Occupied(known) => known.into_mut().as_slice(),
            Entry::Vacant(new) => {
                new.insert(me.about(calls::consent::custodians(&record.id)).await?).as_slice()
            }
        })
    }
}

/// Who has a share of one record's key, at each of its keepers that answered.
struct Held<'a>(Vec<(&'a MspId, &'a [KeyHolder])>);

impl<'a> Held<'a> {
    fn of(record: &'a Record, holders: &'a Holders<'_>) -> Self {
        let at = |keeper: &'a MspId| {
            let (_, by_record) = holders.iter().find(|(org, _)| **org == keeper)?;
            Some((keeper, by_record.get(record.id.as_str())?.as_slice()))
        };
        Self(record.keepers.iter().filter_map(at).collect())
    }

    /// For any key of that person.
    fn shares_of(&self, person: &Id) -> usize {
        let is_theirs = |it: &KeyHolder| it.recipient_id == person.as_str();
        self.0.iter().filter(|(_, holders)| holders.iter().any(is_theirs)).count()
    }

    fn lacks(&self, kid: &Kid) -> bool {
        self.0.iter().any(|(_, holders)| !has(holders, kid))
    }

    fn lacks_custodian(&self, custodians: &[Custodian]) -> bool {
        let lacks = |Custodian { org, key, .. }: &Custodian| {
            self.0.iter().any(|(at, holders)| *at == org && !has(holders, &key.registration.kid))
        };
        custodians.len() >= NEEDED.into() && custodians.iter().any(lacks)
    }
}

fn has(holders: &[KeyHolder], kid: &Kid) -> bool {
    holders.iter().any(|it| it.recipient_kid == kid.as_str())
}

/// Programs spawn these calls, so their futures have to stay `Send`.
const _: fn(&Person, &Record) = |person, record| {
    fn is_send(_: impl Send) {}
    is_send(person.my_records());
    is_send(person.records_for_me(Purpose::Treatment));
    is_send(person.add_record(&record.owner, &[]));
    is_send(person.add_version(record, &[]));
    is_send(person.hide(record));
    is_send(person.unhide(record));
    is_send(person.erase(&record.id));
    is_send(person.revoke(&record.id, &record.author));
    is_send(person.reseal());
};
