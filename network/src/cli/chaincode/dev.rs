//! `carecord chaincode dev`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use serde_json::json;

use super::source;
use crate::admin::chaincodes::{self, Deployment, Log, Source};
use crate::cli::target::Chain;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::ChannelEntry;

const POLL: Duration = Duration::from_millis(300);
const DEPLOY_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Debug, Args)]
pub(in crate::cli) struct Dev {
    #[command(flatten)]
    chain: Chain,
    /// Directory of a Node.js, Go or Java chaincode project.
    source: PathBuf,
    /// Name of the chaincode. Default: the directory's name.
    #[arg(long)]
    name: Option<String>,
    /// Endorsement policy: a channel policy's path or a policy expression. Default: the committed policy, or the
    /// channel's.
    #[arg(long)]
    policy: Option<String>,
    /// Private data collections file, in Fabric's JSON format. Default: the committed collections, or none.
    #[arg(long, value_name = "FILE")]
    collections: Option<PathBuf>,
}

/// The watched files: the project, unless it is unreadable, and the content of the collections file.
type Watched = (Option<Source>, Option<Vec<u8>>);

impl Dev {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = self.chain.open()?;
        if session.file().is_host() {
            let cause = "`chaincode dev` needs a network whose members are all in this directory";
            return Err(Failure::new(Code::Argument, cause)
                .hint("on a multi-host network, use `carecord chaincode deploy --source`"));
        }
        let (channel, name) =
            (session.file().channel(self.chain.channel.as_deref())?, self.name()?);
        super::deploy::check_policy(&session, channel, self.policy.as_deref()).await?;
        let (mut watched, mut logs) = (self.watched(), Vec::new());
        let mut is_first = true;
        loop {
            match Box::pin(self.deploy(&session, channel, &name, output)).await {
                Ok(new) => logs = new,
                Err(failure) if is_first => return Err(failure),
                Err(failure) => output.failure(&failure),
            }
            is_first = false;
            output.note(&format!("watching {}; press Ctrl-C to stop", self.source.display()));
            watched = self.next_change(&watched, &mut logs, output).await;
        }
    }

    fn name(&self) -> Outcome<String> {
        let of_directory = Source::scan(&self.source)?.name();
        if self.name.is_none() && chaincodes::refuse_unknown(&of_directory).is_ok() {
            let cause = format!("this would replace the built-in chaincode {of_directory:?}");
            return Err(Failure::new(Code::Argument, cause).hint("choose a name with --name"));
        }
        Ok(self.name.clone().unwrap_or(of_directory))
    }

    /// Returns the logs of the new processes, read up to now.
    async fn deploy(
        &self,
        session: &Session,
        channel: &ChannelEntry,
        name: &str,
        output: Output,
    ) -> Outcome<Vec<Log>> {
        let package = Source::scan(&self.source)?.package(name)?;
        let (id, version) = (package.id(name), source::version(&package));
        let wanted = Deployment {
            name,
            version: Some(&version),
            policy: self.policy.as_deref(),
            init_required: None,
            collections: self.collections.as_deref().map(chaincodes::collections).transpose()?,
            package: Some(&package),
        };
        output.note(&format!("building {name} {version}"));
        let sequence =
            chaincodes::deploy(session, channel, &wanted, DEPLOY_TIMEOUT).await?.sequence;
        source::require_started(session, channel, name, &id, output).await?;
        let mut logs = source::logs(session, channel, &id)?;
        logs.iter_mut().for_each(|log| drop(log.new_lines()));
        let value = json!({
            "schema": "carecord.chaincode-reload/v1", "name": name, "channel": channel.name,
            "version": version, "sequence": sequence, "package_id": id,
        });
        output.result(&value, || {
            format!("{name} {version}, sequence {sequence}: running on {}", channel.name)
        });
        source::note_init(session, channel, name, output).await;
        Ok(logs)
    }

    /// Prints the chaincode's output until the files differ from `deployed` and have stopped changing.
    async fn next_change(&self, deployed: &Watched, logs: &mut [Log], output: Output) -> Watched {
        let mut previous = deployed.clone();
        loop {
            tokio::time::sleep(POLL).await;
            for log in &mut *logs {
                for line in log.new_lines().unwrap_or_default() {
                    output.note(&format!("{} | {line}", log.peer));
                }
            }
            let current = self.watched();
            if current == previous && current != *deployed {
                return current;
            }
            previous = current;
        }
    }

    fn watched(&self) -> Watched {
        let collections =
            self.collections.as_ref().and_then(|path| crate::state::read_file(path).ok());
        (Source::scan(&self.source).ok(), collections)
    }
}
