//! The portal that a consortium file configures.

use std::path::PathBuf;

use super::file::{Own, Portal};
use crate::codes::Code;
use crate::consortium::portals::Home;
use crate::consortium::services::Service;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkDir, read_text, remove_if_present, replace_secret};

/// The keys of `portal.toml` that belong to the consortium file.
const KEYS: [&str; 5] = ["listen", "address", "behind_proxy", "name", "tls"];

/// A host has one organisation, and so at most one portal.
pub(super) fn of(dir: &NetworkDir) -> Option<Home> {
    Home::all(dir).pop()
}

pub(super) fn is_current(dir: &NetworkDir, wanted: &Portal) -> bool {
    of(dir).is_some_and(|it| it.runs()) && describe(dir).is_some_and(|it| keys(&it) == keys(wanted))
}

pub(super) fn lost_address(dir: &NetworkDir, wanted: &Portal) -> Option<String> {
    describe(dir)?.address.filter(|it| Some(it) != wanted.address.as_ref()).map(|it| it.to_string())
}

pub(super) fn describe(dir: &NetworkDir) -> Option<Portal> {
    let mut set = settings(&of(dir)?).ok()?;
    set.retain(|key, _| KEYS.contains(&key));
    set.try_into().ok()
}

/// Replaces the file's keys in `portal.toml`, and restarts the portal. If it does not start, it gets its earlier settings back.
pub(super) fn configure(dir: &NetworkDir, own: Own<'_>, wanted: &Portal) -> Outcome<()> {
    let home = Home::add((dir, &dir.read()?), own.name(), own.file.channel(), None)?;
    let path = home.config_file();
    if retired(&home).exists() {
        carecord_files::rename(&retired(&home), &path).map_err(|it| Failure::file(&path, &it))?;
    }
    let (before, was_running, mut after) = (read_text(&path)?, home.runs(), settings(&home)?);
    if describe(dir).is_none_or(|it| keys(&it) != keys(wanted)) {
        after.retain(|key, _| !KEYS.contains(&key));
        after.extend(keys(wanted));
        replace_secret(&path, after.to_string().as_bytes())?;
    }
    let Err(failure) = home.restart() else { return Ok(()) };
    replace_secret(&path, before.as_bytes())?;
    if was_running {
        home.ensure_running()?;
    }
    Err(failure.hint(
        "the portal keeps its earlier settings. Correct [member.portal], and apply the file again",
    ))
}

/// The accounts and the settings stay, and a later file can bring the portal back.
pub(super) fn retire(dir: &NetworkDir) -> Outcome<()> {
    let Some(home) = of(dir) else { return Ok(()) };
    home.stop()?;
    remove_if_present(&Service::portal(dir, &home.organisation).target_file())?;
    carecord_files::rename(&home.config_file(), &retired(&home))
        .map_err(|it| Failure::file(&home.path(), &it))
}

fn retired(home: &Home) -> PathBuf {
    home.config_file().with_added_extension("retired")
}

pub(super) fn keys(portal: &Portal) -> toml::Table {
    toml::Table::try_from(portal).expect("it was read from TOML")
}

/// The failure does not quote the line, which may hold a password.
fn settings(home: &Home) -> Outcome<toml::Table> {
    let path = home.config_file();
    toml::from_str(&read_text(&path)?)
        .map_err(|error| Failure::new(Code::NodeConfig, error.message()).at(path.display()))
}
