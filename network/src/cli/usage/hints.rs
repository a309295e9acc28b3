//! Makes the commands in hints and tips act on the directory that the user has named.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use clap::Command;

use super::addressed;
use crate::error::Failure;
use crate::output::shell_word;
use crate::state::NetworkDir;

/// The value of `--dir`. One that comes from the environment or the default also applies to the next command.
fn named_directory(line: &[OsString]) -> Option<PathBuf> {
    let mut words = line.iter().take_while(|word| *word != "--");
    while let Some(word) = words.next() {
        if word == "--dir" {
            return words.next().map(PathBuf::from);
        }
        if let Some(dir) = word.to_str().and_then(|word| word.strip_prefix("--dir=")) {
            return Some(dir.into());
        }
    }
    None
}

pub(in crate::cli) fn complete(
    failure: Failure,
    root: fn() -> Command,
    line: &[OsString],
) -> Failure {
    let hint = failure.what_to_do();
    let completed = for_line(&hint, root, line);
    if completed == hint { failure } else { failure.hint(completed) }
}

/// A host's hints stay as they are, because many of them name commands for other hosts.
pub(super) fn for_line(hint: &str, root: fn() -> Command, line: &[OsString]) -> String {
    let is_host = |dir: &PathBuf| {
        NetworkDir::new(dir).and_then(|dir| dir.read()).is_ok_and(|file| file.is_host())
    };
    match named_directory(line).filter(|dir| !is_host(dir)) {
        Some(dir) => with_directory(hint, &root(), &dir),
        None => hint.to_owned(),
    }
}

/// Adds `--dir` to each command in backticks that takes it.
fn with_directory(hint: &str, root: &Command, dir: &Path) -> String {
    let mut parts = Vec::from_iter(hint.split('`').map(str::to_owned));
    for quoted in parts.iter_mut().skip(1).step_by(2) {
        let line = Vec::from_iter(quoted.split(' ').map(OsString::from));
        let (command, _) = addressed(root, &line);
        let takes_it = command.get_arguments().any(|argument| argument.get_long() == Some("dir"));
        let is_complete =
            quoted.contains("--dir") || quoted.ends_with("--help") || quoted.contains(['|', '>']);
        if quoted.starts_with("carecord ") && takes_it && !is_complete {
            *quoted = format!("{quoted} --dir {}", shell_word(dir));
        }
    }
    parts.join("`")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_commands_that_take_a_directory_get_it() {
        let root = crate::cli::command();
        let completed = |hint| with_directory(hint, &root, Path::new("my net"));
        assert_eq!(
            completed("`carecord network status` shows it, `carecord record list --as a` too"),
            "`carecord network status --dir 'my net'` shows it, `carecord record list --as a --dir 'my net'` too"
        );
        for hint in [
            "`carecord explain CR-NET-010` says what to do",
            "`carecord network up --help` lists the options",
            "set `listen`, and see `network status`",
            "start it with `carecord network up --dir other`",
        ] {
            assert_eq!(completed(hint), hint);
        }
    }
}
