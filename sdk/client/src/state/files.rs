//! Files that are whole or absent, and those that must be there.

use std::fs::File;
use std::io::{self, Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use carecord_files::{PUBLIC_MODE, SECRET_MODE, directory_of};

use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// The largest file that a command reads, unless its kind has a limit of its own.
pub const INPUT_BYTES_MAX: u64 = 128 << 20;
const OTHER_USERS: u32 = 0o077;
/// What lies here is written to, never replaced: `--out /dev/stdout`.
const STREAMS: [&str; 2] = ["/dev", "/dev/fd"];

/// Writes `bytes` beside `path`, syncs, and puts them in its place.
pub fn replace_file(path: &Path, bytes: &[u8]) -> Outcome<()> {
    replace(path, bytes, PUBLIC_MODE)
}

/// The same with what only the owner may read.
pub fn replace_secret(path: &Path, bytes: &[u8]) -> Outcome<()> {
    replace(path, bytes, SECRET_MODE)
}

fn replace(path: &Path, bytes: &[u8], mode: u32) -> Outcome<()> {
    let failed = |error: std::io::Error| Failure::file(path, &error);
    if STREAMS.iter().any(|folder| directory_of(path) == Path::new(folder)) {
        let stream = File::options().append(true).open(path);
        return stream.and_then(|mut stream| stream.write_all(bytes)).map_err(failed);
    }
    carecord_files::write(path, bytes, mode).map_err(failed)
}

/// Removes a file. It is not an error if there is none.
pub fn remove_if_present(path: &Path) -> Outcome<()> {
    carecord_files::remove(path).map_err(|error| Failure::file(path, &error))
}

/// Keeps other commands that change files beside `path` waiting until the answer is dropped.
pub fn alone(path: &Path) -> Outcome<File> {
    let folder = directory_of(path);
    let locked = File::open(folder).and_then(|file| file.lock().map(|()| file));
    locked.map_err(|error| Failure::file(folder, &error))
}

/// Creates a directory if it is missing, and closes it to other users. A volume that another user owns keeps its mode.
pub fn private_dir(path: &Path) -> Outcome<()> {
    carecord_files::create_directory(path).map_err(|error| Failure::file(path, &error))?;
    let mode = path.metadata().map_err(|error| Failure::file(path, &error))?.permissions().mode();
    if mode & OTHER_USERS == 0 {
        return Ok(());
    }
    match std::fs::set_permissions(path, PermissionsExt::from_mode(mode & !OTHER_USERS)) {
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => Ok(()),
        changed => changed.map_err(|error| Failure::file(path, &error)),
    }
}

/// Reads a file or a pipe of at most [`INPUT_BYTES_MAX`].
pub fn read_file(path: &Path) -> Outcome<Vec<u8>> {
    read_at_most(path, INPUT_BYTES_MAX).map_err(|error| Failure::file(path, &error))
}

/// Reads a file of at most `limit` bytes. A pipe or a device never gets more than [`INPUT_BYTES_MAX`].
pub fn read_at_most(path: &Path, limit: u64) -> io::Result<Vec<u8>> {
    let file = File::open(path)?;
    match file.metadata()? {
        about if !about.is_file() => read_stream(file, limit.min(INPUT_BYTES_MAX)),
        about if about.len() > limit => Err(too_large(limit)),
        _ => read_stream(file, limit),
    }
}

/// Reads `source` to its end, which must come within `limit` bytes.
pub fn read_stream(source: impl Read, limit: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    source.take(limit + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > limit { Err(too_large(limit)) } else { Ok(bytes) }
}

fn too_large(limit: u64) -> io::Error {
    let cause = format!("the file is larger than the limit of {} MiB", limit >> 20);
    io::Error::new(io::ErrorKind::FileTooLarge, cause)
}

/// Reads a text file that must be there.
pub fn read_text(path: &Path) -> Outcome<String> {
    read_utf8(path).map_err(|error| Failure::file(path, &error))
}

/// Like [`read_text`], for callers that tell the kinds of error apart.
pub fn read_utf8(path: &Path) -> io::Result<String> {
    io::read_to_string(read_at_most(path, INPUT_BYTES_MAX)?.as_slice())
}

/// Reads a certificate or key that must be there.
pub fn read_credential(path: &Path) -> Outcome<Vec<u8>> {
    // A pipe in its place would be waited for without end.
    if std::fs::metadata(path).is_ok_and(|metadata| !metadata.is_file()) {
        return Err(Failure::new(
            Code::Certificate,
            "this certificate or key is not a regular file",
        )
        .at(path.display())
        .hint("restore it from a backup"));
    }
    read_at_most(path, INPUT_BYTES_MAX).map_err(|error| match error.kind() {
        std::io::ErrorKind::NotFound => {
            Failure::new(Code::Certificate, "this certificate or key is missing")
                .at(path.display())
                .hint("restore it from a backup, or create a new network in another directory")
        }
        _ => Failure::new(Code::Certificate, format!("this certificate or key cannot be read: {error}").to_lowercase())
            .at(path.display())
            .hint("give the user who runs carecord read permission (ls -l shows the owner), or restore the file from a backup"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_huge_file_and_an_endless_one_are_refused_with_the_limit() {
        let program = std::env::current_exe().unwrap();
        assert_eq!(read_at_most(&program, 9).unwrap_err().kind(), io::ErrorKind::FileTooLarge);
        assert!(read_file("/dev/zero".as_ref()).unwrap_err().cause().ends_with("limit of 128 MiB"));
        assert_eq!(read_stream(&b"abc"[..], 3).unwrap(), b"abc");
    }
}
