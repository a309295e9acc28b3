//! `carecord portal`.

mod demo;

use std::net::SocketAddr;
use std::path::PathBuf;

use carecord_monitoring::{Registry, logging};
use carecord_portal::http::Url;
use carecord_portal::{files, handover};
use clap::{Args, Subcommand};
use serde_json::json;

use super::in_runtime;
use super::target::{Caller, Chain, Folder};
use crate::chain;
use crate::codes::Code;
use crate::consortium::enrolment;
use crate::consortium::portals::Home;
use crate::error::{Failure, Missing, Outcome};
use crate::output::Output;
use crate::state::NetworkDir;

#[derive(Debug, Subcommand)]
pub(super) enum Portal {
    /// Start the demo network with synthetic patients and a portal, and print the address at which you can try each role.
    Demo(demo::Demo),
    /// Add a portal to an organisation and start it. `network up` and `network down` then start and stop it too.
    Add(Add),
    /// Restart an organisation's portal, for example after editing portal.toml. The nodes keep running.
    Restart {
        #[command(flatten)]
        folder: Folder,
        /// Organisation that runs the portal.
        organisation: String,
    },
    /// Stop an organisation's portal on this host. The nodes keep running.
    Stop {
        #[command(flatten)]
        folder: Folder,
        /// Organisation that runs the portal.
        organisation: String,
    },
    /// Set this host up for a portal whose directory is on a shared volume. One host's portal is active, the others stand by.
    Share {
        #[command(flatten)]
        folder: Folder,
        /// Organisation that runs the portal.
        organisation: String,
        /// Address on which this host's portal listens. Default: `listen` in portal.toml.
        #[arg(long, value_name = "IP:PORT")]
        listen: Option<SocketAddr>,
    },
    /// Run an organisation's portal in the foreground.
    Run {
        #[command(flatten)]
        folder: Folder,
        /// Organisation that runs the portal.
        organisation: String,
        /// Address for /healthz and /metrics, over plain HTTP. Default: a local port, which later runs reuse.
        #[arg(long, value_name = "IP:PORT")]
        operations: Option<SocketAddr>,
    },
    /// Print a sign-in link for a browser on this machine. It works once, within five minutes.
    Open(Caller),
    /// Verify that a portal serves exactly the web files that are built into this program.
    Verify {
        /// URL of the portal, such as https://portal.hospital.example.
        url: String,
        /// CA certificate that verifies the server's TLS certificate. Default: the system's trust store.
        #[arg(long, value_name = "FILE")]
        ca: Option<PathBuf>,
    },
}

#[derive(Debug, Args)]
pub(super) struct Add {
    #[command(flatten)]
    chain: Chain,
    /// Organisation that runs the portal.
    organisation: String,
    /// Address on which the portal listens. Default: a free local port.
    #[arg(long, value_name = "IP:PORT")]
    listen: Option<SocketAddr>,
    /// Copy this file to the portal's portal.toml, replacing an existing one.
    #[arg(long, value_name = "FILE", conflicts_with = "listen")]
    config: Option<PathBuf>,
    /// Do not start the portal, because a supervisor will.
    #[arg(long)]
    no_start: bool,
}

impl Portal {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Demo(demo) => in_runtime(demo.run(output)),
            Self::Add(add) => add.run(output),
            Self::Restart { folder, organisation } => {
                let home = home_of(&folder, &organisation)?;
                home.restart().and_then(|()| show(&home, output))
            }
            Self::Run { folder, organisation, operations } => {
                crate::base::launch::begin();
                run(&folder, &organisation, operations)
            }
            Self::Stop { folder, organisation } => {
                home_of(&folder, &organisation)?.stop()?;
                let value =
                    json!({"schema": "carecord.portal-stopped/v1", "organisation": organisation});
                output.result(&value, || format!("the portal of {organisation} is stopped"));
                Ok(())
            }
            Self::Share { folder, organisation, listen } => {
                let home = home_of(&folder, &organisation).map_err(|it| {
                    it.hint(format!("mount the shared volume at portals/{organisation} first"))
                })?;
                home.share(listen)?;
                let value = json!({"schema": "carecord.portal-shared/v1", "folder": home.path()});
                output.result(&value, || {
                    format!("{} is shared. Start the portal now", home.path().display())
                });
                Ok(())
            }
            Self::Open(caller) => in_runtime(open(&caller, output)),
            Self::Verify { url, ca } => verify(&url, ca, output),
        }
    }
}

impl Add {
    fn run(self, output: Output) -> Outcome<()> {
        let session = self.chain.open()?;
        let (network, organisation) = ((session.dir(), session.file()), &self.organisation);
        let home = match &self.config {
            Some(source) => Home::install(network, organisation, source)?,
            None => Home::add(network, organisation, self.chain.channel(&session)?, self.listen)?,
        };
        match (self.no_start, &self.config) {
            (true, _) => {}
            (false, Some(_)) => home.restart()?,
            (false, None) => home.ensure_running()?,
        }
        show(&home, output)
    }
}

fn show(home: &Home, output: Output) -> Outcome<()> {
    let url = home.config()?.url();
    let value = json!({"schema": "carecord.portal/v1", "url": url, "folder": home.path()});
    output.result(&value, || format!("the portal of {} is at {url}", home.organisation));
    Ok(())
}

fn home_of(folder: &Folder, organisation: &str) -> Outcome<Home> {
    let mut homes = Home::all(&NetworkDir::new(&folder.dir)?).into_iter();
    homes.find(|home| home.organisation == organisation).ok_or_else(|| none(organisation))
}

fn run(folder: &Folder, organisation: &str, operations: Option<SocketAddr>) -> Outcome<()> {
    let home = home_of(folder, organisation)?;
    let failed = |cause: String| Failure::new(Code::NodeConfig, cause);
    let registry = Registry::new();
    logging::init("info", logging::Format::Text, &registry).map_err(|it| failed(it.to_string()))?;
    let runtime = tokio::runtime::Runtime::new().map_err(|it| failed(it.to_string()))?;
    let ended = runtime.block_on(home.serve_observed(&registry, operations));
    // A portal that has lost its directory must not finish its writes.
    runtime.shutdown_background();
    ended
}

/// At the portal of the user's organisation; any other one relays for them, too.
async fn open(caller: &Caller, output: Output) -> Outcome<()> {
    let session = caller.chain.open()?;
    let user = session.file().user(&caller.user)?;
    let homes = Home::all(session.dir());
    let own = homes.iter().find(|home| home.organisation == user.organisation);
    let home = own.or_else(|| homes.first()).ok_or_else(|| none(&user.organisation))?;
    let config = home.config()?;
    if enrolment::health_role(user).is_ok() {
        enrolment::register_organisations(&session, &config.channel, &user.organisation).await?;
        chain::settle(&session, &config.channel).await?;
    }
    if enrolment::is_person(user) {
        enrolment::register(&session, &config.channel, &[user])
            .await
            .into_iter()
            .collect::<Outcome<()>>()?;
    }
    home.ensure_running()?;
    if home.is_standby() {
        return Err(Failure::new(Code::Argument, "this host's portal is a standby").hint(
            "run this on the host of the active portal, or restart that portal to hand over",
        ));
    }
    let link = handover::leave(&home.path(), &config, user)?;
    output.result(&json!({"schema": "carecord.link/v1", "link": link}), || link.clone());
    Ok(())
}

fn verify(url: &str, ca: Option<PathBuf>, output: Output) -> Outcome<()> {
    let mut others = Vec::new();
    for (path, text) in files::ALL {
        let address = format!("{}{}", url.trim_end_matches('/'), files::address_of(path, text));
        let served = Url::parse(&address).and_then(|it| it.ask(ca.as_deref(), None));
        let served = served.map_err(|error| Failure::new(Code::PortalFiles, error).at(&address))?;
        others.extend((!files::is_served(text, &served)).then_some(*path));
    }
    if !others.is_empty() {
        let cause =
            format!("these files differ from those built into this program: {}", others.join(", "));
        return Err(Failure::new(Code::PortalFiles, cause)
            .at(url)
            .hint("verify with the version that the portal runs"));
    }
    let value = json!({"schema": "carecord.portal-files/v1", "files": files::ALL.len()});
    output.result(&value, || format!("all {} files are those of this program", files::ALL.len()));
    Ok(())
}

fn none(organisation: &str) -> Failure {
    Failure::missing(Missing::Portal, format!("{organisation} has no portal in this directory"))
        .hint(format!("`carecord portal add {organisation}` creates one"))
}
