//! `carecord network demo`.

use std::time::Duration;

use clap::Args;
use serde_json::json;

use super::up::for_applications;
use crate::base::demo_network::is_demo_network;
use crate::cli::demo::{bring_up, program};
use crate::cli::run_silently;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::consortium::portals::Home;
use crate::error::{Failure, Outcome};
use crate::host::bringup::{Turn, init_demo, take_turn};
use crate::output::{Output, shell_word, table};
use crate::state::NetworkDir;
use crate::tools::demo::portal::{add_portal, establish};

#[derive(Debug, Args)]
pub(in crate::cli) struct Demo {
    #[command(flatten)]
    folder: Folder,
    /// Seconds to wait for each of: the nodes, the channels and the chaincodes. It does not limit the whole command.
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    timeout: u64,
}

impl Demo {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let dir = self.dir()?;
        let _turn = Self::create(&dir, output).await?;
        let started = async {
            let portal = self.start(&dir, output).await?;
            portal.start().map(|()| portal)
        };
        let portal = Box::pin(started).await.inspect_err(|_| tell_how_to_resume(&dir, output))?;

        let file = dir.read()?;
        let mut users = Vec::new();
        let mut rows = Vec::new();
        for user in file.users.iter().filter(|user| !user.admin) {
            let role = user.role.clone().unwrap_or_default();
            users.push(json!({"name": user.name, "role": role, "organisation": user.organisation}));
            rows.push([user.name.clone(), role, user.organisation.clone()]);
        }
        let value = json!({
            "schema": "carecord.network-demo/v1",
            "dir": dir.root(),
            "portal": portal.config()?.url(),
            "users": users,
        });
        output.result(&value, || {
            format!(
                "{}\n\nThe demo network is running. Name one of these users with --as.\nNext:  {}\nStop:  {}",
                table(["USER", "ROLE", "ORGANISATION"], rows),
                command(&dir, "record add FILE --as alice"),
                command(&dir, "network down"),
            )
        });
        Ok(())
    }

    /// A ledger keeps its entries for good, so synthetic ones must never reach a real network.
    pub(in crate::cli) fn dir(&self) -> Outcome<NetworkDir> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        if !dir.has_network() || dir.read().map(|_| is_demo_network(&dir))? {
            return Ok(dir);
        }
        let cause = "the directory holds a network that is not the demo network";
        Err(Failure::new(Code::OldFolder, cause)
            .at(dir.root().display())
            .hint("choose a new directory with --dir"))
    }

    /// Creates the network unless it exists. The caller keeps the turn until it has started everything.
    pub(in crate::cli) async fn create(dir: &NetworkDir, output: Output) -> Outcome<Turn> {
        init_demo(dir, Output::silent())?;
        take_turn(dir, output).await
    }

    /// Starts or resumes the network, and returns its portal, which the caller starts.
    pub(in crate::cli) async fn start(&self, dir: &NetworkDir, output: Output) -> Outcome<Home> {
        let progress = output.step("network");
        bring_up(dir, None, Duration::from_secs(self.timeout), Output::silent()).await?;
        for_applications(dir, output);
        progress.done("three orderers and four peers");
        Box::pin(establish(dir, run_silently, output)).await?;
        add_portal(dir)
    }
}

/// A start that fails leaves its nodes running. Programs read one JSON failure from standard error, and nothing else.
pub(in crate::cli) fn tell_how_to_resume(dir: &NetworkDir, output: Output) {
    if dir.has_network() && !output.is_json() {
        let stop = command(dir, "network down");
        output.warning(&format!(
            "Run the same command again to resume, or stop the nodes with: {stop}"
        ));
    }
}

/// A command on the network, ready to be pasted.
pub(in crate::cli) fn command(dir: &NetworkDir, words: &str) -> String {
    format!("{} {words} --dir {}", program(), shell_word(dir.root()))
}
