//! Where somebody's records lie: on the channel, on home channels, and as sealed claims in its circles.

use std::collections::BTreeMap;

use carecord_health::error::ABSENT;
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::{Purpose, Role};
use carecord_sdk::Error;
use carecord_sdk::health::{Person, calls};
use tokio::sync::OnceCell;

use crate::acting::{Sought, meant, whole_id};
use crate::codes::Code;
use crate::commands::target::Caller;
use crate::error::{Failure, Outcome};
use crate::homes::across;
use crate::output::Output;
use crate::session::{Session, from_sdk};

pub(super) const OPENABLE: Sought = Sought::new("record that you may open", "record list").if_missing(
    "`carecord record list` shows the ids, for the same --as. If the record is not among them, ask its patient for consent: `carecord consent request --patient PATIENT`",
);

pub(super) struct Places {
    /// The caller on the channel, then in each circle.
    persons: Vec<Person>,
    role: Option<Role>,
    /// Whether reading a list also delivers missing keys.
    delivers_keys: bool,
    /// The records of the circles, with their place among the persons.
    in_circles: OnceCell<BTreeMap<Id, usize>>,
    /// The same for all that an insurer may read. It is listed only if no claim names a record.
    readable: OnceCell<BTreeMap<Id, usize>>,
}

impl Places {
    pub(super) async fn of(caller: &Caller, session: &Session) -> Outcome<Self> {
        Self::new(caller, session, caller.places(session, None).await?.items)
    }

    fn new(caller: &Caller, session: &Session, places: Vec<(String, Person)>) -> Outcome<Self> {
        Ok(Self {
            persons: places.into_iter().map(|(_, person)| person).collect(),
            role: caller.role(session)?,
            delivers_keys: true,
            in_circles: OnceCell::new(),
            readable: OnceCell::new(),
        })
    }

    /// Like [`Places::of`], but a circle with a damaged ledger does not keep the chart from being read.
    pub(super) async fn for_reading(
        caller: &Caller,
        session: &Session,
        output: Output,
    ) -> Outcome<Self> {
        Self::new(caller, session, caller.places(session, Some(output)).await?.items)
    }

    /// Like [`Places::for_reading`], but the circles are not asked if `record` is a whole id that is found outside them.
    pub(super) async fn for_opening(
        caller: &Caller,
        session: &Session,
        record: Option<&str>,
        output: Output,
    ) -> Outcome<Self> {
        // An insurer reads claims, so a record with the same id elsewhere must not come first.
        let is_insurer = caller.role(session)? == Some(Role::Insurer);
        let record = record.and_then(Id::new).filter(|_| !is_insurer);
        let (here, found) = caller.look_up(session, None, record.as_ref()).await?;
        let places = match found.is_some_and(|found| found.has_record) {
            true => vec![(here.channel_name().to_owned(), here)],
            false => caller.places_beside(here, session, Some(output)).await?.items,
        };
        Self::new(caller, session, places)
    }

    /// Like [`Places::of`], and it also finds those of `records` that a circle has erased already. An erasure can then be repeated.
    pub(super) async fn for_erasing(
        caller: &Caller,
        session: &Session,
        records: &[Id],
    ) -> Outcome<Self> {
        let places = Self::of(caller, session).await?;
        let found =
            Box::pin(places.claimed_or_erased(records)).await.map_err(|error| from_sdk(&error))?;
        Ok(Self { in_circles: found.into(), ..places })
    }

    /// For a caller that goes on with [`Person::cards_of_list`], which delivers the keys.
    pub(super) fn without_delivery(self) -> Self {
        Self { delivers_keys: false, ..self }
    }

    /// The id that `given` is, or that of the one openable record which it selects.
    pub(super) async fn id_of(&self, given: Option<&str>, purpose: Purpose) -> Outcome<Id> {
        let ids = async || self.openable_ids(purpose).await;
        match given {
            Some(given) => whole_id(OPENABLE, given, ids).await,
            None => meant(OPENABLE, ids().await?, Id::to_string, None),
        }
    }

    pub(super) async fn openable_ids(&self, purpose: Purpose) -> Outcome<Vec<Id>> {
        Ok(self.openable(purpose).await?.into_iter().map(|record| record.id).collect())
    }

    /// The records that they may open: a patient's own, and those of others.
    pub(super) async fn openable(&self, purpose: Purpose) -> Outcome<Vec<Record>> {
        let (all, complete) = self.openable_in_each(purpose).await?;
        complete.map(|()| all.into_iter().flat_map(|it| it.1).collect())
    }

    /// The same, place by place. The inner failure names the home channels that did not answer.
    pub(super) async fn openable_in_each(
        &self,
        purpose: Purpose,
    ) -> Outcome<(Vec<(&Person, Vec<Record>)>, Outcome<()>)> {
        let (mut all, mut complete) = (Vec::new(), Ok(()));
        for person in &self.persons {
            let (records, answered) = self.openable_by(person, purpose).await?;
            complete = complete.and(answered);
            all.push((person, records));
        }
        Ok((all, complete))
    }

    async fn openable_by(
        &self,
        person: &Person,
        purpose: Purpose,
    ) -> Outcome<(Vec<Record>, Outcome<()>)> {
        let own = async {
            if self.role != Some(Role::Patient) {
                return Ok(Vec::new());
            }
            person.connect_for(person.id()).await;
            let own = if self.delivers_keys {
                person.my_records().await
            } else {
                person.own_chart().await
            };
            own.map_err(|error| from_sdk(&error))
        };
        let shared = across(person, async |it| match self.delivers_keys {
            true => it.records_for_me(purpose).await,
            false => it.readable(purpose).await,
        });
        let (own, shared) = futures::join!(own, shared);
        let (mut records, (shared, answered)) = (own?, shared?);
        records.extend(shared);
        Ok((records, answered))
    }

    /// They in the circle that has a record; else on the channel.
    pub(super) async fn keeping(&self, record: &Id) -> Outcome<&Person> {
        Ok(&self.persons[self.place_of(record).await?])
    }

    /// The caller on a patient's channel. Fails if the record that they could open there is another patient's.
    pub(super) async fn keeping_for(
        &self,
        patient: &Id,
        record: &Id,
        purpose: Purpose,
    ) -> Outcome<Person> {
        let there = self.keeping(record).await?.for_patient(patient).await;
        let there = there.map_err(|error| from_sdk(&error))?;
        let (openable, _) = self.openable_by(&there, purpose).await?;
        if openable.iter().any(|it| it.id == *record && it.owner != *patient) {
            return Err(Failure::new(Code::Argument, "this record belongs to another patient")
                .hint("`carecord record list` shows each record's patient"));
        }
        Ok(there)
    }

    /// `records` in their order, those together that follow each other in one place.
    pub(super) async fn in_runs(&self, records: &[Id]) -> Outcome<Vec<(&Person, Vec<Id>)>> {
        let mut runs: Vec<(usize, Vec<Id>)> = Vec::new();
        for record in records {
            match (self.place_of(record).await?, runs.last_mut()) {
                (place, Some((last, run))) if place == *last => run.push(record.clone()),
                (place, _) => runs.push((place, vec![record.clone()])),
            }
        }
        Ok(runs.into_iter().map(|(place, run)| (&self.persons[place], run)).collect())
    }

    async fn place_of(&self, record: &Id) -> Outcome<usize> {
        let mut found = self.in_circles.get_or_try_init(|| self.claimed()).await;
        if self.role == Some(Role::Insurer)
            && found.as_ref().is_ok_and(|it| !it.contains_key(record))
        {
            found = self.readable.get_or_try_init(|| Box::pin(self.readable_for_payment())).await;
        }
        Ok(found.map_err(|error| from_sdk(&error))?.get(record).copied().unwrap_or(0))
    }

    async fn claimed_or_erased(&self, records: &[Id]) -> Result<BTreeMap<Id, usize>, Error> {
        let mut found = self.claimed().await?;
        if self.persons.len() == 1 || self.role != Some(Role::Patient) {
            return Ok(found);
        }
        for record in self.persons[0].all_pages(calls::records::list_mine).await? {
            found.entry(record.id).or_insert(0);
        }
        for (place, circle) in self.persons.iter().enumerate().skip(1) {
            for record in records {
                if !found.contains_key(record) && has_erased(circle, record).await? {
                    found.insert(record.clone(), place);
                }
            }
        }
        Ok(found)
    }

    /// A claim names its record also when that is erased, or closed to the caller.
    async fn claimed(&self) -> Result<BTreeMap<Id, usize>, Error> {
        let mut found = BTreeMap::new();
        for (place, person) in self.persons.iter().enumerate().skip(1) {
            found.extend(person.claims().await?.into_iter().map(|claim| (claim.record, place)));
            if self.role == Some(Role::Patient) {
                // `my_records` would also deliver keys, and so make every command wait for an insurer's vault that hangs.
                let own = person.all_pages(calls::records::list_mine).await?;
                found.extend(own.into_iter().map(|record| (record.id, place)));
            }
        }
        Ok(found)
    }

    /// A claim names only the record of its latest version. This list also has the earlier ones.
    async fn readable_for_payment(&self) -> Result<BTreeMap<Id, usize>, Error> {
        let mut found = BTreeMap::new();
        for (place, person) in self.persons.iter().enumerate().skip(1) {
            let readable = person.readable(Purpose::Payment).await?;
            found.extend(readable.into_iter().map(|record| (record.id, place)));
        }
        Ok(found)
    }
}

/// Asks only the caller's own organisation, because the insurer must not learn the ids of other records.
async fn has_erased(circle: &Person, record: &Id) -> Result<bool, Error> {
    let contract = circle.contract();
    let proposal = calls::records::tombstone(record).proposal(contract);
    match proposal
        .organisations([contract.network().gateway().signer().msp_id()])
        .build()?
        .evaluate()
        .await
    {
        Err(error) if error.is_refused(ABSENT.id) => Ok(false),
        answer => answer.map(|_| true),
    }
}
