//! A restore is unfinished until the vault is complete. That outlasts the nodes' own markers, and any single `network up`.

use crate::error::Outcome;
use crate::state::{NetworkDir, remove_if_present, replace_file};

/// An empty file in the host directory.
const FILE: &str = "restore-unfinished";

pub(super) fn mark(dir: &NetworkDir) -> Outcome<()> {
    replace_file(&dir.root().join(FILE), b"")
}

pub(crate) fn is_marked(dir: &NetworkDir) -> bool {
    dir.root().join(FILE).exists()
}

pub(crate) fn clear(dir: &NetworkDir) -> Outcome<()> {
    remove_if_present(&dir.root().join(FILE))
}
