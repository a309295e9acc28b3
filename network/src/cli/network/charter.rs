//! `carecord network draft`, `show` and `export`: a network's file.

use std::path::{Path, PathBuf};

use clap::Args;
use futures::future::join_all;
use serde_json::json;

use crate::admin::{configuring, member_status};
use crate::base::fingerprint_words;
use crate::cli::host::{self, members_json, members_table};
use crate::cli::target::Folder;
use crate::consortium::founding::{self, Charter, Member};
use crate::error::Outcome;
use crate::output::Output;
use crate::session::Session;
use crate::state::host::newest_kept;
use crate::state::{ChannelEntry, NetworkDir};

#[derive(Debug, Args)]
pub(in crate::cli) struct Draft {
    /// The founding members' descriptors, written by `org new`, in any order.
    #[arg(value_name = "CARD", required = true)]
    cards: Vec<PathBuf>,
    /// Name of the channel to create.
    #[arg(short = 'C', long, default_value = "care")]
    channel: String,
    /// Built-in chaincode to deploy at the start. Repeatable.
    #[arg(long = "chaincode", value_name = "NAME", default_value = "health")]
    chaincodes: Vec<String>,
    /// File to write the network file to.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Show {
    #[command(flatten)]
    folder: Folder,
    /// Network file to show. Default: this host's channel.
    file: Option<PathBuf>,
    /// Name of the channel. Default: the network's first channel.
    #[arg(short = 'C', long, env = "CARECORD_CHANNEL")]
    channel: Option<String>,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Export {
    #[command(flatten)]
    folder: Folder,
    /// Name of the channel. Default: the network's first channel.
    #[arg(short = 'C', long, env = "CARECORD_CHANNEL")]
    channel: Option<String>,
    /// File to write the network file to.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

impl Draft {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let charter = founding::draft(&self.cards, &self.channel, self.chaincodes)?;
        charter.write(&self.out)?;
        let all = charter.members();
        let resolved =
            join_all(all.iter().map(|member| member_status::resolves(member.host()))).await;
        for (member, _) in all.iter().zip(resolved).filter(|(_, resolves)| !resolves) {
            output.note(&format!(
                "warning: {} of {} does not resolve from here yet",
                member.host(),
                member.name
            ));
        }
        show(&self.channel, &all, &charter.words()?, output);
        output.text(&format!(
            "send {} to all of them, then compare its fingerprint in one call",
            self.out.display()
        ));
        Ok(())
    }
}

impl Show {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        if let Some(path) = &self.file {
            let charter = Charter::read(path)?;
            show(charter.channel(), &charter.members(), &charter.words()?, output);
            return Ok(());
        }
        let file = NetworkDir::new(&self.folder.dir)?.read()?;
        host::required(&file, "`carecord org list` shows its members")?;
        let channel = file.channel(self.channel.as_deref())?;
        let members = Member::all_of(&newest_kept(&channel.genesis_file)?.1);
        show(
            &channel.name,
            &members,
            &fingerprint_words::of_block(&configuring::genesis(channel)?)?,
            output,
        );
        Ok(())
    }
}

impl Export {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        let channel = session.file().channel(self.channel.as_deref())?;
        let next = export(&session, channel, &self.out).await?;
        output.result(
            &json!({"schema": "carecord.export/v1", "channel": channel.name, "file": self.out}),
            || next,
        );
        Ok(())
    }
}

/// Writes the network's file of `channel`; answers what to do with it.
pub(in crate::cli) async fn export(
    session: &Session,
    channel: &ChannelEntry,
    out: &Path,
) -> Outcome<String> {
    host::required(
        session.file(),
        "a new member is in the same directory, so use `carecord channel join`",
    )?;
    let history = configuring::history(session, channel, session.file().reader("")?).await?;
    Charter::new(history, Vec::new()).write(out)?;
    Ok(format!(
        "send {} to the newcomer, who compares its fingerprint with another member than you",
        out.display()
    ))
}

fn show(channel: &str, members: &[Member], words: &str, output: Output) {
    let value = json!({"schema": "carecord.members/v1", "channel": channel, "members": members_json(members), "words": words});
    output.result(&value, || format!("{}\nwords: {words}", members_table(members)));
}
