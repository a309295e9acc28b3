//! `carecord org invite`, `suspend` and `leave`: updates that others are to sign.

use std::path::PathBuf;

use clap::Args;

use crate::admin::configuring::{self, Proposal, organisation};
use crate::cli::channel::{Reader, proposed};
use crate::cli::configtx::json;
use crate::cli::host;
use crate::codes::Code;
use crate::consortium::founding::{self, Card};
use crate::consortium::homes::Main;
use crate::consortium::homes::status::has_patients;
use crate::error::{Failure, Outcome};
use crate::output::Output;

#[derive(Debug, Args)]
pub(in crate::cli) struct Invite {
    #[command(flatten)]
    reader: Reader,
    /// The new organisation's descriptor or definition, from `org new` or `configtxgen -printOrg`.
    definition: PathBuf,
    /// Name of the organisation in the channel. Default: the name of the definition file.
    #[arg(long)]
    name: Option<String>,
    /// Readmit an organisation that has left the channel.
    #[arg(long)]
    again: bool,
    /// File to write the configuration update to.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Dismiss {
    #[command(flatten)]
    reader: Reader,
    /// Name of the organisation in the channel.
    name: String,
    /// File to write the configuration update to.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Leave {
    #[command(flatten)]
    reader: Reader,
    /// File to write the configuration update to.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

// === impl Invite ===

impl Invite {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let path = &self.definition;
        if Card::is_meant(path)? {
            return self.by_card(output).await;
        }
        let bytes = crate::state::read_file(path)?;
        let definition = organisation::from_json(&json(path, &bytes)?)
            .map_err(|failure| failure.at(path.display()))?;
        let stem = path.file_stem().map(|stem| stem.to_string_lossy().into_owned());
        let name = self.name.clone().or(stem).unwrap_or_default();
        let msp_id = organisation::msp_id(&definition);
        let session = self.reader.open()?;
        let current = self.reader.current(&session).await?;
        let update =
            configuring::edited(&current, |root| organisation::admit(root, &name, definition))?;
        self.refuse_former_witness(
            Main { session: &session, name: &current.channel },
            &msp_id,
            output,
        )
        .await?;
        let title = format!("{name} ({msp_id}) joins");
        let proposal =
            Proposal { channel: current.channel.clone(), title, update, signatures: Vec::new() };
        proposed(&current, &proposal, &self.out, output)
    }

    async fn refuse_former_witness(
        &self,
        main: Main<'_>,
        msp_id: &str,
        output: Output,
    ) -> Outcome<()> {
        // A channel without the health chaincode has no list.
        let homes = Box::pin(main.homes()).await.unwrap_or_default();
        let Some(cause) = Main::former_witness(&homes, msp_id) else { return Ok(()) };
        if self.again {
            output.warning(&format!("{cause}, and will receive that channel's data again"));
            return Ok(());
        }
        Err(Failure::new(Code::HasLeft, cause).hint(
            "the hospital must first run `carecord home replace-witness`. If it wants this organisation as its witness again, add --again",
        ))
    }

    async fn by_card(&self, output: Output) -> Outcome<()> {
        let (newcomer, session) = (Card::read(&self.definition)?.member, self.reader.open()?);
        host::required(
            session.file(),
            "create a new member in the same directory with `carecord org new`",
        )?;
        if self.name.as_ref().is_some_and(|name| *name != newcomer.name) {
            return Err(Failure::new(
                Code::Argument,
                format!("the descriptor names the organisation {}", newcomer.name),
            )
            .hint("omit --name"));
        }
        let current = self.reader.current(&session).await?;
        let channel = session.file().channel(Some(&current.channel))?;
        let history = configuring::history(&session, channel, self.reader.user(&session)?).await?;
        let update = configuring::edited(&current, |root| {
            founding::admit(root, &newcomer, &history, self.again)
        })?;
        self.refuse_former_witness(
            Main { session: &session, name: &current.channel },
            &newcomer.msp_id(),
            output,
        )
        .await?;
        let (channel, title) = (current.channel.clone(), format!("{} joins", newcomer.name));
        proposed(
            &current,
            &Proposal { channel, title, update, signatures: Vec::new() },
            &self.out,
            output,
        )
    }
}

// === impl Dismiss ===

impl Dismiss {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        dismiss(&self.reader, &self.name, "is suspended", &self.out, output).await
    }
}

// === impl Leave ===

impl Leave {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = self.reader.open()?;
        let user = self.reader.user(&session)?;
        let name = user.organisation.clone();
        if !user.admin {
            let cause = format!("{} is not an administrator of {name}", user.name);
            return Err(Failure::new(Code::ConfigSignatures, cause).hint("name one with --as"));
        }
        let main = Main { session: &session, name: &self.reader.current(&session).await?.channel };
        if Box::pin(has_patients(main, &name)).await? {
            let cause = format!("{name} still has patients on its home channel");
            return Err(Failure::new(Code::ConfigDangerous, cause)
                .hint("move them to other hospitals first. `carecord org suspend` removes a member regardless"));
        }
        dismiss(&self.reader, &name, "leaves", &self.out, output).await
    }
}

async fn dismiss(
    reader: &Reader,
    name: &str,
    what: &str,
    out: &std::path::Path,
    output: Output,
) -> Outcome<()> {
    let session = reader.open()?;
    let current = reader.current(&session).await?;
    let update = configuring::edited(&current, |root| {
        organisation::dismiss_with_orderer(root, session.file(), &current.channel, name)
    })?;
    let (channel, title) = (current.channel.clone(), format!("{name} {what}"));
    proposed(&current, &Proposal { channel, title, update, signatures: Vec::new() }, out, output)
}
