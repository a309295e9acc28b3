//! Makes the commands in a failure's hint act on the directory that the user has named.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use clap::parser::ValueSource;
use clap::{ArgMatches, Command};

use super::addressed;
use crate::error::Failure;
use crate::output::shell_word;
use crate::state::NetworkDir;

/// The value of `--dir`. One that comes from the environment or the default also applies to the next command.
pub(in crate::cli) fn named_directory(mut matches: &ArgMatches) -> Option<PathBuf> {
    let mut named = None;
    while let Some((_, below)) = matches.subcommand() {
        if let Ok(Some(dir)) = below.try_get_one::<PathBuf>("dir")
            && below.value_source("dir") == Some(ValueSource::CommandLine)
        {
            named = Some(dir.clone());
        }
        matches = below;
    }
    named
}

/// A host's hints stay as they are, because many of them name commands for other hosts.
pub(in crate::cli) fn for_directory(failure: Failure, root: &Command, dir: &Path) -> Failure {
    let hint = failure.what_to_do();
    let completed = with_directory(&hint, root, dir);
    let is_host = NetworkDir::new(dir).and_then(|dir| dir.read()).is_ok_and(|file| file.is_host());
    if is_host || completed == hint { failure } else { failure.hint(completed) }
}

/// Adds `--dir` to each command in backticks that takes it. A hint that speaks of `--dir` itself is about another directory.
fn with_directory(hint: &str, root: &Command, dir: &Path) -> String {
    if hint.contains("--dir") {
        return hint.to_owned();
    }
    let mut parts = Vec::from_iter(hint.split('`').map(str::to_owned));
    for quoted in parts.iter_mut().skip(1).step_by(2) {
        let line = Vec::from_iter(quoted.split(' ').map(OsString::from));
        let (command, _) = addressed(root, &line);
        let takes_it = command.get_arguments().any(|argument| argument.get_long() == Some("dir"));
        if quoted.starts_with("carecord ") && takes_it && !quoted.contains(['|', '>']) {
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
            "set `listen`, and see `network status`",
            "start it with `carecord network up`, or choose another directory with --dir",
        ] {
            assert_eq!(completed(hint), hint);
        }
    }
}
