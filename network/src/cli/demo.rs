//! `carecord demo`.

use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord_sdk::fhir::folder::LeftOut;
use clap::Args;

use super::interrupt::wait_for_interrupt_or_hangup;
use super::run_silently;
use crate::base::demo_network::is_demo_network;
use crate::base::process::Process;
use crate::base::topology::Topology;
use crate::codes::Code;
use crate::consortium::homes::declared;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::{Output, shell_word};
use crate::session::Session;
use crate::state;
use crate::state::NetworkDir;
use crate::tools::demo::portal::establish;
use crate::tools::demo::{self, Patient, Report};

const PATIENTS_MAX: usize = 10_000;
/// Lines about what is left out.
const LINES_MAX: usize = 20;

#[derive(Debug, Args)]
pub(super) struct Demo {
    /// Network directory. If a network is running there, it is used and left running.
    #[arg(long, env = "CARECORD_DIR", value_name = "DIR")]
    dir: Option<PathBuf>,
    /// FHIR R4 file, or a directory of them. Default: generated patients.
    #[arg(long, value_name = "DIR")]
    fhir: Option<PathBuf>,
    /// Number of patients to generate.
    #[arg(long, default_value_t = 3, value_name = "N")]
    patients: usize,
    /// Seed for the generated patients. The same seed gives the same patients.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Topology file for a new network. Default: the demo network.
    #[arg(long, env = "CARECORD_TOPOLOGY", value_name = "FILE")]
    topology: Option<PathBuf>,
    /// Give each hospital of a new demo network a home channel. This is the default without --dir and --keep.
    #[arg(long)]
    home_channels: bool,
    /// Leave the network running, and keep its directory.
    #[arg(long)]
    keep: bool,
    /// Seconds to wait for the nodes and the chaincodes.
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    timeout: u64,
}

// === impl Demo ===

impl Demo {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let (patients, left_out) = self.patients()?;
        tell_left_out(&left_out, output);
        let root = self.dir.clone().unwrap_or_else(temporary);
        let dir = NetworkDir::new(&root)?;
        if dir.read().is_ok_and(|file| file.is_host()) {
            return Err(Failure::new(Code::Argument, "the demo cannot run on a consortium's host")
                .at(root.display())
                .hint("unset CARECORD_DIR, or give --dir with a new directory"));
        }
        let ours = !is_running(&dir);
        let work = async {
            // The result lists the steps, so one spinner is enough while they run.
            let progress = output.step("demo");
            let quiet = Output::silent();
            progress.progress("starting the network");
            // Released scripts expect the care of a kept network on its main channel.
            let is_kept = self.keep || self.dir.is_some();
            if self.topology.is_none() && (self.home_channels || !is_kept) {
                bringup::init_demo(&dir, quiet)?;
            }
            let turn = bringup::take_turn(&dir, output).await?;
            if ours {
                bring_up(&dir, self.topology.as_deref(), Duration::from_secs(self.timeout), quiet)
                    .await?;
            }
            if self.topology.is_none() && !is_kept {
                progress.progress("registering people, a circle and a records office");
                Box::pin(establish(&dir, run_silently, quiet)).await?;
            }
            drop(turn);
            progress.progress("storing, sharing and opening records");
            let session = Session::open(dir.root())?;
            let channel = session.file().channel(None)?.name.clone();
            demo::run(session, &channel, patients, quiet).await
        };
        let result = tokio::select! {
            // The nodes are detached, so the signals must be caught before the first of them starts.
            biased;
            interrupt = wait_for_interrupt_or_hangup() => interrupt.map(|()| None),
            report = work => report.map(Some),
        };
        if ours && !self.keep && dir.has_network() {
            bringup::stop(&dir.read()?)?;
        }
        let Some(report) = result? else {
            self.tell_where(&dir, ours, false, output)?;
            return Err(interrupted());
        };
        let report = Report { left_out, ..report };
        output.result(&report, || report.people());
        self.tell_where(&dir, ours, !report.ok, output)?;
        verdict(&report).inspect(|()| self.suggest_portal(&dir, output))
    }

    fn patients(&self) -> Outcome<(Vec<Patient>, Vec<LeftOut>)> {
        if let Some(dir) = &self.fhir {
            return demo::load_all(dir);
        }
        if !(1..=PATIENTS_MAX).contains(&self.patients) {
            let cause = format!("--patients is {}, but must be 1 to {PATIENTS_MAX}", self.patients);
            return Err(Failure::new(Code::Argument, cause));
        }
        Ok((demo::generate(self.patients, self.seed), Vec::new()))
    }

    /// A demo network that is kept can have the portal, too.
    fn suggest_portal(&self, dir: &NetworkDir, output: Output) {
        let place = match is_demo_network(dir) {
            true => format!(" --dir {}", shell_word(dir.root())),
            false if self.dir.is_some() => " --dir carecord-demo".to_owned(),
            false => String::new(),
        };
        output.note(&format!("Next, try the web portal: {} portal demo{place}", program()));
    }

    /// A folder of our own goes, unless somebody wants to look at it.
    fn tell_where(
        &self,
        dir: &NetworkDir,
        ours: bool,
        has_failed: bool,
        output: Output,
    ) -> Outcome<()> {
        let root = dir.root();
        if self.dir.is_none() && !has_failed && !self.keep {
            std::fs::remove_dir_all(root).map_err(|error| Failure::file(root, &error))?;
            output.note("The temporary network is stopped and removed. --keep leaves it running.");
            return Ok(());
        }
        let state = match (ours, self.keep) {
            (true, false) => "is stopped (--keep leaves it running)",
            _ => "is running",
        };
        output.note(&format!("the network {state}; everything is in {}", root.display()));
        Ok(())
    }
}

pub(super) fn interrupted() -> Failure {
    Failure::new(Code::Demonstration, "the demo was interrupted")
}

/// Creates the network if the directory has none, and starts the nodes that are not running.
pub(super) async fn bring_up(
    dir: &NetworkDir,
    topology: Option<&Path>,
    patience: Duration,
    output: Output,
) -> Outcome<()> {
    let file = if dir.has_network() {
        dir.read()?
    } else {
        let (topology, text) = Topology::load(topology)?;
        bringup::init(dir, &topology, &text, output)?
    };
    bringup::start(&file, patience, output)?;
    let session = Session::open(dir.root())?;
    let unserved = bringup::ready(&session, patience, output).await?;
    if let Some(channel) = unserved.into_iter().next() {
        return Err(channel.failure);
    }
    bringup::deploy(&session, &[], patience, output).await?;
    Box::pin(declared::create(dir, &[], output)).await
}

/// This program as it was called, for a command that can be pasted. `make demo` does not put it on the PATH.
pub(super) fn program() -> String {
    std::env::args_os().next().map_or_else(|| "carecord".to_owned(), shell_word)
}

/// People see the first lines, programs find all in the report.
fn tell_left_out(left_out: &[LeftOut], output: Output) {
    left_out.iter().take(LINES_MAX).for_each(|one| output.note(&format!("left out: {one}")));
    if let Some(more) = left_out.len().checked_sub(LINES_MAX).filter(|more| *more > 0) {
        output.note(&format!("left out: {more} more; -o json lists all"));
    }
}

fn verdict(report: &Report) -> Outcome<()> {
    if report.ok {
        return Ok(());
    }
    let failed = report.steps.iter().find(|step| !step.is_ok());
    let cause = failed.map_or_else(
        || "the peers' chains differ".to_owned(),
        |step| {
            let problem = step.problem.as_deref().unwrap_or("some are missing");
            format!("{}: {} of {}: {problem}", step.name, step.done, step.expected)
        },
    );
    Err(Failure::new(Code::Demonstration, cause))
}

fn is_running(dir: &NetworkDir) -> bool {
    let running = |node: &state::NodeEntry| Process::of_file(&node.pid_file).is_some();
    dir.read().is_ok_and(|file| file.nodes.iter().all(running))
}

/// A folder on a real disk: the usual temporary folder may lie in memory, where a sync means nothing.
fn temporary() -> PathBuf {
    let name = format!("demo-{}", std::process::id());
    let cache = std::env::var_os("CARECORD_CACHE").map(PathBuf::from).or_else(|| {
        std::env::var_os("HOME").map(|home| Path::new(&home).join(".cache").join("carecord"))
    });
    match cache {
        Some(cache) => cache.join(name),
        None => std::env::temp_dir().join(format!("carecord-{name}")),
    }
}
