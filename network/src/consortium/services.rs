//! The long-running clients of a network directory: portals, EHR synchronisations and the downtime reader.
//!
//! Each records its operations address in `services/ORGANISATION/NAME.json`, a target file of Prometheus' file-based
//! discovery. `network status` reads the same files.

pub(crate) mod expiry;
mod start;
mod status;

use std::net::{SocketAddr, TcpListener};
use std::path::PathBuf;
use std::sync::Arc;

use carecord_monitoring::Registry;
use carecord_monitoring::operations::{Probe, serve, service_routes};
use serde_json::{Value, json};

use crate::base::{metrics_token, supervisor, version};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::host::bringup::scrape::{services_directory, target_files};
use crate::state::{NetworkDir, replace_file};

pub(crate) use start::start;
pub(crate) use status::{ServiceStatus, status};

const PORTAL: &str = "portal";
const SYNC: &str = "sync";
const DOWNTIME: &str = "downtime";

/// A portal, a synchronisation or a downtime reader.
pub(crate) struct Service {
    dir: NetworkDir,
    organisation: String,
    role: &'static str,
    pub(crate) name: String,
}

impl Service {
    pub(crate) fn portal(dir: &NetworkDir, organisation: &str) -> Self {
        Self::new(dir, organisation, PORTAL, organisation)
    }

    pub(crate) fn sync(dir: &NetworkDir, organisation: &str, source: &str) -> Self {
        Self::new(dir, organisation, SYNC, source)
    }

    pub(crate) fn downtime(dir: &NetworkDir, organisation: &str) -> Self {
        Self::new(dir, organisation, DOWNTIME, "reader")
    }

    fn new(dir: &NetworkDir, organisation: &str, role: &'static str, instance: &str) -> Self {
        let name = format!("{role}-{instance}");
        Self { dir: dir.clone(), organisation: organisation.to_owned(), role, name }
    }

    /// The synchronisations that have recorded an address.
    fn syncs(dir: &NetworkDir, organisation: &str) -> Vec<Self> {
        let of_file = |path: PathBuf| {
            let source = path.file_stem()?.to_str()?.strip_prefix(SYNC)?.strip_prefix('-')?;
            Some(Self::sync(dir, organisation, source))
        };
        target_files(dir.root(), organisation).into_iter().filter_map(of_file).collect()
    }

    /// The pid file of a synchronisation or a shared portal. Another portal's is in its own directory.
    pub(crate) fn pid_file(&self) -> PathBuf {
        self.target_file().with_extension("pid")
    }

    pub(crate) fn target_file(&self) -> PathBuf {
        services_directory(self.dir.root(), &self.organisation).join(format!("{}.json", self.name))
    }

    /// The recorded operations address.
    fn address(&self) -> Option<SocketAddr> {
        let file: Value = serde_json::from_slice(&std::fs::read(self.target_file()).ok()?).ok()?;
        file[0]["targets"][0].as_str()?.parse().ok()
    }

    /// Binds and records the operations address. The returned future serves it.
    pub(crate) fn operations(
        &self,
        address: Option<SocketAddr>,
        registry: &Registry,
        probe: Probe,
    ) -> Outcome<impl Future<Output = ()> + Send + use<>> {
        let file = self.dir.read()?;
        let token =
            metrics_token::file(self.dir.root(), &file.organisation(&self.organisation)?.msp_id);
        let recorded = self.address().filter(|it| it.ip().is_loopback());
        let (listener, address) = match address {
            Some(address) => bind(address)?,
            None => match recorded.and_then(|it| bind(it).ok()) {
                Some(bound) => bound,
                None => bind(bringup::free_address(&file, &self.name)?)?,
            },
        };
        self.record(address)?;
        registry.tell_build(env!("CARGO_PKG_VERSION"), version::revision(), env!("CARECORD_RUSTC"));
        let routes = service_routes(registry.clone(), token, probe);
        Ok(async move {
            // Only a hang counts. A service that is unhealthy waits for others, and a restart would not help it.
            tokio::spawn(supervisor::feed_watchdog(Arc::new(|| Ok(()))));
            match tokio::net::TcpListener::from_std(listener) {
                Ok(listener) => serve(listener, None, routes).await,
                Err(error) => tracing::error!(%error, "metrics and health are not served"),
            }
        })
    }

    fn record(&self, address: SocketAddr) -> Outcome<()> {
        if self.address() == Some(address) {
            return Ok(());
        }
        let labels =
            json!({"job": self.role, "node": self.name, "organisation": self.organisation});
        let targets = json!([{"targets": [address.to_string()], "labels": labels}]);
        replace_file(&self.target_file(), format!("{targets:#}\n").as_bytes())
    }
}

fn bind(address: SocketAddr) -> Outcome<(TcpListener, SocketAddr)> {
    let bound = TcpListener::bind(address).and_then(|listener| {
        listener.set_nonblocking(true)?;
        listener.local_addr().map(|address| (listener, address))
    });
    bound.map_err(|error| {
        Failure::new(Code::PortTaken, error).at(address).hint("give --operations another address")
    })
}
