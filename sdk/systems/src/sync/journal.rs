//! What a synchronisation remembers: how far it has read, and a page for each patient. Each file is whole or absent.
//!
//! A journal that is lost costs a new version of each record, since the records' ids come of the writer's wallet. Only the ids
//! in [`Written::record`] cannot be derived again.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::{Path, PathBuf};

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::restored::Marker;
use carecord_client::state::{remove_if_present, replace_secret};
use carecord_health::ids::Id;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::copy::LastCopy;
use crate::downtime::census;
use crate::ehr::Known;
use crate::local_key::LocalKey;

const SCHEMA: &str = "carecord.sync/v1";
const HEAD: &str = "sync.json";
/// How far the position on disk may lag. After a restart, the changes of that time are listed again, which does no harm.
const SINCE_LAG_S: i64 = 300;
/// How charts are split into records. A patient whose records have an older layout is read again.
pub(super) const LAYOUT: u32 = 2;

pub(super) struct Journal {
    folder: PathBuf,
    head: Head,
    /// The `since` of the head that this process wrote last, unless the rest of the head has changed since.
    written_since: Option<i64>,
    pub(super) pages: BTreeMap<Id, Page>,
    key: LocalKey,
    _alone: File,
}

#[derive(Serialize, Deserialize)]
struct Head {
    schema: String,
    source: String,
    /// See [`super::writing::Writer::mark`].
    writer: String,
    /// Changes before this second of the server's clock are dealt with.
    since: Option<i64>,
    /// A digest of a directory's file names, sizes and times, and when it was first seen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    files: Option<(String, i64)>,
}

/// One patient.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Page {
    /// When they were read, by the source's clock; none if they are to be read again.
    pub(super) read: Option<i64>,
    /// See [`LAYOUT`].
    #[serde(default)]
    pub(super) layout: u32,
    /// By what they were looked for, and under which confirmation.
    pub(super) marks: Vec<String>,
    pub(super) known: Known,
    /// By the parts' names.
    pub(super) parts: BTreeMap<String, Written>,
    /// Whether the ledger may have records and versions that this page does not know.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) is_unverified: bool,
    /// The orphaned records that were emptied. `None` if the journal has never lost track of a record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) orphans: Option<BTreeSet<Id>>,
    /// The records that hold another person's data, and are not withdrawn yet.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) misfiled: BTreeSet<Id>,
    /// Those of them that were emptied, because their withdrawal waits for a second person.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(super) emptied: BTreeSet<Id>,
}

/// A part of a chart, and its record.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Written {
    /// None while it is being written.
    pub(super) digest: Option<String>,
    /// The version of the record that has this digest.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) version: Option<u64>,
    /// What the record holds.
    pub(super) resources: Vec<String>,
    /// The addresses of the resources that it held until the source deleted them, by their names.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) deleted: BTreeMap<String, String>,
    /// The record's id, if it is not derived from the patient and the part's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) record: Option<Id>,
    /// The duplicate account from which the record came.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) origin: Option<Id>,
    /// The visit's record that this one follows on the ledger.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) follows: Option<Id>,
    /// A MAC of the type and the name of its entry.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) subject: Option<Id>,
}

impl Page {
    /// The duplicate accounts whose records this page continues.
    pub(super) fn origins(&self) -> BTreeSet<Id> {
        self.parts.values().filter_map(|it| it.origin.clone()).collect()
    }

    /// Keeps a part under a name that no resource is placed in. If its record is open, it is emptied. If it is closed, its
    /// resources stay out of all other records.
    pub(super) fn set_aside(&mut self, name: &str, record: Id, written: Written) {
        self.parts.insert(format!("{name} {record}"), Written { record: Some(record), ..written });
    }
}

impl Journal {
    pub(super) fn open(
        folder: &Path,
        (source, writer): (&str, &str),
        key: LocalKey,
        is_moved: bool,
    ) -> Outcome<Self> {
        let failed = |error| Failure::file(folder, &error);
        let taken = |cause: &str| Failure::new(Code::SyncTaken, cause).at(folder.display());
        carecord_files::create_directory(folder).map_err(failed)?;
        let alone = File::create(folder.join("lock")).map_err(failed)?;
        alone.try_lock().map_err(|_| taken("another synchronisation with this name is running"))?;
        let new = Head {
            schema: SCHEMA.to_owned(),
            source: source.to_owned(),
            writer: writer.to_owned(),
            since: None,
            files: None,
        };
        let head = match read::<Head>(&folder.join(HEAD))? {
            Some(it) if it.schema != SCHEMA => {
                return Err(taken("this journal was written by another version"));
            }
            Some(it) if it.writer != writer => {
                return Err(taken("this journal belongs to another user, name or channel")
                    .hint("continuing would write each record a second time. Use the original --as, --name and --channel"));
            }
            Some(it) if it.source == source => it,
            Some(_) if !is_moved => {
                return Err(taken("this name belongs to another source")
                    .hint("give each system its own --name, or add --moved if the same system has a new address"));
            }
            _ => new,
        };
        let mut pages = BTreeMap::new();
        for entry in std::fs::read_dir(folder).map_err(failed)? {
            let path = entry.map_err(failed)?.path();
            if let Some(id) =
                path.file_name().and_then(|it| Id::new(it.to_str()?.strip_suffix(".json")?))
            {
                pages.extend(read(&path)?.map(|page: Page| {
                    let is_current = head.since.is_some() && page.layout == LAYOUT;
                    (id, Page { read: page.read.filter(|_| is_current), ..page })
                }));
            }
        }
        write(&folder.join(HEAD), &head)?;
        let mut journal = Self {
            folder: folder.to_owned(),
            head,
            written_since: None,
            pages,
            key,
            _alone: alone,
        };
        if Marker::is_in(folder) {
            journal.distrust()?;
            Marker::remove(folder)?;
        }
        Ok(journal)
    }

    /// After a restore, every patient is read again and compared with the ledger.
    fn distrust(&mut self) -> Outcome<()> {
        self.pages.values_mut().for_each(|page| (page.read, page.is_unverified) = (None, true));
        self.pages.iter().try_for_each(|(patient, page)| self.keep(patient, page))?;
        // An export that was running at the time of the backup would bring older data back.
        remove_if_present(&self.export_file())
    }

    pub(super) fn since(&self) -> Option<i64> {
        self.head.since
    }

    /// When a directory last changed or a feed's last message arrived, which is as current as its data can be.
    pub(super) fn files_changed(&self) -> Option<i64> {
        self.head.files.as_ref().map(|(_, at)| *at)
    }

    /// It is written with the next [`Self::go_on_from`].
    pub(super) fn note_files(&mut self, fingerprint: &BTreeSet<String>, now: i64) {
        let digest = crate::digest(&Vec::from_iter(fingerprint.iter().map(String::as_str)));
        let same = self.head.files.take().filter(|(known, _)| *known == digest);
        self.head.files = same.or(Some((digest, now)));
        self.written_since = None;
    }

    /// When a feed's last message arrived. It is written with a later [`Self::go_on_from`].
    pub(super) fn note_message(&mut self, time: i64) {
        self.head.files = Some((String::new(), time));
    }

    pub(super) fn go_on_from(&mut self, since: i64) -> Outcome<()> {
        self.head.since = Some(since);
        let lag = self.written_since.map(|written| since.saturating_sub(written));
        if !lag.is_some_and(|lag| (0..SINCE_LAG_S).contains(&lag)) {
            write(&self.folder.join(HEAD), &self.head)?;
            self.written_since = Some(since);
        }
        Ok(())
    }

    /// Writes a page; it counts in [`Self::pages`] when the caller has put it there.
    pub(super) fn keep(&self, patient: &Id, page: &Page) -> Outcome<()> {
        write(&self.folder.join(format!("{patient}.json")), page)
    }

    /// Tells a downtime reader when the hospital is treating the patient.
    pub(super) fn note_visits<'a>(
        &self,
        patient: &Id,
        resources: impl Iterator<Item = &'a serde_json::Value>,
    ) -> Outcome<()> {
        census::note_visits(&self.folder, patient, resources)
    }

    /// Empty if there is none that can be read. The records then keep what the source cannot deliver.
    pub(super) fn copy(&self, patient: &Id) -> LastCopy {
        let file = std::fs::read(self.copy_file(patient)).ok();
        file.and_then(|mut it| self.key.decrypt(patient.as_str(), &mut it)).unwrap_or_default()
    }

    pub(super) fn keep_copy(&self, patient: &Id, copy: &LastCopy) -> Outcome<()> {
        let file = self.copy_file(patient);
        let failed = || Failure::new(Code::File, "the copy cannot be encrypted").at(file.display());
        replace_secret(&file, &self.key.encrypt(patient.as_str(), copy).ok_or_else(failed)?)
    }

    /// The patients of whose charts there is a copy.
    pub(super) fn copied(&self) -> impl Iterator<Item = Id> {
        self.pages.keys().filter(|it| self.copy_file(it).exists()).cloned()
    }

    pub(super) fn remove_copy(&self, patient: &Id) -> Outcome<()> {
        remove_if_present(&self.copy_file(patient))
    }

    /// Where a running bulk export is saved.
    pub(super) fn export_file(&self) -> PathBuf {
        self.folder.join("export.json")
    }

    fn copy_file(&self, patient: &Id) -> PathBuf {
        self.folder.join(format!("{patient}.copy"))
    }
}

fn read<T: DeserializeOwned>(file: &Path) -> Outcome<Option<T>> {
    let damaged = |_| {
        Failure::new(Code::File, "this journal file is damaged")
            .at(file.display())
            .hint("remove it, and its records will be written again")
    };
    match std::fs::read(file) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
        bytes => serde_json::from_slice(&bytes.map_err(|error| Failure::file(file, &error))?)
            .map(Some)
            .map_err(damaged),
    }
}

fn write(file: &Path, content: &impl Serialize) -> Outcome<()> {
    replace_secret(file, &serde_json::to_vec(content).expect("texts and numbers have a JSON form"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_position_is_written_when_it_lags_or_goes_back_and_not_in_every_round() {
        let folder = tempfile::tempdir().unwrap();
        let key = LocalKey::new(b"secret", "test");
        let mut journal = Journal::open(folder.path(), ("source", "writer"), key, false).unwrap();
        for (since, on_disk) in [(1000, 1000), (1003, 1000), (1300, 1300), (1299, 1299)] {
            journal.go_on_from(since).unwrap();
            assert_eq!(journal.since(), Some(since));
            let head: Head = read(&folder.path().join(HEAD)).unwrap().unwrap();
            assert_eq!(head.since, Some(on_disk));
        }
    }
}
