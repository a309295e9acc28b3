//! Who has joined here: a file for each key, with the certificate that a new device needs. Of a patient it holds no name.

use std::path::{Path, PathBuf};

use aws_lc_rs::hmac;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{read_credential, read_text, replace_secret};
use carecord_health::ids::{Id, KeyHash};
use carecord_health::vocabulary::Role;
use parking_lot::{Mutex, MutexGuard};
use serde::{Deserialize, Serialize};

use crate::codes::{Number, reference};

const PATIENTS: &str = "patients";
const STAFF: &str = "staff";
/// An empty file for each account of a number.
const NUMBERS: &str = "numbers";
const PEPPER: &str = "pepper";

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Member {
    pub(crate) id: Id,
    pub(crate) key: KeyHash,
    pub(crate) spki: String,
    pub(crate) role: Role,
    /// Of staff.
    pub(crate) name: Option<String>,
    pub(crate) state: State,
    pub(crate) since: i64,
    /// PEM, and until when it holds.
    pub(crate) certificate: Option<(String, i64)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum State {
    /// A patient for the ledger, staff for a registrar.
    Waiting,
    Admitted,
    Refused,
}

pub(crate) struct Members {
    home: PathBuf,
    pepper: hmac::Key,
    changing: Mutex<()>,
}

impl Members {
    pub(crate) fn open(home: &Path) -> Outcome<Self> {
        [PATIENTS, STAFF, NUMBERS].iter().try_for_each(|name| made(&home.join(name)))?;
        let path = home.join(PEPPER);
        if !path.exists() {
            replace_secret(&path, [reference(), reference()].concat().as_bytes())?;
        }
        let pepper = hmac::Key::new(hmac::HMAC_SHA256, &read_credential(&path)?);
        Ok(Self { home: home.to_owned(), pepper, changing: Mutex::default() })
    }

    /// Held from looking at the files until they are written.
    pub(crate) fn alone(&self) -> MutexGuard<'_, ()> {
        self.changing.lock()
    }

    pub(crate) fn number(&self, telephone: &str) -> Number {
        hex::encode(hmac::sign(&self.pepper, telephone.as_bytes()))
    }

    pub(crate) fn accounts_of(&self, number: &Number) -> usize {
        std::fs::read_dir(self.home.join(NUMBERS).join(number)).map_or(0, Iterator::count)
    }

    /// Which account it is stays unsaid.
    pub(crate) fn count(&self, number: &Number) -> Outcome<()> {
        let folder = self.home.join(NUMBERS).join(number);
        made(&folder)?;
        let path = folder.join(reference());
        std::fs::write(&path, b"").map_err(|error| Failure::file(&path, &error))
    }

    pub(crate) fn find(&self, key: &KeyHash) -> Outcome<Option<Member>> {
        let mut paths = [PATIENTS, STAFF].into_iter().map(|folder| self.path(folder, key));
        paths.find(|path| path.exists()).map(|path| read(&path)).transpose()
    }

    pub(crate) fn keep(&self, member: &Member) -> Outcome<()> {
        let folder = if member.role == Role::Patient { PATIENTS } else { STAFF };
        let text = serde_json::to_vec(member).expect("it is plain data");
        replace_secret(&self.path(folder, &member.key), &text)
    }

    pub(crate) fn staff(&self) -> Outcome<Vec<Member>> {
        let folder = self.home.join(STAFF);
        let entries = std::fs::read_dir(&folder).map_err(|error| Failure::file(&folder, &error))?;
        let files = entries.flatten().map(|entry| entry.path());
        files
            .filter(|path| path.extension().is_some_and(|it| it == "json"))
            .map(|it| read(&it))
            .collect()
    }

    fn path(&self, folder: &str, key: &KeyHash) -> PathBuf {
        self.home.join(folder).join(format!("{key}.json"))
    }
}

fn read(path: &Path) -> Outcome<Member> {
    serde_json::from_str(&read_text(path)?)
        .map_err(|error| Failure::new(Code::File, error).at(path.display()))
}

fn made(folder: &Path) -> Outcome<()> {
    std::fs::create_dir_all(folder).map_err(|error| Failure::file(folder, &error))
}
