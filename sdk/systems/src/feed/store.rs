//! A feed's messages, encrypted, in `messages/` of the journal's directory. They are never changed or deleted.
//!
//! Format 1: each identifier value has a directory, named by a keyed hash. It holds one file for each message that has
//! this value as a record number, named by a keyed hash of the message, so that a repeat is stored once. It also holds an
//! empty file `to-DIRECTORY` for each record number beside which this value has appeared. Messages that lack their patient
//! are in `unassigned/`, and those that need none in `other/`.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

use aws_lc_rs::hmac;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::restored::Marker;
use carecord_client::state::replace_secret;
use carecord_files::SECRET_MODE;
use carecord_hl7::v2::Message;
use carecord_hl7::{Original, Settings};
use data_encoding::BASE64;
use serde::{Deserialize, Serialize};

use crate::ehr::hl7::{PATIENT_BYTES_MAX, too_much};
use crate::local_key::LocalKey;

const SCHEMA: &str = "carecord.feed/v1";
const DIRECTORY: &str = "messages";
const HEAD: &str = "feed.json";
const RESTORED: &str = "restored";
const UNASSIGNED: &str = "unassigned";
const IMPERSONAL: &str = "other";
const POINTER: &str = "to-";
/// Most record numbers that are read together, because they are merged or share an identifier.
const NUMBERS_MAX: usize = 200;

pub(super) struct Store {
    directory: PathBuf,
    key: LocalKey,
    names: hmac::Key,
    /// When the feed began, in seconds since 1970.
    pub(super) since: i64,
    /// The order of arrival comes from counters, and not from a clock.
    run: u64,
    next: AtomicU64,
}

#[derive(Serialize, Deserialize)]
struct Head {
    schema: String,
    since: i64,
    /// How often the store has been opened.
    runs: u64,
}

#[derive(Serialize, Deserialize)]
struct Stored {
    arrival: (u64, u64),
    /// The bytes as they were received, in base64.
    message: String,
}

/// What has been read of one patient's messages.
#[derive(Default)]
struct Found {
    /// A message about two record numbers is filed under both, and is read once.
    names: BTreeSet<String>,
    messages: Vec<((u64, u64), Message)>,
    damaged: Vec<PathBuf>,
    bytes: usize,
}

/// If the journal comes from a backup, marks the store as lacking the messages that were acknowledged since.
pub(crate) fn note_restore(journal: &Path) -> Outcome<()> {
    let directory = journal.join(DIRECTORY);
    if Marker::is_in(journal) && directory.is_dir() {
        replace_secret(&directory.join(RESTORED), b"")
    } else {
        Ok(())
    }
}

impl Store {
    pub(super) fn open(journal: &Path, secret: &[u8], now: i64) -> Outcome<Self> {
        let directory = journal.join(DIRECTORY);
        let file = directory.join(HEAD);
        let mut head = match std::fs::read(&file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                Head { schema: SCHEMA.to_owned(), since: now, runs: 0 }
            }
            bytes => {
                let head = serde_json::from_slice::<Head>(
                    &bytes.map_err(|error| Failure::file(&file, &error))?,
                );
                head.ok().filter(|head| head.schema == SCHEMA).ok_or_else(|| {
                    Failure::new(
                        Code::File,
                        "this file is damaged, or was written by another version",
                    )
                    .at(file.display())
                    .hint("restore it from a backup")
                })?
            }
        };
        head.runs += 1;
        replace_secret(
            &file,
            &serde_json::to_vec(&head).expect("texts and numbers have a JSON form"),
        )?;
        let names =
            hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), b"carecord-feed-names-v1");
        Ok(Self {
            directory,
            key: LocalKey::new(secret, "carecord-feed-messages-v1"),
            names: hmac::Key::new(hmac::HMAC_SHA256, names.as_ref()),
            since: head.since,
            run: head.runs,
            next: AtomicU64::new(0),
        })
    }

    pub(super) fn restore_marker(&self) -> Option<PathBuf> {
        Some(self.directory.join(RESTORED)).filter(|marker| marker.exists())
    }

    /// The directory of the messages with content that belongs to no patient, if there is one.
    pub(super) fn unassigned(&self) -> Option<PathBuf> {
        Some(self.directory.join(UNASSIGNED)).filter(|directory| directory.exists())
    }

    /// When it returns, the message survives a power failure. It returns whether the message is new.
    pub(super) fn add(&self, bytes: &[u8], message: &Message) -> io::Result<bool> {
        let name = self.name_of(bytes);
        let arrival = (self.run, self.next.fetch_add(1, Ordering::Relaxed));
        let encrypted = self.key.encrypt(&name, &Stored { arrival, message: BASE64.encode(bytes) });
        let encrypted =
            encrypted.ok_or_else(|| io::Error::other("the message cannot be encrypted"))?;
        let mut homes = BTreeSet::new();
        // Pointers come first, so that each stored message can be found by all its identifiers.
        for subject in message.subjects() {
            let home = self.name_of(subject.number.value.as_bytes());
            for other in subject
                .identifiers
                .iter()
                .chain(&subject.prior)
                .filter(|other| other.value != subject.number.value)
            {
                let pointer = self
                    .path(&self.name_of(other.value.as_bytes()))
                    .join(format!("{POINTER}{home}"));
                if !pointer.exists() {
                    carecord_files::write(&pointer, b"", SECRET_MODE)?;
                }
            }
            homes.insert(self.path(&home));
        }
        if message.lacks_patient() {
            homes.insert(self.directory.join(UNASSIGNED));
        } else if homes.is_empty() {
            homes.insert(self.directory.join(IMPERSONAL));
        }
        let mut is_new = false;
        for home in homes {
            let file = home.join(&name);
            if self.read(&file)?.is_some() {
                // Its writer may have been killed before it had synced the directory.
                carecord_files::sync_directory(&home)?;
            } else {
                carecord_files::write(&file, &encrypted, SECRET_MODE)?;
                is_new = true;
            }
        }
        Ok(is_new)
    }

    /// The messages that name one of these values or a record number related to them, in the order of arrival. Also the
    /// files that are damaged.
    pub(super) fn messages(
        &self,
        values: BTreeSet<String>,
        settings: &Settings,
    ) -> Outcome<(Vec<Original>, Vec<PathBuf>)> {
        let mut wanted = values.clone();
        let mut open = Vec::from_iter(values);
        let mut homes = BTreeSet::new();
        let mut found = Found::default();
        while let Some(value) = open.pop() {
            for home in self.homes_of(&value)? {
                if !homes.insert(home.clone()) {
                    continue;
                }
                if homes.len() > NUMBERS_MAX {
                    return Err(too_many(format!(
                        "more than {NUMBERS_MAX} record numbers are merged or share an identifier"
                    )));
                }
                let related = self.read_home(&home, settings, &mut found)?;
                open.extend(related.into_iter().filter(|value| wanted.insert(value.clone())));
            }
        }
        found.messages.sort_by_key(|(arrival, _)| *arrival);
        let messages = found.messages.into_iter().map(|(_, message)| Original::Message(message));
        Ok((messages.collect(), found.damaged))
    }

    /// The directories of the record numbers beside which a value has appeared, and its own.
    fn homes_of(&self, value: &str) -> Outcome<Vec<String>> {
        let own = self.name_of(value.as_bytes());
        let mut homes = Vec::new();
        for file in self.list(&own)? {
            homes.extend(file_name(&file).strip_prefix(POINTER).map(str::to_owned));
        }
        homes.push(own);
        Ok(homes)
    }

    /// Adds the messages of one record number, and returns the numbers that they relate to it.
    fn read_home(
        &self,
        home: &str,
        settings: &Settings,
        found: &mut Found,
    ) -> Outcome<Vec<String>> {
        let mut related = Vec::new();
        for file in self.list(home)? {
            if file_name(&file).starts_with(POINTER) || found.names.contains(file_name(&file)) {
                continue;
            }
            let stored = self.read(&file).map_err(|error| Failure::file(&file, &error))?;
            found.bytes += stored.as_ref().map_or(0, |(_, message)| message.len());
            if found.bytes > PATIENT_BYTES_MAX {
                return Err(too_many(too_much()));
            }
            let Some((arrival, message)) = stored.and_then(|(arrival, message)| {
                Some((arrival, Message::read(&message, settings).ok()?))
            }) else {
                found.damaged.push(file);
                continue;
            };
            found.names.insert(file_name(&file).to_owned());
            // The other patients of a message, as in a batch of results, lead no further.
            for subject in message.subjects() {
                if self.name_of(subject.number.value.as_bytes()) == home {
                    related.extend(subject.related().into_iter().map(|number| number.value));
                }
            }
            found.messages.push((arrival, message));
        }
        Ok(related)
    }

    /// None if the file is absent or damaged.
    fn read(&self, file: &Path) -> io::Result<Option<((u64, u64), Vec<u8>)>> {
        let mut bytes = match std::fs::read(file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            bytes => bytes?,
        };
        let stored = self.key.decrypt::<Stored>(file_name(file), &mut bytes);
        Ok(stored.and_then(|stored| {
            Some((stored.arrival, BASE64.decode(stored.message.as_bytes()).ok()?))
        }))
    }

    fn list(&self, name: &str) -> Outcome<Vec<PathBuf>> {
        let directory = self.path(name);
        match carecord_files::list(&directory) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
            files => files.map_err(|error| Failure::file(&directory, &error)),
        }
    }

    fn name_of(&self, bytes: &[u8]) -> String {
        hex::encode(&hmac::sign(&self.names, bytes).as_ref()[..16])
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.join(name.get(..2).unwrap_or_default()).join(name)
    }
}

fn too_many(cause: String) -> Failure {
    Failure::new(Code::EhrAnswer, cause)
        .hint("link the patient by a record number that only they have")
}

fn file_name(file: &Path) -> &str {
    file.file_name().and_then(|name| name.to_str()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(control: u32, rest: &str) -> Vec<u8> {
        format!("MSH|^~\\&|A|H|||20260101||ADT^A08|{control}|P|2.5\r{rest}\r").into_bytes()
    }

    fn add(store: &Store, bytes: &[u8]) -> bool {
        store.add(bytes, &Message::read(bytes, &Settings::default()).unwrap()).unwrap()
    }

    /// The control ids of the messages that a value leads to, and the number of damaged files.
    fn found(store: &Store, value: &str) -> (Vec<String>, usize) {
        let (messages, damaged) =
            store.messages([value.to_owned()].into(), &Settings::default()).unwrap();
        let control = |original: &Original| match original {
            Original::Message(message) => message.text().split('|').nth(9).unwrap().to_owned(),
            Original::Document(_) => unreachable!("a feed has only messages"),
        };
        (messages.iter().map(control).collect(), damaged.len())
    }

    #[test]
    fn messages_are_found_by_any_identifier_and_across_merges_in_their_order_of_arrival() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(directory.path(), b"secret", 1000).unwrap();
        assert!(add(&store, &message(9, "PID|||old^^^H^MR")));
        assert!(add(&store, &message(8, "PID|||other^^^H^MR~shared^^^N^SS")));
        let store = Store::open(directory.path(), b"secret", 500).unwrap();
        assert!(!add(&store, &message(9, "PID|||old^^^H^MR")));
        assert!(add(&store, &message(7, "PID|||new^^^H^MR~national^^^N^NH~shared^^^N^SS")));
        assert!(add(&store, &message(6, "PID|||new^^^H^MR\rMRG|old^^^H^MR")));
        for value in ["old", "new", "national"] {
            assert_eq!(
                found(&store, value),
                (["9", "7", "6"].map(String::from).into(), 0),
                "{value}"
            );
        }
        assert_eq!(found(&store, "nobody"), (Vec::new(), 0));
        assert_eq!(store.since, 1000);
    }

    #[test]
    fn a_message_is_encrypted_and_its_damage_is_reported_until_it_is_sent_again() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(directory.path(), b"secret", 0).unwrap();
        let bytes = message(1, "PID|||4711^^^H^MR||Example");
        add(&store, &bytes);
        let file = store.list(&store.name_of(b"4711")).unwrap().remove(0);
        let content = std::fs::read(&file).unwrap();
        assert!(!String::from_utf8_lossy(&content).contains(&BASE64.encode(&bytes[..12])));
        std::fs::write(&file, &content[1..]).unwrap();
        assert_eq!(found(&store, "4711"), (Vec::new(), 1));
        assert!(add(&store, &bytes));
        assert_eq!(found(&store, "4711"), (vec!["1".to_owned()], 0));
    }
}
