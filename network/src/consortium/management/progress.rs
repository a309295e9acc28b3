//! What a host remembers between two runs, in its directory `consortium`.

use std::path::PathBuf;

use super::file::Consortium;
use super::random_words;
use crate::error::Outcome;
use crate::state::{NetworkDir, read_text, remove_if_present, replace_file, replace_secret};

const APPLIED: &str = "applied.toml";
const SIGNED: &str = "signed.toml";
pub(super) const BACKUP_PASSPHRASE: &str = "backup-passphrase";

#[derive(Clone, Copy)]
pub(super) struct Progress<'a>(pub(super) &'a NetworkDir);

impl Progress<'_> {
    pub(super) fn path(self, name: &str) -> PathBuf {
        self.0.root().join("consortium").join(name)
    }

    /// The last file that was applied completely.
    pub(super) fn applied(self) -> Outcome<Option<Consortium>> {
        self.read(APPLIED)
    }

    /// The last file of which this host has approved a part on the ledger.
    pub(super) fn signed(self) -> Outcome<Option<Consortium>> {
        self.read(SIGNED)
    }

    pub(super) fn set_signed(self, file: &Consortium) -> Outcome<()> {
        replace_file(&self.path(SIGNED), file.text.as_bytes())
    }

    fn read(self, name: &str) -> Outcome<Option<Consortium>> {
        let path = self.path(name);
        path.exists().then(|| Consortium::read(&path)).transpose()
    }

    pub(super) fn set_applied(self, file: &Consortium) -> Outcome<()> {
        replace_file(&self.path(APPLIED), file.text.as_bytes())
    }

    /// Some steps look finished after their first write. A marker keeps them in the plan until they are.
    pub(super) fn is_unfinished(self, step: &str) -> bool {
        self.path("unfinished").join(step).exists()
    }

    pub(super) fn begin(self, step: &str) -> Outcome<()> {
        if self.is_unfinished(step) {
            Ok(())
        } else {
            replace_file(&self.path("unfinished").join(step), b"")
        }
    }

    pub(super) fn finish(self, step: &str) -> Outcome<()> {
        remove_if_present(&self.path("unfinished").join(step))
    }

    /// Twelve random words, which are generated once.
    pub(super) fn passphrase(self, name: &str) -> Outcome<String> {
        if !self.path(name).exists() {
            replace_secret(&self.path(name), format!("{}\n", random_words()?).as_bytes())?;
        }
        Ok(read_text(&self.path(name))?.trim().to_owned())
    }
}
