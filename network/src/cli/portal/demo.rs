//! `carecord portal demo`.

use carecord_portal::handover;
use clap::Args;
use serde_json::json;

use crate::base::demo_network::files;
use crate::cli::demo::interrupted;
use crate::cli::interrupt::wait_for_interrupt_or_hangup;
use crate::cli::network::demo::{self, command, tell_how_to_resume};
use crate::cli::run_silently;
use crate::consortium::portals::Home;
use crate::error::Outcome;
use crate::output::Output;
use crate::state::NetworkDir;
use crate::tools::demo::portal::{SIGN_INS, at_localhost, fill};

#[derive(Debug, Args)]
#[group(skip)]
pub(in crate::cli) struct Demo {
    #[command(flatten)]
    network: demo::Demo,
}

impl Demo {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let dir = self.network.dir()?;
        let started = tokio::select! {
            // The nodes are detached, so the signals must be caught before the first of them starts.
            biased;
            interrupt = wait_for_interrupt_or_hangup() => interrupt.and_then(|()| Err(interrupted())),
            home = Box::pin(self.start(&dir, output)) => home,
        };
        let home = started.inspect_err(|_| tell_how_to_resume(&dir, output))?;
        show_address(&dir, &home, output)
    }

    async fn start(&self, dir: &NetworkDir, output: Output) -> Outcome<Home> {
        let _turn = demo::Demo::create(dir, output).await?;
        let home = self.network.start(dir, output).await?;
        fill(dir, &home, run_silently, output).await?;
        home.start().map(|()| home)
    }
}

/// Programs also get a one-use link for each role.
fn show_address(dir: &NetworkDir, home: &Home, output: Output) -> Outcome<()> {
    let config = at_localhost(home.config()?);
    let mut links = Vec::new();
    if output.is_json() {
        let file = dir.read()?;
        for name in SIGN_INS {
            let user = file.user(name)?;
            let role = user.role.as_deref().unwrap_or("operator");
            let link = handover::leave(&home.path(), &config, user)?;
            links.push(json!({"user": name, "role": role, "link": link}));
        }
    }
    let address = format!("{}/#/demo", config.url());
    let value = json!({
        "schema": "carecord.portal-demo/v1",
        "portal": config.url(),
        "address": address,
        "links": links,
        "files": files(dir),
    });
    output.result(&value, || {
        format!(
            "\nOpen this address in a browser on this machine:\n\n  {address}\n\n\
             All people and health data in the demo are synthetic.\nStop it with: {}",
            command(dir, "network down"),
        )
    });
    Ok(())
}
