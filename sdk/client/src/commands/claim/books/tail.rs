//! The end of a file of JSON whose last field is a list: entries are added there, and those of other writers read.

use std::fs::File;
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::Path;

/// What stands behind the last entry.
const END: &str = "\n  ]\n}";

/// An open file, and up to where it was read. Its user holds the lock.
pub(super) struct Tail {
    file: File,
    read: u64,
}

impl Tail {
    /// Of a file of which nothing was read yet.
    pub(super) fn of(path: &Path) -> io::Result<Self> {
        Ok(Self { file: File::options().read(true).write(true).open(path)?, read: 0 })
    }

    /// What was added since the last call; none if `path` is another file by now, or does not end with an entry.
    pub(super) fn news(&mut self, path: &Path) -> Option<String> {
        let (named, open) = (path.metadata().ok()?, self.file.metadata().ok()?);
        if (named.dev(), named.ino()) != (open.dev(), open.ino()) {
            return None;
        }
        let mut bytes = vec![0; usize::try_from(open.len().checked_sub(self.read)?).ok()?];
        self.file.read_exact_at(&mut bytes, self.read).ok()?;
        let news = str::from_utf8(&bytes).ok()?.strip_suffix(END)?;
        self.read += news.len() as u64;
        Some(news.to_owned())
    }

    /// Adds an entry behind the news, durably.
    pub(super) fn add(&mut self, entry: &str) -> io::Result<()> {
        self.file.write_all_at(format!(",\n    {entry}{END}").as_bytes(), self.read)?;
        self.file.sync_data()
    }
}
