//! Where a command writes a record that it opens.

use std::io::ErrorKind;
use std::path::Path;

use crate::error::{Failure, Outcome};

/// Refuses a mistaken path before the record is opened, because the patient would see an access that gave nobody anything.
pub(super) fn check(path: &Path) -> Outcome<()> {
    if path.is_dir() {
        return Err(Failure::file(path, &ErrorKind::IsADirectory.into()));
    }
    // The final dot makes a relative parent the current directory, and fails for a parent that is a file.
    let parent = path.parent().unwrap_or(path).join(".");
    parent.metadata().map(drop).map_err(|error| Failure::file(path, &error))
}
