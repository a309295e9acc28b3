//! The process of a host's downtime reader (decision 109).

use std::sync::Arc;
use std::time::Duration;

use carecord_client::downtime::ReaderDirectory;
use carecord_monitoring::Registry;
use carecord_monitoring::operations::Probe;
use carecord_systems::DowntimeReader;
use futures::FutureExt;
use parking_lot::Mutex;

use crate::base::launch::{self, Launch};
use crate::base::process::Process;
use crate::base::supervisor;
use crate::codes::Code;
use crate::consortium::services::{self, Service};
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::state::{NetworkDir, remove_if_present, replace_file};

const STOP_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) fn is_enabled(dir: &NetworkDir) -> bool {
    ReaderDirectory::of(dir).switch().exists()
}

/// `None` if the host has no reader.
pub(crate) fn service(dir: &NetworkDir) -> Outcome<Option<Service>> {
    if !is_enabled(dir) {
        return Ok(None);
    }
    Ok(Some(Service::downtime(dir, &dir.read()?.user(DowntimeReader::USER)?.organisation)))
}

pub(crate) fn launch(dir: &NetworkDir) -> Outcome<Option<Launch>> {
    Ok(service(dir)?
        .map(|service| service.launch(&["network", "downtime-reader"], service.pid_file())))
}

pub(crate) fn runs(dir: &NetworkDir) -> bool {
    service(dir)
        .ok()
        .flatten()
        .is_some_and(|service| Process::of_file(&service.pid_file()).is_some())
}

/// Starts the host's reader, if it has one that does not run.
pub(crate) fn start(dir: &NetworkDir) -> Outcome<()> {
    launch(dir)?.filter(|_| !runs(dir)).map_or(Ok(()), |launch| services::start(&launch))
}

pub(crate) fn stop(dir: &NetworkDir) -> Outcome<()> {
    service(dir)?
        .map_or(Ok(()), |service| launch::stop(&service.name, &service.pid_file(), STOP_TIMEOUT))
}

pub(crate) fn enable(dir: &NetworkDir) -> Outcome<()> {
    replace_file(&ReaderDirectory::of(dir).switch(), b"")?;
    start(dir)
}

/// Stops the reader, and deletes its copies.
pub(crate) fn disable(dir: &NetworkDir) -> Outcome<()> {
    let Some(service) = service(dir)? else { return Ok(()) };
    stop(dir)?;
    DowntimeReader::delete_copies(dir)?;
    remove_if_present(&service.target_file())?;
    remove_if_present(&ReaderDirectory::of(dir).switch())
}

/// The body of the process.
pub(crate) async fn run(dir: &NetworkDir, output: Output) -> Outcome<()> {
    launch::begin();
    let service = service(dir)?.ok_or_else(|| {
        Failure::new(Code::Argument, "this host has no downtime reader")
            .hint("set `downtime = true` for its member in the consortium file, and apply that")
    })?;
    let reader = DowntimeReader::open(dir)?;
    let health = Arc::new(Mutex::new(Ok(())));
    let shown = Arc::clone(&health);
    let probe: Probe = Arc::new(move || std::future::ready(shown.lock().clone()).boxed());
    tokio::spawn(service.operations(None, &Registry::new(), probe)?);
    supervisor::record(&service.pid_file());
    supervisor::notify_ready();
    let report = |state: Result<(), String>| {
        if std::mem::replace(&mut *health.lock(), state.clone()) != state {
            output.warning(
                state
                    .as_ref()
                    .err()
                    .map_or("the downtime reader is in order again", String::as_str),
            );
        }
    };
    Box::pin(reader.run(report)).await;
    Ok(())
}
