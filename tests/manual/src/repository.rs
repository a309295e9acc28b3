//! The files of the repository, with its Markdown pages parsed.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::Result;
use crate::markdown::Page;

/// Directories that hold build results or other people's files.
const SKIPPED: [&str; 4] = [".git", "target", "node_modules", "__pycache__"];

/// A checkout of the project.
pub struct Repository {
    root: PathBuf,
    /// Every file and directory, relative to the root.
    paths: BTreeSet<String>,
    pages: Vec<Page>,
}

impl Repository {
    /// Lists the files under `root`, and reads the Markdown pages among them.
    pub fn open(root: &Path) -> Result<Self> {
        let mut paths = BTreeSet::new();
        walk(root, "", &mut paths)
            .map_err(|error| format!("cannot list {}: {error}", root.display()))?;
        let mut repository = Self { root: root.to_owned(), paths, pages: Vec::new() };
        let is_page = |path: &&String| path.ends_with(".md") && !path.starts_with('.');
        let names = repository.paths.iter().filter(is_page);
        let pages = names.map(|path| Ok(Page::parse(path, &repository.read(path)?)));
        repository.pages = pages.collect::<Result<_>>()?;
        Ok(repository)
    }

    /// A repository that exists only in memory, made of paths and their texts.
    #[cfg(test)]
    pub(crate) fn of(files: &[(&str, &str)]) -> Self {
        let ancestors = files.iter().flat_map(|(path, _)| Path::new(*path).ancestors());
        let pages = files.iter().filter(|(path, _)| path.ends_with(".md"));
        Self {
            root: PathBuf::new(),
            paths: ancestors.map(|path| path.display().to_string()).collect(),
            pages: pages.map(|(path, text)| Page::parse(path, text)).collect(),
        }
    }

    /// All Markdown pages.
    pub fn pages(&self) -> &[Page] {
        &self.pages
    }

    /// The Markdown page at `path`.
    pub fn page(&self, path: &str) -> Option<&Page> {
        self.pages.iter().find(|page| page.path == path)
    }

    /// Whether a file or directory exists at `path`.
    pub(crate) fn has(&self, path: &str) -> bool {
        path.is_empty() || self.paths.contains(path)
    }

    /// Whether some path ends with the components of `suffix`.
    pub(crate) fn has_suffix(&self, suffix: &str) -> bool {
        let ending = format!("/{suffix}");
        self.has(suffix) || self.paths.iter().any(|path| path.ends_with(&ending))
    }

    pub(crate) fn read(&self, path: &str) -> Result<String> {
        std::fs::read_to_string(self.root.join(path)).map_err(|error| format!("{path}: {error}"))
    }

    pub(crate) fn write(&self, path: &str, text: &str) -> Result<()> {
        std::fs::write(self.root.join(path), text).map_err(|error| format!("{path}: {error}"))
    }
}

fn walk(directory: &Path, prefix: &str, paths: &mut BTreeSet<String>) -> std::io::Result<()> {
    for entry in std::fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if SKIPPED.contains(&name.as_str()) {
            continue;
        }
        if entry.file_type()?.is_dir() {
            walk(&entry.path(), &format!("{prefix}{name}/"), paths)?;
        }
        paths.insert(format!("{prefix}{name}"));
    }
    Ok(())
}
