//! Signing and submitting updates: `channel config sign|submit`, `org approve|submit`.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use carecord_proto::common::Envelope;
use clap::Args;
use serde_json::json;

use crate::admin::configuring::organisation::{APPLICATION, ORDERER};
use crate::admin::configuring::{self, Changed, Current, Proposal};
use crate::cli::target::Folder;
use crate::cli::{host, network};
use crate::consortium::founding;
use crate::error::Outcome;
use crate::host::quorum_recovery::{self, Point};
use crate::output::Output;
use crate::session::Session;
use crate::state::UserEntry;

/// Review and sign a configuration update.
#[derive(Debug, Args)]
pub(in crate::cli) struct Approve {
    #[command(flatten)]
    folder: Folder,
    /// Administrator who signs. Default: this host's administrator.
    #[arg(long = "as", env = "CARECORD_AS", value_name = "ADMIN")]
    user: Option<String>,
    /// File with the configuration update.
    update: PathBuf,
    /// File to write the signature to.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

/// Submit a configuration update with the collected signatures.
#[derive(Debug, Args)]
pub(in crate::cli) struct Submit {
    #[command(flatten)]
    folder: Folder,
    /// Administrator who signs and submits. Default: this host's administrator.
    #[arg(long = "as", env = "CARECORD_AS", value_name = "ADMIN")]
    user: Option<String>,
    /// File with the configuration update.
    update: PathBuf,
    /// Files with the other administrators' signatures.
    signatures: Vec<PathBuf>,
    /// File to write the network file to, for the organisation that the update admits.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Submit even if the update would lock a member out.
    #[arg(long)]
    force: bool,
    /// Remove an organisation even if some records then have too few key-share holders to open.
    #[arg(long)]
    allow_record_loss: bool,
    /// Seconds to wait until every running node of the channel has applied the update.
    #[arg(long, default_value_t = 30, value_name = "SECONDS")]
    timeout: u64,
}

// === impl Approve ===

impl Approve {
    pub(in crate::cli) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        let user = host::signer(session.file(), self.user.as_deref())?;
        let proposal = Proposal::read(&self.update)?;
        // What is signed is shown, from the update itself and not from what its file says about it.
        let current = current(&session, &proposal, user).await?;
        let changes = effect(&current, &proposal)?;
        let mut news = founding::news(&current, &configuring::applied(&current, &proposal.update)?);
        if let Some(point) = Point::of(&proposal.update) {
            news.push(
                point
                    .compare(&session, session.file().channel(Some(&proposal.channel))?, user)
                    .await?,
            );
        }
        let signature = configuring::sign(session.signer(user)?.as_ref(), &proposal.update)?;
        let name = session.file().full_name(user);
        proposal.write_signature(&self.out, &signature, &name, &user.msp_id)?;
        let value = json!({
            "schema": "carecord.config-approval/v1", "channel": proposal.channel, "by": name,
            "msp_id": user.msp_id, "changes": changes, "news": news, "file": self.out,
        });
        output.result(&value, || {
            format!(
                "{}\n{name} ({}) has signed; signature in {}",
                [changes, news].concat().join("\n"),
                user.msp_id,
                self.out.display()
            )
        });
        Ok(())
    }
}

// === impl Submit ===

impl Submit {
    pub(in crate::cli) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        let user = host::signer(session.file(), self.user.as_deref())?;
        let mut proposal = Proposal::read(&self.update)?;
        for path in &self.signatures {
            proposal.add_signatures(path)?;
        }
        let channel = session.file().channel(Some(&proposal.channel))?;
        let current = current(&session, &proposal, user).await?;
        let signer = session.signer(user)?;
        let mut signatures = proposal.signatures.clone();
        signatures.push(configuring::sign(signer.as_ref(), &proposal.update)?);
        let update = proposal.update.clone();
        let envelope =
            configuring::envelope(&proposal.channel, signer.as_ref(), update, signatures)?;
        let own = configuring::signer_of(user);
        configuring::refuse_dangers(&current, &envelope, &own, self.force)?;
        if !self.allow_record_loss {
            Box::pin(crate::consortium::homes::refuse_lost_records(&session, &current, &envelope))
                .await?;
        }
        let changes = effect(&current, &proposal).unwrap_or_default();
        let patience = Duration::from_secs(self.timeout);
        let (done, nodes) = match Point::of(&proposal.update) {
            Some(point) => {
                let done = quorum_recovery::carry_out(
                    &session,
                    (channel, &current),
                    (&point, &envelope),
                    patience,
                    output,
                )
                .await?;
                (done, configuring::nodes_of(&session, channel).len())
            }
            None => ordered(&session, user, (&current, &proposal, &envelope), patience).await?,
        };
        let value = json!({
            "schema": "carecord.config-change/v1", "channel": channel.name, "block": done.block,
            "sequence": done.sequence, "changes": changes, "nodes": nodes,
        });
        output.result(&value, || {
            let Changed { block, sequence } = done;
            format!("{}\nin force: block {block}, configuration {sequence} of channel {}, on {nodes} nodes", changes.join("\n"), channel.name)
        });
        let session = Session::open(&self.folder.dir)?;
        configuring::follow(&session).await;
        crate::consortium::homes::members::follow(&session, &channel.name).await;
        if let Some(out) = &self.out {
            output.text(&network::export(&session, channel, out).await?);
        }
        Ok(())
    }
}

/// Submits an update to the orderers; answers how many nodes of this folder run and have it.
async fn ordered(
    session: &Session,
    user: &UserEntry,
    (current, proposal, envelope): (&Current, &Proposal, &Envelope),
    patience: Duration,
) -> Outcome<(Changed, usize)> {
    let channel = session.file().channel(Some(&proposal.channel))?;
    configuring::submit(session, channel, user, current, envelope).await?;
    let after = configuring::applied(current, &proposal.update)
        .unwrap_or_default()
        .channel_group
        .unwrap_or_default();
    let of = |section: &str| {
        Vec::from_iter(
            after.groups.get(section).into_iter().flat_map(|it| it.groups.keys()).cloned(),
        )
    };
    let (members, ordering) = (of(APPLICATION), of(ORDERER));
    let nodes: Vec<_> = configuring::nodes_of(session, channel)
        .into_iter()
        .filter(|node| {
            if node.role == "peer" { &members } else { &ordering }.contains(&node.organisation)
        })
        .filter(|node| crate::base::process::Process::of_file(&node.pid_file).is_some())
        .collect();
    let deadline = Instant::now() + patience;
    let done = configuring::find(session, channel, user, envelope, current, deadline).await?;
    forget_others(session, &channel.name, &members)?;
    configuring::everywhere(session, channel, &nodes, done, deadline).await?;
    Ok((done, nodes.len()))
}

async fn current(session: &Session, proposal: &Proposal, user: &UserEntry) -> Outcome<Current> {
    let channel = session.file().channel(Some(&proposal.channel))?;
    configuring::current(session, channel, user).await
}

/// What the update would change if all agreed.
fn effect(current: &Current, proposal: &Proposal) -> Outcome<Vec<String>> {
    let config = current.bundle.config();
    let after = configuring::applied(current, &proposal.update)?;
    configuring::changes(config, &after)
}

/// Who has left the channel is not looked for on it any more.
fn forget_others(session: &Session, channel: &str, members: &[String]) -> Outcome<()> {
    let mut file = session.dir().read()?;
    for entry in file.channels.iter_mut().filter(|entry| entry.name == channel) {
        entry.organisations.retain(|name| members.contains(name));
    }
    session.dir().write(&file)
}
