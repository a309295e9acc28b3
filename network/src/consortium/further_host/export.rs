//! The file from which an organisation sets up a further host. It is encrypted under twelve random words.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};

use carecord_sdk::keys::Words;
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use super::own_peer;
use crate::admin::configuring;
use crate::base::node_data::CUSTODIAN_KEY;
use crate::base::phrase_encryption;
use crate::base::topology::{Organisation, OrganisationRole};
use crate::base::{documents, fingerprint_words};
use crate::codes::Code;
use crate::consortium::founding::{Card, Charter, Written};
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::{NetworkDir, NodeEntry, read_credential, replace_secret};

const SCHEMA: &str = "carecord.peer-export/v1";
/// The directories of an organisation whose keys stay on their own host.
const LEFT_OUT: [&str; 2] = ["peers", "users"];

#[derive(Serialize, Deserialize)]
struct File {
    sealed: String,
}

/// What the hosts of one organisation have in common. Bytes are in base64.
#[derive(Serialize, Deserialize)]
pub(crate) struct Export {
    name: String,
    msp_id: String,
    domain: String,
    /// The descriptor, and the CAs with their keys, by path in the network directory.
    files: BTreeMap<PathBuf, String>,
    custodian_key: String,
    channels: Vec<Written>,
    /// Where it was read from.
    #[serde(skip)]
    path: PathBuf,
}

impl Export {
    /// Writes this host's export to `out`, and returns its words.
    pub(crate) async fn write(session: &Session, out: &Path) -> Outcome<String> {
        let words = Words::random().map_err(|error| Failure::new(Code::Seal, error))?.to_text();
        let sealed = Self::seal(session, &words).await?;
        documents::write(out, SCHEMA, &File { sealed: documents::encoded(&sealed) })?;
        Ok(words.to_string())
    }

    /// This host's export, encrypted under `words`.
    pub(crate) async fn seal(session: &Session, words: &str) -> Outcome<Vec<u8>> {
        let export = Self::of(session).await?;
        let plain = serde_json::to_vec(&export).map_err(|it| Failure::new(Code::File, it))?;
        phrase_encryption::seal(&Zeroizing::new(plain), words)
    }

    /// Decrypts an export with the words that `heard` returns.
    pub(crate) fn read(path: &Path, heard: impl FnOnce() -> Outcome<String>) -> Outcome<Self> {
        let sealed = documents::decoded(path, &documents::read::<File>(path, SCHEMA)?.sealed)?;
        Self::open(path, &sealed, &fingerprint_words::typed(&heard()?)?.join(" "))
    }

    /// Decrypts what [`Self::seal`] returned. Failures name `path` as its source.
    pub(crate) fn open(path: &Path, sealed: &[u8], words: &str) -> Outcome<Self> {
        let opened = phrase_encryption::open(sealed, words).ok_or_else(|| {
            Failure::new(Code::Words, "these words do not decrypt this file")
                .at(path.display())
                .hint("use the passphrase that `carecord peer export` printed for it")
        })?;
        let export: Self =
            serde_json::from_slice(&opened).map_err(|error| documents::unreadable(path, error))?;
        let mut parts = export.files.keys().flat_map(|it| it.components());
        if parts.any(|it| !matches!(it, Component::Normal(_))) {
            return Err(documents::unreadable(
                path,
                "it names a file outside the network directory",
            ));
        }
        Ok(Self { path: path.to_owned(), ..export })
    }

    pub(super) fn organisation(&self) -> Organisation {
        Organisation {
            name: self.name.clone(),
            msp_id: self.msp_id.clone(),
            domain: self.domain.clone(),
            country: None,
            role: OrganisationRole::Peer,
            roles: Vec::new(),
        }
    }

    /// The organisation's channels, the main one first.
    pub(super) fn charters(&self) -> Outcome<Vec<Charter>> {
        self.channels.iter().map(|it| Charter::of(&self.path, it.clone())).collect()
    }

    /// Writes the descriptor and the CAs into `dir`.
    pub(super) fn install_files(&self, dir: &NetworkDir) -> Outcome<()> {
        self.files.iter().try_for_each(|(name, bytes)| self.install(&dir.root().join(name), bytes))
    }

    pub(super) fn install_custodian_key(&self, peer: &NodeEntry) -> Outcome<()> {
        self.install(&peer.data_dir.join(CUSTODIAN_KEY), &self.custodian_key)
    }

    /// Whether `peer` belongs to the exported organisation.
    pub(super) fn is_of(&self, peer: &NodeEntry) -> bool {
        encoded(&peer.data_dir.join(CUSTODIAN_KEY)).is_ok_and(|key| key == self.custodian_key)
    }

    fn install(&self, path: &Path, bytes: &str) -> Outcome<()> {
        replace_secret(path, &Zeroizing::new(documents::decoded(&self.path, bytes)?))
    }

    async fn of(session: &Session) -> Outcome<Self> {
        let (file, dir) = (session.file(), session.dir());
        let peer = own_peer(file)?;
        file.channel(None)?;
        let (own, admin) = (file.organisation(&peer.organisation)?, file.reader("")?);
        let mut channels = Vec::new();
        // A host finds its home channels on the main channel.
        for channel in
            file.channels.iter().filter(|it| carecord_health::home::parent(&it.name).is_none())
        {
            let history = configuring::history(session, channel, admin).await?;
            channels.push(Charter::new(history, Vec::new()).written());
        }
        let mut files = BTreeMap::new();
        for path in [Card::own_file(dir), own.msp_dir.with_file_name("")] {
            collect(dir, &path, &mut files)?;
        }
        Ok(Self {
            name: own.name.clone(),
            msp_id: own.msp_id.clone(),
            domain: own.domain.clone(),
            files,
            custodian_key: encoded(&peer.data_dir.join(CUSTODIAN_KEY))?,
            channels,
            path: PathBuf::new(),
        })
    }
}

/// Adds a file, or the files below a directory.
fn collect(dir: &NetworkDir, path: &Path, files: &mut BTreeMap<PathBuf, String>) -> Outcome<()> {
    if !path.is_dir() {
        files.insert(path.strip_prefix(dir.root()).unwrap_or(path).to_owned(), encoded(path)?);
        return Ok(());
    }
    for entry in std::fs::read_dir(path).map_err(|error| Failure::file(path, &error))? {
        let entry = entry.map_err(|error| Failure::file(path, &error))?;
        if !LEFT_OUT.iter().any(|name| entry.file_name() == *name) {
            collect(dir, &entry.path(), files)?;
        }
    }
    Ok(())
}

fn encoded(path: &Path) -> Outcome<String> {
    Ok(documents::encoded(&read_credential(path)?))
}
