//! A host as the Debian package lays it out. There, root's commands run as the service's user, and with the service's variables.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use crate::base::launch;
use crate::error::{Failure, Outcome};
use crate::state::read_text;

pub(crate) const DIRECTORY: &str = "/var/lib/carecord";
pub(crate) const USER: &str = "carecord";
/// The service's variables. Only root can read them.
pub(crate) const ENVIRONMENT_FILE: &str = "/etc/carecord/carecord.env";
const UNIT_FILE: &str = "/usr/lib/systemd/system/carecord.service";

/// Whether the package is installed, and `path` is in its directory.
pub(crate) fn contains(path: &Path) -> bool {
    let is_inside = match (path.canonicalize(), Path::new(DIRECTORY).canonicalize()) {
        (Ok(path), Ok(directory)) => path.starts_with(directory),
        _ => false,
    };
    is_inside && Path::new(UNIT_FILE).exists()
}

pub(crate) fn variables() -> Outcome<BTreeMap<String, String>> {
    let path = Path::new(ENVIRONMENT_FILE);
    if path.exists() { Ok(parse(&read_text(path)?)) } else { Ok(BTreeMap::new()) }
}

/// Lines of the form `NAME=VALUE`, where the value may be in quotes.
fn parse(text: &str) -> BTreeMap<String, String> {
    let mut variables = BTreeMap::new();
    for line in text.lines().map(str::trim).filter(|line| !line.starts_with(['#', ';'])) {
        let Some((name, value)) = line.split_once('=') else { continue };
        let value = value.trim_start();
        let unquoted = |quote| value.strip_prefix(quote)?.strip_suffix(quote);
        let value = unquoted('\'').or_else(|| unquoted('"')).unwrap_or(value);
        variables.insert(name.trim_end().to_owned(), value.to_owned());
    }
    variables
}

/// `program` as the service's user, with its groups, which an HSM may need.
pub(crate) fn as_user(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new("setpriv");
    command.args(["--reuid", USER, "--regid", USER, "--init-groups", "--"]).arg(program);
    command.env("HOME", DIRECTORY);
    command
}

/// This program as the service's user. A variable that root has set comes before the service's.
pub(crate) fn own_program_as_user() -> Outcome<Command> {
    let mut command = as_user(launch::program()?);
    command.envs(variables()?.into_iter().filter(|(name, _)| std::env::var_os(name).is_none()));
    Ok(command)
}

/// Replaces this process with the same command line as the service's user. It returns only if that fails.
pub(crate) fn continue_as_user() -> Failure {
    match own_program_as_user() {
        Ok(mut command) => {
            let error = command.args(std::env::args_os().skip(1)).exec();
            Failure::file(command.get_program().as_ref(), &error)
        }
        Err(failure) => failure,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variables_are_read_as_systemd_reads_plain_and_quoted_values() {
        let text = "# A=0\nA=two words \r\n\n B = 'x=\"y\"'\nC=\"$D\"\nE=\nA=last\nnothing";
        let expected = [("A", "last"), ("B", "x=\"y\""), ("C", "$D"), ("E", "")];
        let expected = expected.map(|(name, value)| (name.to_owned(), value.to_owned()));
        assert_eq!(parse(text), BTreeMap::from(expected));
    }
}
