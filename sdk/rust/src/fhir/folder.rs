//! The FHIR files of a folder, and what else lies there.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};

use serde::Serialize;

use super::read::{Document, Error, FILE_BYTES_MAX};

/// Most files of one folder.
pub const FILES_MAX: usize = 10_000;
/// How the names of files end that are read, in capital letters too.
const ENDINGS: [&str; 3] = ["json", "ndjson", "jsonl"];

/// A file that was read.
pub struct File {
    /// Its name in the folder.
    pub name: String,
    /// What stands in it.
    pub document: Document,
}

/// Something that is not taken: where it is and why, and nothing of what stands there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LeftOut {
    /// The file's name.
    pub file: String,
    /// The first line that this is about; the whole file if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub line: Option<usize>,
    /// Why.
    pub reason: String,
}

/// A folder of FHIR files.
pub struct Folder {
    /// What was read, by name.
    pub files: Vec<File>,
    /// What was not.
    pub left_out: Vec<LeftOut>,
}

// === impl Folder ===

impl Folder {
    /// Reads the files of the folder `path`, but no folders in it; or the one file that `path` is.
    pub fn read(path: &Path) -> io::Result<Self> {
        let mut folder = Self { files: Vec::new(), left_out: Vec::new() };
        for path in listed(path)? {
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            match document(&path)? {
                Ok(document) => folder.files.push(File { name, document }),
                Err(reason) => folder.left_out.push(LeftOut { file: name, line: None, reason }),
            }
        }
        Ok(folder)
    }
}

impl fmt::Display for LeftOut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "{}, line {line}: {}", self.file, self.reason),
            None => write!(f, "{}: {}", self.file, self.reason),
        }
    }
}

/// A directory's entries in the order of their names, without hidden files. A single file is its own only entry.
pub fn listed(path: &Path) -> io::Result<Vec<PathBuf>> {
    if path.is_file() {
        return Ok(vec![path.to_owned()]);
    }
    let mut paths = Vec::new();
    for entry in std::fs::read_dir(path)? {
        let entry = entry?;
        if !entry.file_name().as_encoded_bytes().starts_with(b".") {
            paths.push(entry.path());
        }
        if paths.len() > FILES_MAX {
            let reason = format!("the directory has more than {FILES_MAX} files");
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, reason));
        }
    }
    paths.sort();
    Ok(paths)
}

/// Whether the file's name says that it is FHIR as JSON.
pub fn is_named_fhir(path: &Path) -> bool {
    let ending = path.extension().unwrap_or_default().to_ascii_lowercase();
    ENDINGS.iter().any(|known| ending == **known)
}

fn document(path: &Path) -> io::Result<Result<Document, String>> {
    if path.is_symlink() && !path.exists() {
        return Ok(Err("a link that leads nowhere".to_owned()));
    }
    let about = std::fs::metadata(path)?;
    if about.is_dir() {
        return Ok(Err("a folder: give it by itself".to_owned()));
    }
    if !is_named_fhir(path) {
        return Ok(Err("its name does not end in .json, .ndjson or .jsonl".to_owned()));
    }
    if about.len() > FILE_BYTES_MAX as u64 {
        return Ok(Err(Error::Large.to_string()));
    }
    Ok(Document::read(&std::fs::read(path)?).map_err(|error| error.to_string()))
}
