//! The state of each portal and synchronisation, for `network status`.

use std::net::SocketAddr;
use std::path::Path;

use serde::Serialize;

use super::{SYNC, Service};
use crate::base::process::Process;
use crate::base::supervisor;
use crate::consortium::portals::Home;
use crate::host::bringup;
use crate::state::{NetworkDir, NetworkFile};

/// The state of one service.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct ServiceStatus {
    pub(crate) name: String,
    pub(crate) role: &'static str,
    pub(crate) organisation: String,
    pub(crate) operations_address: Option<SocketAddr>,
    pub(crate) pid: Option<i32>,
    pub(crate) memory_bytes: Option<u64>,
    /// `ok`, `standby`, `failing`, `down`, `stopped`, or `unknown` for a release without a health check.
    pub(crate) health: &'static str,
    pub(crate) problem: Option<String>,
}

/// Asks every service of the directory.
pub(crate) fn status(dir: &NetworkDir, file: &NetworkFile) -> Vec<ServiceStatus> {
    let of_portal = |home: Home| {
        let status = ask(&Service::portal(dir, &home.organisation), &home.pid_file());
        let is_standby = status.health == "ok" && home.is_standby();
        if is_standby { ServiceStatus { health: "standby", ..status } } else { status }
    };
    let syncs = file.organisations.iter().flat_map(|it| Service::syncs(dir, &it.name));
    let reader = crate::consortium::downtime::service(dir).ok().flatten();
    let syncs = syncs.chain(reader).map(|sync| ask(&sync, &sync.pid_file()));
    Home::all(dir).into_iter().map(of_portal).chain(syncs).collect()
}

fn ask(service: &Service, pid_file: &Path) -> ServiceStatus {
    let (process, address) = (Process::of_file(pid_file), service.address());
    // A synchronisation that was started by hand may have been stopped on purpose.
    let should_run = service.role != SYNC
        || supervisor::manages(pid_file)
        || crate::consortium::management::sources::is_configured(&service.dir, &service.name);
    let (health, problem) = match process.map(|_| address.map(bringup::service_healthy)) {
        None if should_run => ("down", Some("does not run".to_owned())),
        None => ("stopped", None),
        Some(None) => ("unknown", None),
        Some(Some(Ok(()))) => ("ok", None),
        Some(Some(Err(reason))) => ("failing", Some(reason)),
    };
    ServiceStatus {
        name: service.name.clone(),
        role: service.role,
        organisation: service.organisation.clone(),
        operations_address: address,
        pid: process.map(Process::pid),
        memory_bytes: process.and_then(Process::pss_bytes),
        health,
        problem,
    }
}
