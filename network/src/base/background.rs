//! Runs an operator's step from inside a node, with the keys of the node's network directory.

use std::path::{Path, PathBuf};

use tokio::sync::oneshot;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::NetworkDir;

/// A step runs the same code as a command, so it gets the stack of a main thread.
const STACK_BYTES: usize = 8 << 20;

/// The network directory that contains a node's configuration file.
pub(crate) fn directory_of(config_file: &Path) -> Option<NetworkDir> {
    let config_file = std::path::absolute(config_file).unwrap_or_default();
    let nodes = config_file.ancestors().nth(2).filter(|nodes| nodes.ends_with("nodes"));
    let dir = nodes.and_then(Path::parent).and_then(|root| NetworkDir::new(root).ok());
    dir.filter(NetworkDir::has_network)
}

/// Reads the directory anew, and keeps no connection open afterwards.
pub(crate) fn in_session<T>(root: &Path, work: impl AsyncFnOnce(&Session) -> T) -> Outcome<T> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| Failure::new(Code::Renew, error))?;
    let session = Session::open(root)?;
    Ok(runtime.block_on(Box::pin(work(&session))))
}

/// The host directory that contains a node's configuration file.
pub(crate) fn host_of(config_file: &Path) -> Option<NetworkDir> {
    directory_of(config_file).filter(|it| it.read().is_ok_and(|it| it.is_host()))
}

/// Runs `work` in a thread that ends with the process.
pub(crate) fn spawn(name: &str, work: impl FnOnce() + Send + 'static) {
    if let Err(error) =
        std::thread::Builder::new().name(name.to_owned()).stack_size(STACK_BYTES).spawn(work)
    {
        tracing::error!(%error, name, "a background thread did not start");
    }
}

/// Uses a thread, because locks and calls to the orderer's administration block.
pub(crate) async fn in_thread<T: Send + 'static>(
    name: &str,
    root: PathBuf,
    step: impl AsyncFnOnce(&Session) -> Outcome<T> + Send + 'static,
) -> Outcome<T> {
    let (done, outcome) = oneshot::channel();
    let work = move || drop(done.send(in_session(&root, step)));
    let thread = std::thread::Builder::new().name(name.to_owned()).stack_size(STACK_BYTES);
    thread.spawn(work).map_err(|it| Failure::new(Code::NodeStopped, it))?;
    outcome.await.map_err(|it| Failure::new(Code::NodeStopped, it))??
}
