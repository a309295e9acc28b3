//! `carecord network up`.

use std::fs::File;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use carecord_ca::attributes::PATIENT;
use clap::Args;
use serde_json::json;

use crate::base::topology::{Settings, Topology};
use crate::base::{connection_profile, host_service};
use crate::cli::host;
use crate::cli::interrupt::wait_for_interrupt_or_hangup;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::consortium::homes::{self, declared};
use crate::consortium::portals::Home;
use crate::error::{Failure, Outcome};
use crate::host::backup::unfinished;
use crate::host::bringup::{self, moves};
use crate::host::{catch_up, test_network, verdict};
use crate::output::{Output, shell_word, table};
use crate::session::Session;
use crate::state::{NetworkDir, NetworkFile, remove_if_present};

/// The organisation of the demonstration network that has a portal.
const DEMO_PORTAL: &str = "HospitalA";
/// Exists, and is locked, while `network up` runs. So one that is not locked shows that the command was killed or failed.
const RUNNING_MARKER: &str = "up.lock";

#[derive(Debug, Args)]
pub(in crate::cli) struct Up {
    #[command(flatten)]
    folder: Folder,
    /// Create the network from this topology file, if the directory is new.
    #[arg(long, env = "CARECORD_TOPOLOGY", value_name = "FILE")]
    topology: Option<PathBuf>,
    /// Create a plain demo network with a portal, without home channels or registered people, if the directory is new.
    #[arg(long, conflicts_with = "topology")]
    demo: bool,
    /// Create a development network with the names, ports and paths of fabric-samples/test-network, if the directory is new.
    #[arg(long, conflicts_with_all = ["topology", "demo"])]
    test_network: bool,
    /// Run a CA for each organisation. Also works for a network that was created without CAs.
    #[arg(long, env = "CARECORD_CA")]
    ca: bool,
    /// Move nodes whose ports are in use to free ports, and update their channels. Portals keep their ports.
    #[arg(long)]
    move_ports: bool,
    /// Run in the background: return once the network is up, instead of waiting for Ctrl-C.
    #[arg(long)]
    detach: bool,
    /// Seconds to wait for each of: the nodes, the channels, the chaincodes, and the vault of a restored host. It does not limit the whole command.
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    timeout: u64,
}

/// One run of the command on a whole network.
#[derive(Default)]
struct Run {
    marker: Option<(PathBuf, File)>,
    /// Whether the run before it did not finish. It may have started every node, which is then no reason to refuse.
    is_resumed: bool,
}

// === impl Up ===

impl Up {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        // The processes belong to the service, so Ctrl-C here must not stop them.
        if self.detach || host_service::runs(dir.root()) {
            return self.start(&dir, output).await?.finish();
        }
        let mut interrupt = Box::pin(wait_for_interrupt_or_hangup());
        let started = tokio::select! {
            // The nodes run in the background, so the signals must be caught before the first of them starts.
            biased;
            caught = &mut interrupt => caught.map(|()| None)?,
            started = Box::pin(self.start(&dir, output)) => Some(started?),
        };
        if started.is_some() {
            output.note("Ctrl-C stops the network; its data stays.");
            interrupt.await?;
        }
        let _turn = bringup::take_turn(&dir, output).await?;
        if dir.has_network() {
            let step = output.step("stop");
            step.done(&format!(
                "{} nodes",
                crate::consortium::processes::stop_with_services(&dir)?
            ));
        }
        match started {
            Some(run) => run.finish(),
            None => Err(Failure::new(Code::NodeStopped, "the start was interrupted")
                .hint("run the same command again to resume it")),
        }
    }

    async fn start(&self, dir: &NetworkDir, output: Output) -> Outcome<Run> {
        let begun = Instant::now();
        let patience = Duration::from_secs(self.timeout);
        self.create(dir, output)?;
        let _turn = bringup::take_turn(dir, output).await?;
        let mut file = dir.read()?;
        if self.demo {
            Home::add((dir, &file), DEMO_PORTAL, &file.channel(None)?.name, None)?;
        }
        // A topology that wants CAs has had them since the network was made.
        if self.ca {
            file = bringup::add_cas(dir, file, output)?;
        }
        if file.is_host() {
            return self.host(dir, &file, output).await.map(|()| Run::default());
        }
        let moved = self.moved(dir, &mut file, output)?;
        let run = Run::begin(dir)?;
        if moved.is_empty()
            && !run.is_resumed
            && let Err(refusal) = refuse_second_start(dir, &file)
            && !declared::is_unfinished(dir).await
        {
            return run.finish().and(Err(refusal));
        }
        let brought_up = async {
            bringup::start(&file, patience, output)?;
            let session = Session::open(dir.root())?;
            crate::consortium::readdressing::announce(&session, &moved, patience).await?;
            let unserved = bringup::ready(&session, patience, output).await?;
            bringup::deploy(&session, &unserved, patience, output).await?;
            Box::pin(declared::create(dir, &unserved, output)).await?;
            all_running(&file).map(|()| unserved)
        };
        let unserved = brought_up.await.inspect_err(|it| after_failure(it, dir, &file, output))?;
        let file = dir.read()?;
        for_applications(dir, output);
        show(dir, &file, begun, output);
        if self.detach {
            return all_served(&unserved).map(|()| run);
        }
        for channel in &unserved {
            output.note(&format!(
                "channel {} is not served: {}",
                channel.channel,
                channel.failure.cause()
            ));
        }
        Ok(run)
    }

    /// A host starts its own nodes, and says who else is missing: they will find each other.
    async fn host(&self, dir: &NetworkDir, file: &NetworkFile, output: Output) -> Outcome<()> {
        if self.move_ports {
            host::refused(
                file,
                "`listen` in node.toml changes the local port. Other members keep connecting to `address`",
            )?;
        }
        let (begun, timeout) = (Instant::now(), Duration::from_secs(self.timeout));
        let is_restored = unfinished::is_marked(dir) || catch_up::is_pending(file);
        bringup::start(file, timeout, output)
            .inspect_err(|it| after_failure(it, dir, file, output))?;
        let session = Session::open(dir.root())?;
        for unjoined in bringup::rejoin_all(&session, None).await {
            output.note(&unjoined.to_string());
        }
        for_applications(dir, output);
        show(dir, file, begun, output);
        if let Some(lack) = host::lack_of_orderers(&session).await {
            output.note(&format!("waiting: {lack}"));
        }
        if self.detach && is_restored {
            await_vault(dir, file, timeout.saturating_sub(begun.elapsed()), output).await;
        }
        Ok(())
    }

    fn moved(
        &self,
        dir: &NetworkDir,
        file: &mut NetworkFile,
        output: Output,
    ) -> Outcome<Vec<moves::Move>> {
        if self.move_ports {
            moves::choose(dir, file)?;
        }
        let moved = moves::write_down(dir, file)?;
        for moves::Move { node, from, to } in &moved {
            output.note(&format!("{node} moves from {from} to {to}"));
        }
        Ok(moved)
    }

    /// Creates a network only if an option says what it is to be, because a directory without one may be a mistyped one.
    fn create(&self, dir: &NetworkDir, output: Output) -> Outcome<()> {
        if !self.demo && !self.test_network && self.topology.is_none() {
            return Ok(());
        }
        let (topology, text) = match self.test_network {
            true => Topology::test_network()?,
            false => Topology::load(self.topology.as_deref())?,
        };
        if !dir.has_network() {
            match bringup::init(dir, &topology, &text, output) {
                Ok(file) => {
                    let root = dir.root().display();
                    output.note(&format!("{} is a new network in {root}", file.name));
                    return Ok(());
                }
                // Another command has created it meanwhile.
                Err(_) if dir.has_network() => {}
                Err(failure) => return Err(failure),
            }
        }
        host::refused(&dir.read()?, "omit --topology and --demo to start it")?;
        if text == crate::state::read_text(&dir.topology())? {
            return Ok(());
        }
        let cause = "the directory holds a network created from another topology";
        Err(Failure::new(Code::OldFolder, cause)
            .at(dir.root().display())
            .hint("omit --topology or --demo to start it, or choose another directory with --dir"))
    }
}

// === impl Run ===

impl Run {
    fn begin(dir: &NetworkDir) -> Outcome<Self> {
        let path = dir.root().join(RUNNING_MARKER);
        let existed = path.exists();
        let marker = File::create(&path).map_err(|error| Failure::file(&path, &error))?;
        // Otherwise another `network up` runs in the foreground, and the marker is its own.
        if marker.try_lock().is_ok() {
            return Ok(Self { marker: Some((path, marker)), is_resumed: existed });
        }
        Ok(Self::default())
    }

    fn finish(self) -> Outcome<()> {
        self.marker.map_or(Ok(()), |(path, _lock)| remove_if_present(&path))
    }
}

/// A restored host serves before its vault is complete. Until then, the loss of a second host could lose records.
async fn await_vault(dir: &NetworkDir, file: &NetworkFile, timeout: Duration, output: Output) {
    let is_complete = || async { verdict::finish_restore(dir, file) };
    if let Err(failure) = homes::repeat(timeout, output, is_complete).await {
        output.warning(&format!(
            "the restore is not finished: {}. It continues in the background. Restore or replace no other host until \
             `carecord network up --detach` ends without this warning",
            failure.cause()
        ));
    } else {
        output.note("the restore is finished");
        if verdict::has_lost_records(file) {
            output.warning("some records could not be recovered. `carecord vault lost` lists them");
        }
    }
}

/// Updates the files that Fabric applications read. The network is up without them.
pub(super) fn for_applications(dir: &NetworkDir, output: Output) {
    let updated = dir.read().and_then(|file| {
        connection_profile::write(&file)?;
        if Settings::read(&dir.topology()).test_network {
            output.note(
                "for development only: every user of this machine can enrol at the CAs as admin",
            );
            test_network::link_files(dir, &file)?;
            test_network::enrol_admins(&file)?;
        }
        Ok(())
    });
    if let Err(failure) = updated {
        output.note(&format!("the files for Fabric applications were not updated: {failure}"));
    }
}

/// A node that was still starting when this command began may have ended since.
fn all_running(file: &NetworkFile) -> Outcome<()> {
    let Some(node) = bringup::waiting(file).into_iter().next() else { return Ok(()) };
    Err(Failure::new(Code::NodeStopped, "the node has stopped")
        .at(&node.name)
        .hint(format!("its log is {}", node.log_file.display())))
}

/// A channel that is not served ends the command with an error; its nodes run, for the sake of the others.
fn all_served(unserved: &[bringup::Unserved]) -> Outcome<()> {
    let Some(first) = unserved.first() else { return Ok(()) };
    let told: Vec<String> = unserved
        .iter()
        .map(|one| format!("channel {}: {}", one.channel, one.failure.cause()))
        .collect();
    let (code, kind) = (first.failure.code(), first.failure.kind());
    Err(Failure::foreign(code, kind, told.join("; ")).at("not served").hint(format!(
        "all nodes are running, and the other channels are served. `carecord orderer status -C {}` shows this channel's consenters. If it has lost its quorum permanently, close it with `carecord channel leave --force` for each remaining orderer",
        first.channel
    )))
}

/// A damaged channel does not keep the portals down.
fn after_failure(failure: &Failure, dir: &NetworkDir, file: &NetworkFile, output: Output) {
    if failure.code() == Code::LedgerDamaged.text() {
        with_portals(dir, output);
    }
    let all = file.nodes.len();
    let waiting = bringup::waiting(file).len();
    if waiting < all {
        let root = shell_word(dir.root());
        output.note(&format!(
            "{} of {all} nodes are still running. `carecord network up --dir {root}` resumes from here, and `carecord network down --dir {root}` stops them",
            all - waiting
        ));
    }
}

/// A bring-up that failed has left its nodes running, and may be repeated.
fn refuse_second_start(dir: &NetworkDir, file: &NetworkFile) -> Outcome<()> {
    if !bringup::waiting(file).is_empty()
        || !Home::all(dir).iter().all(Home::runs)
        || file.chaincodes.iter().any(|it| !it.deployed)
    {
        return Ok(());
    }
    Err(Failure::new(Code::AlreadyUp, "all nodes of this network are already running")
        .at(dir.root().display())
        .hint("`carecord network status` shows it, `carecord network down` stops it"))
}

/// Starts the synchronisations and the portals; answers the addresses of the portals that serve. The network is up without them.
fn with_portals(dir: &NetworkDir, output: Output) -> Vec<String> {
    crate::consortium::management::sources::start_all(dir, output);
    if let Err(failure) = crate::consortium::downtime::start(dir) {
        output.note(&format!("the downtime reader is not running: {failure}"));
    }
    let started = |home: &Home| match home.start().and_then(|()| home.config()) {
        Ok(config) => Some(config.url()),
        Err(failure) => {
            output
                .warning(&format!("the portal of {} is not running: {failure}", home.organisation));
            None
        }
    };
    Home::all(dir).iter().filter_map(started).collect()
}

/// Where to look, and how to sign in as a patient, a doctor and an operator.
fn ways_in(dir: &NetworkDir, file: &NetworkFile, portals: &[String]) -> String {
    let Some(home) = Home::all(dir).into_iter().next().filter(|_| !portals.is_empty()) else {
        return String::new();
    };
    let own = || file.users.iter().filter(|user| user.organisation == home.organisation);
    let with = |role| own().find(|user| user.role.as_deref() == Some(role));
    let users =
        [with(PATIENT), with("practitioner"), own().find(|user| user.admin)].into_iter().flatten();
    let root = shell_word(dir.root());
    let lines = users.map(|user| {
        format!("\n      carecord portal open --dir {root} --as {}", file.full_name(user))
    });
    format!("\nportal: {}   (sign up there, or get a link that signs you in)", portals.join(", "))
        + &lines.collect::<String>()
}

fn show(dir: &NetworkDir, file: &NetworkFile, begun: Instant, output: Output) {
    let (portals, took) = (with_portals(dir, output), begun.elapsed());
    let value = json!({
        "schema": "carecord.up/v1",
        "dir": dir.root(),
        "network_file": dir.network_file(),
        "seconds": took.as_secs_f64(),
        "nodes": file.nodes,
        "channels": file.channels,
        "chaincodes": file.chaincodes,
        "portals": portals,
    });
    output.result(&value, || {
        let rows = file.nodes.iter().map(|node| {
            [
                node.name.clone(),
                node.role.clone(),
                node.organisation.clone(),
                node.address.clone(),
                node.operations_url("/metrics"),
            ]
        });
        let nodes = table(["NODE", "ROLE", "ORGANISATION", "ADDRESS", "METRICS"], rows);
        let users: Vec<String> =
            file.users.iter().filter(|user| !user.admin).map(|user| file.full_name(user)).collect();
        let [first, second] = next_steps(dir, file);
        format!(
            "{nodes}\n\nup in {:.1} s; everything is in {}\npeople: {}\nnext: {first}\n      {second}{}",
            took.as_secs_f64(),
            dir.root().display(),
            users.join(", "),
            ways_in(dir, file, &portals)
        )
    });
}

/// Commands to go on with: people act on the health contracts once they are registered.
fn next_steps(dir: &NetworkDir, file: &NetworkFile) -> [String; 2] {
    let root = shell_word(dir.root());
    let patient = file.users.iter().find(|user| user.role.as_deref() == Some(PATIENT));
    let health = file.chaincodes.iter().any(|chaincode| chaincode.name == carecord_health::NAME);
    match patient.filter(|_| health) {
        Some(patient) => {
            let name = file.full_name(patient);
            [
                format!("carecord identity register --dir {root} {name}"),
                format!("carecord record add --dir {root} --as {name} FILE"),
            ]
        }
        None if file.channels.is_empty() => [
            "carecord network check FILE".to_owned(),
            format!("carecord network join --dir {root} FILE"),
        ],
        None => [
            format!("carecord network status --dir {root}"),
            format!("carecord block list --dir {root}"),
        ],
    }
}
