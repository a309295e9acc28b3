//! `carecord consortium`.

use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::{Args, Parser, Subcommand};
use serde_json::json;

use super::target::Folder;
use super::{Arguments, misread, run_silently};
use crate::base::phrase_encryption::passphrase;
use crate::codes::Code;
use crate::consortium::founding::Card;
use crate::consortium::further_host::own_peer;
use crate::consortium::management::apply::{Options, Run, shown};
use crate::consortium::management::describe::{TEMPLATE, describe, is_current};
use crate::consortium::management::file::{self, Host, Own};
use crate::consortium::management::operator::Operator;
use crate::consortium::management::systemd::{self, Preparation};
use crate::consortium::management::{Commands, checklist};
use crate::error::{Exit, Failure, Outcome};
use crate::host::backup::check_passphrase;
use crate::output::{Output, table};
use crate::state::{NetworkDir, replace_file};

const START_OVER: &str = "it has joined nothing yet. Empty its directory, and apply the file again";
const BEHIND: &str = "this description may be out of date: this host is behind, or reaches no other member. See `carecord network status`";
const NOT_LISTED: &str = "names cannot change. To remove this host, apply the file on the hosts that stay, and then run `carecord network down` here";

#[derive(Debug, Subcommand)]
pub(super) enum Consortium {
    /// Write a commented consortium file to edit: three hospitals and an insurer.
    Init {
        /// File to write. It must not exist.
        #[arg(default_value = "consortium.toml")]
        file: PathBuf,
    },
    /// Do this host's part of a consortium file, and wait for the other hosts. It can be interrupted and repeated.
    Apply(Apply),
    /// Print the running network as a consortium file.
    Describe(Folder),
    /// Check this host against the production checklist. Exits with 1 if something is left to do.
    Check(Folder),
}

#[derive(Debug, Args)]
pub(super) struct Apply {
    #[command(flatten)]
    folder: Folder,
    /// The consortium file.
    file: PathBuf,
    /// This host, as the file names it. Needed until the directory has been created.
    #[arg(long)]
    host: Option<Host>,
    /// Print the plan, and change nothing.
    #[arg(long)]
    dry_run: bool,
    /// Approve the plan without being asked. Removals and fingerprints still need their confirmation.
    #[arg(long, short)]
    yes: bool,
    /// Confirm the removal of a member, a host, `orderer@MEMBER`, an EHR source, `portal` or `backups`. Repeatable.
    #[arg(long, value_name = "NAME")]
    remove: Vec<String>,
    /// Take fingerprints and passphrases from the lines of this file, which is read again while the command waits. Default: prompt.
    #[arg(long, env = "CARECORD_WORDS_FILE", value_name = "FILE")]
    words_file: Option<PathBuf>,
    /// IP address on which a new host listens. Default: all IPv4 addresses.
    #[arg(long, value_name = "IP")]
    listen: Option<IpAddr>,
    /// Seconds to wait for the other hosts. The nodes keep running after a timeout.
    #[arg(long, default_value_t = 86_400, value_name = "SECONDS")]
    timeout: u64,
}

impl Consortium {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Init { file } if file.is_file() => {
                return Err(Failure::new(Code::Argument, "this file exists")
                    .at(file.display())
                    .hint("name another"));
            }
            Self::Init { file } => {
                replace_file(&file, TEMPLATE.as_bytes())?;
                let value = json!({"schema": "carecord.consortium-file/v1", "text": TEMPLATE});
                output.result(&value, || {
                    format!("wrote {}. Edit it, and have every member review it", file.display())
                });
            }
            Self::Describe(folder) => {
                let dir = NetworkDir::new(&folder.dir)?;
                let text = describe(&dir)?;
                if !is_current(&dir)? {
                    output.warning(BEHIND);
                }
                output.result(
                    &json!({"schema": "carecord.consortium-file/v1", "text": text}),
                    || text.trim_end().to_owned(),
                );
            }
            Self::Apply(apply) => apply.run(output)?,
            Self::Check(folder) => check(&NetworkDir::new(&folder.dir)?, output)?,
        }
        Ok(())
    }
}

impl Apply {
    /// On a packaged host, root prepares the machine, applies the file as the service's user, and enables the service.
    pub(super) fn run_as_root(self, output: Output) -> Outcome<()> {
        let file = file::Consortium::read(&self.file)?;
        let dir = &NetworkDir::new(&self.folder.dir)?;
        let preparation = Preparation::check(self.checked_host(&file, dir)?, dir)?;
        if !self.dry_run {
            preparation.provide(output)?;
        }
        let status = systemd::apply_as_user(&file)?;
        if !status.success() {
            // It has printed its failure.
            std::process::exit(status.code().unwrap_or(Exit::Failed as i32));
        }
        if self.dry_run { Ok(()) } else { preparation.enable_service(dir, output) }
    }

    fn checked_host<'a>(&self, file: &'a file::Consortium, dir: &NetworkDir) -> Outcome<Own<'a>> {
        check_sync_options(file)?;
        let own = identify(file, dir, self.host.clone())?;
        // A first plan can be read on any machine.
        if dir.has_network() || !self.dry_run {
            check_backups(own, dir)?;
            check_export_directories(own)?;
        }
        Ok(own)
    }

    fn run(self, output: Output) -> Outcome<()> {
        let copy = std::env::var_os(systemd::FILE_COPY_VARIABLE).map(PathBuf::from);
        let file = file::Consortium::read_copy(copy.as_ref().unwrap_or(&self.file), &self.file)?;
        let dir = &NetworkDir::new(&self.folder.dir)?;
        let own = self.checked_host(&file, dir)?;
        let options = Options {
            removals: self.remove,
            listen: self.listen,
            timeout: Duration::from_secs(self.timeout),
        };
        let operator = Operator::new(output, self.yes, self.words_file);
        let (run, revision) = (
            Run::new(own, Commands { dir, run: run_silently }, operator, options)?,
            file.revision.get_ref(),
        );
        if self.dry_run {
            let steps = run.plan()?;
            output.result(&json!({"schema": "carecord.consortium-plan/v1", "revision": revision, "steps": steps}), || shown(own, &steps));
            return Ok(());
        }
        let steps = run.apply()?;
        output.result(&json!({"schema": "carecord.consortium-applied/v1", "revision": revision, "steps_taken": steps}), || match steps {
            0 => shown(own, &[]),
            _ => format!("{} has applied revision {revision}. `carecord consortium check` says what is left before production", own.host),
        });
        Ok(())
    }
}

fn check_sync_options(file: &file::Consortium) -> Outcome<()> {
    for ehr in file.members.iter().flat_map(|it| &it.ehr) {
        let fixed = ["carecord", "sync", "--name=x", "--dir=x"].map(str::to_owned);
        let line = fixed.into_iter().chain(ehr.get_ref().arguments());
        let checked = match Arguments::try_parse_from(line).map(|arguments| arguments.command) {
            Ok(super::Command::Sync(service)) => service.sync.check(),
            parsed => parsed.map(drop).map_err(|error| misread(&error)),
        };
        checked.map_err(|failure| {
            file.refuse(&file.key(ehr, "options"), format!("`options`: {}", failure.cause()))
        })?;
    }
    Ok(())
}

fn check_export_directories(own: Own<'_>) -> Outcome<()> {
    let is_missing = |source: &Path| source.is_absolute() && !source.exists();
    match own
        .member
        .ehr
        .iter()
        .find(|it| own.is_first() && is_missing(it.get_ref().source.as_ref()))
    {
        Some(ehr) => {
            Err(own.file.refuse(&own.file.key(ehr, "source"), "this host has no such directory"))
        }
        None => Ok(()),
    }
}

fn check_backups(own: Own<'_>, dir: &NetworkDir) -> Outcome<()> {
    let Some(at) = own.backups_table() else { return Ok(()) };
    let (backups, root) = (at.get_ref(), std::path::absolute(dir.root()).unwrap_or_default());
    let is_weak = |file: &Path| passphrase(file).and_then(|it| check_passphrase(&it)).is_err();
    let (key, cause) = if backups.to.starts_with(root) {
        ("to", "a backup inside the host's own directory is lost with it")
    } else if backups.to.ancestors().any(Path::is_file) {
        ("to", "this is no directory")
    } else if backups.passphrase_file.as_ref().is_some_and(|it| !it.is_file()) {
        ("passphrase_file", "this host has no such file")
    } else if backups.passphrase_file.as_deref().is_some_and(is_weak) {
        ("passphrase_file", "the passphrase in this file is too short, or cannot be read")
    } else {
        return Ok(());
    };
    Err(own.file.refuse(&own.file.key(at, key), cause))
}

/// Finds this host in the file. An existing directory must be what the file says of it.
fn identify<'a>(
    file: &'a file::Consortium,
    dir: &NetworkDir,
    named: Option<Host>,
) -> Outcome<Own<'a>> {
    if !dir.has_network() {
        let hosts =
            Vec::from_iter(file.members.iter().flat_map(|it| it.hosts()).map(Host::to_string));
        let unknown = Failure::new(
            Code::Argument,
            "the directory has no host yet, and --host names none of the file's",
        );
        return named.and_then(|it| file.find(&it)).ok_or_else(|| {
            unknown
                .at(dir.root().display())
                .hint(format!("the file's hosts are {}", hosts.join(", ")))
        });
    }
    let network = dir.read()?;
    let peer = own_peer(&network)?;
    let (host, name) = (Host::of_peer(&peer.address), &peer.organisation);
    if named.is_some_and(|it| it != host) {
        return Err(Failure::new(Code::OldFolder, format!("the directory holds the host {host}"))
            .at(dir.root().display())
            .hint("omit --host, or name another directory"));
    }
    let own = file.find(&host).filter(|it| it.name() == name).ok_or_else(|| {
        let cause = format!("the file does not list this host, which is {host} of {name}");
        let refusal = file.member(name).map_or_else(
            || file.refuse(&file.revision, &cause),
            |it| file.refuse(&it.hosts, &cause),
        );
        refusal.hint(if network.channels.is_empty() { START_OVER } else { NOT_LISTED })
    })?;
    match network.channel(None) {
        Ok(main) if main.name != file.channel() => {
            Err(file.refuse(&file.channel, format!("this host's main channel is {}", main.name)))
        }
        Ok(_) => Ok(own),
        Err(_) => match Card::read(&Card::own_file(dir))? {
            card if !own.is_first()
                || (card.kind, card.member.orderer.is_some())
                    == (*own.member.kind.get_ref(), *own.member.orderer.get_ref()) =>
            {
                Ok(own)
            }
            _ => Err(file
                .refuse(&own.member.name, "this host was created with another `kind` or `orderer`")
                .hint(START_OVER)),
        },
    }
}

fn check(dir: &NetworkDir, output: Output) -> Outcome<()> {
    let items = checklist::check(Commands { dir, run: run_silently })?;
    output.result(&json!({"schema": "carecord.checklist/v1", "items": items}), || {
        let rows = items
            .iter()
            .map(|it| [it.name.to_owned(), it.left.clone().unwrap_or_else(|| "ok".to_owned())]);
        format!(
            "{}\n\nThe items that need a person are in docs/operate/production-checklist.md.",
            table(["ITEM", "STATE"], rows)
        )
    });
    let left = Vec::from_iter(items.iter().filter(|it| it.left.is_some()).map(|it| it.name));
    if left.is_empty() {
        return Ok(());
    }
    Err(Failure::new(Code::Unhealthy, format!("left to do: {}", left.join(", ")))
        .hint("the table says what each item needs"))
}
