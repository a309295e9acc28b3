//! Keeps root from writing into a directory that belongs to the service user, who could not read the new files.
//!
//! Place in the flow: checked once, before any command runs.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use clap::ArgMatches;

use crate::base::packaged;
use crate::codes::Code;
use crate::error::{Failure, Outcome};

const ROOT: u32 = 0;
/// Options that name a place to which a command or a node writes.
const PLACES: [&str; 7] = ["dir", "config", "home", "data", "journal", "msp", "to"];
/// Files whose owner is the service user.
const MARKERS: [&str; 2] = ["network.json", "node.toml"];

/// Fails if root runs a command on another user's directory.
pub(crate) fn check(matches: &ArgMatches) -> Outcome<()> {
    foreign_place(matches).map_or(Ok(()), |(path, owner)| Err(refusal(path, owner)))
}

/// Whether root runs a command on the package's directory. It is not refused, but goes on as the service's user.
pub(crate) fn is_root_on_packaged_host(matches: &ArgMatches) -> bool {
    foreign_place(matches).is_some_and(|(path, _)| packaged::contains(path))
}

/// If this is root: a path of the command line that belongs to another user, and that user.
fn foreign_place(mut matches: &ArgMatches) -> Option<(&Path, u32)> {
    if !rustix::process::geteuid().is_root() {
        return None;
    }
    while let Some((command, below)) = matches.subcommand() {
        for option in PLACES {
            let Ok(Some(path)) = below.try_get_one::<PathBuf>(option) else { continue };
            let is_home = matches!((command, option), (_, "dir" | "home") | ("restore", "to"));
            let owner = service_user(path).or_else(|| owner_of(path).filter(|_| is_home));
            if let Some(owner) = owner.filter(|owner| *owner != ROOT) {
                return Some((path, owner));
            }
        }
        matches = below;
    }
    None
}

/// The owner of the network or node directory that contains `path`.
fn service_user(path: &Path) -> Option<u32> {
    let path = path.canonicalize().or_else(|_| std::path::absolute(path)).ok()?;
    path.ancestors().flat_map(|dir| MARKERS.map(|name| dir.join(name))).find_map(|it| owner_of(&it))
}

fn owner_of(path: &Path) -> Option<u32> {
    path.metadata().ok().map(|it| it.uid())
}

fn refusal(path: &Path, owner: u32) -> Failure {
    let cause = format!(
        "this belongs to the user with id {owner}, who could not use files that root writes here"
    );
    Failure::new(Code::Argument, cause).at(path.display()).hint(format!(
        "nothing was done. Run the command as that user: sudo -u '#{owner}' carecord ..."
    ))
}
