//! The portals of a network's folder: `portals/ORGANISATION/portal.toml`, one process each, started and stopped with the nodes.
//!
//! `network.json` does not list them: they are clients of the network, and no part of it.

mod issuer;
mod revocation;
mod shared;
mod tls;

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use carecord_monitoring::Registry;
use carecord_monitoring::operations::{Probe, serve_within};
use carecord_portal::standby::Active;
use carecord_portal::{CONNECTIONS, Config, Portal};
use carecord_wait::{holds, until_blocking};

use crate::base::launch::{self, Launch};
use crate::base::process::Process;
use crate::base::supervisor;
use crate::codes::Code;
use crate::consortium::services::Service;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::host::catch_up::CatchUp;
use crate::state::{NetworkDir, NetworkFile, read_text, replace_secret};

pub(crate) use revocation::PortalAccount;

const CONFIG_FILE: &str = "portal.toml";
const PATIENCE: Duration = Duration::from_secs(10);
/// A supervisor may wait before it restarts a process.
const RESTART_TIMEOUT: Duration = Duration::from_secs(60);
/// Connections that wait to be accepted.
const BACKLOG: u32 = 4_096;

/// A portal's own folder.
#[derive(Clone)]
pub struct Home {
    /// The network's.
    dir: NetworkDir,
    /// Whose portal it is.
    pub organisation: String,
}

impl Home {
    /// Those that the folder has.
    pub fn all(dir: &NetworkDir) -> Vec<Self> {
        let entries = std::fs::read_dir(dir.root().join("portals")).into_iter().flatten().flatten();
        let mut names =
            Vec::from_iter(entries.filter_map(|entry| entry.file_name().into_string().ok()));
        names.sort();
        let homes = names.into_iter().map(|organisation| Self { dir: dir.clone(), organisation });
        homes.filter(|home| home.config_file().exists()).collect()
    }

    /// Gives an organisation a portal, unless it has one.
    pub fn add(
        (dir, file): (&NetworkDir, &NetworkFile),
        organisation: &str,
        channel: &str,
        listen: Option<SocketAddr>,
    ) -> Outcome<Self> {
        file.organisation(organisation)?;
        file.registrar(organisation)?;
        let home = Self { dir: dir.clone(), organisation: organisation.to_owned() };
        // The same address is accepted, so that a command whose portal could not start can be repeated.
        if let Some(listen) = listen
            && home.config_file().exists()
            && home.config()?.listen != listen
        {
            return Err(Failure::new(Code::Argument, "the organisation already has a portal")
                .hint(format!(
                    "change its address with `listen` in {}, and then run `carecord portal restart {organisation}`",
                    home.config_file().display()
                )));
        }
        if !home.config_file().exists() {
            let listen = listen.map_or_else(|| bringup::free_address(file, "portal"), Ok)?;
            carecord_files::create_directory(&home.path())
                .map_err(|error| Failure::file(&home.path(), &error))?;
            Config::new(organisation, channel, listen).save(&home.config_file())?;
        }
        Ok(home)
    }

    /// Adds the portal or reconfigures it, with a copy of the configuration file `source`.
    pub(crate) fn install(
        (dir, file): (&NetworkDir, &NetworkFile),
        organisation: &str,
        source: &Path,
    ) -> Outcome<Self> {
        file.registrar(organisation)?;
        let config = Config::load(source)?;
        file.channel(Some(&config.channel))?;
        if config.organisation != organisation {
            let cause = format!("this configures the portal of {}", config.organisation);
            return Err(Failure::new(Code::NodeConfig, cause)
                .at(source.display())
                .hint(format!("set organisation = {organisation:?}")));
        }
        let home = Self { dir: dir.clone(), organisation: organisation.to_owned() };
        replace_secret(&home.config_file(), read_text(source)?.as_bytes())?;
        Ok(home)
    }

    /// Where it lies.
    pub fn path(&self) -> PathBuf {
        self.dir.root().join("portals").join(&self.organisation)
    }

    /// What its operator has said.
    pub fn config(&self) -> Outcome<Config> {
        let config = Config::load(&self.config_file())?;
        match self.instance()?.and_then(|it| it.listen) {
            Some(listen) => config.listening_on(listen),
            None => Ok(config),
        }
    }

    /// Starts its process, unless that runs, and waits until it listens.
    pub fn start(&self) -> Outcome<()> {
        if self.runs() {
            return Ok(());
        }
        let listen = self.config()?.listen;
        bringup::check_free("the portal", &listen.to_string(), || {
            format!("or change `listen` in {}", self.config_file().display())
        })?;
        crate::consortium::services::start(&self.launch())
    }

    pub(crate) fn launch(&self) -> Launch {
        let service = Service::portal(&self.dir, &self.organisation);
        service.launch(&["portal", "run", &self.organisation], self.pid_file())
    }

    /// Whether its process runs. A supervised portal writes its pid file once it listens, or waits as a standby.
    pub fn runs(&self) -> bool {
        self.process().is_some()
    }

    /// Like [`Self::start`], but a supervised portal is left to its supervisor.
    pub(crate) fn ensure_running(&self) -> Outcome<()> {
        if supervisor::manages(&self.pid_file()) {
            self.wait_for_supervisor()
        } else {
            self.start()
        }
    }

    /// Replaces its process, through its supervisor if it has one.
    pub(crate) fn restart(&self) -> Outcome<()> {
        self.config()?;
        let is_supervised = supervisor::manages(&self.pid_file());
        self.process().map(|process| process.stop("portal", PATIENCE)).transpose()?;
        if is_supervised { self.wait_for_supervisor() } else { self.start() }
    }

    fn wait_for_supervisor(&self) -> Outcome<()> {
        let not_restarted = || supervisor::not_restarted(&self.unit()).at("the portal");
        until_blocking(RESTART_TIMEOUT, || holds(self.runs(), not_restarted))
    }

    /// Ends its process, unless a supervisor would restart it.
    pub fn stop(&self) -> Outcome<()> {
        if supervisor::would_restart(&self.pid_file()) {
            return Err(supervisor::cannot_stop(&self.unit()).at("the portal"));
        }
        launch::stop("portal", &self.pid_file(), PATIENCE)
    }

    /// Serves for as long as this process lives.
    pub async fn serve(&self) -> Outcome<()> {
        self.serve_observed(&Registry::new(), None).await
    }

    /// The same, with the metrics of `registry` at the address `operations`.
    pub(crate) async fn serve_observed(
        &self,
        registry: &Registry,
        operations: Option<SocketAddr>,
    ) -> Outcome<()> {
        if self.is_shared() {
            return Box::pin(self.serve_shared(registry, operations)).await;
        }
        self.listen(registry, None, |probe| self.announce(registry, operations, probe)).await
    }

    /// Opens the directory and serves. Calls `ready` with the health check once it listens.
    async fn listen(
        &self,
        registry: &Registry,
        active: Option<&Arc<Active>>,
        ready: impl FnOnce(Probe) -> Outcome<()>,
    ) -> Outcome<()> {
        let config = self.config()?;
        let (listen, tls) = (config.listen, config.tls.as_ref().map(tls::shown).transpose()?);
        let issuer = issuer::Issuer::new(&config);
        CatchUp::new(&self.config_file())?.portal(&self.dir, &self.organisation, &issuer).await;
        let portal = Portal::open(self.dir.root(), &self.path(), config, issuer)?;
        let listener =
            listener(listen).map_err(|error| Failure::new(Code::NodeConfig, error).at(listen))?;
        let (routes, probe) = portal.observed_routes(registry);
        let ((https, tls), file) = (tls.unzip(), self.dir.read()?);
        let users = [file.admin(&self.organisation)?, file.registrar(&self.organisation)?];
        crate::consortium::services::expiry::report(
            registry,
            users.map(Clone::clone).into(),
            https,
        );
        let routes = match active {
            Some(active) => active.fence(routes),
            None => routes,
        };
        ready(probe)?;
        tracing::info!(%listen, "portal serves");
        serve_within(CONNECTIONS, listener, tls, routes).await;
        Ok(())
    }

    /// Makes this process known to monitoring, to commands and to its supervisor.
    fn announce(
        &self,
        registry: &Registry,
        operations: Option<SocketAddr>,
        probe: Probe,
    ) -> Outcome<()> {
        registry.tell_disk(&self.path());
        let service = Service::portal(&self.dir, &self.organisation);
        match service.operations(operations, registry, probe) {
            Ok(serving) => drop(tokio::spawn(serving)),
            Err(failure) if operations.is_some() => return Err(failure),
            Err(failure) => tracing::warn!(%failure, "running without monitoring"),
        }
        supervisor::record(&self.pid_file());
        supervisor::notify_ready();
        Ok(())
    }

    fn process(&self) -> Option<Process> {
        Process::of_file(&self.pid_file())
    }

    pub(crate) fn config_file(&self) -> PathBuf {
        self.path().join(CONFIG_FILE)
    }

    fn unit(&self) -> String {
        format!("carecord-portal@{}", self.organisation)
    }

    pub(crate) fn pid_file(&self) -> PathBuf {
        match self.is_shared() {
            true => Service::portal(&self.dir, &self.organisation).pid_file(),
            false => self.path().join("pid"),
        }
    }
}

/// Ends the portals of a folder.
pub fn stop(dir: &NetworkDir) -> Outcome<()> {
    Home::all(dir).iter().try_for_each(Home::stop)
}

fn listener(address: SocketAddr) -> std::io::Result<tokio::net::TcpListener> {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
    // Each connection is a file, and the usual limit is a thousand.
    let maximum = getrlimit(Resource::Nofile).maximum;
    let _ = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum });
    let socket = if address.is_ipv4() {
        tokio::net::TcpSocket::new_v4()
    } else {
        tokio::net::TcpSocket::new_v6()
    }?;
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    socket.listen(BACKLOG)
}
