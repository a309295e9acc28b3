//! Gzipped tar archives from outside, read up to named limits.

use std::{collections::BTreeMap, io::Read};

use flate2::read::GzDecoder;

/// Bytes that an archive may unpack to.
pub(super) const MAX_UNPACKED_BYTES: u64 = 64 << 20;
/// Files that an archive may hold.
pub(super) const MAX_FILES: usize = 1_000;
/// The longest name of a file.
const MAX_NAME_BYTES: usize = 1_024;

/// Contents by file name.
pub(crate) type Files = BTreeMap<String, Vec<u8>>;

/// What an archive may unpack to.
#[derive(Clone, Copy)]
pub(super) struct Limits {
    pub(super) bytes: u64,
    pub(super) files: usize,
}

/// Reads the files of these names; the others are passed over, unread but counted against the limits.
pub(super) fn files(packed: &[u8], names: &[&str]) -> Result<Files, String> {
    let mut found = Files::new();
    visit(packed, Limits { bytes: MAX_UNPACKED_BYTES, files: MAX_FILES }, |name, _, content| {
        if names.contains(&name) {
            let mut bytes = Vec::new();
            content.read_to_end(&mut bytes)?;
            found.insert(name.to_owned(), bytes);
        }
        Ok(())
    })?;
    Ok(found)
}

/// Calls `each` with the name, mode and content of every file. Directories are skipped, and links are refused.
pub(super) fn visit(
    packed: &[u8],
    limits: Limits,
    mut each: impl FnMut(&str, u32, &mut dyn Read) -> std::io::Result<()>,
) -> Result<(), String> {
    let unpacked =
        Limited { inner: GzDecoder::new(packed), left: limits.bytes, limit: limits.bytes };
    let mut archive = tar::Archive::new(unpacked);
    let next = |error: std::io::Error| match packed.starts_with(&[0x1f, 0x8b]) {
        true => format!("error inspecting next tar header: {error}"),
        false => "error reading as gzip stream: gzip: invalid header".to_owned(),
    };
    for (count, entry) in archive.entries().map_err(next)?.enumerate() {
        let mut entry = entry.map_err(next)?;
        if count >= limits.files {
            return Err(format!("it holds more than {} files", limits.files));
        }
        let name = entry.path_bytes();
        if name.len() > MAX_NAME_BYTES {
            return Err(format!("a file's name is longer than {MAX_NAME_BYTES} bytes"));
        }
        let name = String::from_utf8_lossy(&name).into_owned();
        let kind = entry.header().entry_type();
        if kind.is_dir() {
            continue;
        }
        if !kind.is_file() {
            let kind = kind.as_byte();
            return Err(format!("tar entry {name} is not a regular file, type {kind}"));
        }
        let mode = entry.header().mode().unwrap_or_default();
        each(name.trim_start_matches("./"), mode, &mut entry)
            .map_err(|error| format!("could not read {name} from tar: {error}"))?;
    }
    Ok(())
}

/// A reader that fails instead of unpacking without end.
struct Limited<R> {
    inner: R,
    left: u64,
    limit: u64,
}

impl<R: Read> Read for Limited<R> {
    fn read(&mut self, buffer: &mut [u8]) -> std::io::Result<usize> {
        let read = self.inner.read(buffer)?;
        self.left = self.left.checked_sub(read as u64).ok_or_else(|| {
            std::io::Error::other(format!("it unpacks to more than {} bytes", self.limit))
        })?;
        Ok(read)
    }
}
