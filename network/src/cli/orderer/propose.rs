//! Changes of who orders that other hosts have to sign: `carecord orderer add|remove|replace --out`, and `recover`.

use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord_proto::common::ConfigGroup;
use clap::Args;

use crate::admin::configuring::{self, Current, Proposal, consenters};
use crate::chain;
use crate::cli::channel::proposed;
use crate::cli::host;
use crate::cli::target::Folder;
use crate::consortium::enrolment;
use crate::error::Outcome;
use crate::host::bringup;
use crate::host::quorum_recovery;
use crate::output::Output;
use crate::session::Session;

/// An update that is to be written.
pub(super) struct Update<'a> {
    pub(super) dir: &'a Path,
    pub(super) channel: Option<&'a str>,
    pub(super) out: &'a Path,
    pub(super) patience: Duration,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Recover {
    #[command(flatten)]
    folder: Folder,
    /// Name of the channel. Default: the network's first channel.
    #[arg(short = 'C', long, env = "CARECORD_CHANNEL")]
    channel: Option<String>,
    /// The surviving orderer, or the one whose host was restored.
    name: String,
    /// File to write the configuration update to.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

impl Recover {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let update = Update {
            dir: &self.folder.dir,
            channel: self.channel.as_deref(),
            out: &self.out,
            patience: Duration::ZERO,
        };
        let (session, current) = update.open().await?;
        let (channel, orderer) =
            (session.file().channel(Some(&current.channel))?, session.file().node(&self.name)?);
        let proposal = quorum_recovery::propose(&session, channel, &current, orderer).await?;
        proposed(&current, &proposal, &self.out, output)?;
        output.text(&format!(
            "{}; most members approve it, and {} submits it",
            proposal.title, orderer.organisation
        ));
        Ok(())
    }
}

impl Update<'_> {
    /// The orderer is started at once, without anything of an earlier life, and begins to order when the update is in force.
    pub(super) async fn add(&self, name: &str, output: Output) -> Outcome<()> {
        enrolment::check_name(name)
            .map_err(|it| it.hint("each host adds its own orderer, using a name without @"))?;
        let (session, _) = self.open().await?;
        bringup::host::add_orderer(session.dir(), name)?;
        let (session, current) = self.open().await?;
        let (file, node) = (session.file(), session.file().own_node(name)?);
        let proposal = proposal(&current, format!("{} orders", node.organisation), |root| {
            consenters::add(root, file, node)
        })?;
        bringup::start_node(file, node, self.patience, output)?;
        bringup::join_anew(&session, node, &current, self.patience).await?;
        proposed(&current, &proposal, self.out, output)
    }

    pub(super) async fn remove(&self, name: &str, output: Output) -> Outcome<()> {
        let (session, current) = self.open().await?;
        let (file, node) = (session.file(), session.file().node(name)?);
        let title = format!("{} orders no more", node.organisation);
        proposed(
            &current,
            &proposal(&current, title, |root| consenters::remove(root, file, node))?,
            self.out,
            output,
        )
    }

    /// Two updates, since the new one must not take over the old one's votes: whichever is due.
    pub(super) async fn replace(&self, old: &str, new: &str, output: Output) -> Outcome<()> {
        let (session, current) = self.open().await?;
        let orderers = &session.file().channel(Some(&current.channel))?.orderers;
        if orderers.iter().any(|name| name == old) {
            self.remove(old, output).await?;
            output.text(
                "when that is in force, the same command writes the update that adds the new one",
            );
            return Ok(());
        }
        output.note(&format!(
            "{old} is none of the orderers ({}), so the new one is added",
            orderers.join(", ")
        ));
        self.add(new, output).await
    }

    async fn open(&self) -> Outcome<(Session, Current)> {
        let session = Session::open(self.dir)?;
        let file = session.file();
        host::required(
            file,
            "in this version only a channel among hosts can be recovered; keep all copies",
        )?;
        let channel = file.channel(self.channel)?;
        // Another host may just have submitted the previous step. Without a peer, the orderers still tell.
        if chain::settle(&session, &channel.name).await.is_ok() {
            configuring::follow(&session).await;
        }
        let current = configuring::current(&session, channel, file.reader("")?).await?;
        Ok((Session::open(self.dir)?, current))
    }
}

fn proposal(
    current: &Current,
    title: String,
    edit: impl FnOnce(&mut ConfigGroup) -> Outcome<()>,
) -> Outcome<Proposal> {
    Ok(Proposal {
        channel: current.channel.clone(),
        title,
        update: configuring::edited(current, edit)?,
        signatures: Vec::new(),
    })
}
