//! `carecord network join`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use serde_json::json;

use crate::base::fingerprint_words;
use crate::cli::host::{self, members_table};
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::consortium::founding::{self, Charter, Joining};
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::state::NetworkDir;

const FIRST: &str = "create a host first with `carecord org new NAME --host HOST --out NAME.card`, in its own directory";

#[derive(Debug, Args)]
pub(in crate::cli) struct Join {
    #[command(flatten)]
    folder: Folder,
    /// Network file, from `network draft`, `network export` or `org submit --out`.
    file: PathBuf,
    /// The twelve-word network fingerprint, as another member read it to you. Default: prompt for it.
    #[arg(long, visible_alias = "fingerprint")]
    words: Option<String>,
    /// Replace a wrong draft of the same channel name, if nothing was ordered on it.
    #[arg(long)]
    instead: bool,
    /// Seconds to wait for the other members. The nodes keep running after a timeout.
    #[arg(long, default_value_t = 900, value_name = "SECONDS")]
    timeout: u64,
}

impl Join {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        if !dir.has_network() {
            return Err(Failure::new(Code::NoNetwork, "there is no host in this directory")
                .at(dir.root().display())
                .hint(FIRST));
        }
        let file = dir.read()?;
        host::required(&file, FIRST)?;
        if file.nodes.is_empty() {
            return Err(Failure::new(
                Code::OtherForm,
                "this directory has a user's keys, but no nodes",
            )
            .hint(FIRST));
        }
        let charter = Charter::read(&self.file)?;
        let (channel, own) = (charter.channel(), charter.words()?);
        output.note(&format!("{}\nread to the others: {own}", members_table(&charter.members())));
        fingerprint_words::compare(
            &own,
            &host::heard(self.words, "type the fingerprint that another member reads to you")?,
        )?;
        founding::join(&Joining { dir: &dir, charter: &charter, instead: self.instead, output })
            .await?;
        output.note("the file has your descriptor unchanged. The genesis block is installed, and this host's nodes are running");
        let chaincodes =
            founding::wait(&dir, channel, Duration::from_secs(self.timeout), output).await?;
        crate::consortium::renewal::inherit_crls(dir.root(), channel, output).await;
        let value = json!({"schema": "carecord.joined/v1", "channel": channel, "organisation": file.name, "chaincodes": chaincodes});
        output.result(&value, || {
            format!("{} is on channel {channel}; in force: {}", file.name, chaincodes.join(", "))
        });
        Ok(())
    }
}
