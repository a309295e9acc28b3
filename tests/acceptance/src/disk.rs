//! What lies in a folder, byte for byte.

use std::path::{Path, PathBuf};

use carecord::error::{Failure, Outcome};

/// Every file below `folder`, with its content, and with the decompressed records of a block log. Links are not followed.
pub(super) fn files(folder: &Path) -> Outcome<Vec<(PathBuf, Vec<u8>)>> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).map_err(|error| Failure::file(folder, &error))?.flatten()
    {
        match entry.file_type() {
            Ok(kind) if kind.is_dir() => found.extend(files(&entry.path())?),
            Ok(kind) if kind.is_file() => found.extend(
                carecord_blocks::record_log::read_expanded(&entry.path())
                    .map(|it| (entry.path(), it)),
            ),
            _ => {}
        }
    }
    Ok(found)
}
