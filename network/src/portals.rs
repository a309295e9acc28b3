//! The portals of a network's folder: `portals/ORGANISATION/portal.toml`, one process each, started and stopped with the nodes.
//!
//! `network.json` does not list them: they are clients of the network, and no part of it.

mod issuer;
mod revocation;

use std::fs::OpenOptions;
use std::net::{SocketAddr, TcpStream};
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use carecord_comm::{ClientAuth, ServerTls, TlsIdentity};
use carecord_monitoring::operations::{TlsSource, serve_within};
use carecord_portal::{CONNECTIONS, Config, Portal, Tls};

use crate::bringup;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::process::{Process, SUPERVISOR};
use crate::session::unusable;
use crate::state::{NetworkDir, NetworkFile, read_credential};

pub(crate) use revocation::PortalAccount;

const CONFIG_FILE: &str = "portal.toml";
const PATIENCE: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(10);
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
        if home.config_file().exists() && listen.is_some() {
            return Err(Failure::new(Code::Argument, "the organisation already has a portal")
                .hint(format!(
                    "change its address with `listen` in {}",
                    home.config_file().display()
                )));
        }
        if !home.config_file().exists() {
            let listen = listen.map_or_else(|| bringup::free_address(file, "portal"), Ok)?;
            std::fs::create_dir_all(home.path())
                .map_err(|error| Failure::file(&home.path(), &error))?;
            Config::new(organisation, channel, listen).save(&home.config_file())?;
        }
        Ok(home)
    }

    /// Where it lies.
    pub fn path(&self) -> PathBuf {
        self.dir.root().join("portals").join(&self.organisation)
    }

    /// What its operator has said.
    pub fn config(&self) -> Outcome<Config> {
        Config::load(&self.config_file())
    }

    /// Starts its process, unless that runs, and waits until it listens.
    pub fn start(&self) -> Outcome<()> {
        if self.runs() {
            return Ok(());
        }
        let (listen, log) = (self.config()?.listen, self.log_file());
        bringup::check_free("the portal", &listen.to_string(), || {
            format!("or change `listen` in {}", self.config_file().display())
        })?;
        let said_before = std::fs::read_to_string(&log).map_or(0, |said| said.len());
        let (mut child, deadline) =
            (self.spawn().map_err(|it| Failure::file(&log, &it))?, Instant::now() + PATIENCE);
        Process::running(child.id()).map(|process| process.write(&self.pid_file())).transpose()?;
        while TcpStream::connect(listen).is_err() {
            if child.try_wait().is_ok_and(|it| it.is_some()) || Instant::now() > deadline {
                let said = std::fs::read_to_string(&log).unwrap_or_default();
                let failure = Failure::read(said.get(said_before..).unwrap_or_default());
                return Err(failure.unwrap_or_else(|| {
                    Failure::new(Code::NodeStopped, "the portal is not listening").at(log.display())
                }));
            }
            std::thread::sleep(POLL);
        }
        Ok(())
    }

    /// Whether its process runs.
    pub fn runs(&self) -> bool {
        self.process().is_some()
    }

    /// Ends its process.
    pub fn stop(&self) -> Outcome<()> {
        self.process().map(|process| process.stop("portal", PATIENCE)).transpose()?;
        Process::forget(&self.pid_file());
        Ok(())
    }

    /// Serves for as long as this process lives.
    pub async fn serve(&self) -> Outcome<()> {
        let config = self.config()?;
        let (listen, tls) = (config.listen, config.tls.as_ref().map(shown).transpose()?);
        let issuer = issuer::Issuer::new(&config);
        let portal = Portal::open(self.dir.root(), &self.path(), config, issuer)?;
        let listener =
            listener(listen).map_err(|error| Failure::new(Code::NodeConfig, error).at(listen))?;
        tracing::info!(%listen, "portal serves");
        serve_within(CONNECTIONS, listener, tls, portal.routes()).await;
        Ok(())
    }

    fn spawn(&self) -> std::io::Result<std::process::Child> {
        std::fs::create_dir_all(self.log_file().with_file_name(""))?;
        let log = OpenOptions::new().create(true).append(true).open(self.log_file())?;
        Command::new(std::env::current_exe()?)
            .args(["portal", "run", &self.organisation, "--dir"])
            .arg(self.dir.root())
            .env_remove(SUPERVISOR)
            .stdin(Stdio::null())
            .stdout(log.try_clone()?)
            .stderr(log)
            .process_group(0)
            .spawn()
    }

    fn process(&self) -> Option<Process> {
        Process::of_file(&self.pid_file())
    }

    pub(crate) fn config_file(&self) -> PathBuf {
        self.path().join(CONFIG_FILE)
    }

    fn pid_file(&self) -> PathBuf {
        self.path().join("pid")
    }

    fn log_file(&self) -> PathBuf {
        self.dir.log(&format!("portal-{}", self.organisation))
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

fn shown(Tls { certificate, key }: &Tls) -> Outcome<TlsSource> {
    let identity = TlsIdentity::from_pem(&read_credential(certificate)?, &read_credential(key)?);
    let tls =
        identity.and_then(|identity| ServerTls::http::<&[u8]>(identity, ClientAuth::Off, &[]));
    Ok(tls.map_err(|error| unusable(certificate, error))?.source())
}
