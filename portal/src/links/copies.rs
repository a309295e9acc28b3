//! The sealed files of links: a folder for each, which counts once its `link.json` is there.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use carecord_client::error::{Failure, Outcome};
use carecord_client::state::replace_secret;
use carecord_health::ids::{Commitment, Id};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::limits::{ALL_LINKS_BYTES, LINK_BYTES_MIN};
use crate::refusal::{Answer, Refusal};

const ABOUT: &str = "link.json";

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) enum Kind {
    #[serde(rename = "application/fhir+json")]
    Fhir,
    #[serde(rename = "application/smart-health-card")]
    HealthCard,
}

#[derive(Serialize, Deserialize)]
pub(super) struct About {
    pub(super) passcode: Option<Commitment>,
    pub(super) kinds: Vec<Kind>,
    /// The hash of the secret in the link's address. Links of earlier versions have none: their id is that hash.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) lookup: Option<Id>,
}

pub(super) struct Copies {
    folder: PathBuf,
    /// Of all; held while one is written or deleted.
    bytes: Mutex<u64>,
    /// Each link's id, by the hash of the secret in its address.
    ids: Mutex<HashMap<Id, Id>>,
}

impl Copies {
    pub(super) fn open(home: &Path) -> Outcome<Self> {
        let copies =
            Self { folder: home.join("links"), bytes: Mutex::new(0), ids: Mutex::default() };
        carecord_files::create_directory(&copies.folder)
            .map_err(|it| Failure::file(&copies.folder, &it))?;
        *copies.bytes.lock() = copies.all().iter().map(|id| copies.bytes_of(id)).sum();
        for id in copies.all() {
            if let Ok(about) = copies.find(&id) {
                copies.ids.lock().insert(about.lookup.unwrap_or_else(|| id.clone()), id);
            }
        }
        Ok(copies)
    }

    pub(super) fn all(&self) -> Vec<Id> {
        entries(&self.folder).filter_map(|it| Id::new(it.file_name().into_string().ok()?)).collect()
    }

    pub(super) fn path(&self, id: &Id, file: usize) -> PathBuf {
        self.of(id).join(file.to_string())
    }

    pub(super) fn id_of(&self, lookup: &Id) -> Answer<Id> {
        self.ids.lock().get(lookup).cloned().ok_or(Refusal::Gone)
    }

    pub(super) fn find(&self, id: &Id) -> Answer<About> {
        let text = std::fs::read(self.of(id).join(ABOUT)).map_err(|_| Refusal::Gone)?;
        serde_json::from_slice(&text).map_err(|_| Refusal::Broken)
    }

    /// What was left first stays.
    pub(super) fn keep(&self, id: &Id, about: &About, files: &[String]) -> Answer<()> {
        let mut bytes = self.bytes.lock();
        if self.find(id).is_ok() {
            return Ok(());
        }
        let lookup = about.lookup.as_ref().unwrap_or(id);
        if self.id_of(lookup).is_ok() {
            return Err(Refusal::Forbidden("another link has this address"));
        }
        if *bytes >= ALL_LINKS_BYTES {
            return Err(Refusal::TooMany("the portal has no room for another link"));
        }
        *bytes = bytes.saturating_sub(self.bytes_of(id));
        let written = self.write(id, about, files);
        *bytes += self.bytes_of(id);
        written?;
        self.ids.lock().insert(lookup.clone(), id.clone());
        Ok(())
    }

    pub(super) fn delete(&self, id: &Id) {
        let (mut bytes, freed) = (self.bytes.lock(), self.bytes_of(id));
        self.ids.lock().retain(|_, it| it != id);
        match std::fs::remove_dir_all(self.of(id)) {
            Ok(()) => *bytes = bytes.saturating_sub(freed),
            Err(error) => tracing::warn!(%error, "the files of a link that has ended stay"),
        }
    }

    fn write(&self, id: &Id, about: &About, files: &[String]) -> Outcome<()> {
        carecord_files::create_directory(&self.of(id))
            .map_err(|error| Failure::file(&self.folder, &error))?;
        for (file, sealed) in files.iter().enumerate() {
            replace_secret(&self.path(id, file), sealed.as_bytes())?;
        }
        replace_secret(
            &self.of(id).join(ABOUT),
            &serde_json::to_vec(about).expect("it is plain data"),
        )
    }

    fn bytes_of(&self, id: &Id) -> u64 {
        let sizes = entries(&self.of(id)).filter_map(|it| Some(it.metadata().ok()?.len()));
        sizes.reduce(u64::saturating_add).map_or(0, |sum| sum.max(LINK_BYTES_MIN))
    }

    fn of(&self, id: &Id) -> PathBuf {
        self.folder.join(id.as_str())
    }
}

fn entries(folder: &Path) -> impl Iterator<Item = std::fs::DirEntry> + use<> {
    std::fs::read_dir(folder).into_iter().flatten().flatten()
}
