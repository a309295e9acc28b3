//! The EHR synchronisations that a consortium file configures. Each has its settings in `consortium/ehr/NAME.toml`.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::file::Ehr;
use super::progress::Progress;
use super::{Commands, waiting};
use crate::base::launch::{self, Launch};
use crate::base::process::Process;
use crate::base::supervisor;
use crate::consortium::services::{self, Service};
use crate::error::Outcome;
use crate::output::Output;
use crate::state::{NetworkDir, read_text, remove_if_present, replace_file};

const STOP_TIMEOUT: Duration = Duration::from_secs(10);

impl Ehr {
    /// The practitioner who writes its records.
    pub(super) fn user(&self) -> String {
        self.user.clone().unwrap_or_else(|| format!("ehr-{}", self.name))
    }

    /// The arguments of `carecord sync`, apart from `--name` and `--dir`.
    pub(crate) fn arguments(&self) -> Vec<String> {
        [vec![self.source.clone(), "--as".to_owned(), self.user()], self.options.clone()].concat()
    }
}

/// This process's arguments. A bare `sync --name NAME --dir DIR`, as the systemd unit has it, gets the configured ones too.
pub(crate) fn command_line() -> Vec<OsString> {
    let mut line = Vec::from_iter(std::env::args_os());
    if let [_, "sync", "--name", name, "--dir", dir] =
        Vec::from_iter(line.iter().map(|it| it.to_str().unwrap_or_default()))[..]
        && let Some(ehr) =
            NetworkDir::new(dir.as_ref()).ok().and_then(|dir| load(&path(&dir, name)))
    {
        line.extend(ehr.arguments().into_iter().map(OsString::from));
    }
    line
}

pub(super) fn all(dir: &NetworkDir) -> Vec<Ehr> {
    let entries = std::fs::read_dir(Progress(dir).path("ehr")).into_iter().flatten().flatten();
    let mut paths = Vec::from_iter(entries.map(|it| it.path()));
    paths.sort();
    paths
        .iter()
        .filter(|it| it.extension().is_some_and(|it| it == "toml"))
        .filter_map(|it| load(it))
        .collect()
}

pub(super) fn is_current(dir: &NetworkDir, wanted: &Ehr) -> bool {
    load(&path(dir, &wanted.name)).as_ref() == Some(wanted)
        && service(dir, &wanted.name).is_ok_and(|it| Process::of_file(&it.pid_file()).is_some())
}

/// If it does not start, it gets its earlier settings back.
pub(super) fn configure(commands: Commands<'_>, wanted: &Ehr) -> Outcome<()> {
    let (dir, user) = (commands.dir, wanted.user());
    let earlier = load(&path(dir, &wanted.name));
    if earlier.as_ref() == Some(wanted) {
        return start(dir, &wanted.name);
    }
    let role: &[&str] =
        if dir.read()?.user(&user).is_ok() { &[] } else { &["--role", "practitioner"] };
    commands.run(&[&["identity", "register", &user], role].concat())?;
    match restart_with(dir, wanted) {
        Err(failure) if !failure.is_of_network() => {
            earlier.iter().try_for_each(|it| restart_with(dir, it))?;
            let hint = format!(
                "{}. Give options in `options` of [[member.ehr]]. Earlier settings stay in force",
                failure.what_to_do()
            );
            Err(failure.hint(hint))
        }
        outcome => outcome,
    }
}

/// The settings are written first, because a supervisor may start the process as soon as it has ended.
fn restart_with(dir: &NetworkDir, ehr: &Ehr) -> Outcome<()> {
    replace_file(
        &path(dir, &ehr.name),
        toml::to_string(ehr).expect("it was read from TOML").as_bytes(),
    )?;
    let service = service(dir, &ehr.name)?;
    if let Some(process) = Process::of_file(&service.pid_file()) {
        process.stop(&service.name, STOP_TIMEOUT)?;
    }
    start(dir, &ehr.name)
}

/// Whether a consortium file says that this service must run.
pub(crate) fn is_configured(dir: &NetworkDir, service: &str) -> bool {
    service.strip_prefix("sync-").is_some_and(|name| path(dir, name).exists())
}

pub(super) fn retire(dir: &NetworkDir, name: &str) -> Outcome<()> {
    stop(dir, name)?;
    remove_if_present(&service(dir, name)?.target_file())?;
    remove_if_present(&path(dir, name))
}

pub(crate) fn start_all(dir: &NetworkDir, output: Output) {
    for Ehr { name, .. } in all(dir) {
        if let Err(failure) = start(dir, &name) {
            output.note(&format!("the synchronisation {name} is not running: {failure}"));
        }
    }
}

pub(crate) fn stop_all(dir: &NetworkDir) -> Outcome<()> {
    all(dir).iter().try_for_each(|it| stop(dir, &it.name))
}

fn start(dir: &NetworkDir, name: &str) -> Outcome<()> {
    let service = service(dir, name)?;
    match service.pid_file() {
        pid_file if Process::of_file(&pid_file).is_some() => Ok(()),
        pid_file if supervisor::manages(&pid_file) => {
            Err(waiting(format!("the unit carecord-sync@{name} must start it")))
        }
        _ => services::start(&launch_of(dir, name)?),
    }
}

pub(crate) fn launches(dir: &NetworkDir) -> Outcome<Vec<Launch>> {
    all(dir).iter().map(|ehr| launch_of(dir, &ehr.name)).collect()
}

fn launch_of(dir: &NetworkDir, name: &str) -> Outcome<Launch> {
    let service = service(dir, name)?;
    Ok(service.launch(&["sync", "--name", name], service.pid_file()))
}

fn stop(dir: &NetworkDir, name: &str) -> Outcome<()> {
    let service = service(dir, name)?;
    if supervisor::would_restart(&service.pid_file()) {
        return Err(supervisor::cannot_stop(&format!("carecord-sync@{name}")).at(&service.name));
    }
    launch::stop(&service.name, &service.pid_file(), STOP_TIMEOUT)
}

fn service(dir: &NetworkDir, name: &str) -> Outcome<Service> {
    Ok(Service::sync(dir, &dir.read()?.reader("")?.organisation, name))
}

fn path(dir: &NetworkDir, name: &str) -> PathBuf {
    Progress(dir).path(&format!("ehr/{name}.toml"))
}

fn load(path: &Path) -> Option<Ehr> {
    toml::from_str(&read_text(path).ok()?).ok()
}
