//! Which account belongs to which of a hospital's record numbers. Its portal writes the file, and `carecord sync` reads it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use carecord_health::ids::Id;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{alone, read_text, replace_file, replace_secret};

/// Most characters in a record number.
const NUMBER_CHARACTERS_MAX: usize = 40;
/// Most links in the file, including those that were undone.
const LINKS_MAX: usize = 100_000;
/// Most users who synchronise by one portal's record numbers.
const SYNC_KEYS_MAX: usize = 8;
const SYNC_KEYS_FILE: &str = "sync-keys.json";

/// An account and its record number.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Link {
    /// The account.
    pub patient: Id,
    /// The number, as the EHR spells it.
    pub number: String,
    /// The confirmed date of birth and name, encrypted once for each of the [`sync_keys`], in hexadecimal.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub birth_dates: Vec<String>,
    /// The member of staff who confirmed or invited.
    pub by: Id,
    /// When the link was made, in seconds since 1970.
    pub at: i64,
    /// Who undid it, and when.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub undone: Option<(Id, i64)>,
}

impl Link {
    /// Whether this is its number. Case does not make a second number.
    pub fn has_number(&self, number: &str) -> bool {
        self.number.eq_ignore_ascii_case(number)
    }
}

/// Whether the text can be a record number. It needs a digit, so that a name is never taken for one.
pub fn is_number(text: &str) -> bool {
    text.len() <= NUMBER_CHARACTERS_MAX
        && text.bytes().any(|it| it.is_ascii_digit())
        && text.bytes().all(|it| it.is_ascii_alphanumeric() || b".-_/".contains(&it))
}

/// All links of the portal whose directory is `home`, oldest first, including those that were undone.
pub fn history(home: &Path) -> Outcome<Vec<Link>> {
    read(&file(home), "the list of record numbers is damaged")
}

/// The public key of each user who synchronises, in hexadecimal. Browsers encrypt confirmed dates of birth for them.
pub fn sync_keys(home: &Path) -> Outcome<BTreeMap<Id, String>> {
    read(&home.join(SYNC_KEYS_FILE), "the list of synchronisation keys is damaged")
}

/// Adds or replaces a user's key among the [`sync_keys`]. Writes nothing if it is already there.
pub fn register_sync_key(home: &Path, user: &Id, key: &str) -> Outcome<()> {
    if sync_keys(home)?.get(user).is_some_and(|it| it == key) {
        return Ok(());
    }
    let path = home.join(SYNC_KEYS_FILE);
    let _alone = alone(&path)?;
    let mut keys = sync_keys(home)?;
    keys.insert(user.clone(), key.to_owned());
    if keys.len() > SYNC_KEYS_MAX {
        let cause = format!("at most {SYNC_KEYS_MAX} users can synchronise by record number");
        return Err(Failure::new(Code::Argument, cause)
            .at(path.display())
            .hint("remove a user who no longer synchronises from this file"));
    }
    replace_file(&path, &serde_json::to_vec_pretty(&keys).expect("it is plain data"))
}

/// The links that are in force.
pub fn current(home: &Path) -> Outcome<Vec<Link>> {
    Ok(history(home)?.into_iter().filter(|it| it.undone.is_none()).collect())
}

/// Links an account to a number. Idempotent. Fails if either is linked otherwise.
pub fn link(
    home: &Path,
    patient: &Id,
    number: &str,
    birth_dates: &[String],
    by: &Id,
) -> Outcome<()> {
    let refused = |why: &str| Err(Failure::new(Code::Argument, why));
    if !is_number(number) {
        return refused("this is not a valid record number");
    }
    update(home, |links| {
        let is_full = links.len() >= LINKS_MAX;
        let mut current = links.iter_mut().filter(|it| it.undone.is_none());
        match current.find(|it| it.patient == *patient || it.has_number(number)) {
            Some(it) if it.patient == *patient && it.has_number(number) => {
                it.number = number.to_owned();
                it.birth_dates = birth_dates.to_vec();
            }
            Some(_) => return refused("the account or the record number is already linked"),
            None if is_full => return refused("the list of record numbers is full"),
            None => {
                let (patient, number, by) = (patient.clone(), number.to_owned(), by.clone());
                let (birth_dates, at) = (birth_dates.to_vec(), now_unix_s());
                links.push(Link { patient, number, birth_dates, by, at, undone: None });
            }
        }
        Ok(())
    })
}

/// Undoes an account's link, if it has one.
pub fn unlink(home: &Path, patient: &Id, by: &Id) -> Outcome<()> {
    update(home, |links| {
        for link in links.iter_mut().filter(|it| it.patient == *patient) {
            link.undone.get_or_insert_with(|| (by.clone(), now_unix_s()));
        }
        Ok(())
    })
}

fn read<T: Default + DeserializeOwned>(path: &Path, damaged: &str) -> Outcome<T> {
    if !path.try_exists().map_err(|error| Failure::file(path, &error))? {
        return Ok(T::default());
    }
    // The parser's own message could quote a number.
    serde_json::from_str(&read_text(path)?)
        .map_err(|_| Failure::new(Code::File, damaged).at(path.display()))
}

fn update(home: &Path, change: impl FnOnce(&mut Vec<Link>) -> Outcome<()>) -> Outcome<()> {
    let directory = directory(home);
    carecord_files::create_directory(&directory)
        .map_err(|error| Failure::file(&directory, &error))?;
    let _alone = alone(&file(home))?;
    let mut links = history(home)?;
    change(&mut links)?;
    replace_secret(&file(home), &serde_json::to_vec(&links).expect("it is plain data"))
}

fn directory(home: &Path) -> PathBuf {
    home.join("confirmations")
}

fn file(home: &Path) -> PathBuf {
    directory(home).join("record-numbers.json")
}
