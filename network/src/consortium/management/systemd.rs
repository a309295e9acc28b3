//! Root's part of `consortium apply` on a packaged host: the directories, the passphrase of the CA keys, and the systemd service.
//!
//! Everything else runs as the service's user, in a process of its own.

use std::fs::File;
use std::io::Write;
use std::os::fd::AsRawFd;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};

use carecord_ca::sealed_key;
use carecord_ca::service::PASSPHRASE_VARIABLE;
use rustix::fs::MemfdFlags;
use toml::Spanned;

use super::file::{Consortium, Own};
use super::random_words;
use crate::admin::ca_client;
use crate::base::node_config::NodeConfig;
use crate::base::packaged::{self, DIRECTORY, ENVIRONMENT_FILE, USER};
use crate::base::supervisor;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::{Output, shell_word};
use crate::state::{NetworkDir, read_text, replace_file, replace_secret};

/// Names root's copy of the consortium file. The original may be where the service's user cannot read it.
pub(crate) const FILE_COPY_VARIABLE: &str = "CARECORD_CONSORTIUM_COPY";
const UNIT: &str = "carecord.service";
const DROP_IN: &str = "/etc/systemd/system/carecord.service.d/consortium.conf";
/// Exists while systemd manages the machine.
const SYSTEMD_RUNS: &str = "/run/systemd/system";
/// What the unit's sandbox hides.
const HIDDEN: [&str; 5] = ["/home", "/root", "/run/user", "/tmp", "/var/tmp"];

/// A path that the file names for this host.
struct Named {
    path: PathBuf,
    access: Access,
    /// Where the file names it.
    key: Spanned<()>,
}

#[derive(Clone, Copy, PartialEq)]
enum Access {
    ServiceReads,
    ServiceWrites,
    /// Only `apply` writes there, and that runs outside the sandbox.
    CommandWrites,
}

/// What has been checked, and is still to be done.
pub(crate) struct Preparation {
    named: Vec<Named>,
    new_passphrase: Option<String>,
}

impl Preparation {
    /// Changes nothing.
    pub(crate) fn check(own: Own<'_>, dir: &NetworkDir) -> Outcome<Self> {
        let named = named_paths(own);
        for one in &named {
            one.check().map_err(|(cause, hint)| own.file.refuse(&one.key, cause).hint(hint))?;
        }
        Ok(Self { named, new_passphrase: passphrase_to_store(own, dir)? })
    }

    /// What the rest of `apply` needs.
    pub(crate) fn provide(&self, output: Output) -> Outcome<()> {
        let is_missing = |one: &&Named| one.access != Access::ServiceReads && !one.path.exists();
        for Named { path, .. } in self.named.iter().filter(is_missing) {
            succeed(
                Command::new("install").args(["-d", "-m700", "-o", USER, "-g", USER]).arg(path),
            )?;
        }
        let Some(passphrase) = &self.new_passphrase else { return Ok(()) };
        let path = Path::new(ENVIRONMENT_FILE);
        let before = path.exists().then(|| read_text(path)).transpose()?.unwrap_or_default();
        let text = format!("{}\n{PASSPHRASE_VARIABLE}='{passphrase}'\n", before.trim_end());
        replace_secret(path, text.trim_start().as_bytes())?;
        output.warning(&format!(
            "Keep a copy of {ENVIRONMENT_FILE} off this host. It has the passphrase of the CA keys, which no backup contains."
        ));
        Ok(())
    }

    /// Ends with the service enabled and running. A host that the units of single processes run stays with them.
    pub(crate) fn enable_service(&self, dir: &NetworkDir, output: Output) -> Outcome<()> {
        if dir.read()?.nodes.iter().any(|node| supervisor::manages(&node.pid_file)) {
            output.note("this host keeps its unit for each process. docs/operate/packages.md says how to replace them");
            return Ok(());
        }
        if !Path::new(SYSTEMD_RUNS).is_dir() {
            output.warning("systemd does not run here, so nothing restarts this host. Give `carecord network run` to your supervisor");
            return Ok(());
        }
        let drop_in = self.drop_in();
        let is_changed = self.new_passphrase.is_some()
            || read_text(DROP_IN.as_ref()).ok().is_none_or(|present| present != drop_in);
        if is_changed {
            replace_file(DROP_IN.as_ref(), drop_in.as_bytes())?;
        }
        let step = output.step("service");
        succeed(Command::new("systemctl").args(["enable", "--quiet", UNIT]))?;
        // A sandbox and its variables change only with a restart.
        succeed(
            Command::new("systemctl").args([if is_changed { "restart" } else { "start" }, UNIT]),
        )?;
        let mut up = packaged::own_program_as_user()?;
        up.args(["network", "up", "--detach", "--quiet", "--dir", DIRECTORY]);
        succeed(&mut up)?;
        step.done(&format!("{UNIT} is enabled and running"));
        Ok(())
    }

    /// With `-`, the service also starts without a path, so a missing volume fails only the backups.
    fn drop_in(&self) -> String {
        let mut text =
            "# Written by `carecord consortium apply`, which replaces it.\n[Service]\n".to_owned();
        for one in self.named.iter().filter(|one| one.access == Access::ServiceWrites) {
            let escaped = one.path.to_string_lossy().replace('\\', "\\\\");
            let escaped = escaped.replace('"', "\\\"").replace('%', "%%");
            text += &format!("ReadWritePaths=\"-{escaped}\"\n");
        }
        text
    }
}

/// Runs this command line as the service's user.
pub(crate) fn apply_as_user(file: &Consortium) -> Outcome<ExitStatus> {
    let mut command = packaged::own_program_as_user()?;
    let mut run = || {
        let mut copy = File::from(rustix::fs::memfd_create("consortium", MemfdFlags::empty())?);
        copy.write_all(file.text.as_bytes())?;
        command.env(FILE_COPY_VARIABLE, format!("/proc/self/fd/{}", copy.as_raw_fd()));
        command.args(std::env::args_os().skip(1)).status()
    };
    run().map_err(|error| Failure::file("setpriv".as_ref(), &error))
}

impl Named {
    /// The cause and the hint of a refusal.
    fn check(&self) -> Result<(), (String, String)> {
        let path = self.path.canonicalize().unwrap_or_else(|_| self.path.clone());
        let word = shell_word(&self.path);
        if !path.is_absolute() || path.to_string_lossy().contains(char::is_control) {
            return Err((
                format!("the service cannot use the path {word}"),
                "give an absolute path".to_owned(),
            ));
        }
        let hiding = HIDDEN.iter().find(|hidden| path.starts_with(hidden));
        if let Some(hidden) = hiding.filter(|_| self.access != Access::CommandWrites) {
            let hint = "choose a place below /srv, /mnt or /etc/carecord".to_owned();
            return Err((format!("the service cannot see {hidden}"), hint));
        }
        let may = |test: &str| {
            let status = packaged::as_user("test").arg(test).arg(&path).status();
            status.is_ok_and(|status| status.success())
        };
        let denied = |verb: &str| {
            let hint = format!("give it that right, for example with `chown {USER}: {word}`");
            Err((format!("the user {USER} cannot {verb} {word}"), hint))
        };
        match self.access {
            Access::ServiceReads if !path.exists() => Err((
                format!("this host has no {word}"),
                "create it, or correct the file".to_owned(),
            )),
            Access::ServiceReads if !may("-r") => denied("read"),
            Access::ServiceWrites | Access::CommandWrites if path.exists() && !may("-w") => {
                denied("write to")
            }
            _ => Ok(()),
        }
    }
}

fn named_paths(own: Own<'_>) -> Vec<Named> {
    let file = own.file;
    let mut named = Vec::new();
    let mut add =
        |path: &Path, access, key| named.push(Named { path: path.to_owned(), access, key });
    if let Some(table) = own.backups_table() {
        let backups = table.get_ref();
        add(&backups.to, Access::ServiceWrites, file.key(table, "to"));
        if let Some(path) = &backups.passphrase_file {
            add(path, Access::ServiceReads, file.key(table, "passphrase_file"));
        }
        if let Some(path) = &backups.restic_repository_file {
            add(path, Access::ServiceReads, file.key(table, "restic_repository_file"));
        }
    }
    if let Some(table) = own.monitoring_table() {
        add(&table.get_ref().export, Access::CommandWrites, file.key(table, "export"));
    }
    if !own.is_first() {
        return named;
    }
    if let Some(table) = &own.member.portal
        && let Some(tls) = &table.get_ref().tls
    {
        for path in [&tls.certificate, &tls.key] {
            add(path, Access::ServiceReads, file.key(table, "tls"));
        }
    }
    for table in &own.member.ehr {
        let ehr = table.get_ref();
        if !ehr.source.contains("://") {
            add(ehr.source.as_ref(), Access::ServiceReads, file.key(table, "source"));
        }
        let mut option = "";
        for word in ehr.options.iter().flat_map(|word| word.splitn(2, '=')) {
            if word.starts_with('/') {
                let access = if option == "--journal" {
                    Access::ServiceWrites
                } else {
                    Access::ServiceReads
                };
                add(word.as_ref(), access, file.key(table, "options"));
            }
            option = word;
        }
    }
    named
}

/// A new organisation's keys are encrypted unless the variable is set and empty.
fn passphrase_to_store(own: Own<'_>, dir: &NetworkDir) -> Outcome<Option<String>> {
    let stored = packaged::variables()?.remove(PASSPHRASE_VARIABLE);
    let given = std::env::var(PASSPHRASE_VARIABLE).ok();
    let refused =
        |cause: &str, hint: String| Err(Failure::new(Code::CaPassphrase, cause).hint(hint));
    match (&stored, &given) {
        (Some(stored), Some(given)) if stored != given => {
            let cause = format!("{PASSPHRASE_VARIABLE} differs from the one in {ENVIRONMENT_FILE}");
            return refused(&cause, "unset the variable, or correct that file".to_owned());
        }
        (None, Some(given)) if given.contains(['\'', '\n']) => {
            let hint = format!("write {PASSPHRASE_VARIABLE} into {ENVIRONMENT_FILE} yourself");
            return refused("the passphrase contains a quote or a line break", hint);
        }
        (None, None) if !dir.has_network() && own.is_first() => return random_words().map(Some),
        (None, None) if !dir.has_network() => {
            let hint = format!(
                "copy {ENVIRONMENT_FILE} from {}. If its keys are not encrypted, write `{PASSPHRASE_VARIABLE}=` into that file here",
                own.member.first_host()
            );
            return refused(
                "a further host needs the passphrase of its organisation's CA keys",
                hint,
            );
        }
        _ => {}
    }
    if dir.has_network() {
        check_passphrase(dir, stored.as_deref().or(given.as_deref()))?;
    }
    Ok(given.filter(|_| stored.is_none()))
}

/// Fails unless the service could open the CA keys.
fn check_passphrase(dir: &NetworkDir, passphrase: Option<&str>) -> Outcome<()> {
    let file = dir.read()?;
    let mut passphrase = passphrase.filter(|text| !text.is_empty()).map(str::to_owned);
    // The units of single processes have files of their own for their variables.
    if file.nodes.iter().any(|node| supervisor::manages(&node.pid_file)) {
        return Ok(());
    }
    for node in file.nodes_of("ca") {
        for ca in NodeConfig::load(&node.config_file)?.cas {
            let of_node = ca.passphrase().ok().flatten();
            passphrase = passphrase.or_else(|| of_node.map(|text| text.to_string()));
        }
    }
    for organisation in &file.organisations {
        let directory = organisation.msp_dir.with_file_name("ca");
        for path in carecord_files::list(&directory).unwrap_or_default() {
            let Some(key) = read_text(&path).ok().filter(|text| sealed_key::is_sealed(text)) else {
                continue;
            };
            sealed_key::open(&key, passphrase.as_deref()).map_err(|error| {
                ca_client::failure(error).at(path.display()).hint(format!(
                    "nothing was changed. Write {PASSPHRASE_VARIABLE}='…' into {ENVIRONMENT_FILE}, and let only root read that file"
                ))
            })?;
        }
    }
    Ok(())
}

fn succeed(command: &mut Command) -> Outcome<()> {
    let program = PathBuf::from(command.get_program());
    let ended = command.output().map_err(|error| Failure::file(&program, &error))?;
    if ended.status.success() {
        return Ok(());
    }
    let said = String::from_utf8_lossy(&ended.stderr);
    Err(Failure::read(&said).unwrap_or_else(|| {
        Failure::new(Code::NodeStopped, said.trim())
            .at(program.display())
            .hint("`journalctl -u carecord` may say more. Run the same command again to resume")
    }))
}
