//! `carecord portal`.

mod demo;

use std::net::SocketAddr;
use std::path::PathBuf;

use carecord_monitoring::{Registry, logging};
use carecord_portal::http::Url;
use carecord_portal::{files, handover};
use clap::Subcommand;
use serde_json::json;

use super::in_runtime;
use super::target::{Caller, Chain, Folder};
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};
use crate::output::Output;
use crate::portals::Home;
use crate::state::NetworkDir;
use crate::{chain, people};

#[derive(Debug, Subcommand)]
pub(super) enum Portal {
    /// Start the demo network with synthetic patients and a portal, and print a sign-in link for each role. Run it again
    /// for new links.
    Demo(demo::Demo),
    /// Add a portal to an organisation and start it. `network up` and `network down` then start and stop it too.
    Add {
        #[command(flatten)]
        chain: Chain,
        /// Organisation that runs the portal.
        organisation: String,
        /// Address on which the portal listens. Default: a free local port.
        #[arg(long, value_name = "IP:PORT")]
        listen: Option<SocketAddr>,
    },
    /// Restart an organisation's portal, for example after editing portal.toml. The nodes keep running.
    Restart {
        #[command(flatten)]
        folder: Folder,
        /// Organisation that runs the portal.
        organisation: String,
    },
    /// Run an organisation's portal in the foreground.
    Run {
        #[command(flatten)]
        folder: Folder,
        /// Organisation that runs the portal.
        organisation: String,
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

impl Portal {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Demo(demo) => in_runtime(demo.run(output)),
            Self::Add { chain, organisation, listen } => add(&chain, &organisation, listen, output),
            Self::Restart { folder, organisation } => {
                let home = home_of(&folder, &organisation)?;
                home.config().and_then(|_| home.stop()).and_then(|()| start(&home, output))
            }
            Self::Run { folder, organisation } => run(&folder, &organisation),
            Self::Open(caller) => in_runtime(open(&caller, output)),
            Self::Verify { url, ca } => verify(&url, ca, output),
        }
    }
}

fn add(
    chain: &Chain,
    organisation: &str,
    listen: Option<SocketAddr>,
    output: Output,
) -> Outcome<()> {
    let session = chain.open()?;
    let home =
        Home::add((session.dir(), session.file()), organisation, chain.channel(&session)?, listen)?;
    start(&home, output)
}

fn start(home: &Home, output: Output) -> Outcome<()> {
    home.start()?;
    let url = home.config()?.url();
    let value = json!({"schema": "carecord.portal/v1", "url": url, "folder": home.path()});
    output.result(&value, || format!("the portal of {} is at {url}", home.organisation));
    Ok(())
}

fn home_of(folder: &Folder, organisation: &str) -> Outcome<Home> {
    let mut homes = Home::all(&NetworkDir::new(&folder.dir)?).into_iter();
    homes.find(|home| home.organisation == organisation).ok_or_else(|| none(organisation))
}

fn run(folder: &Folder, organisation: &str) -> Outcome<()> {
    let home = home_of(folder, organisation)?;
    let failed = |cause: String| Failure::new(Code::NodeConfig, cause);
    logging::init("info", logging::Format::Text, &Registry::new())
        .map_err(|it| failed(it.to_string()))?;
    tokio::runtime::Runtime::new().map_err(|it| failed(it.to_string()))?.block_on(home.serve())
}

/// At the portal of the user's organisation; any other one relays for them, too.
async fn open(caller: &Caller, output: Output) -> Outcome<()> {
    let session = caller.chain.open()?;
    let user = session.file().user(&caller.user)?;
    let homes = Home::all(session.dir());
    let own = homes.iter().find(|home| home.organisation == user.organisation);
    let home = own.or_else(|| homes.first()).ok_or_else(|| none(&user.organisation))?;
    let config = home.config()?;
    if people::health_role(user).is_ok() {
        people::register_organisations(&session, &config.channel, &user.organisation).await?;
        chain::settle(&session, &config.channel).await?;
    }
    if people::is_person(user) {
        people::register(&session, &config.channel, &[user])
            .await
            .into_iter()
            .collect::<Outcome<()>>()?;
    }
    home.start()?;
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
