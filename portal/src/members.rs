//! Who has joined here: a file for each key, with the certificate that a new device needs. Of a patient it holds no name.

mod numbers;

use std::path::{Path, PathBuf};

use aws_lc_rs::hmac;
use carecord_client::clock::now_unix_s;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{read_credential, read_text, replace_file, replace_secret};
use carecord_health::ids::{Id, KeyHash};
use carecord_health::vocabulary::Role;
use parking_lot::{Mutex, MutexGuard};
use serde::{Deserialize, Serialize};

use crate::codes::{Number, reference};
use crate::refusal::Answer;
use numbers::Numbers;

const PATIENTS: &str = "patients";
const STAFF: &str = "staff";
/// An empty file for each revoked key. Commands write here, and never change a member's own file.
const REVOKED: &str = "revoked";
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
    /// Earlier certificates that had not expired when the newest was issued. A revocation has to list them too.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) replaced: Vec<(String, i64)>,
}

impl Member {
    /// Makes `new` the current certificate.
    pub(crate) fn replace_certificate(&mut self, new: (String, i64)) {
        self.replaced.extend(self.certificate.replace(new));
        self.replaced.retain(|(_, until)| *until >= now_unix_s());
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum State {
    /// A patient for the ledger, staff for a registrar.
    Waiting,
    Admitted,
    Refused,
    /// By `carecord identity revoke`. Never stored in the member's file.
    Revoked,
}

pub(crate) struct Members {
    home: PathBuf,
    pepper: hmac::Key,
    numbers: Numbers,
    changing: Mutex<()>,
}

impl Members {
    pub(crate) fn open(home: &Path) -> Outcome<Self> {
        [PATIENTS, STAFF].iter().try_for_each(|name| made(&home.join(name)))?;
        let pepper = pepper(home)?;
        let numbers = Numbers::open(home)?;
        Ok(Self { home: home.to_owned(), pepper, numbers, changing: Mutex::default() })
    }

    /// Held from looking at the files until they are written.
    pub(crate) fn alone(&self) -> MutexGuard<'_, ()> {
        self.changing.lock()
    }

    pub(crate) fn number(&self, telephone: &str) -> Number {
        hex::encode(hmac::sign(&self.pepper, telephone.as_bytes()))
    }

    pub(crate) fn accounts_of(&self, number: &Number) -> usize {
        self.numbers.accounts_of(number)
    }

    /// Fails if the number has signed up too often lately.
    pub(crate) fn check_quota(&self, number: &Number) -> Answer<()> {
        self.numbers.check_quota(number)
    }

    /// Which account it is stays unsaid.
    pub(crate) fn count(&self, number: &Number) -> Outcome<()> {
        self.numbers.add_account(number)
    }

    pub(crate) fn find(&self, key: &KeyHash) -> Outcome<Option<Member>> {
        find(&self.home, key)
    }

    pub(crate) fn keep(&self, member: &Member) -> Outcome<()> {
        keep(&self.home, member)
    }

    pub(crate) fn staff(&self) -> Outcome<Vec<Member>> {
        listed(&self.home, STAFF)
    }
}

/// The portal's secret for keyed hashes. It is created on first use.
pub(crate) fn pepper(home: &Path) -> Outcome<hmac::Key> {
    let path = home.join(PEPPER);
    if !path.exists() {
        replace_secret(&path, [reference(), reference()].concat().as_bytes())?;
    }
    Ok(hmac::Key::new(hmac::HMAC_SHA256, &read_credential(&path)?))
}

pub(crate) fn find(home: &Path, key: &KeyHash) -> Outcome<Option<Member>> {
    let mut paths = [PATIENTS, STAFF].into_iter().map(|folder| path(home, folder, key));
    paths.find(|path| path.exists()).map(|path| read(home, &path)).transpose()
}

pub(crate) fn keep(home: &Path, member: &Member) -> Outcome<()> {
    let folder = if member.role == Role::Patient { PATIENTS } else { STAFF };
    let text = serde_json::to_vec(member).expect("it is plain data");
    replace_secret(&path(home, folder, &member.key), &text)
}

pub(crate) fn all(home: &Path) -> Outcome<Vec<Member>> {
    Ok([listed(home, PATIENTS)?, listed(home, STAFF)?].concat())
}

pub(crate) fn mark_revoked(home: &Path, key: &KeyHash) -> Outcome<()> {
    // Readable by a portal that runs as another user than the command.
    replace_file(&home.join(REVOKED).join(key.as_str()), b"")
}

/// The `.json` files in a directory, which need not exist.
pub(crate) fn json_files(folder: &Path) -> Outcome<Vec<PathBuf>> {
    let entries = match std::fs::read_dir(folder) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(Vec::new()),
        other => other.map_err(|error| Failure::file(folder, &error))?,
    };
    let files = entries.flatten().map(|entry| entry.path());
    Ok(files.filter(|path| path.extension().is_some_and(|it| it == "json")).collect())
}

fn listed(home: &Path, folder: &str) -> Outcome<Vec<Member>> {
    json_files(&home.join(folder))?.iter().map(|path| read(home, path)).collect()
}

fn path(home: &Path, folder: &str, key: &KeyHash) -> PathBuf {
    home.join(folder).join(format!("{key}.json"))
}

fn read(home: &Path, path: &Path) -> Outcome<Member> {
    let member: Member = serde_json::from_str(&read_text(path)?)
        .map_err(|error| Failure::new(Code::File, error).at(path.display()))?;
    let mark = home.join(REVOKED).join(member.key.as_str());
    let is_revoked = mark.try_exists().map_err(|error| Failure::file(&mark, &error))?;
    Ok(if is_revoked { Member { state: State::Revoked, ..member } } else { member })
}

fn made(folder: &Path) -> Outcome<()> {
    carecord_files::create_directory(folder).map_err(|error| Failure::file(folder, &error))
}
