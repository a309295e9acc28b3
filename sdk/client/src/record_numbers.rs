//! Which account belongs to which of a hospital's record numbers. Its portal writes the file, and `carecord sync` reads it.

use std::path::{Path, PathBuf};

use carecord_health::ids::Id;
use serde::{Deserialize, Serialize};

use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{alone, read_text, replace_secret};

/// Most characters in a record number.
const NUMBER_CHARACTERS_MAX: usize = 40;
/// Most links in the file, including those that were undone.
const LINKS_MAX: usize = 100_000;

/// An account and its record number.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Link {
    /// The account.
    pub patient: Id,
    /// The number, as the EHR spells it.
    pub number: String,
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
    let path = file(home);
    if !path.try_exists().map_err(|error| Failure::file(&path, &error))? {
        return Ok(Vec::new());
    }
    // The parser's own message could quote a number.
    serde_json::from_str(&read_text(&path)?).map_err(|_| {
        Failure::new(Code::File, "the list of record numbers is damaged").at(path.display())
    })
}

/// The links that are in force.
pub fn current(home: &Path) -> Outcome<Vec<Link>> {
    Ok(history(home)?.into_iter().filter(|it| it.undone.is_none()).collect())
}

/// Links an account to a number. Idempotent. Fails if either is linked otherwise.
pub fn link(home: &Path, patient: &Id, number: &str, by: &Id) -> Outcome<()> {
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
            }
            Some(_) => return refused("the account or the record number is already linked"),
            None if is_full => return refused("the list of record numbers is full"),
            None => {
                let (patient, number, by) = (patient.clone(), number.to_owned(), by.clone());
                links.push(Link { patient, number, by, at: now_unix_s(), undone: None });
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

fn update(home: &Path, change: impl FnOnce(&mut Vec<Link>) -> Outcome<()>) -> Outcome<()> {
    let directory = directory(home);
    std::fs::create_dir_all(&directory).map_err(|error| Failure::file(&directory, &error))?;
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
