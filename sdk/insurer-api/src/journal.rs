//! Idempotency keys: which request each was first used for, and its answer.
//!
//! A key is noted before its request is carried out, and the answer afterwards. After a crash between the two, the repeated
//! request is carried out again. That is safe, because the ledger takes each decision and each payment once.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{private_dir, remove_if_present, replace_secret};
use carecord_proto::hash::sha256;
use prost::Message;
use tokio::task::spawn_blocking;

use crate::errors::{busy, is_refusal, key_reused};

/// At least this many of the latest keys are remembered, and at most twice as many. No clock decides.
const KEYS_KEPT: usize = 100_000;
const CURRENT: &str = "current";
const PREVIOUS: &str = "previous";

pub(crate) struct Journal {
    directory: PathBuf,
    kept: usize,
    /// The number of keys in the current generation.
    count: Cell<usize>,
    running: RefCell<BTreeSet<String>>,
}

/// The file of one key.
#[derive(Message)]
struct Entry {
    #[prost(bytes = "vec", tag = "1")]
    request_hash: Vec<u8>,
    #[prost(bytes = "vec", optional, tag = "2")]
    answer: Option<Vec<u8>>,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    New(Vec<u8>),
    Replayed(Vec<u8>),
}

/// Marks a key as running until it is dropped.
struct Running<'a>(&'a Journal, &'a str);

impl Drop for Running<'_> {
    fn drop(&mut self) {
        self.0.running.borrow_mut().remove(self.1);
    }
}

impl Journal {
    pub(crate) fn open(directory: &Path) -> Outcome<Self> {
        let current = directory.join(CURRENT);
        private_dir(&current)?;
        let count =
            std::fs::read_dir(&current).map_err(|error| Failure::file(&current, &error))?.count();
        let directory = directory.to_owned();
        Ok(Self {
            directory,
            kept: KEYS_KEPT,
            count: Cell::new(count),
            running: RefCell::default(),
        })
    }

    /// Carries out `work`, unless the key has its answer already.
    pub(crate) async fn once(
        &self,
        key: &str,
        request_hash: [u8; 32],
        work: impl Future<Output = Outcome<Vec<u8>>>,
    ) -> Outcome<Answer> {
        let name = hex::encode(sha256(&[key.as_bytes()]));
        let known = self.read(&name)?;
        match &known {
            Some(entry) if entry.request_hash != request_hash => return Err(key_reused()),
            Some(Entry { answer: Some(answer), .. }) => {
                return Ok(Answer::Replayed(answer.clone()));
            }
            _ => {}
        }
        if !self.running.borrow_mut().insert(name.clone()) {
            return Err(busy("a request with this idempotency key is still running"));
        }
        let _running = Running(self, &name);
        let entry = |answer| Entry { request_hash: request_hash.to_vec(), answer };
        if known.is_none() {
            self.make_room()?;
            self.write(&name, entry(None)).await?;
        }
        let answer = work.await;
        match &answer {
            Ok(answer) => self.write(&name, entry(Some(answer.clone()))).await?,
            // The caller may correct a refused request under the same key.
            Err(failure) if known.is_none() && is_refusal(failure) => {
                self.files(&name).iter().try_for_each(|file| remove_if_present(file))?;
            }
            Err(_) => {}
        }
        answer.map(Answer::New)
    }

    fn files(&self, name: &str) -> [PathBuf; 2] {
        [CURRENT, PREVIOUS].map(|generation| self.directory.join(generation).join(name))
    }

    fn read(&self, name: &str) -> Outcome<Option<Entry>> {
        for file in self.files(name) {
            let entry = std::fs::read(&file)
                .and_then(|bytes| Entry::decode(&*bytes).map_err(io::Error::other));
            match entry {
                Err(error) if error.kind() == ErrorKind::NotFound => {}
                entry => return entry.map(Some).map_err(|error| Failure::file(&file, &error)),
            }
        }
        Ok(None)
    }

    async fn write(&self, name: &str, entry: Entry) -> Outcome<()> {
        let [file, _] = self.files(name);
        let writing = spawn_blocking(move || replace_secret(&file, &entry.encode_to_vec()));
        writing.await.expect("writing a file does not panic")
    }

    /// Begins a new generation when the current one is full. A file that is being written must not change its directory, so
    /// the new key is refused until the other requests have ended.
    fn make_room(&self) -> Outcome<()> {
        if self.count.get() >= self.kept {
            if self.running.borrow().len() > 1 {
                return Err(busy("the oldest idempotency keys are being removed"));
            }
            let [current, previous] = [CURRENT, PREVIOUS].map(|name| self.directory.join(name));
            let removed = match std::fs::remove_dir_all(&previous) {
                Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
                removed => removed,
            };
            let renamed = removed.and_then(|()| carecord_files::rename(&current, &previous));
            renamed.map_err(|error| Failure::file(&previous, &error))?;
            private_dir(&current)?;
            self.count.set(0);
        }
        self.count.update(|count| count + 1);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::future::{pending, ready};

    use super::*;
    use crate::errors::invalid;

    async fn run(journal: &Journal, key: &str, request: u8, answer: u8) -> Outcome<Answer> {
        journal.once(key, [request; 32], ready(Ok(vec![answer]))).await
    }

    #[tokio::test]
    async fn a_key_keeps_its_request_and_its_answer_over_a_restart() {
        let directory = tempfile::tempdir().unwrap();
        let journal = Journal::open(directory.path()).unwrap();
        assert_eq!(run(&journal, "a", 1, 7).await.unwrap(), Answer::New(vec![7]));
        let journal = Journal::open(directory.path()).unwrap();
        assert_eq!(run(&journal, "a", 1, 8).await.unwrap(), Answer::Replayed(vec![7]));
        assert_eq!(run(&journal, "a", 2, 8).await.unwrap_err().code(), "CR-API-002");
    }

    #[tokio::test]
    async fn a_refusal_frees_the_key_and_an_unknown_outcome_does_not() {
        let directory = tempfile::tempdir().unwrap();
        let journal = Journal::open(directory.path()).unwrap();
        journal.once("refused", [1; 32], ready(Err(invalid("no")))).await.unwrap_err();
        assert_eq!(run(&journal, "refused", 2, 7).await.unwrap(), Answer::New(vec![7]));
        journal.once("unknown", [1; 32], ready(Err(busy("later")))).await.unwrap_err();
        assert_eq!(run(&journal, "unknown", 2, 7).await.unwrap_err().code(), "CR-API-002");
        assert_eq!(run(&journal, "unknown", 1, 7).await.unwrap(), Answer::New(vec![7]));
    }

    #[tokio::test]
    async fn a_key_runs_once_at_a_time() {
        let directory = tempfile::tempdir().unwrap();
        let journal = Journal::open(directory.path()).unwrap();
        let second = tokio::select! {
            biased;
            _ = journal.once("a", [1; 32], pending()) => unreachable!(),
            second = run(&journal, "a", 1, 7) => second,
        };
        assert_eq!(second.unwrap_err().code(), "CR-API-003");
    }

    #[tokio::test]
    async fn only_the_oldest_keys_are_forgotten() {
        let directory = tempfile::tempdir().unwrap();
        let journal = Journal { kept: 2, ..Journal::open(directory.path()).unwrap() };
        for key in ["a", "b", "c", "d", "e"] {
            run(&journal, key, 1, 7).await.unwrap();
        }
        assert_eq!(run(&journal, "c", 1, 8).await.unwrap(), Answer::Replayed(vec![7]));
        assert_eq!(run(&journal, "b", 1, 8).await.unwrap(), Answer::New(vec![8]));
    }
}
