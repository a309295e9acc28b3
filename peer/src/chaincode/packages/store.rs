//! The folder of installed packages: one file each, written whole or not at all.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    sync::Arc,
};

use bytes::Bytes;
use parking_lot::{Mutex, RwLock};
use sha2::{Digest, Sha256};

use super::Files;
use super::content::{self, Code, Content, Own, Refused};
use crate::Error;

/// Packages that one peer keeps.
const MAX_PACKAGES: usize = 1_000;
const SUFFIX: &str = ".tar.gz";
/// How earlier releases named a package while they wrote it.
const DRAFT: &str = ".new";

/// The packages of one peer.
#[derive(Debug)]
pub(crate) struct Packages {
    folder: PathBuf,
    own: Own,
    installed: RwLock<BTreeMap<String, Arc<Installed>>>,
    installing: Mutex<()>,
}

/// One installed package.
#[derive(Debug)]
pub(crate) struct Installed {
    /// Label and hash.
    pub(crate) id: String,
    /// Its label.
    pub(crate) label: String,
    /// What it makes run.
    pub(crate) code: Code,
    /// Where it is stored.
    pub(crate) file: PathBuf,
    statedb_files: RwLock<Arc<Files>>,
}

impl Installed {
    fn new(id: String, file: PathBuf, content: Content) -> Self {
        let Content { label, code, statedb_files } = content;
        Self { id, label, code, file, statedb_files: RwLock::new(Arc::new(statedb_files)) }
    }

    /// The files below `META-INF/statedb/`, by their full names: the package's own, and those that its builder released.
    pub(crate) fn statedb_files(&self) -> Arc<Files> {
        Arc::clone(&self.statedb_files.read())
    }

    pub(crate) fn add_statedb_files(&self, released: &Files) {
        Arc::make_mut(&mut *self.statedb_files.write()).extend(released.clone());
    }
}

/// A package id as a file name.
pub(crate) fn file_stem(id: &str) -> String {
    id.replacen(':', ".", 1)
}

// === impl Packages ===

impl Packages {
    /// Reads the folder, which is made if it is missing. A damaged package counts as not installed.
    pub(crate) fn open(folder: PathBuf, own: Own) -> Result<Self, Error> {
        let failed = |source| Error::Folder { path: folder.clone(), source };
        carecord_blocks::storage::create_folder(&folder).map_err(failed)?;
        let mut installed = BTreeMap::new();
        for entry in std::fs::read_dir(&folder).map_err(failed)? {
            let path = entry.map_err(failed)?.path();
            if carecord_files::is_draft(&path) || path.to_string_lossy().ends_with(DRAFT) {
                std::fs::remove_file(&path).map_err(failed)?;
            } else if let Some(package) = read(&path, &own).map_err(failed)? {
                installed.insert(package.id.clone(), Arc::new(package));
            }
        }
        Ok(Self { folder, own, installed: RwLock::new(installed), installing: Mutex::default() })
    }

    /// Installs a package; it is on the disk when this returns. A source package must pass `build` first.
    pub(crate) fn install_with(
        &self,
        package: &[u8],
        build: impl FnOnce(&Arc<Installed>) -> Result<(), String>,
    ) -> Result<Arc<Installed>, String> {
        let content = content::read(package, &self.own).map_err(|refused| match refused {
            Refused::Malformed(reason) => {
                format!("could not parse as a chaincode install package: {reason}")
            }
            Refused::Unsupported(reason) => format!("could not build chaincode: {reason}"),
        })?;
        let id = format!("{}:{}", content.label, hex::encode(Sha256::digest(package)));
        let installed = Arc::new(Installed::new(id.clone(), self.path(&id), content));
        if matches!(installed.code, Code::Source(_)) {
            // Installing again reports why a missing build cannot be made.
            build(&self.get(&id).unwrap_or_else(|| Arc::clone(&installed)))
                .map_err(|reason| format!("could not build chaincode: {reason}"))?;
        }
        let _one_at_a_time = self.installing.lock();
        if self.get(&id).is_some() {
            return Err(format!("chaincode already successfully installed (package ID '{id}')"));
        }
        if self.installed.read().len() >= MAX_PACKAGES {
            return Err(format!(
                "could not save cc install package: this peer keeps {MAX_PACKAGES} packages at most"
            ));
        }
        carecord_files::write(&self.path(&id), package, carecord_files::PUBLIC_MODE).map_err(|error| {
            let path = self.path(&id).display().to_string();
            format!("could not save cc install package: error writing chaincode install package to {path}: {error}")
        })?;
        tracing::info!(package = id, "chaincode package installed");
        self.installed.write().insert(id, Arc::clone(&installed));
        Ok(installed)
    }

    /// Removes a package. It is gone from the disk when this returns.
    pub(crate) fn uninstall(&self, package: &Installed) -> std::io::Result<()> {
        let _one_at_a_time = self.installing.lock();
        if package.file.try_exists()? {
            std::fs::remove_file(&package.file)?;
        }
        self.installed.write().remove(&package.id);
        tracing::info!(package = package.id, "chaincode package uninstalled");
        carecord_files::sync_directory(&self.folder)
    }

    /// The package of this id.
    pub(crate) fn get(&self, id: &str) -> Option<Arc<Installed>> {
        self.installed.read().get(id).cloned()
    }

    /// All packages, by id.
    pub(crate) fn all(&self) -> Vec<Arc<Installed>> {
        self.installed.read().values().cloned().collect()
    }

    /// The bytes of an installed package.
    pub(crate) fn bytes(&self, id: &str) -> Result<Bytes, String> {
        let failed = |reason: String| format!("could not load cc install package: {reason}");
        if self.get(id).is_none() {
            return Err(failed(format!("chaincode install package '{id}' not found")));
        }
        let path = self.path(id);
        let read = std::fs::read(&path).map_err(|error| {
            let path = path.display();
            failed(format!("error reading chaincode install package at {path}: {error}"))
        })?;
        Ok(read.into())
    }

    /// Only for ids whose label was checked: it becomes part of a path.
    fn path(&self, id: &str) -> PathBuf {
        self.folder.join(format!("{}{SUFFIX}", file_stem(id)))
    }
}

fn read(path: &Path, own: &Own) -> std::io::Result<Option<Installed>> {
    let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let stem = name.strip_suffix(SUFFIX).unwrap_or_default();
    let Some((label, hash)) = stem.rsplit_once('.') else { return Ok(None) };
    let package = std::fs::read(path)?;
    let whole = hex::encode(Sha256::digest(&package)) == hash;
    match content::read(&package, own) {
        Ok(content) if whole && content.label == label => {
            Ok(Some(Installed::new(format!("{label}:{hash}"), path.to_owned(), content)))
        }
        Ok(_) => {
            tracing::error!(path = %path.display(), "a chaincode package is damaged; install it again");
            Ok(None)
        }
        Err(refused) => {
            tracing::error!(path = %path.display(), ?refused, "a chaincode package cannot be used");
            Ok(None)
        }
    }
}

#[cfg(test)]
mod tests;
