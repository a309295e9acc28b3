//! The portal that a consortium file configures.

use std::path::PathBuf;

use super::file::{Own, Portal};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::portals::Home;
use crate::services::Service;
use crate::state::{NetworkDir, read_text, remove_if_present, replace_secret};

/// A host has one organisation, and so at most one portal.
pub(super) fn of(dir: &NetworkDir) -> Option<Home> {
    Home::all(dir).pop()
}

pub(super) fn is_current(dir: &NetworkDir, wanted: &Portal) -> bool {
    let has_keys =
        |set: toml::Table| keys(wanted).iter().all(|(key, value)| set.get(key) == Some(value));
    of(dir).is_some_and(|home| home.runs() && settings(&home).is_ok_and(has_keys))
}

/// The keys of `portal.toml` that a file can have.
pub(super) fn describe(dir: &NetworkDir) -> Option<Portal> {
    let mut set = settings(&of(dir)?).ok()?;
    set.retain(|key, _| ["listen", "address", "behind_proxy", "name", "tls"].contains(&key));
    set.try_into().ok()
}

/// Sets the file's keys in `portal.toml`, keeps all others, and restarts the portal.
pub(super) fn configure(dir: &NetworkDir, own: Own<'_>, wanted: &Portal) -> Outcome<()> {
    let home = Home::add((dir, &dir.read()?), own.name(), own.file.channel(), None)?;
    if retired(&home).exists() {
        std::fs::rename(retired(&home), home.config_file())
            .map_err(|it| Failure::file(&home.path(), &it))?;
    }
    let before = settings(&home)?;
    let after = toml::Table::from_iter(before.clone().into_iter().chain(keys(wanted)));
    if after != before {
        replace_secret(&home.config_file(), after.to_string().as_bytes())?;
    }
    home.restart()
}

/// The accounts and the settings stay, and a later file can bring the portal back.
pub(super) fn retire(dir: &NetworkDir) -> Outcome<()> {
    let Some(home) = of(dir) else { return Ok(()) };
    home.stop()?;
    remove_if_present(&Service::portal(dir, &home.organisation).target_file())?;
    std::fs::rename(home.config_file(), retired(&home))
        .map_err(|it| Failure::file(&home.path(), &it))
}

fn retired(home: &Home) -> PathBuf {
    home.config_file().with_added_extension("retired")
}

fn keys(portal: &Portal) -> toml::Table {
    toml::Table::try_from(portal).expect("it was read from TOML")
}

/// The failure does not quote the line, which may hold a password.
fn settings(home: &Home) -> Outcome<toml::Table> {
    let path = home.config_file();
    toml::from_str(&read_text(&path)?)
        .map_err(|error| Failure::new(Code::NodeConfig, error.message()).at(path.display()))
}
