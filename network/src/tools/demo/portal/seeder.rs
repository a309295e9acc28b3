//! Acts on the ledger as the demo's users.

use std::io::Cursor;
use std::path::PathBuf;

use carecord_health::error::{STATE, TAKEN};
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_proto::hash::sha256;
use carecord_sdk::card::Card;
use carecord_sdk::health::Call;
use carecord_sdk::health::{Person, Upload};
use futures::future::LocalBoxFuture;
use serde_json::Value;

use super::RunCommand;
use super::calendar::Calendar;
use super::data::{Catalogue, Patient};
use super::journal::Journal;
use crate::chain;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::error::{Failure, Outcome};
use crate::session::{Session, from_sdk, retry};
use crate::wallet::Wallet;

/// As much stack as a command has when it runs by itself.
const STACK_BYTES: usize = 8 << 20;

pub(super) struct Seeder {
    pub(super) session: Session,
    pub(super) channel: String,
    pub(super) catalogue: Catalogue,
    pub(super) patients: [Patient; 3],
    pub(super) calendar: Calendar,
    pub(super) journal: Journal,
    /// The directory for files that users load in the portal.
    pub(super) files: PathBuf,
    pub(super) run: RunCommand,
}

/// A record to be stored.
pub(super) struct Draft<'a> {
    /// Unique among the patient's records. The record's id is derived from it.
    pub(super) name: String,
    pub(super) author: &'a str,
    pub(super) patient: &'a str,
    pub(super) card: Card,
    pub(super) content: Value,
}

impl Seeder {
    pub(super) fn person(&self, user: &str) -> Outcome<Person> {
        self.session.person(self.session.file().user(user)?, &self.channel)
    }

    pub(super) fn id_of(&self, user: &str) -> Outcome<Id> {
        Wallet::id_of(&self.session, user)
    }

    pub(super) fn msp_of(&self, organisation: &str) -> Outcome<&str> {
        Ok(&self.session.file().organisation(organisation)?.msp_id)
    }

    /// Runs a step unless it is done, and waits until all peers have committed it.
    pub(super) fn step<'a>(
        &'a self,
        name: &'a str,
        work: impl Future<Output = Outcome<()>> + 'a,
    ) -> LocalBoxFuture<'a, Outcome<()>> {
        let work = Box::pin(work);
        let settled = async move {
            work.await?;
            self.settle().await
        };
        Box::pin(self.journal.once(name, Box::pin(settled)))
    }

    pub(super) async fn settle(&self) -> Outcome<()> {
        for home in self.session.file().homes(&self.channel) {
            Box::pin(chain::settle(&self.session, &home.name)).await?;
        }
        Box::pin(chain::settle(&self.session, &self.channel)).await
    }

    /// Submits a transaction. It is no failure if an interrupted run, or a user, has already made the change.
    pub(super) async fn submit<T>(&self, user: &str, call: &Call<T>) -> Outcome<()> {
        let entry = self.session.file().user(user)?;
        let contract = match enrolment::is_person(entry) {
            true => self.person(user)?.contract().clone(),
            false => enrolment::contract(&self.session, entry, &self.channel)?.routed(),
        };
        match ledger(|| call.send(&contract)).await {
            Err(failure) if !failure.is(TAKEN) && !failure.is(STATE) => Err(failure),
            _ => self.settle().await,
        }
    }

    /// Runs a `carecord` command line, in which `@` stands for the directory of the demo's files.
    ///
    /// A command has its own runtime, so it needs its own thread. This waits for the thread without yielding: an
    /// interrupted demo must not delete its directory while a command still writes to it.
    pub(super) fn command(&self, line: &str) -> Outcome<()> {
        let expand = |word: &str| match word.strip_prefix('@') {
            Some(file) => self.files.join(file).display().to_string(),
            None => word.to_owned(),
        };
        let mut words = Vec::from_iter(line.split(' ').map(expand));
        words.push(format!("--dir={}", self.session.dir().root().display()));
        words.push(format!("--channel={}", self.channel));
        let run = self.run;
        let work = move || run(&Vec::from_iter(words.iter().map(String::as_str)));
        std::thread::Builder::new()
            .stack_size(STACK_BYTES)
            .spawn(work)
            .map_err(|error| Failure::new(Code::Demonstration, error))?
            .join()
            .map_err(|_| Failure::new(Code::Demonstration, "a command ended without a result"))?
    }

    /// Stores a record, or finishes the one that an interrupted run began.
    pub(super) async fn store(&self, draft: Draft<'_>) -> Outcome<Record> {
        let (author, patient) = (self.person(draft.author)?, self.id_of(draft.patient)?);
        let upload = Upload::with_id(draft.id()).map_err(|error| from_sdk(&error))?;
        let content = || Cursor::new(draft.content.to_string());
        ledger(|| author.store_record(&upload, &patient, content(), &[], Some(&draft.card))).await
    }
}

impl Draft<'_> {
    pub(super) fn id(&self) -> Id {
        fixed_id(&format!("{} of {}", self.name, self.patient))
    }
}

/// Calls the SDK with retries.
pub(super) async fn ledger<T, F: Future<Output = Result<T, carecord_sdk::Error>>>(
    call: impl Fn() -> F,
) -> Outcome<T> {
    retry(|| Box::pin(call())).await.map_err(|error| from_sdk(&error))
}

/// Somebody who tries the portal may have changed what a step relies on, such as a doctor's calendar. They can still use the demo.
pub(super) fn unless_refused(result: Outcome<()>) -> Outcome<()> {
    result.or_else(|failure| if failure.is_refusal() { Ok(()) } else { Err(failure) })
}

/// The same in every run, so that the ledger refuses a duplicate.
pub(super) fn fixed_id(name: &str) -> Id {
    let digest = sha256(&[b"carecord-portal-demo ".as_slice(), name.as_bytes()]);
    Id::new(hex::encode(&digest[..16])).expect("16 bytes are 32 hex digits")
}

pub(super) fn card(
    title: &str,
    kind: &str,
    date: Option<String>,
    source: Option<&str>,
) -> Outcome<Card> {
    Card::new(title.to_owned(), Some(kind.to_owned()), date, source.map(str::to_owned))
        .map_err(|error| Failure::new(Code::Demonstration, error))
}

/// An argument that is shorter to write as JSON, where optional fields are left out.
pub(super) fn typed<T: serde::de::DeserializeOwned>(json: serde_json::Value) -> Outcome<T> {
    serde_json::from_value(json).map_err(|error| Failure::new(Code::Demonstration, error))
}
