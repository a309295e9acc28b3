//! The life of a node's process: configuration, logs, start, wait, graceful end.

use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use carecord_chaincode::Chaincode;
use carecord_monitoring::logging;
use futures::FutureExt;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::Notify;

use super::operations::Observed;
use super::read_back::Logs;
use super::{ca, lost, orderer, peer};
use crate::admin::chaincodes;
use crate::base::node_config::Kind;
use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::catch_up::CatchUp;

/// How long a thread for heavy work stays when there is none; each holds memory of its own.
const IDLE_THREAD: Duration = Duration::from_secs(1);
/// Most threads that a node takes by default. A host runs several nodes.
const DEFAULT_THREADS_MAX: usize = 8;

static RESTART: Notify = Notify::const_new();
/// Set only if the node ends because of [`restart`], and not because of a signal.
static IS_RESTARTING: AtomicBool = AtomicBool::new(false);

/// Ends the node gracefully, and starts it again with the same process id.
pub(super) fn restart() {
    RESTART.notify_one();
}

/// Runs the node until it is told to end or cannot go on.
pub fn run(kind: Kind, path: &Path) -> Outcome<()> {
    run_with(kind, path, chaincodes::built_in)
}

/// The same, for a program that builds other chaincodes into its peer.
pub fn run_with(
    kind: Kind,
    path: &Path,
    built_in: impl FnOnce() -> Vec<Arc<dyn Chaincode>>,
) -> Outcome<()> {
    crate::base::launch::begin();
    let config = NodeConfig::load(path)?;
    crate::base::node_data::prepare(&config, path)?;
    let observed = Observed::new(&config, path)?;
    super::started::begin(&config, path);
    super::liveness::disk::watch(&config.data_dir);
    let config = if kind == Kind::Orderer { lost::forget(config)? } else { config };
    carecord_comm::Introduction::tell_version(crate::base::version::text());
    let runtime = runtime(config.threads)
        .map_err(|error| Failure::new(Code::NodeConfig, error).at(path.display()))?;
    crate::consortium::renewal::automatic::start_in_node(path);
    Logs::watch(kind, &config, path, &observed.registry);
    if kind != Kind::Ca {
        super::backups::start(path, &observed.registry);
        super::channel_info::start(path, &observed.registry);
    }
    let catch_up = CatchUp::new(path)?;
    let ended = runtime.block_on(match kind {
        Kind::Orderer => catch_up
            .orderer(&config)
            .then(|()| orderer::run(&config, path, &observed))
            .boxed_local(),
        Kind::Peer => peer::run(&config, path, &observed, built_in(), &catch_up).boxed_local(),
        Kind::Ca => ca::run(&config, path, &observed, &catch_up).boxed_local(),
    });
    drop(runtime);
    logging::tend();
    ended?;
    if IS_RESTARTING.load(Ordering::Relaxed) { Err(start_again()) } else { Ok(()) }
}

/// Returns only if the program cannot be run.
pub(super) fn start_again() -> Failure {
    let arguments = Vec::from_iter(std::env::args_os());
    let mut command = Command::new(
        std::env::current_exe()
            .ok()
            .filter(|it| it.exists())
            .unwrap_or_else(|| "/proc/self/exe".into()),
    );
    let error = command.args(arguments.iter().skip(1)).stdin(Stdio::null()).exec();
    Failure::new(Code::NodeStopped, format!("cannot restart: {error}"))
}

/// The threads of a node whose configuration names no number. With two cores, handing work over costs more than it gains.
fn default_threads(cores: usize) -> usize {
    if cores <= 2 { 1 } else { cores.min(DEFAULT_THREADS_MAX) }
}

fn runtime(configured: usize) -> std::io::Result<tokio::runtime::Runtime> {
    let threads = match configured {
        0 => default_threads(std::thread::available_parallelism().map_or(1, usize::from)),
        number => number,
    };
    let mut builder = match threads {
        1 => tokio::runtime::Builder::new_current_thread(),
        _ => tokio::runtime::Builder::new_multi_thread(),
    };
    if threads > 1 {
        builder.worker_threads(threads);
    }
    builder.thread_keep_alive(IDLE_THREAD).enable_all().build()
}

/// Returns on SIGTERM or Ctrl-C; a terminal that goes away (SIGHUP) does not end a node.
pub(super) async fn wait_for_end() -> Outcome<()> {
    let signal = signalled().await.map_err(|error| {
        Failure::new(Code::NodeStopped, format!("cannot wait for signals: {error}"))
    })?;
    tracing::info!(signal, "the node was told to end");
    Ok(())
}

async fn signalled() -> std::io::Result<&'static str> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut hangup = signal(SignalKind::hangup())?;
    loop {
        tokio::select! {
            _ = terminate.recv() => return Ok("SIGTERM"),
            _ = interrupt.recv() => return Ok("SIGINT"),
            _ = hangup.recv() => {}
            () = RESTART.notified() => {
                IS_RESTARTING.store(true, Ordering::Relaxed);
                return Ok("none: it restarts to repair a block log");
            }
        }
    }
}
