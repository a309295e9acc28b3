//! `carecord portal demo`.

use std::net::Ipv4Addr;
use std::time::Duration;

use carecord_portal::{Config, handover};
use clap::Args;
use serde_json::json;

use crate::bringup::init_demo;
use crate::cli::demo::{bring_up, interrupted, is_demo_network, program, shell_word};
use crate::cli::interrupt::wait_for_interrupt_or_hangup;
use crate::cli::run_silently;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::demo::portal::{SIGN_INS, files, fill};
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::portals::Home;
use crate::state::NetworkDir;

const ORGANISATION: &str = "HospitalA";

#[derive(Debug, Args)]
pub(in crate::cli) struct Demo {
    #[command(flatten)]
    folder: Folder,
    /// Seconds to wait for the nodes and the chaincodes.
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    timeout: u64,
}

impl Demo {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        refuse_other_network(&dir)?;
        let started = tokio::select! {
            // The nodes are detached, so the signals must be caught before the first of them starts.
            biased;
            interrupt = wait_for_interrupt_or_hangup() => interrupt.and_then(|()| Err(interrupted())),
            home = Box::pin(self.start(&dir, output)) => home,
        };
        let home = started.inspect_err(|_| {
            if dir.has_network() {
                let stop = command(&dir, "network down");
                output.note(&format!(
                    "Run the same command again to resume, or stop the nodes with: {stop}"
                ));
            }
        })?;
        show_links(&dir, &home, output)
    }

    async fn start(&self, dir: &NetworkDir, output: Output) -> Outcome<Home> {
        init_demo(dir, output)?;
        bring_up(dir, None, Duration::from_secs(self.timeout), output).await?;
        let home = portal(dir)?;
        fill(dir, &home, run_silently, output).await?;
        home.start().map(|()| home)
    }
}

/// A ledger keeps its entries for good, so synthetic ones must never reach a real network.
fn refuse_other_network(dir: &NetworkDir) -> Outcome<()> {
    if !dir.has_network() || dir.read().map(|_| is_demo_network(dir))? {
        return Ok(());
    }
    Err(Failure::new(Code::OldFolder, "the directory holds a network that is not the demo network")
        .at(dir.root().display())
        .hint("choose a new directory with --dir"))
}

/// An existing portal keeps its configuration.
fn portal(dir: &NetworkDir) -> Outcome<Home> {
    if let Some(home) = Home::all(dir).into_iter().find(|it| it.organisation == ORGANISATION) {
        return Ok(home);
    }
    let file = dir.read()?;
    let home = Home::add((dir, &file), ORGANISATION, &file.channel(None)?.name, None)?;
    at_localhost(home.config()?).save(&home.config_file())?;
    Ok(home)
}

/// Browsers refuse passkeys on a page whose host is an IP address.
fn at_localhost(mut config: Config) -> Config {
    if config.name.is_none() && config.tls.is_none() && config.listen.ip() == Ipv4Addr::LOCALHOST {
        config.name = Some("localhost".to_owned());
    }
    config
}

fn show_links(dir: &NetworkDir, home: &Home, output: Output) -> Outcome<()> {
    let (file, config) = (dir.read()?, at_localhost(home.config()?));
    let (mut links, mut list) = (Vec::new(), String::new());
    for (name, description) in SIGN_INS {
        let user = file.user(name)?;
        let link = handover::leave(&home.path(), &config, user)?;
        list += &format!("{description}\n  {link}\n");
        links.push(
            json!({"user": name, "role": user.role.as_deref().unwrap_or("operator"), "link": link}),
        );
    }
    let (url, files) = (config.url(), files(dir));
    let value =
        json!({"schema": "carecord.portal-demo/v1", "portal": url, "links": links, "files": files});
    output.result(&value, || {
        format!(
            "\nThe portal is running at {url}. All people and health data in it are synthetic.\n\n{list}\n\
             Each link works once, within five minutes, in a browser on this machine.\n\n\
             New links:  {}\nStop:       {}",
            command(dir, "portal demo"),
            command(dir, "network down"),
        )
    });
    Ok(())
}

fn command(dir: &NetworkDir, words: &str) -> String {
    format!("{} {words} --dir {}", program(), shell_word(&dir.root().to_string_lossy()))
}
