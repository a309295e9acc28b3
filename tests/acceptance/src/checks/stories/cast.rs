//! Who plays in a story, what they must not leave on any disk, and how a story ends.

use std::collections::BTreeMap;
use std::future::Future;
use std::time::Duration;

use carecord::codes::Code;
use carecord::demo::generate;
use carecord::error::{Failure, Outcome};
use carecord::people;
use carecord::scan::{self, Options, Terms};
use carecord::session::{from_sdk, retry};
use carecord::state::{NetworkDir, UserEntry};
use carecord_ca::{KeyKind, Person as NewPerson};
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::token::{Amount, Currency, NewMoney, NewSettings};
use carecord_health::vocabulary::Purpose;
use carecord_sdk::health::{Person, init_token, mint, random_id};
use carecord_sdk::{Contract, Error};

use crate::registered::register;
use crate::trial::{CHANNEL, DEMO, Trial};
use crate::{Context, Finding};

const REGISTRAR: &str = "hospital-admin";
/// The contracts' answer for what is not there, or not for the caller.
pub(super) const ABSENT: &str = "CR-CC-030";
/// No money above this, ever.
const CAP: Amount = Amount(1_000_000_000);
const PATIENCE: Duration = Duration::from_secs(120);

/// Somebody whom the demonstration network does not have.
#[derive(Clone, Copy)]
pub(super) struct Player {
    pub(super) name: &'static str,
    pub(super) organisation: &'static str,
    pub(super) role: &'static str,
}

/// A running network with everybody registered.
pub(super) struct Cast {
    trial: Trial,
    people: BTreeMap<String, Person>,
    /// What is looked for at the end.
    secrets: Terms,
}

// === impl Cast ===

impl Cast {
    /// Brings a network up and registers its people, and `more`.
    pub(super) async fn gathered(context: &Context, story: &str, more: &[Player]) -> Outcome<Self> {
        let mut trial = Trial::up(context, story, DEMO).await?;
        for Player { name, organisation, role } in more {
            let person = NewPerson {
                name: (*name).to_owned(),
                role: Some((*role).to_owned()),
                admin: false,
                key: KeyKind::P256,
            };
            people::enrol_all(trial.session().dir(), organisation, &[person])?;
        }
        trial.reopen()?;
        let session = trial.session();
        let acts = |user: &&UserEntry| user.role.as_deref().is_some_and(|role| role != REGISTRAR);
        let users: Vec<&UserEntry> = session.file().users.iter().filter(acts).collect();
        let people = register(session, &users).await?;
        let people = users.iter().map(|user| user.name.clone()).zip(people).collect();
        Ok(Self { trial, people, secrets: Terms::new() })
    }

    /// A person of the story.
    pub(super) fn person(&self, name: &str) -> Outcome<Person> {
        let found = self.people.get(name).cloned();
        found.ok_or_else(|| Failure::new(Code::Unknown, format!("nobody is called {name}")))
    }

    /// The administrator of an organisation.
    pub(super) fn registrar(&self, name: &str) -> Outcome<Contract> {
        let session = self.trial.session();
        let user = session.file().user(name)?;
        Ok(session.gateway(user, None)?.network(CHANNEL).contract(carecord_health::NAME))
    }

    /// One call whose effect every peer then knows.
    pub(super) async fn done<T, F: Future<Output = Result<T, Error>>>(
        &self,
        call: impl Fn() -> F,
    ) -> Outcome<T> {
        self.trial.done(call).await
    }

    /// An attempt to open that the ledger must deny and keep, and did.
    pub(super) async fn denied(
        &self,
        reader: &Person,
        record: &Id,
        purpose: Purpose,
    ) -> Outcome<()> {
        match retry(|| reader.open_record(record, purpose)).await {
            Err(Error::Denied { .. }) => self.trial.settle().await,
            Err(error) => Err(from_sdk(&error)),
            Ok(_) => Err(short("a record was opened by whom the patient never allowed")),
        }
    }

    /// A record opens to the reader with exactly these bytes.
    pub(super) async fn reads(
        &self,
        reader: &Person,
        record: &Id,
        purpose: Purpose,
        content: &[u8],
    ) -> Outcome<()> {
        let opened = self.done(|| reader.open_record(record, purpose)).await?;
        must(opened.content == content, "a record came back with other bytes")
    }

    /// A made-up patient's chart; none of it may be found on a disk afterwards.
    pub(super) fn chart(&mut self, seed: u64) -> Outcome<Vec<Vec<u8>>> {
        let patients = generate(1, seed);
        let records = patients.into_iter().flat_map(|patient| patient.records).collect::<Vec<_>>();
        for record in &records {
            self.secret(record)?;
        }
        Ok(records)
    }

    /// A text that must not be found on a disk afterwards; the people in it neither, if it is FHIR.
    pub(super) fn secret(&mut self, text: &[u8]) -> Outcome<()> {
        let value = serde_json::from_slice(text).map_err(|error| short(error.to_string()))?;
        self.secrets.add_bundle(&value);
        self.secrets.add_text(scan::Class::Canary, &String::from_utf8_lossy(text));
        Ok(())
    }

    /// Stores contents one after the other; their data keys must not be found on a disk afterwards.
    pub(super) async fn stored(
        &mut self,
        author: &Person,
        patient: &Person,
        contents: &[Vec<u8>],
        tags: &[Id],
    ) -> Outcome<Vec<Record>> {
        let mut records = Vec::with_capacity(contents.len());
        for content in contents {
            let store = || author.add_tagged_record(patient.id(), content, tags);
            let record = self.done(store).await?;
            let key = self.done(|| patient.data_key(&record.id, Purpose::PatientRequest)).await?;
            self.secrets.add_key(key.as_bytes());
            records.push(record);
        }
        Ok(records)
    }

    /// The rules of the token, agreed by two organisations, and this much CARE for each of `to`.
    pub(super) async fn funded(&self, to: &[&Person], amount: Amount) -> Outcome<()> {
        let registrars = [self.registrar("registrar-a")?, self.registrar("registrar-b")?];
        issue(&self.trial, &registrars, to, amount).await
    }

    /// All nodes agree, and no disk tells what the story was about.
    pub(super) async fn closed(self, figure: String) -> Outcome<Finding> {
        let agreed = self.trial.agreed().await.is_ok();
        // What a peer still holds in memory is in no file.
        self.trial.run(&["network", "down", "--quiet"], PATIENCE).await?;
        let dir = NetworkDir::new(self.trial.dir())?;
        let options = Options { show: true, ..Options::default() };
        let report = scan::network(&dir, &self.secrets, options)?;
        let terms: usize = report.terms.values().sum();
        let ok = agreed && report.clean && report.complete && terms > 0;
        let finding = Finding::new(figure, ok)
            .remark(format!("{} of {terms} secrets found on disks", report.hits_total))
            .remark(if agreed { "all nodes agree" } else { "nodes do not agree" });
        Ok(match report.hits.first() {
            Some(hit) => finding.remark(format!("first: {hit:?}")),
            None => finding,
        })
    }
}

/// Two organisations agree on the rules of the token, then on money for each of `to`.
pub(in crate::checks) async fn issue(
    trial: &Trial,
    registrars: &[Contract; 2],
    to: &[&Person],
    amount: Amount,
) -> Outcome<()> {
    let settings = NewSettings { id: fresh()?, network: fresh()?, care_cap: CAP, credit_cap: CAP };
    for registrar in registrars {
        trial.done(|| init_token(registrar, &settings)).await?;
    }
    for person in to {
        let currency = Currency::Care;
        let money = NewMoney { id: fresh()?, to: person.id().clone(), currency, amount };
        for registrar in registrars {
            trial.done(|| mint(registrar, &money)).await?;
        }
    }
    Ok(())
}

/// A fresh random id.
pub(super) fn fresh() -> Outcome<Id> {
    random_id().map_err(|error| from_sdk(&error))
}

/// A story goes on only if this holds.
pub(super) fn must(holds: bool, otherwise: &str) -> Outcome<()> {
    if holds { Ok(()) } else { Err(short(otherwise)) }
}

pub(super) fn short(cause: impl Into<String>) -> Failure {
    Failure::new(Code::Short, cause.into())
}
