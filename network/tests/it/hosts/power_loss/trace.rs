//! Reads a command's changes to the file system from the output of strace.

use std::ffi::OsString;
use std::os::unix::ffi::OsStringExt;
use std::path::{Path, PathBuf};

/// Threads are followed, and child programs are not. Strings are in hexadecimal, and descriptors come with their paths.
pub(super) const OPTIONS: [&str; 9] = [
    "--follow-forks",
    "--detach-on=execve",
    "--decode-fds=path",
    "--strings-in-hex=all",
    "--string-limit=16777216",
    "--quiet=all",
    "--signal=none",
    "--status=successful",
    "--trace=openat,write,pwrite64,copy_file_range,ftruncate,fsync,fdatasync,/^(mkdir|rename|unlink|rmdir|symlink)",
];

#[derive(Debug)]
pub(super) enum Call {
    CreateFile(PathBuf),
    CreateDirectory(PathBuf),
    Truncate(PathBuf, usize),
    /// Without an offset, the bytes are appended.
    Write(PathBuf, Option<usize>, Vec<u8>),
    /// Appends this many bytes, which the trace does not show.
    Copy(PathBuf, usize),
    Sync(PathBuf),
    Rename(PathBuf, PathBuf),
    Remove(PathBuf),
}

/// The calls of a command that ran in `directory`.
pub(super) fn parse(trace: &str, directory: &Path) -> Vec<Call> {
    trace.lines().filter_map(|line| parse_line(line, directory)).flatten().collect()
}

fn parse_line(line: &str, directory: &Path) -> Option<Vec<Call>> {
    let (head, rest) = line.split_once('(')?;
    let name = head.rsplit(' ').next()?;
    let (arguments, result) = rest.rsplit_once(" = ")?;
    let arguments = Vec::from_iter(arguments.trim_end().strip_suffix(')')?.split(", "));
    let path = |index: usize| directory.join(path_in(arguments[index]));
    let path_at = |index: usize| path(index).join(path_in(arguments[index + 1]));
    let written = || decode(arguments[1])[..result.parse().unwrap()].to_vec();
    let call = match name {
        "openat" => {
            let mut calls = Vec::new();
            if arguments[2].contains("O_CREAT") {
                calls.push(Call::CreateFile(path_in(result)));
            }
            if arguments[2].contains("O_TRUNC") {
                calls.push(Call::Truncate(path_in(result), 0));
            }
            return Some(calls);
        }
        "write" => Call::Write(path_in(arguments[0]), None, written()),
        "pwrite64" => Call::Write(path(0), Some(arguments[3].parse().unwrap()), written()),
        "copy_file_range" => Call::Copy(path(2), result.parse().unwrap()),
        "ftruncate" => Call::Truncate(path(0), arguments[1].parse().unwrap()),
        "fsync" | "fdatasync" => Call::Sync(path(0)),
        "mkdir" => Call::CreateDirectory(path(0)),
        "mkdirat" => Call::CreateDirectory(path_at(0)),
        "rename" => Call::Rename(path(0), path(1)),
        "renameat" | "renameat2" => Call::Rename(path_at(0), path_at(2)),
        "unlink" | "rmdir" => Call::Remove(path(0)),
        "unlinkat" => Call::Remove(path_at(0)),
        // Like an empty file, a link needs only its directory entry.
        "symlink" => Call::CreateFile(path(1)),
        "symlinkat" => Call::CreateFile(path_at(1)),
        _ => return None,
    };
    Some(vec![call])
}

fn path_in(argument: &str) -> PathBuf {
    OsString::from_vec(decode(argument)).into()
}

/// The bytes of `"\x61\x62"` or of `3<\x61\x62>`.
fn decode(argument: &str) -> Vec<u8> {
    let digits = argument.split("\\x").skip(1);
    digits.map(|byte| u8::from_str_radix(&byte[..2], 16).unwrap()).collect()
}
