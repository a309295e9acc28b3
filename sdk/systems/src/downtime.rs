//! A hospital's downtime reader (decision 109).
//!
//! ```text
//! census ─▶ refresh ─▶ encrypted copies ─▶ desk ─▶ portal ─▶ browser
//!                                           └─▶ log and notes ─▶ filing ─▶ ledger
//! ```
//!
//! All parts run in one task, so its state needs no locks. No borrow of it is held across an `await`.

mod blocks;
pub(crate) mod census;
mod copy;
mod desk;
mod filing;
mod log;
mod opening;
mod refresh;
mod schedule;
mod store;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs::File;
use std::time::Duration;

use carecord_client::codes::Code;
use carecord_client::downtime::ReaderDirectory;
use carecord_client::error::{Failure, Outcome};
use carecord_client::session::Session;
use carecord_client::state::{NetworkDir, UserEntry};
use carecord_client::wallet::Wallet;
use carecord_health::ids::Id;
use carecord_sdk::health::Person;
use tokio::net::UnixListener;
use tokio::sync::Notify;

use crate::local_key::LocalKey;
use copy::{Copy, Label};
use log::Log;
use schedule::Schedule;
use store::Store;

/// How long one step waits for the ledger. After that, the ledger counts as unreachable.
const LEDGER_TIMEOUT: Duration = Duration::from_secs(10);

/// Keeps the emergency summaries of a hospital's current patients, and shows them while records cannot be opened.
pub struct DowntimeReader {
    dir: NetworkDir,
    user: UserEntry,
    store: Store,
    listener: UnixListener,
    log: RefCell<Log>,
    /// What the list of patients shows of each copy on the disk.
    labels: RefCell<BTreeMap<Id, Label>>,
    schedule: RefCell<Schedule>,
    has_news: Notify,
    _alone: File,
}

/// The reader's account at its own peer.
struct Connection {
    session: Session,
    me: Person,
}

impl DowntimeReader {
    /// The name of its user in the network directory.
    pub const USER: &str = "downtime-reader";

    /// Reads what an earlier run has kept, and listens. This needs no node. Call it in a runtime.
    pub fn open(dir: &NetworkDir) -> Outcome<Self> {
        let user = dir.read()?.user(Self::USER)?.clone();
        let directory = ReaderDirectory::of(dir);
        let failed = |error| Failure::file(&directory.0, &error);
        let alone = File::open(&directory.0).map_err(failed)?;
        alone.try_lock().map_err(|_| {
            Failure::new(Code::SyncTaken, "another downtime reader is running")
                .at(directory.0.display())
        })?;
        let store = Self::store(dir, &user)?;
        let mut labels = BTreeMap::new();
        for patient in store.ids(copy::DIRECTORY)? {
            match store.read::<Copy>(&copy::file(&patient)) {
                Some(copy) => drop(labels.insert(patient, copy.label())),
                // A damaged copy is made again.
                None => store.remove(&copy::file(&patient))?,
            }
        }
        Ok(Self {
            dir: dir.clone(),
            user,
            listener: directory.listen().map_err(failed)?,
            log: RefCell::new(Log::open(&store)?),
            labels: RefCell::new(labels),
            schedule: RefCell::new(Schedule::open(&store)),
            has_news: Notify::new(),
            store,
            _alone: alone,
        })
    }

    /// Works until the process ends. `report` gets what is wrong after each round, in words without health data.
    pub async fn run(&self, report: impl Fn(Result<(), String>)) {
        tokio::join!(
            Box::pin(self.serve()),
            Box::pin(self.keep_current(report)),
            Box::pin(self.follow_blocks())
        );
    }

    /// How many readings and notes have not reached the ledger.
    pub fn unfiled(dir: &NetworkDir) -> Outcome<usize> {
        let store = Self::store(dir, dir.read()?.user(Self::USER)?)?;
        Ok(Log::open(&store)?.unreported().len() + store.ids(filing::NOTES)?.len())
    }

    /// Deletes all copies of a reader that is stopped. Its log stays.
    pub fn delete_copies(dir: &NetworkDir) -> Outcome<()> {
        let store = Self::store(dir, dir.read()?.user(Self::USER)?)?;
        store
            .ids(copy::DIRECTORY)?
            .iter()
            .try_for_each(|patient| store.remove(&copy::file(patient)))
    }

    fn store(dir: &NetworkDir, user: &UserEntry) -> Outcome<Store> {
        let key = LocalKey::new(&Wallet::sync_secret(user)?, "carecord-downtime-v1");
        Ok(Store::new(ReaderDirectory::of(dir).0, key))
    }

    /// A new one knows the present members, channels and keys.
    fn connect(&self) -> Outcome<Connection> {
        let session = Session::open(self.dir.root())?;
        let me = session.person(&self.user, &session.file().channel(None)?.name)?;
        Ok(Connection { session, me })
    }
}

/// A call of the ledger that gives up after `timeout`.
async fn within<T, F: Future<Output = Result<T, carecord_sdk::Error>>>(
    timeout: Duration,
    call: impl Fn() -> F,
) -> Outcome<T> {
    in_time(timeout, crate::ledger(call)).await
}

/// Gives up on work that asks the ledger after `timeout`.
async fn in_time<T>(timeout: Duration, work: impl Future<Output = Outcome<T>>) -> Outcome<T> {
    let late = |_| Err(Failure::new(Code::Deadline, "the ledger does not answer"));
    tokio::time::timeout(timeout, work).await.unwrap_or_else(late)
}
