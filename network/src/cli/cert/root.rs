//! `carecord cert root`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::json;

use crate::cli::channel::proposed;
use crate::cli::target::Folder;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::consortium::roots::{Phase, Retirement, Rotation};
use crate::error::{Failure, Outcome};
use crate::host::bringup::CA_DAYS;
use crate::output::{Output, table};
use crate::session::Session;

#[derive(Debug, Subcommand)]
pub(in crate::cli) enum Root {
    /// Show an organisation's root certificates, and the next step of their rotation.
    Status(Target),
    /// Create new root CAs, and list them beside the old ones in every channel and circle.
    Add {
        #[command(flatten)]
        target: Target,
        /// Validity of the new roots in days.
        #[arg(long, default_value_t = CA_DAYS, value_parser = clap::value_parser!(u32).range(365..=36_500))]
        days: u32,
    },
    /// Issue from the new root CAs, and renew the organisation's certificates in this directory.
    Activate {
        #[command(flatten)]
        target: Target,
        /// Activate even if the roots were added less than an hour ago.
        #[arg(long)]
        force: bool,
    },
    /// Remove the old root CAs from every channel and circle, and delete their keys.
    Retire {
        #[command(flatten)]
        target: Target,
        /// Lock out users and nodes on other machines that have not renewed yet.
        #[arg(long)]
        force: bool,
        /// In a multi-host network: file for the next update that the members must approve, if one is needed.
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
}

#[derive(Debug, Args)]
pub(in crate::cli) struct Target {
    #[command(flatten)]
    folder: Folder,
    /// Organisation whose roots are meant. Default: the directory's only organisation.
    #[arg(long, aliases = ["organisation", "organization"], value_name = "ORGANISATION")]
    org: Option<String>,
}

impl Root {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let (Self::Status(target)
        | Self::Add { target, .. }
        | Self::Activate { target, .. }
        | Self::Retire { target, .. }) = &self;
        let session = Session::open(&target.folder.dir)?;
        let organisation = match (&target.org, &session.file().organisations[..]) {
            (Some(name), _) => name,
            (None, [only]) => &only.name,
            _ => {
                return Err(Failure::new(
                    Code::Argument,
                    "this directory has several organisations",
                )
                .hint("name one with --org"));
            }
        };
        let rotation = Rotation::open(&session, organisation)?;
        match &self {
            Self::Status(_) => {}
            Self::Add { days, .. } => Box::pin(rotation.add(*days)).await?,
            Self::Activate { force, .. } => Box::pin(rotation.activate(*force)).await?,
            Self::Retire { force, out, .. } => {
                if let Retirement::Needs(update) = Box::pin(rotation.retire(*force)).await? {
                    let (current, proposal) = *update;
                    let out = out.as_ref().ok_or_else(|| needs_approval(&current.channel))?;
                    output.note("the old roots are not retired yet: run this command again when the update is committed");
                    return proposed(&current, &proposal, out, output);
                }
            }
        }
        show(&rotation, organisation, output).await
    }
}

fn needs_approval(channel: &str) -> Failure {
    Failure::new(
        Code::Renew,
        "the members must first approve the orderer's certificate from the new root",
    )
    .at(format!("channel {channel}"))
    .hint("add --out FILE to write that update")
}

async fn show(rotation: &Rotation<'_>, organisation: &str, output: Output) -> Outcome<()> {
    let (phase, roots, pending) = (rotation.phase()?, rotation.roots()?, rotation.pending().await?);
    let (state, next) = Phase::describe(phase);
    let value = json!({
        "schema": "carecord.roots/v1", "organisation": organisation, "phase": phase,
        "signing": roots[0], "tls": roots[1], "pending": pending,
    });
    output.result(&value, || {
        let rows = roots.iter().flat_map(|it| it.iter().enumerate()).map(|(index, root)| {
            let until = super::shown(root.not_after_unix_s, root.lasts_s(now_unix_s()));
            [root.common_name.clone(), until, if index == 0 { "yes" } else { "no" }.to_owned()]
        });
        let mut lines = vec![table(["ROOT", "UNTIL", "ISSUES"], rows), state.to_owned()];
        lines.extend(pending.iter().map(|id| format!("not renewed yet: {id}")));
        lines.extend(phase.map(|_| format!("next step: carecord cert root {next}")));
        lines.join("\n")
    });
    Ok(())
}
