//! The files of a project that are worth reading, with their lines in a form that ignores layout.

use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::error::{Failure, Outcome};
use crate::state::NetworkDir;

/// Larger files are data or generated code.
const MAX_FILE_BYTES: u64 = 1 << 20;
/// Dependencies and build output.
const SKIPPED: [&str; 9] = [
    ".git",
    ".next",
    ".venv",
    "venv",
    "node_modules",
    "vendor",
    "dist",
    "target",
    "package-lock.json",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// Declares dependencies.
    Manifest,
    Code,
    Script,
    Readme,
    Configuration,
    /// An identity in the wallet of one of Fabric's SDKs.
    Wallet,
}

pub(super) struct File {
    pub(super) kind: Kind,
    /// In lower case, without white space and quotes. A line that is only a comment is empty.
    pub(super) lines: Vec<String>,
}

/// Calls `each` with every relevant file, and every directory that cannot be listed. Symbolic links are not followed.
pub(super) fn visit(root: &Path, mut each: impl FnMut(&Path, io::Result<File>)) -> Outcome<()> {
    let mut pending = entries(root, Path::new("")).map_err(|error| Failure::file(root, &error))?;
    while let Some((path, found)) = pending.pop() {
        if found.is_dir()
            && !NetworkDir::new(&root.join(&path)).is_ok_and(|it| it.topology().exists())
        {
            match entries(root, &path) {
                Ok(below) => pending.extend(below),
                Err(error) => each(&path, Err(error)),
            }
        } else if let Some(kind) = Kind::of(&path).filter(|_| found.is_file()) {
            each(&path, File::read(&root.join(&path), kind));
        }
    }
    Ok(())
}

/// In descending order, for a stack.
fn entries(root: &Path, directory: &Path) -> io::Result<Vec<(PathBuf, fs::FileType)>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(root.join(directory))? {
        let entry = entry?;
        if !SKIPPED.iter().any(|name| entry.file_name() == *name) {
            found.push((directory.join(entry.file_name()), entry.file_type()?));
        }
    }
    found.sort_by(|a, b| b.0.cmp(&a.0));
    Ok(found)
}

impl Kind {
    fn of(path: &Path) -> Option<Self> {
        let name = path.file_name()?.to_str()?;
        Some(match (name, name.rsplit('.').next()?) {
            ("package.json" | "go.mod" | "pom.xml" | "requirements.txt", _)
            | (_, "gradle" | "kts") => Self::Manifest,
            (_, "js" | "mjs" | "cjs" | "ts" | "go" | "java" | "kt" | "py") => Self::Code,
            (_, "sh" | "bash" | "Makefile") => Self::Script,
            (_, "json" | "yaml" | "yml" | "env" | "properties") => Self::Configuration,
            _ if name.eq_ignore_ascii_case("README.md") => Self::Readme,
            (_, "id") => Self::Wallet,
            _ => return None,
        })
    }
}

impl File {
    fn read(path: &Path, kind: Kind) -> io::Result<Self> {
        if fs::metadata(path)?.len() > MAX_FILE_BYTES {
            return Err(io::Error::other(format!("it has more than {MAX_FILE_BYTES} bytes")));
        }
        let lines = String::from_utf8_lossy(&fs::read(path)?).lines().map(normalised).collect();
        Ok(Self { kind, lines })
    }

    pub(super) fn has(&self, text: &str) -> bool {
        self.lines.iter().any(|line| line.contains(text))
    }
}

fn normalised(line: &str) -> String {
    if ["#", "//", "/*", "* "].iter().any(|start| line.trim_start().starts_with(start)) {
        return String::new();
    }
    line.replace([' ', '\t', '"', '\'', '`'], "").to_ascii_lowercase()
}
