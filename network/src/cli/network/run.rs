//! `carecord network run`.

use std::path::Path;
use std::time::Duration;

use carecord_monitoring::{Registry, logging};
use carecord_wait::{holds, until};
use clap::Args;

use crate::base::background::{self, in_session};
use crate::base::host_service::Server;
use crate::base::supervisor;
use crate::cli::interrupt::wait_for_interrupt_or_hangup;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::consortium::processes::{launches, stop_with_services};
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::Output;
use crate::state::NetworkDir;

/// After this time the service counts as started, although a process is not ready. A restored one may wait for days.
const START_TIMEOUT: Duration = Duration::from_secs(60);
const REJOIN_PAUSE: Duration = Duration::from_secs(10);

#[derive(Debug, Args)]
pub(in crate::cli) struct Run {
    #[command(flatten)]
    folder: Folder,
}

impl Run {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        dir.read()?;
        logging::init("info", logging::Format::Text, &Registry::new())
            .map_err(|error| Failure::new(Code::NodeConfig, error))?;
        let server = Server::claim(dir.root())?;
        let ended = tokio::select! {
            // The signals must be caught before the first process starts.
            biased;
            caught = wait_for_interrupt_or_hangup() => caught,
            failure = Box::pin(serve(&server, &dir, output)) => Err(failure),
        };
        server.stop().and(ended)
    }
}

/// Returns only if the service cannot begin.
async fn serve(server: &Server, dir: &NetworkDir, output: Output) -> Failure {
    if let Err(failure) = take_over(server, dir, output).await {
        return failure;
    }
    let _ = until(START_TIMEOUT, || async { holds(server.has_started(), || ()) }).await;
    super::up::for_applications(dir, output);
    supervisor::notify_ready();
    let root = dir.root().to_owned();
    background::spawn("rejoin", move || rejoin_until_done(&root));
    std::future::pending().await
}

/// What a command has started in the background is started again by the service. The units of single processes are refused.
async fn take_over(server: &Server, dir: &NetworkDir, output: Output) -> Outcome<()> {
    let _turn = bringup::take_turn(dir, output).await?;
    stop_with_services(dir)?;
    server.serve(launches(dir)?)
}

/// Only what has failed is repeated, so a node that an operator takes off a channel later stays off.
fn rejoin_until_done(root: &Path) {
    let mut left: Option<Vec<bringup::Unjoined>> = None;
    loop {
        let attempt =
            in_session(root, async |session| bringup::rejoin_all(session, left.as_deref()).await);
        match attempt {
            Ok(unjoined) if unjoined.is_empty() => return,
            Ok(unjoined) => {
                for news in
                    unjoined.iter().filter(|new| !left.iter().flatten().any(|old| old == *new))
                {
                    tracing::warn!("{news}");
                }
                left = Some(unjoined);
            }
            Err(failure) => tracing::warn!(%failure, "the network directory cannot be read"),
        }
        std::thread::sleep(REJOIN_PAUSE);
    }
}
