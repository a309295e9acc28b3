//! The files in `code.tar.gz`: index definitions for the peer, and source code for a builder.

use std::{
    fs::{self, OpenOptions},
    io::{self, Read},
    os::unix::fs::OpenOptionsExt,
    path::{Component, Path},
};

use super::{
    archive::{self, Files, Limits},
    content::{CODE, METADATA},
};

/// Bytes that a package's source code may unpack to.
const MAX_SOURCE_BYTES: u64 = 512 << 20;
/// Files and directories of a package's source code.
const MAX_SOURCE_FILES: usize = 50_000;
/// Bytes of a package's index definitions, which stay in memory.
pub(crate) const MAX_STATEDB_BYTES: u64 = 1 << 20;
/// Where a package has its index definitions.
pub(crate) const STATEDB: &str = "META-INF/statedb/";

const LIMITS: Limits = Limits { bytes: MAX_SOURCE_BYTES, files: MAX_SOURCE_FILES };

/// The files below [`STATEDB`], by their full names.
pub(super) fn statedb_files(code: &[u8]) -> Result<Files, String> {
    let (mut files, mut left) = (Files::new(), MAX_STATEDB_BYTES);
    archive::visit(code, LIMITS, |name, _, content| {
        if name.starts_with(STATEDB) {
            let mut bytes = Vec::new();
            content.take(left + 1).read_to_end(&mut bytes)?;
            left = left.checked_sub((name.len() + bytes.len()) as u64).ok_or_else(|| {
                io::Error::other(format!("{STATEDB} has more than {MAX_STATEDB_BYTES} bytes"))
            })?;
            files.insert(name.to_owned(), bytes);
        }
        Ok(())
    })
    .map_err(|reason| format!("{CODE}: {reason}"))?;
    Ok(files)
}

/// Writes the two input directories of a builder.
pub(crate) fn unpack(package: &[u8], source: &Path, metadata: &Path) -> Result<(), String> {
    let files = archive::files(package, &[METADATA, CODE])?;
    let file = |name: &str| files.get(name).map(Vec::as_slice).unwrap_or_default();
    fs::create_dir_all(source)
        .and_then(|()| write(metadata, METADATA, 0, &mut file(METADATA)))
        .map_err(|error| format!("cannot unpack the package: {error}"))?;
    archive::visit(file(CODE), LIMITS, |name, mode, content| write(source, name, mode, content))
}

fn write(root: &Path, name: &str, mode: u32, content: &mut dyn Read) -> io::Result<()> {
    let is_inside = |part| matches!(part, Component::Normal(_) | Component::CurDir);
    if !Path::new(name).components().all(is_inside) {
        return Err(io::Error::other("the path is absolute or leaves the package"));
    }
    let path = root.join(name);
    fs::create_dir_all(path.parent().unwrap_or(root))?;
    let mut options = OpenOptions::new();
    options.write(true).create(true).truncate(true).mode(0o644 | (mode & 0o111));
    io::copy(content, &mut options.open(path)?).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_is_written_outside_the_source_directory() {
        let outer = tempfile::tempdir().expect("a directory");
        let (root, outside) = (outer.path().join("src"), outer.path().join("file"));
        for name in ["../file", "a/../../file", &outside.to_string_lossy()] {
            assert!(write(&root, name, 0, &mut io::empty()).is_err(), "{name}");
        }
        write(&root, "a/file", 0, &mut io::empty()).expect("it is inside");
        assert!(!outside.exists() && root.join("a/file").exists());
    }
}
